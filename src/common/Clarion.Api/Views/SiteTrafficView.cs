using System.Numerics;
using System.Text.Json.Serialization;

namespace Clarion.Api.Views;

/// <summary>The recent HTTP traffic of one site on one proxy.</summary>
/// <param name="Site">The configured hostname, which is exact, a wildcard, or <c>*</c> for every host.</param>
/// <param name="Intervals">
/// One entry for each <see cref="Interval"/>, newest first. The intervals before the first request are omitted.
/// </param>
/// <param name="FailedRequests">The last failed requests, newest first.</param>
public sealed record SiteTrafficView(
    string Site, IReadOnlyList<TrafficInterval> Intervals, IReadOnlyList<RequestView> FailedRequests)
{
    /// <summary>The limit on the length of <see cref="Intervals"/>.</summary>
    public const int MaxIntervals = 30;

    /// <summary>The number of intervals in a minute.</summary>
    public const int RecentIntervals = 6;

    /// <summary>The limit on the length of <see cref="FailedRequests"/>.</summary>
    public const int MaxFailedRequests = 8;

    public static TimeSpan Interval { get; } = TimeSpan.FromSeconds(10);

    /// <summary>The backends that have had requests in the last one to two minutes.</summary>
    public IReadOnlyList<BackendTrafficView>? Backends { get; init; }
}

/// <summary>The recent requests that one site has sent to one backend, on one proxy.</summary>
/// <param name="Seconds">The length of the period, which ends now.</param>
/// <param name="Latencies">
/// The durations as in <see cref="TrafficInterval"/>. They omit failed requests, WebSockets and long polls.
/// </param>
public sealed record BackendTrafficView(BackendId Backend, double Seconds, int Requests, IReadOnlyList<int> Latencies)
{
    /// <summary>The sum of the time that the requests in <see cref="Latencies"/> waited for a login server.</summary>
    public double LoginSeconds { get; init; }

    /// <summary>The same for the backend.</summary>
    public double BackendSeconds { get; init; }

    /// <summary>The same for the client, while it sent the request's body or received the response.</summary>
    public double ClientSeconds { get; init; }

    public int Failures { get; init; }

    /// <summary>The details of the failures, or null if there are none.</summary>
    public BackendFailureView? LastFailure { get; init; }

    [JsonIgnore]
    public bool IsFailing => FailingRouteView.IsFailing(Failures, Requests);
}

/// <summary>The last failed request of a backend.</summary>
/// <param name="Cause">The cause, as in <see cref="ProxyFailureView"/>.</param>
/// <param name="Endpoint">The IP and port of the last endpoint that was tried, or null.</param>
/// <param name="Successes">The number of requests that have succeeded since.</param>
public sealed record BackendFailureView(string Cause, string Detail, string? Endpoint, long AgeSeconds, int Successes);

/// <summary>The requests that ended in one interval. Both lists omit their trailing zeros.</summary>
/// <param name="Statuses">
/// The number of requests by the first digit of their status. Index 0 counts those that got no response.
/// </param>
/// <param name="Latencies">
/// The number of requests by duration. Index 0 counts those below 1 ms, and each further index doubles that limit.
/// </param>
public sealed record TrafficInterval(IReadOnlyList<int> Statuses, IReadOnlyList<int> Latencies)
{
    /// <summary>The limit on the length of <see cref="Statuses"/>. A status above 599 counts as 5xx.</summary>
    public const int StatusClasses = 6;

    /// <summary>The limit on the length of <see cref="Latencies"/>. The last entry starts at 16 s.</summary>
    public const int LatencyBuckets = 16;

    public static TrafficInterval Empty { get; } = new([], []);

    /// <summary>Returns the index in <see cref="Latencies"/> that counts a duration.</summary>
    public static int GetLatencyBucket(TimeSpan duration) => duration.TotalMilliseconds < 1
        ? 0
        : Math.Min(BitOperations.Log2((ulong)duration.TotalMilliseconds) + 1, LatencyBuckets - 1);
}

/// <summary>A proxy's record of one request.</summary>
/// <param name="Time">The end of the request.</param>
/// <param name="Status">The status code, or 0 if the client got no response.</param>
/// <param name="Path">The first segment of the path. The rest is omitted, because it can contain a token.</param>
public sealed record RequestView(DateTimeOffset Time, int Status, string Path)
{
    /// <summary>The route or Ingress, or null if no rule matched.</summary>
    [JsonConverter(typeof(ObjectIdConverter))]
    public ObjectId? Route { get; init; }

    /// <summary>Why the proxy responded itself, as in the access log, or null.</summary>
    public string? Reason { get; init; }

    /// <summary>The cause of a failure, as in <see cref="ProxyFailureView"/>, or null.</summary>
    public string? Cause { get; init; }

    /// <summary>The IP and port of the last endpoint that was tried, or null.</summary>
    public string? Endpoint { get; init; }
}

/// <summary>A proxy's record of a request of <c>clarion check</c>.</summary>
/// <param name="Id">The value of the request's header <see cref="IdHeader"/>.</param>
/// <param name="Client">The client IP to which the proxy has applied its access controls.</param>
/// <param name="Detail">A sentence that describes the failure, or null.</param>
public sealed record CheckRequestView(string Id, RequestView Request, string Client, string? Detail)
{
    /// <summary>The proxy does not forward this header, so a backend cannot replay the ID to forge a record.</summary>
    public const string IdHeader = "Clarion-Check";

    /// <summary>The number of characters in <see cref="Id"/>.</summary>
    public const int IdLength = 16;

    /// <summary>The selected backend, or null.</summary>
    public BackendId? Backend { get; init; }

    /// <summary>Whether the proxy connects to the endpoint with TLS.</summary>
    public bool UsesBackendTls { get; init; }

    /// <summary>Whether an authorization server has admitted the request to an endpoint.</summary>
    public bool IsAuthorized { get; init; }
}
