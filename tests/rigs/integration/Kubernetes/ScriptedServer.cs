using System.Collections.Concurrent;
using System.IO.Compression;
using System.Net;
using System.Text;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>
/// An in-memory API server that returns a scripted response for each request. If no response is queued, the request
/// hangs until it is canceled.
/// </summary>
internal sealed class ScriptedServer : HttpMessageHandler
{
    private readonly ConcurrentQueue<Func<HttpRequestMessage, HttpResponseMessage>> responders = new();
    private readonly ConcurrentQueue<string> requests = new();
    private readonly SemaphoreSlim requestArrived = new(0);
    private ApiTransport? transport;

    /// <summary>The method, path and query of each received request.</summary>
    public IReadOnlyList<string> Requests => [.. requests];

    /// <summary>Creates a client that sends its requests to this server.</summary>
    public KubernetesClient CreateClient(TimeProvider time, BearerToken? token = null)
    {
        transport = new ApiTransport(
            new ClientConfiguration() { Server = new Uri("https://scripted"), Token = token }, this, time);
        return new KubernetesClient(transport, time, new Jitter(1));
    }

    /// <summary>Simulates a new connection for later requests. Requests in flight stay on the old connection.</summary>
    public void Reconnect() => transport!.OnConnected();

    /// <summary>Queues the response to the next request.</summary>
    public ScriptedServer Then(Func<HttpRequestMessage, HttpResponseMessage> responder)
    {
        responders.Enqueue(responder);
        return this;
    }

    /// <inheritdoc cref="Then(Func{HttpRequestMessage, HttpResponseMessage})"/>
    public ScriptedServer Then(int code, string json, int? retryAfterSeconds = null) =>
        Then(_ => CreateResponse(code, json, retryAfterSeconds));

    /// <summary>Queues a slow response, which advances the clock before it arrives.</summary>
    public ScriptedServer ThenAfter(ManualTime time, TimeSpan delay, int code, string json) => Then(_ =>
    {
        time.Advance(delay);
        return CreateResponse(code, json, null);
    });

    /// <summary>Queues a response whose body fails to decompress.</summary>
    public ScriptedServer ThenInvalidGzip(int code) => Then(_ =>
    {
        var body = new MemoryStream("<html>Bad gateway</html>"u8.ToArray());
        return new HttpResponseMessage((HttpStatusCode)code)
        {
            Content = new StreamContent(new GZipStream(body, CompressionMode.Decompress)),
            Version = HttpVersion.Version20,
        };
    });

    /// <summary>Queues a connection failure.</summary>
    public ScriptedServer ThenConnectionFailure() => Then(_ => throw new HttpRequestException("connection refused"));

    /// <summary>Queues a streaming response that the test writes.</summary>
    public ScriptedServer Then(ScriptedStream stream) => Then(_ => stream.CreateResponse());

    /// <summary>Waits for the next request that has not been awaited yet.</summary>
    public async Task WaitForRequestAsync(CancellationToken cancellationToken)
    {
        if (!await requestArrived.WaitAsync(TimeSpan.FromSeconds(60), cancellationToken))
            throw new TimeoutException("The code under test sent no request within 60s.");
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        requests.Enqueue($"{request.Method} {request.RequestUri!.PathAndQuery}");
        requestArrived.Release();
        if (responders.TryDequeue(out var responder))
        {
            var response = responder(request);
            cancellationToken.ThrowIfCancellationRequested();
            return response;
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
        throw new InvalidOperationException("unreachable");
    }

    private static HttpResponseMessage CreateResponse(int code, string json, int? retryAfterSeconds)
    {
        var response = new HttpResponseMessage((HttpStatusCode)code)
        {
            Content = new StringContent(json, Encoding.UTF8, "application/json"),
            Version = HttpVersion.Version20,
        };
        if (retryAfterSeconds is { } seconds)
            response.Headers.RetryAfter = new(TimeSpan.FromSeconds(seconds));
        return response;
    }
}
