namespace Clarion.Proxy.Backends;

/// <summary>Selects endpoints for one request or connection whose policy has a health check or a hash key.</summary>
/// <param name="health">The health check, or null if all endpoints count as healthy.</param>
/// <param name="hashKey">The result of <see cref="StableHash"/> for the key, or null to select by load.</param>
internal sealed class PolicySelector(EndpointPool pool, BackendHealth? health, ulong? hashKey) : IEndpointSelector
{
    private HashRing? ring;

    public BackendEndpoint[] Endpoints => Candidates.Endpoints;

    private HealthyEndpoints Candidates => health?.Filter(pool.Endpoints) ?? new HealthyEndpoints(pool.Endpoints);

    /// <summary>Waits for the hash ring if one is needed. The pool's addresses must have been resolved.</summary>
    public async ValueTask PrepareAsync()
    {
        if (hashKey is not null)
            ring = await pool.GetHashRingAsync();
    }

    /// <summary>Returns whether the health check allows the endpoint.</summary>
    public bool Allows(BackendEndpoint endpoint) => Candidates.Allows(endpoint);

    /// <remarks>
    /// A key leaves an unreachable endpoint but not an ejected one, because any client can cause an ejection.
    /// </remarks>
    public BackendEndpoint? Choose(params BackendEndpoint[] failed)
    {
        var candidates = Candidates;
        var owner = ring?.Find(
            hashKey!.Value,
            endpoint => !endpoint.IsUnreachable && candidates.Allows(endpoint) && !failed.Contains(endpoint));
        return owner ?? EndpointPool.Choose(candidates.Endpoints, failed);
    }
}
