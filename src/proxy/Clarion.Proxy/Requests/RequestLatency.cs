using System.Buffers;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Requests;

/// <summary>Measures how long a completed request has kept its client waiting, apart from intended waits.</summary>
internal static class RequestLatency
{
    /// <summary>The duration from which a request can be a long poll.</summary>
    private static readonly TimeSpan MinPollDuration = TimeSpan.FromSeconds(1);

    /// <summary>Long polls commonly time out after 25 s or more, and few users wait that long for a page.</summary>
    private static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(20);

    /// <summary>The parts of a target with which Socket.IO, Matrix, Consul, Kubernetes and others poll.</summary>
    private static readonly SearchValues<string> PollMarkers = SearchValues.Create(
        ["polling", "longpoll", "/poll?", "timeout=", "wait=", "watch="], StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the times, or null for a WebSocket, a long poll or a gRPC stream from the client.</summary>
    public static RequestTimes? Measure(Exchange exchange)
    {
        var isStream = exchange.RoutableRequest.IsGrpc && exchange.UploadTime >= MinPollDuration;
        if (exchange.Upgrade is not null || isStream || IsLongPoll(exchange))
            return null;
        var login = exchange.LoginTime ?? TimeSpan.Zero;
        if (exchange.HasEndpointResponse && CanBeStream(exchange.Context.Response))
            return new RequestTimes(login, exchange.BackendTime, exchange.UploadTime);
        var client = exchange.UploadTime + exchange.Transfer.BlockedTime;
        var rest = exchange.Elapsed - login - client;
        return new RequestTimes(login, rest > TimeSpan.Zero ? rest : TimeSpan.Zero, client);
    }

    /// <summary>Returns whether the client has requested a wait. HTTP itself does not mark such requests.</summary>
    public static bool RequestsWait(Exchange exchange) =>
        exchange.Target.AsSpan().ContainsAny(PollMarkers) && !IsPageLoad(exchange);

    /// <summary>Returns whether the backend or a player can pace the body on purpose.</summary>
    private static bool CanBeStream(HttpResponse response) => response.ContentLength is null
        || (response.ContentType is { } type
            && (type.StartsWith("video/", StringComparison.Ordinal)
                || type.StartsWith("audio/", StringComparison.Ordinal)));

    private static bool IsPageLoad(Exchange exchange) =>
        exchange.ReceivedHeaders.Accept is [{ } accept] && accept.StartsWith("text/html", StringComparison.Ordinal);

    private static bool IsLongPoll(Exchange exchange)
    {
        if (exchange.BackendTime < MinPollDuration || IsPageLoad(exchange))
            return false;
        var hasSucceeded = exchange.BackendStatus is > 0 and < StatusCodes.Status400BadRequest;
        return RequestsWait(exchange) || (hasSucceeded && exchange.BackendTime >= PollTimeout);
    }
}
