using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Backends;

/// <summary>
/// The results of one health check for the endpoints of one backend. They are separate from the state of
/// <see cref="BackendEndpoint"/>, which all routes share. This class is thread-safe.
/// </summary>
internal sealed class BackendHealth(HealthCheckRule rule)
{
    /// <summary>The limit on failing endpoints that are tracked. Further endpoints count as healthy.</summary>
    private const int MaxFailingEndpoints = 1_000;

    private readonly Lock gate = new();

    /// <summary>The endpoints that are unhealthy or have failed their last check, by address.</summary>
    private readonly Dictionary<string, Streak> streaks = [];

    /// <summary>The last result of <see cref="Filter"/>, or null if an endpoint's health has changed since.</summary>
    private volatile Filtered? filtered;

    /// <summary>The last failed check, or null if none has failed.</summary>
    public (string Endpoint, Failure Failure)? LastFailure { get; private set; }

    public int UnhealthyCount
    {
        get
        {
            lock (gate)
                return streaks.Values.Count(streak => streak.IsUnhealthy);
        }
    }

    /// <summary>
    /// Returns the endpoints that can receive traffic. If all are unhealthy, all can: the check is then more likely to
    /// be wrong than the readiness probes, and rejecting the traffic would help no client.
    /// </summary>
    public HealthyEndpoints Filter(BackendEndpoint[] endpoints)
    {
        if (filtered is { } cached && cached.Source == endpoints)
            return cached.Result;
        lock (gate)
        {
            var unhealthy = streaks.Where(entry => entry.Value.IsUnhealthy).Select(entry => entry.Key).ToHashSet();
            var healthy = unhealthy.Count == 0
                ? endpoints
                : Array.FindAll(endpoints, endpoint => !unhealthy.Contains(endpoint.Address));
            var result = healthy.Length > 0
                ? new HealthyEndpoints(healthy, unhealthy)
                : new HealthyEndpoints(endpoints);
            filtered = new Filtered(endpoints, result);
            return result;
        }
    }

    /// <param name="failure">The cause of a failed check, or null if the check passed.</param>
    public void Record(string address, Failure? failure)
    {
        lock (gate)
        {
            var isTracked = streaks.TryGetValue(address, out var before);
            if (failure is not null)
                LastFailure = (address, failure);
            if (!isTracked && streaks.Count >= MaxFailingEndpoints)
                return;
            var after = Advance(before, hasFailed: failure is not null);
            if (after == default)
                streaks.Remove(address);
            else
                streaks[address] = after;
            if (after.IsUnhealthy != before.IsUnhealthy)
                filtered = null;
        }
    }

    /// <summary>Forgets the endpoints that have left the pool, because a new pod can get the same address.</summary>
    public void RemoveMissing(EndpointPool pool)
    {
        lock (gate)
        {
            foreach (var address in streaks.Keys.Where(address => pool.Find(address) is null).ToList())
            {
                streaks.Remove(address);
                filtered = null;
            }
        }
    }

    private Streak Advance(Streak streak, bool hasFailed)
    {
        if (hasFailed == streak.IsUnhealthy)
            return streak with { Count = 0 };
        var threshold = hasFailed ? rule.UnhealthyThreshold : rule.HealthyThreshold;
        return streak.Count + 1 >= threshold ? new Streak(hasFailed, 0) : streak with { Count = streak.Count + 1 };
    }

    /// <param name="Count">The number of consecutive results that contradict the state.</param>
    private readonly record struct Streak(bool IsUnhealthy, int Count);

    private sealed record Filtered(BackendEndpoint[] Source, HealthyEndpoints Result);
}

/// <summary>The endpoints of a backend that can receive traffic.</summary>
/// <param name="Excluded">The addresses of the other endpoints, or null if there are none.</param>
internal readonly record struct HealthyEndpoints(BackendEndpoint[] Endpoints, HashSet<string>? Excluded = null)
{
    public bool Allows(BackendEndpoint endpoint) => Excluded?.Contains(endpoint.Address) != true;
}
