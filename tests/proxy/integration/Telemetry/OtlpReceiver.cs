using System.Threading.Channels;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Telemetry;

/// <summary>Receives OTLP over HTTP. The field numbers come from opentelemetry-proto 1.0.</summary>
internal sealed class OtlpReceiver : IAsyncDisposable
{
    private static readonly TimeSpan ReceiveTimeout = TimeSpan.FromSeconds(60);

    private readonly Channel<ProtobufMessage> metrics = Channel.CreateUnbounded<ProtobufMessage>();
    private readonly Channel<ProtobufMessage> traces = Channel.CreateUnbounded<ProtobufMessage>();
    private TestBackend server = null!;

    public string Url => $"http://{server.Endpoint}";

    public static async Task<OtlpReceiver> StartAsync()
    {
        var receiver = new OtlpReceiver();
        receiver.server = await TestBackend.StartAsync(receiver.ReceiveAsync);
        return receiver;
    }

    /// <summary>Waits for the next export of metrics and returns its <c>Metric</c> messages by name.</summary>
    public async Task<ILookup<string, ProtobufMessage>> ReadMetricsAsync()
    {
        var request = await ReadAsync(metrics);
        return request.GetMessages(1, 2, 2).ToLookup(metric => metric.GetString(1));
    }

    /// <summary>Waits for the next export of traces and returns its service name and <c>Span</c> messages.</summary>
    public async Task<(string Service, IEnumerable<ProtobufMessage> Spans)> ReadSpansAsync()
    {
        var request = await ReadAsync(traces);
        var service = request.GetMessages(1, 1, 1).Single(attribute => attribute.GetString(1) == "service.name");
        return (service.GetMessages(2).Single().GetString(1), request.GetMessages(1, 2, 2));
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();

    private static Task<ProtobufMessage> ReadAsync(Channel<ProtobufMessage> requests)
    {
        var cancellation = TestContext.Current.CancellationToken;
        return requests.Reader.ReadAsync(cancellation).AsTask().WaitAsync(ReceiveTimeout, cancellation);
    }

    private async Task ReceiveAsync(HttpContext context)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body, context.RequestAborted);
        var requests = context.Request.Path.Value switch
        {
            "/v1/metrics" => metrics,
            "/v1/traces" => traces,
            var path => throw new InvalidDataException($"Unexpected OTLP path {path}."),
        };
        requests.Writer.TryWrite(new ProtobufMessage(body.ToArray()));
    }
}
