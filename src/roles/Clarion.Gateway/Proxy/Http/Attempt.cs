using Clarion.Gateway.Proxy.Pods;
using Microsoft.AspNetCore.Http;

namespace Clarion.Gateway.Proxy.Http;

/// <summary>One try to have a pod answer a request. Its exchange uses it again for the next one.</summary>
internal sealed class Attempt(Exchange exchange)
{
    public HttpContext Context => exchange.Context;

    public PodPort Pod { get; set; } = null!;

    /// <summary>Path and query, as the pod gets them.</summary>
    public string Target { get; set; } = "";

    /// <summary>Keeps the body; null: it is not needed again.</summary>
    public ReplayBuffer? Replay { get; set; }

    /// <summary>Statuses of which the client is not to hear; null: none.</summary>
    public IReadOnlyList<int>? Refused { get; set; }

    /// <summary>For the whole answer; a timestamp.</summary>
    public long Deadline { get; set; }

    /// <summary>Of HTTP/1.1 the connection tells it, once for all its requests.</summary>
    public CancellationToken ClientGone =>
        Context.Request.Protocol == "HTTP/2" ? Context.RequestAborted : exchange.Downstream.Closed;

    /// <summary>Null: the request has none.</summary>
    public RequestBody? OpenBody() =>
        Forwarder.HasBody(Context) ? new(Context.Request, Replay, exchange.BodyLengthMax) : null;
}

/// <summary>How a try to have a request answered ended.</summary>
internal enum Outcome
{
    /// <summary>The client has an answer, or has gone.</summary>
    Answered,

    /// <summary>The pod could not be connected to, and has seen nothing.</summary>
    NotSent,

    /// <summary>The pod broke off.</summary>
    Failed,

    /// <summary>It had closed an idle connection while a harmless request was on its way.</summary>
    Stale,

    /// <summary>The pod took too long.</summary>
    TimedOut,

    /// <summary>The pod broke off, and the request's body cannot be had again.</summary>
    Lost,

    /// <summary>The client's body cannot be read.</summary>
    Malformed,

    /// <summary>It is longer than it may be.</summary>
    TooLarge,

    /// <summary>The pod gave one of the statuses of which the client is not to hear.</summary>
    Refused,
}
