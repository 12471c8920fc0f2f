using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Forwarding;
using Clarion.Proxy.Forwarding.Http1;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Content;

/// <summary>
/// Sends the body of an error page or a direct response. A body from a backend is buffered, so that any failure leaves
/// the client with the status code and no page instead of a truncated page.
/// </summary>
internal sealed class ContentSender(Quota pages)
{
    /// <summary>The size limit for a body from a backend.</summary>
    internal const int MaxFetchedBytes = 512 * 1024;

    /// <summary>The number of bytes between two flushes, which limits what a slow client keeps in memory.</summary>
    private const int SliceBytes = 32 * 1024;

    private static readonly TimeSpan FetchTimeout = TimeSpan.FromSeconds(5);

    private static readonly Failure TimeoutFailure = new(
        FailureCause.RouteTimeout, $"The response was not complete within {FetchTimeout.TotalSeconds}s.");

    /// <summary>The only request headers that the backend receives. None of them carries credentials.</summary>
    private static readonly string[] CopiedHeaders =
        ["Accept", "Accept-Language", "X-Request-ID", "X-Forwarded-For", "X-Forwarded-Proto"];

    /// <summary>Shares each encoded body between chains and snapshots for as long as its text is alive.</summary>
    private static readonly ConditionalWeakTable<string, byte[]> InlineBodies = [];

    /// <summary>Sends content with the response's current status code and headers.</summary>
    /// <param name="owner">The NAMESPACE/NAME of the route or Gateway that causes the work.</param>
    public Task SendAsync(Exchange exchange, string owner, ResponseContent content)
    {
        if (content.Backend is { } backend)
            return FetchAndSendAsync(exchange, owner, backend, content);
        exchange.Context.Response.ContentType = content.ContentType;
        return WriteAsync(exchange, InlineBodies.GetValue(content.Body ?? "", Encoding.UTF8.GetBytes));
    }

    private static async Task WriteAsync(Exchange exchange, ReadOnlyMemory<byte> body)
    {
        var context = exchange.Context;
        context.Response.ContentLength = body.Length;
        await context.Response.StartAsync(CancellationToken.None);
        if (HttpMethods.IsHead(context.Request.Method))
            return;
        var output = context.Response.BodyWriter;
        for (var start = 0; start < body.Length; start += SliceBytes)
        {
            var length = Math.Min(SliceBytes, body.Length - start);
            ResponseBody.Write(output, body.Span.Slice(start, length));
            exchange.Transfer.ResponseBytes += length;
            exchange.Transfer.OnBlocked();
            if ((await output.FlushAsync(CancellationToken.None)).IsCompleted)
            {
                exchange.Abort();
                return;
            }
        }
    }

    /// <summary>Creates a GET request with the headers that ingress-nginx sends to a custom error backend.</summary>
    private static EndpointRequest CreateRequest(
        Exchange exchange, Upstream upstream, BackendEndpoint endpoint, ResponseContent content)
    {
        var message = new EndpointRequest(HttpMethod.Get, upstream, endpoint, content.Path)
        {
            Version = EndpointRequest.GetHttpVersion(content.UsesHttp2),
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        var requestHeaders = exchange.Context.Request.Headers;
        foreach (var name in CopiedHeaders)
            Add(name, requestHeaders[name].ToString());
        Add("Host", exchange.Host);
        Add("X-Code", exchange.Context.Response.StatusCode.ToString(CultureInfo.InvariantCulture));
        Add("X-Format", requestHeaders.Accept.ToString());
        Add("X-Original-URI", exchange.Target);
        if (exchange.Rule?.Route is { Namespace.IsEmpty: false } route)
        {
            Add("X-Namespace", route.Namespace.ToString());
            Add("X-Ingress-Name", route.Name.ToString());
        }

        if (exchange.Backend?.Name is { Service: { IsEmpty: false } service, ServicePort: { } port })
        {
            Add("X-Service-Name", service.Name);
            Add("X-Service-Port", port.ToString(CultureInfo.InvariantCulture));
        }

        return message;

        void Add(string name, string value)
        {
            if (value.Length > 0)
                message.Headers.TryAddWithoutValidation(name, value);
        }
    }

    /// <exception cref="IOException">The response is not a usable page.</exception>
    private static void ValidateResponse(HttpResponseMessage response, int expectedStatus)
    {
        // Backends that are written for ingress-nginx respond with the status from X-Code.
        var status = (int)response.StatusCode;
        if (status != StatusCodes.Status200OK && status != expectedStatus)
            throw new IOException($"The endpoint responded with status {status} instead of 200 or {expectedStatus}.");
        if (response.Content.Headers.NonValidated.Contains("Content-Encoding"))
            throw new IOException("The endpoint sent a Content-Encoding that was not requested.");
    }

    private static void RecordFailure(
        Exchange exchange, BackendId backend, BackendEndpoint? endpoint, Failure failure) =>
        exchange.ContentFailure =
            (endpoint?.Address, failure with { Detail = $"Page from backend {backend}: {failure.Detail}" });

    private async Task FetchAndSendAsync(Exchange exchange, string owner, BackendId backend, ResponseContent content)
    {
        var context = exchange.Context;
        var pool = exchange.Route.Snapshot.GetEndpoints(backend);
        if (LoopDetection.IsLoop(pool, exchange))
        {
            RecordFailure(exchange, backend, null, LoopDetection.Failure);
            return;
        }

        var upstream = exchange.Route.GetUpstream(backend);
        var requestBytes = MemoryCosts.Request + exchange.HeaderBytes
            + (upstream.Scheme == Uri.UriSchemeHttps ? MemoryCosts.BackendTls : 0)
            + (content.UsesHttp2 ? MemoryCosts.Http2Response : 0);
        if (!pages.TryAcquire(owner, backend, exchange.Client.Key, requestBytes, out var permit))
            return;
        using var reservation = permit.ChargeTo(exchange.Downstream.Connection, requestBytes);
        using var timeoutSource = new TimeoutSource(FetchTimeout, exchange.Time, context.RequestAborted);
        using var meter = new ResponseMeter(pages, owner, backend, exchange.Client.Key, exchange.Downstream.Connection);
        BackendEndpoint? endpoint = null;
        try
        {
            await pool.Resolution.WaitAsync(timeoutSource.Token);
            endpoint = pool.Choose();
            if (endpoint is null)
            {
                RecordFailure(exchange, backend, null, pool.DescribeEmpty(backend));
                return;
            }

            using var message = CreateRequest(exchange, upstream, endpoint, content);
            message.Meter = meter;
            LoopDetection.AddHop(pool, exchange, message);
            using var response = await upstream.Http.SendAsync(message, timeoutSource.Token);
            ValidateResponse(response, context.Response.StatusCode);
            var body = await meter.ReadBodyAsync(response, MaxFetchedBytes, timeoutSource.Token);
            context.Response.ContentType = response.Content.Headers.ContentType?.ToString();
            await WriteAsync(exchange, body);
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException or IOException
            or InvalidOperationException)
        {
            if (context.RequestAborted.IsCancellationRequested || meter.IsExhausted)
                return;
            var failure = exception is OperationCanceledException ? TimeoutFailure : Failure.FromException(exception);
            RecordFailure(exchange, backend, endpoint, failure);
        }
    }
}
