using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Proxy.Requests;

/// <summary>Records a completed request in the metrics, the failure log and the access log.</summary>
internal sealed class RequestRecorder(RequestStatistics statistics, ILogger logger, LogBuffer? accessLog)
{
    /// <summary>The length limit for the name of a dropped header, which the client chooses.</summary>
    private const int MaxHeaderNameLength = 64;

    public void Record(Exchange exchange)
    {
        var status = exchange.Context.Response.StatusCode;
        var duration = exchange.Elapsed;
        statistics.RecordRequest(exchange.Rule?.Route ?? "", status, duration);
        if (exchange.Listener is { } listener)
        {
            // The duration of an upgraded connection, such as a WebSocket, is not a latency.
            var site = SiteNames.Find(listener, exchange.Rule, exchange.RoutableRequest.Host);
            statistics.Sites.Record(site, status, exchange.Upgrade is null ? duration : null);
        }

        RecordFailures(exchange);
        RecordResult(exchange);
        RecordDroppedHeader(exchange);
        if (accessLog is not null && exchange.Rule is not { IsUnlogged: true })
            AccessLog.Write(accessLog, exchange);
    }

    private static FailureKey CreateKey(Exchange exchange, Failure failure)
    {
        // A request has no rule yet if the authorization server of the Gateway fails.
        return exchange.Rule is { } rule
            ? FailureKey.Create(rule, exchange.Reason ?? "", failure)
            : new FailureKey("Gateway", exchange.Downstream.Gateway, exchange.Reason ?? "", failure.Cause);
    }

    /// <summary>Describes a status for which the request path has recorded no failure.</summary>
    private static Failure DescribeStatus(Exchange exchange, int status) => exchange.Reason switch
    {
        null => new Failure(FailureCause.UpstreamStatus, $"The endpoint responded with status {status}."),
        LocalReplyReason.Denied =>
            new Failure(FailureCause.UpstreamStatus, $"The authorization server responded with status {status}."),
        LocalReplyReason.NoBackend => Failure.InvalidBackend,
        var reason => new Failure(reason, $"The proxy rejected the request with status {status}."),
    };

    /// <summary>Returns the failure that shows that the route is broken, or null if the request shows none.</summary>
    private static Failure? FindRouteFailure(Exchange exchange)
    {
        if (exchange.Reason is { } reason && !IndicatesBrokenRoute(reason))
            return null;
        // Applications often end a working WebSocket connection with a reset.
        var failure = exchange.Upgrade is null ? exchange.Failure : null;
        var status = exchange.Context.Response.StatusCode;
        if (status >= StatusCodes.Status500InternalServerError)
            failure = exchange.Failure ?? DescribeStatus(exchange, status);
        return failure is null || CanBeCausedByClient(exchange, failure) ? null : failure;
    }

    /// <summary>
    /// Returns whether a <see cref="LocalReplyReason"/> describes the configuration or a server. All other replies are
    /// intended, or any client can provoke them, for example by exceeding a limit or by forging <c>CDN-Loop</c>.
    /// </summary>
    private static bool IndicatesBrokenRoute(string reason) =>
        reason is LocalReplyReason.NoBackend or LocalReplyReason.NoReadyPod or LocalReplyReason.PodFailed
            or LocalReplyReason.TimedOut or LocalReplyReason.InvalidPolicy or LocalReplyReason.JwksUnavailable
            or LocalReplyReason.AuthFailed or LocalReplyReason.Denied or LocalReplyReason.Failure
            or LocalReplyReason.IdleTimeout;

    private static bool CanBeCausedByClient(Exchange exchange, Failure failure) => failure.Cause switch
    {
        // The timeout includes the time that the client takes to send the request and to receive the response.
        FailureCause.RouteTimeout => exchange.Framing.HasBody || exchange.HasEndpointResponse,
        // A working endpoint can end the connection because of a slow or large body, or an unexpected upgrade.
        FailureCause.ConnectionClosed or FailureCause.ConnectionReset or FailureCause.InvalidResponse =>
            exchange.Framing.HasBody || exchange.Upgrade is not null,
        FailureCause.BackendRemoved => true,
        _ => false,
    };

    /// <summary>Counts a request whose backend would get another header with <c>allowUnderscores</c>.</summary>
    private void RecordDroppedHeader(Exchange exchange)
    {
        if (exchange is not { UnderscoreHeaders: { } headers, Rule: { } rule, Port.AllowsUnderscores: false })
            return;
        foreach (var (name, _, _) in headers)
        {
            if (exchange.Headers[name].Count > 0)
                continue;
            var key = new FailureKey(FailureKey.GetKind(rule), rule.Route, Reason: "", Cause: "");
            var shortName = name.Text[..Math.Min(name.Text.Length, MaxHeaderNameLength)];
            statistics.DroppedHeaders.Record(NullLogger.Instance, key, endpoint: null, shortName);
            return;
        }
    }

    /// <summary>
    /// Updates <see cref="FailingRoutes"/>. Only a response from an endpoint is a success, so a redirect, a rejection
    /// or a client that disconnects early is neither a success nor a failure.
    /// </summary>
    private void RecordResult(Exchange exchange)
    {
        var routes = statistics.FailingRoutes;
        var failure = FindRouteFailure(exchange);
        if (exchange.Rule is not { } rule)
        {
            if (failure is not null)
                routes.RecordFailure("Gateway", exchange.Downstream.Gateway, failure);
            return;
        }

        routes.RecordSuccess("Gateway", exchange.Downstream.Gateway);
        if (failure is not null)
            routes.RecordFailure(FailureKey.GetKind(rule), rule.Route, failure);
        else if (exchange.HasEndpointResponse && (exchange.Failure is null || exchange.Upgrade is not null))
            routes.RecordSuccess(FailureKey.GetKind(rule), rule.Route);
    }

    /// <summary>
    /// Records the retried attempts of a completed request, and the request itself if it failed or if its status is
    /// 502, 503 or 504.
    /// </summary>
    private void RecordFailures(Exchange exchange)
    {
        var failures = statistics.Failures;
        if (exchange.RetriedFailures is { } retriedFailures)
        {
            foreach (var (endpoint, retried) in retriedFailures)
                failures.RecordRetry(logger, CreateKey(exchange, retried), endpoint, retried.Detail);
        }

        if (exchange.ContentFailure is var (server, cause))
        {
            var key = CreateKey(exchange, cause) with { Reason = FailureLog.ContentReason };
            failures.Record(logger, key, server, cause.Detail);
        }

        var status = exchange.Context.Response.StatusCode;
        if (status is >= StatusCodes.Status502BadGateway and <= StatusCodes.Status504GatewayTimeout
            && exchange.Reason != LocalReplyReason.DirectResponse)
            exchange.Failure ??= DescribeStatus(exchange, status);
        if (exchange.Reason == LocalReplyReason.IdleTimeout
            && exchange is { EndpointAddress: not null, HasEndpointResponse: false, IsUploading: false })
            exchange.Failure ??= new Failure(FailureCause.ReadTimeout, "The endpoint sent no response for an hour.");
        exchange.Failure ??= exchange.Upgrade?.Failure;
        if (exchange.Failure is { } failure)
            failures.Record(logger, CreateKey(exchange, failure), exchange.EndpointAddress, failure.Detail);
    }
}
