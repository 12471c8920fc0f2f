using Clarion.Gateway.Proxy.Endpoints;
using Microsoft.AspNetCore.Http;

namespace Clarion.Gateway.Proxy.Http;

/// <summary>One attempt to forward a request to an endpoint. The exchange reuses the instance for retries.</summary>
internal sealed class Attempt(Exchange exchange)
{
    public HttpContext Context => exchange.Context;

    public BackendEndpoint Endpoint { get; set; } = null!;

    /// <summary>The TLS settings and the HTTP/2 client for the endpoint.</summary>
    public Upstream Upstream { get; set; } = null!;

    /// <summary>Whether the request asks the endpoint to switch protocols.</summary>
    public bool IsUpgrade => exchange.IsWebSocket;

    /// <summary>The path and query to send to the endpoint.</summary>
    public string Target { get; set; } = "";

    /// <summary>
    /// The buffer that records the request body for retries and mirrors, or null if neither is needed.
    /// </summary>
    public ReplayBuffer? Replay { get; set; }

    /// <summary>Upstream status codes that trigger a retry, or null on the last attempt.</summary>
    public IReadOnlyList<int>? RetriableStatusCodes { get; set; }

    /// <summary>The deadline for the complete response, in <see cref="TimeProvider"/> timestamp ticks.</summary>
    public long Deadline { get; set; }

    /// <summary>
    /// A token that is canceled when the client disconnects. HTTP/1.1 uses the connection's token, which avoids
    /// creating one per request.
    /// </summary>
    public CancellationToken ClientDisconnected =>
        Context.Request.Protocol == "HTTP/2" ? Context.RequestAborted : exchange.Downstream.Closed;

    /// <summary>Returns the request body as HTTP content, or null if the request has no body.</summary>
    public RequestBody? OpenBody() =>
        HttpClientForwarder.HasBody(Context) ? new RequestBody(Context.Request, Replay, exchange.MaxBodyLength) : null;
}

/// <summary>The result of an attempt to forward a request.</summary>
internal enum AttemptResult
{
    /// <summary>The response was sent to the client, or the client disconnected.</summary>
    Completed,

    /// <summary>Connecting to the endpoint failed, so the endpoint has not received the request.</summary>
    ConnectFailed,

    /// <summary>The endpoint closed the connection or sent an invalid response.</summary>
    Failed,

    /// <summary>The endpoint closed a pooled connection while an idempotent request was in flight.</summary>
    StaleConnection,

    /// <summary>The deadline expired before the endpoint responded.</summary>
    TimedOut,

    /// <summary>The endpoint failed, and the request body cannot be replayed.</summary>
    FailedWithoutReplay,

    /// <summary>The client's request body is malformed.</summary>
    MalformedBody,

    /// <summary>The client's request body exceeds the size limit.</summary>
    BodyTooLarge,

    /// <summary>The endpoint returned a status code that triggers a retry.</summary>
    RetriableStatus,
}
