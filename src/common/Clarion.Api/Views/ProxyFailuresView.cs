namespace Clarion.Api.Views;

/// <summary>The recent failures that a Gateway proxy serves to the CLI.</summary>
/// <param name="Failures">One entry for each cause, newest first.</param>
public sealed record ProxyFailuresView(IReadOnlyList<ProxyFailureView>? Failures)
{
    /// <summary>The URL path on the proxy's health port.</summary>
    public const string Path = "/failures";

    /// <summary>The query parameter that selects a <see cref="ReportedRouteId"/>. It can repeat.</summary>
    public const string ObjectParameter = "object";

    /// <summary>The query parameter that requests <see cref="Traffic"/>. A value selects one site.</summary>
    public const string TrafficParameter = "traffic";

    /// <summary>The query parameter that requests <see cref="CheckRequests"/>.</summary>
    public const string ChecksParameter = "checks";

    /// <summary>The query parameter that requests <see cref="Messages"/>.</summary>
    public const string MessagesParameter = "messages";

    /// <summary>The Secret in the proxies' namespace that contains the token for the query.</summary>
    public const string TokenSecret = "clarion-gateway-viewer";

    /// <summary>The key of the token in <see cref="TokenSecret"/>.</summary>
    public const string TokenEntry = "token";

    /// <summary>The routes whose latest requests often failed, whichever objects the query selects.</summary>
    public IReadOnlyList<FailingRouteView>? FailingRoutes { get; init; }

    /// <summary>
    /// The routes with an <see cref="OutageView"/> whose last failure is too old for <see cref="FailingRoutes"/>.
    /// </summary>
    public IReadOnlyList<FailingRouteView>? QuietOutages { get; init; }

    /// <summary>The milliseconds since the last success, by <see cref="OutageView.Site"/>.</summary>
    public IReadOnlyDictionary<string, long>? SuccessAges { get; init; }

    /// <summary>
    /// The number of consecutive failures at the end of the requests of each site, which is 0 after a success. It
    /// contains the sites that have had a request in the last minute.
    /// </summary>
    public IReadOnlyDictionary<string, int>? ConsecutiveFailures { get; init; }

    /// <summary>The cause for each backend whose DNS name has no usable address.</summary>
    public IReadOnlyDictionary<BackendId, string>? UnresolvedBackends { get; init; }

    /// <summary>The requests that lost a header because of its name. The detail is the latest such name.</summary>
    public IReadOnlyList<ProxyFailureView>? DroppedHeaders { get; init; }

    /// <summary>
    /// The requests that had to log in although their address is in a skipped range. The detail has the reason.
    /// </summary>
    public IReadOnlyList<ProxyFailureView>? UnskippedLogins { get; init; }

    /// <summary>The requests that an allow list has refused. The detail has the latest user and the list.</summary>
    public IReadOnlyList<ProxyFailureView>? RefusedUsers { get; init; }

    /// <summary>The current problems of all identity providers, whichever objects the query selects.</summary>
    public IReadOnlyList<ProviderProblemView>? ProviderProblems { get; init; }

    /// <summary>The NAMESPACE/NAME of each TrafficPolicy whose provider has sent valid metadata.</summary>
    public IReadOnlyList<string>? ContactedProviders { get; init; }

    /// <summary>The proxy's last log messages, oldest first, or null if they were not requested.</summary>
    public IReadOnlyList<string>? Messages { get; init; }

    /// <summary>Whether <see cref="FailingRoutes"/> is complete.</summary>
    public bool TracksAllRoutes { get; init; }

    /// <summary>The traffic of the requested sites. Without a request, it has those with a failing backend.</summary>
    public IReadOnlyList<SiteTrafficView>? Traffic { get; init; }

    /// <summary>The last requests of <c>clarion check</c>, or null if they were not requested.</summary>
    public IReadOnlyList<CheckRequestView>? CheckRequests { get; init; }
}

/// <summary>A reason why users cannot sign in with an identity provider.</summary>
/// <param name="Policy">The NAMESPACE/NAME of the provider's TrafficPolicy.</param>
/// <param name="Detail">The sentences with the cause and the fix.</param>
/// <param name="Site">The only affected site, whose own redirect URI is rejected, or null for all sites.</param>
public sealed record ProviderProblemView(string Policy, string Detail, string? Site = null);

/// <summary>A route for which many of the latest requests or connections failed on one proxy.</summary>
/// <param name="Failures">The number of failures among the last <paramref name="Total"/> requests.</param>
/// <param name="AgeSeconds">The time since the last failure.</param>
/// <param name="Cause">The cause of the last failure, as in <see cref="ProxyFailureView"/>.</param>
/// <param name="Detail">A sentence that describes the last failure.</param>
public sealed record FailingRouteView(
    ReportedRouteId Route, int Failures, int Total, long AgeSeconds, string Cause, string Detail)
{
    /// <summary>Requests count as failing if at least one of this many fails.</summary>
    public const int MaxRequestsPerFailure = 8;

    /// <summary>The number of failures from which requests count as failing.</summary>
    public const int MinFailures = 3;

    /// <summary>
    /// How long after their last failure partly failing requests are reported. It is long enough for a monitor that
    /// sends one request per minute.
    /// </summary>
    public static TimeSpan ReportDuration { get; } = TimeSpan.FromSeconds(70);

    /// <summary>The site of the requests, or null for the connections of a stream route.</summary>
    public string? Site { get; init; }

    /// <summary>The <see cref="RequestView.Reason"/> of the last failure, or null.</summary>
    public string? Reason { get; init; }

    /// <summary>The backend of the last failure, or null if none was selected.</summary>
    public BackendId? Backend { get; init; }

    /// <summary>The IP and port of the last endpoint that failed, or null.</summary>
    public string? Endpoint { get; init; }

    /// <summary>Whether earlier failures had another backend than <see cref="Backend"/>.</summary>
    public bool HasSeveralBackends { get; init; }

    /// <summary>The number of requests to <see cref="Backend"/> that have succeeded since the last failure.</summary>
    public int Successes { get; init; }

    /// <summary>The details if all of the latest requests failed, or null if only some did.</summary>
    public OutageView? Outage { get; init; }

    /// <summary>Returns whether enough of some requests have failed for a report.</summary>
    public static bool IsFailing(int failures, int total) =>
        failures >= MinFailures && failures * (long)MaxRequestsPerFailure >= total;
}

/// <summary>The consecutive failures at the end of a route's requests on one proxy.</summary>
/// <param name="Site">The site of the last request or, for a stream route, the route's NAMESPACE/NAME.</param>
/// <param name="LastFailureTime">The time of the last failure on the proxy's clock.</param>
/// <param name="AgeMilliseconds">
/// The time since the first of the last <see cref="MinFailures"/> failures. If the site has had a success since then,
/// on any proxy, it is not down. Ages are compared because the clocks of nodes can differ.
/// </param>
public sealed record OutageView(string Site, DateTimeOffset LastFailureTime, long AgeMilliseconds)
{
    /// <summary>The number of consecutive failures after which a site that has also had successes is down.</summary>
    public const int MinFailures = 8;
}

/// <summary>The failures of one route that have the same cause.</summary>
/// <param name="Cause">The cause, as in the <c>cause</c> label of the proxy's metrics.</param>
/// <param name="Count">The number of failures with this cause since the proxy started.</param>
/// <param name="AgeSeconds">The time since the last failure.</param>
/// <param name="Endpoint">The endpoint of the last failure, or null if none was selected.</param>
/// <param name="Detail">A sentence that describes the last failure.</param>
public sealed record ProxyFailureView(string Cause, long Count, long AgeSeconds, string? Endpoint, string Detail);
