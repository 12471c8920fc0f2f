using Clarion.Api.Views;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Telemetry.AccessLogs;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Proxy.Requests;

/// <summary>Records a completed request in the metrics, the failure log and the access log.</summary>
internal sealed class RequestRecorder(RequestStatistics statistics, ILogger logger, AccessLog? accessLog)
{
    /// <summary>The length limit for the name of a dropped header, which the client chooses.</summary>
    private const int MaxHeaderNameLength = 64;

    public void Record(Exchange exchange)
    {
        statistics.Requests.Record(
            exchange.Rule?.Route.Text ?? "", exchange.Backend?.Name.Text ?? "", exchange.Context.Response.StatusCode,
            exchange.Elapsed);
        RecordFailures(exchange);
        var failure = RequestOutcomes.FindFailure(exchange);
        if (exchange.IsRouted)
            RecordResult(exchange, FindSite(exchange, exchange.Route.Listener, failure), failure);
        RecordCheck(exchange, failure ?? exchange.Failure);
        RecordDroppedHeader(exchange);
        if (exchange is { Authentication.SkipObstacle: { } obstacle, Rule: { } rule })
            statistics.UnskippedLogins.Record(NullLogger.Instance, CreateKey(rule), endpoint: null, obstacle);
        if (exchange is { DeniedUser: { } denied, Rule: { } deniedRule })
            statistics.RefusedUsers.Record(NullLogger.Instance, CreateKey(deniedRule), endpoint: null, denied.Detail);
        if (accessLog is not null && exchange.Rule is not { IsUnlogged: true })
            RequestLog.Write(accessLog, exchange);
    }

    /// <summary>A request has no rule yet if the authorization server of the Gateway fails.</summary>
    private static string FindSite(Exchange exchange, GatewayListener listener, Failure? failure)
    {
        var rule = exchange.Rule;
        if (rule is null && failure is not null)
            rule = FindRule(listener, exchange.RoutableRequest.Host.ToString());
        return SiteNames.Find(listener, rule, exchange.RoutableRequest.Host);

        static HttpRule? FindRule(GatewayListener listener, string host) =>
            listener.Rules.FirstOrDefault(rule => rule.Hostnames.Contains(host));
    }

    private static FailureKey CreateKey(Exchange exchange, Failure failure)
    {
        // A request has no rule yet if the authorization server of the Gateway fails.
        return exchange.Rule is { } rule
            ? FailureKey.Create(rule, exchange.Reason ?? "", failure)
            : new FailureKey("Gateway", exchange.Downstream.Gateway, exchange.Reason ?? "", failure.Cause);
    }

    private static FailureKey CreateKey(HttpRule rule) =>
        new(FailureKey.GetKind(rule), rule.Route.Text, Reason: "", Cause: "");

    /// <summary>Counts a request whose backend would get another header with <c>allowUnderscores</c>.</summary>
    private void RecordDroppedHeader(Exchange exchange)
    {
        if (exchange is not { UnderscoreHeaders: { } headers, Rule: { } rule })
            return;
        var route = exchange.Route;
        foreach (var (name, _, _) in headers)
        {
            if (exchange.Headers[name].Count > 0 || HeaderNamePolicies.Accepts(route.Port, route.Listener, name.Text))
                continue;
            var shortName = name.Text[..Math.Min(name.Text.Length, MaxHeaderNameLength)];
            statistics.DroppedHeaders.Record(NullLogger.Instance, CreateKey(rule), endpoint: null, shortName);
            return;
        }
    }

    /// <summary>
    /// Updates the site and <see cref="FailingRoutes"/>. Only a response from an endpoint is a success, so a redirect,
    /// a rejection or a client that disconnects early is neither a success nor a failure.
    /// </summary>
    private void RecordResult(Exchange exchange, string site, Failure? failure)
    {
        var figures = exchange.Rule is null ? statistics.Sites.Find(site) : statistics.Sites.FindOrAdd(site);
        var status = RequestOutcomes.GetStatus(exchange);
        var times = RequestLatency.Measure(exchange);
        figures?.Count(status, times?.Total);
        var backend = exchange.Backend?.Name;
        var backendFigures = backend is null ? null : figures?.FindOrAddBackend(backend);
        if (failure is not null || status >= StatusCodes.Status500InternalServerError)
            figures?.AddFailedRequest(RequestOutcomes.Describe(exchange, failure ?? exchange.Failure));

        // A request has no rule yet if the authorization server of the Gateway fails.
        var routes = statistics.FailingRoutes;
        var key = new SiteRoute("Gateway", exchange.Downstream.Gateway);
        if (exchange.Rule is { } rule)
        {
            routes.RecordSuccess(key);
            key = new SiteRoute(FailureKey.GetKind(rule), rule.Route.Text, site);
        }

        if (failure is not null)
        {
            routes.RecordFailure(
                key, failure, RequestOutcomes.GetReason(exchange, failure), site, backend, exchange.EndpointAddress);
            figures?.RecordResult(isFailure: true);
            backendFigures?.CountFailure(failure, exchange.EndpointAddress);
        }
        else if (exchange.HasEndpointResponse && (exchange.Failure is null || exchange.Upgrade is not null))
        {
            routes.RecordSuccess(key, backend);
            figures?.RecordResult(isFailure: false);
            backendFigures?.CountSuccess(times);
            figures?.LastSuccess.Record(exchange.StartTimestamp);
        }
    }

    /// <summary>Keeps the details of a request of <c>clarion check</c>, which the response must not reveal.</summary>
    private void RecordCheck(Exchange exchange, Failure? failure)
    {
        if (exchange.ReceivedHeaders[CheckRequestView.IdHeader] is not [{ Length: CheckRequestView.IdLength } id])
            return;
        var hasEndpoint = exchange.EndpointAddress is not null;
        statistics.CheckRequests.Add(new CheckRequestView(
            id, RequestOutcomes.Describe(exchange, failure), exchange.Client.Text,
            failure is null ? null : FailureLog.ToPrintable(failure.Detail))
        {
            Backend = exchange.Backend?.Name,
            UsesBackendTls = hasEndpoint && exchange.Backend?.Upstream.Scheme == "https",
            IsAuthorized = hasEndpoint && exchange.AuthMeters.Length > 0,
        });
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
            && exchange is { Failure: null, Reason: not LocalReplyReason.DirectResponse })
            exchange.RecordCause(RequestOutcomes.DescribeStatus(exchange, status));
        if (exchange.Reason == LocalReplyReason.IdleTimeout
            && exchange is { EndpointAddress: not null, HasEndpointResponse: false, IsUploading: false })
            exchange.RecordCause(new Failure(FailureCause.ReadTimeout, "The endpoint sent no response for an hour."));
        exchange.RecordCause(exchange.Upgrade?.Failure);
        if (exchange.Failure is { } failure)
            failures.Record(logger, CreateKey(exchange, failure), exchange.EndpointAddress, failure.Detail);
    }
}
