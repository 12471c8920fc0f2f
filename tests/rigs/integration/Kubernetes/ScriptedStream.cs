using System.Globalization;
using System.IO.Pipelines;
using System.Net;
using System.Text;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>A streaming response body that a test writes incrementally.</summary>
internal sealed class ScriptedStream
{
    private readonly Pipe pipe = new(new PipeOptions(pauseWriterThreshold: 0));

    public HttpResponseMessage CreateResponse() => new(HttpStatusCode.OK)
    {
        Content = new StreamContent(pipe.Reader.AsStream()),
        Version = HttpVersion.Version20,
    };

    /// <summary>Writes raw text.</summary>
    public ScriptedStream Write(string text)
    {
        // The write never blocks, because the pipe has no pause threshold.
        _ = pipe.Writer.WriteAsync(Encoding.UTF8.GetBytes(text)).AsTask();
        return this;
    }

    /// <summary>Writes a watch event for a ConfigMap.</summary>
    public ScriptedStream WriteEvent(string type, string name, int version) => Write(
        "{\"type\":\"" + type + "\",\"object\":"
        + CreateConfigMapJson(name, version, version.ToString(CultureInfo.InvariantCulture)) + "}\n");

    public ScriptedStream WriteBookmark(int version) =>
        Write("{\"type\":\"BOOKMARK\",\"object\":{\"metadata\":{\"resourceVersion\":\"" + version + "\"}}}\n");

    /// <summary>Writes the bookmark that ends the initial events of a streaming list.</summary>
    public ScriptedStream WriteInitialEventsEnd(int version) => Write(
        "{\"type\":\"BOOKMARK\",\"object\":{\"metadata\":{\"resourceVersion\":\"" + version
        + "\",\"annotations\":{\"k8s.io/initial-events-end\":\"true\"}}}}\n");

    public ScriptedStream WriteError(int code, string reason) => Write(
        "{\"type\":\"ERROR\",\"object\":{\"kind\":\"Status\",\"message\":\"watch failed\",\"reason\":\"" + reason
        + "\",\"code\":" + code + "}}\n");

    /// <summary>Creates the JSON of a ConfigMap.</summary>
    public static string CreateConfigMapJson(string name, int version, string value) =>
        "{\"kind\":\"ConfigMap\",\"metadata\":{\"namespace\":\"t\",\"name\":\"" + name + "\",\"uid\":\"u-" + name
        + "\",\"resourceVersion\":\"" + version + "\"},\"data\":{\"v\":\"" + value + "\"}}";

    /// <summary>Ends the stream normally.</summary>
    public void End() => pipe.Writer.Complete();

    /// <summary>Ends the stream with a connection reset.</summary>
    public void Break() => pipe.Writer.Complete(new IOException("connection reset"));
}
