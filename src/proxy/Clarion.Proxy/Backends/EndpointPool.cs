using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Backends.Dns;
using Clarion.Proxy.Telemetry;

namespace Clarion.Proxy.Backends;

/// <summary>
/// The ready endpoints of a backend, and the load balancing across them. The pool persists across snapshots, so that a
/// retry uses the current endpoints.
/// </summary>
internal sealed class EndpointPool : IEndpointSelector
{
    /// <summary>The number of endpoints above which building a hash ring is too slow for the loop.</summary>
    private const int MaxInlineRingEndpoints = 64;

    public static readonly EndpointPool Empty = new();

    /// <summary>How long a request that is still arriving can use the addresses of a removed backend.</summary>
    private static readonly TimeSpan RemovedLifetime = TimeSpan.FromMinutes(1);

    private readonly Lock gate = new();
    private volatile BackendEndpoint[] readyEndpoints = [];
    private volatile Dictionary<string, BackendEndpoint> endpointsByAddress = [];
    private volatile CachedRing? ring;

    /// <summary>The source of the addresses if the backend is given by name. Otherwise null.</summary>
    public DnsBackend? Dns { get; init; }

    /// <summary>A task that completes when the first addresses, or the reason for having none, are known.</summary>
    public Task Resolution => Dns?.FirstResult ?? Task.CompletedTask;

    /// <summary>The endpoints. A change replaces the array.</summary>
    public BackendEndpoint[] Endpoints => readyEndpoints;

    /// <summary>
    /// Whether most endpoints had recent failures when the last request failed. The cause is then likely to be in the
    /// requests, and ejection would only overload the remaining endpoints.
    /// </summary>
    public bool HasCommonFailures { get; set; }

    /// <summary>
    /// The time at which the backend left the snapshot and its addresses stopped being updated, in
    /// <see cref="TimeProvider"/> timestamp ticks, or null.
    /// </summary>
    public long? RemovedAt { get; set; }

    /// <summary>Returns whether the backend was removed so long ago that its addresses can belong to any pod.</summary>
    public bool IsExpired(TimeProvider time) =>
        RemovedAt is { } removedAt && time.GetElapsedTime(removedAt) > RemovedLifetime;

    /// <summary>Takes the addresses of the pool's successor if the backend was removed and added again.</summary>
    /// <param name="current">The backend's pool in the active snapshot, or <see cref="Empty"/>.</param>
    /// <returns>False if the pool must not be used anymore.</returns>
    public bool TryCatchUp(EndpointPool current, TimeProvider time)
    {
        if (RemovedAt is null || current == Empty)
            return !IsExpired(time);
        lock (gate)
            SetAddresses(current.Endpoints.Select(endpoint => endpoint.Address), time);
        return true;
    }

    /// <summary>Returns the reason why the pool is empty.</summary>
    public Failure DescribeEmpty(BackendId backend) => Dns?.Failure ?? Failure.CreateNoEndpoints(backend.Text);

    /// <summary>Returns the hash ring of the current endpoints. The first call after a change builds it.</summary>
    public Task<HashRing> GetHashRingAsync()
    {
        if (ring is { } cached && cached.Endpoints == readyEndpoints)
            return cached.Ring;
        lock (gate)
        {
            var endpoints = readyEndpoints;
            if (ring?.Endpoints != endpoints)
            {
                var building = endpoints.Length > MaxInlineRingEndpoints
                    ? Task.Run(() => new HashRing(endpoints))
                    : Task.FromResult(new HashRing(endpoints));
                ring = new CachedRing(endpoints, building);
            }

            return ring!.Ring;
        }
    }

    /// <summary>Replaces the addresses. Endpoints that remain keep their state and connections.</summary>
    public void SetAddresses(IEnumerable<string> addresses, TimeProvider time)
    {
        var next = addresses.Distinct().ToDictionary(
            address => address, address => Find(address) ?? new BackendEndpoint(address, this, time));
        var hasRemovals = !endpointsByAddress.Keys.All(next.ContainsKey);
        endpointsByAddress = next;
        readyEndpoints = [.. next.Values];
        if (hasRemovals)
            SilenceMonitor.OnEndpointsRemoved();
    }

    public bool Contains(BackendEndpoint endpoint) => Find(endpoint.Address) == endpoint;

    /// <summary>Returns the endpoint with the given address, or null if it is not in the pool.</summary>
    public BackendEndpoint? Find(string address) => endpointsByAddress.GetValueOrDefault(address);

    /// <summary>
    /// Selects the less loaded of two random endpoints, avoiding ejected endpoints where possible. This "power of two
    /// choices" balances almost as well as picking the least loaded endpoint (Mitzenmacher, 2001).
    /// </summary>
    /// <inheritdoc/>
    public BackendEndpoint? Choose(params BackendEndpoint[] failed) => Choose(readyEndpoints, failed);

    /// <summary>Selects one of the given endpoints like <see cref="Choose(BackendEndpoint[])"/>.</summary>
    public static BackendEndpoint? Choose(BackendEndpoint[] endpoints, BackendEndpoint[] failed)
    {
        if (failed.Length > 0)
            return Choose([.. endpoints.Except(failed)], []) ?? Choose(endpoints, failed[1..]);
        if (endpoints.Length <= 1)
            return endpoints.Length == 0 ? null : endpoints[0];
        var first = Random.Shared.Next(endpoints.Length);
        var second = (first + 1 + Random.Shared.Next(endpoints.Length - 1)) % endpoints.Length;
        var chosen = endpoints[second].ActiveCount < endpoints[first].ActiveCount
            ? endpoints[second]
            : endpoints[first];
        if (!chosen.IsEjected)
            return chosen;
        // Try the other random candidate before scanning, because the scan is biased toward the endpoint that follows
        // an unusable one.
        var alternative = chosen == endpoints[first] ? endpoints[second] : endpoints[first];
        if (!alternative.IsEjected)
            return alternative;
        for (var i = 0; i < endpoints.Length; i++)
        {
            if (endpoints[(first + i) % endpoints.Length] is { IsEjected: false } candidate)
                return candidate;
        }

        return chosen;
    }

    private sealed record CachedRing(BackendEndpoint[] Endpoints, Task<HashRing> Ring);
}
