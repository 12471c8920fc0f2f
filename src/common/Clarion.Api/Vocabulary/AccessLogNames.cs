using System.Text.Json;

namespace Clarion.Api.Vocabulary;

/// <summary>The names in the proxy's JSON access log, which the CLI reads from the logs of the pods.</summary>
public static class AccessLogNames
{
    /// <summary>The <see cref="Id"/> of the line for an HTTP request.</summary>
    public const int RequestEventId = 1520;

    /// <summary>The <see cref="Id"/> of the line for a connection of a TCP or TLS route.</summary>
    public const int ConnectionEventId = 1518;

    /// <summary>The <see cref="Id"/> of the error about dropped lines. It is JSON in both formats.</summary>
    public const int DroppedEventId = 1519;

    public const string RequestMessage = "Request";
    public const string ConnectionMessage = "Connection";

    /// <summary>The time at which the request or the connection ended.</summary>
    public static readonly JsonEncodedText Time = JsonEncodedText.Encode("ts");

    public static readonly JsonEncodedText Level = JsonEncodedText.Encode("level");
    public static readonly JsonEncodedText Message = JsonEncodedText.Encode("msg");
    public static readonly JsonEncodedText Id = JsonEncodedText.Encode("id");
    public static readonly JsonEncodedText Method = JsonEncodedText.Encode("method");
    public static readonly JsonEncodedText Host = JsonEncodedText.Encode("host");
    public static readonly JsonEncodedText Target = JsonEncodedText.Encode("target");
    public static readonly JsonEncodedText Protocol = JsonEncodedText.Encode("protocol");
    public static readonly JsonEncodedText Status = JsonEncodedText.Encode("status");
    public static readonly JsonEncodedText Incomplete = JsonEncodedText.Encode("incomplete");
    public static readonly JsonEncodedText Micros = JsonEncodedText.Encode("micros");
    public static readonly JsonEncodedText Client = JsonEncodedText.Encode("client");
    public static readonly JsonEncodedText User = JsonEncodedText.Encode("user");
    public static readonly JsonEncodedText UserAgent = JsonEncodedText.Encode("userAgent");
    public static readonly JsonEncodedText Referer = JsonEncodedText.Encode("referer");
    public static readonly JsonEncodedText BytesIn = JsonEncodedText.Encode("bytesIn");
    public static readonly JsonEncodedText BytesOut = JsonEncodedText.Encode("bytesOut");
    public static readonly JsonEncodedText Route = JsonEncodedText.Encode("route");
    public static readonly JsonEncodedText Rule = JsonEncodedText.Encode("rule");
    public static readonly JsonEncodedText Backend = JsonEncodedText.Encode("backend");
    public static readonly JsonEncodedText Pod = JsonEncodedText.Encode("pod");
    public static readonly JsonEncodedText BackendStatus = JsonEncodedText.Encode("backendStatus");
    public static readonly JsonEncodedText BackendMicros = JsonEncodedText.Encode("backendMicros");
    public static readonly JsonEncodedText LoginMicros = JsonEncodedText.Encode("loginMicros");
    public static readonly JsonEncodedText Retries = JsonEncodedText.Encode("retries");
    public static readonly JsonEncodedText Reason = JsonEncodedText.Encode("reason");
    public static readonly JsonEncodedText Cause = JsonEncodedText.Encode("cause");
    public static readonly JsonEncodedText TraceParent = JsonEncodedText.Encode("traceParent");
    public static readonly JsonEncodedText RequestId = JsonEncodedText.Encode("requestId");

    /// <summary>The number of lines that were dropped since the previous error, as a JSON string.</summary>
    public static readonly JsonEncodedText DroppedLines = JsonEncodedText.Encode("lines");

    /// <summary>Returns <c>NAMESPACE-SERVICE-PORT</c>, which names a backend in ingress-nginx's format.</summary>
    /// <param name="buffer">Receives the name. It must be as long as the backend's text.</param>
    public static ReadOnlySpan<char> FormatUpstream(BackendId backend, Span<char> buffer)
    {
        ArgumentNullException.ThrowIfNull(backend);
        var text = backend.Text.AsSpan();
        var name = buffer[..(text.IndexOf(' ') is >= 0 and var variant ? variant : text.Length)];
        text[..name.Length].Replace(name, '/', '-');
        name.Replace(':', '-');
        return name;
    }
}
