namespace Clarion.Gateway.Proxy.Endpoints;

/// <summary>
/// The ready endpoints of a backend, and the load balancing across them. The pool persists across snapshots, so that a
/// retry uses the current endpoints.
/// </summary>
internal sealed class EndpointPool
{
    public static readonly EndpointPool Empty = new();

    private volatile BackendEndpoint[] readyEndpoints = [];
    private volatile Dictionary<string, BackendEndpoint> endpointsByAddress = [];

    /// <summary>Replaces the addresses. Endpoints that remain keep their state and connections.</summary>
    public void SetAddresses(IEnumerable<string> addresses)
    {
        var next = addresses.Distinct().ToDictionary(
            address => address, address => Find(address) ?? new BackendEndpoint(address, this));
        endpointsByAddress = next;
        readyEndpoints = [.. next.Values];
    }

    public bool Contains(BackendEndpoint endpoint) => Find(endpoint.Address) == endpoint;

    /// <summary>Returns the endpoint with the given address, or null if it is not in the pool.</summary>
    public BackendEndpoint? Find(string address) => endpointsByAddress.GetValueOrDefault(address);

    /// <summary>Returns whether the pool has an endpoint other than the given one.</summary>
    public bool HasAlternativeTo(BackendEndpoint endpoint) => readyEndpoints.Any(other => other != endpoint);

    /// <summary>Returns whether all endpoints other than the given one are ejected.</summary>
    public bool IsLastResort(BackendEndpoint endpoint)
    {
        foreach (var candidate in readyEndpoints)
        {
            if (candidate != endpoint && !candidate.IsEjected)
                return false;
        }

        return true;
    }

    /// <summary>
    /// Selects the less loaded of two random endpoints, avoiding ejected endpoints where possible. This "power of two
    /// choices" balances almost as well as picking the least loaded endpoint (Mitzenmacher, 2001).
    /// </summary>
    /// <param name="excluded">An endpoint to avoid if there are others, or null.</param>
    /// <returns>The endpoint, or null if the pool is empty.</returns>
    public BackendEndpoint? Choose(BackendEndpoint? excluded = null)
    {
        var endpoints = readyEndpoints;
        if (endpoints.Length <= 1)
            return endpoints.Length == 0 ? null : endpoints[0];
        var first = Random.Shared.Next(endpoints.Length);
        var second = (first + 1 + Random.Shared.Next(endpoints.Length - 1)) % endpoints.Length;
        var chosen = endpoints[second].ActiveCount < endpoints[first].ActiveCount
            ? endpoints[second]
            : endpoints[first];
        if (!chosen.IsEjected && chosen != excluded)
            return chosen;
        // Try the other random candidate before scanning, because the scan is biased toward the endpoint that follows
        // an unusable one.
        var alternative = chosen == endpoints[first] ? endpoints[second] : endpoints[first];
        if (!alternative.IsEjected && alternative != excluded)
            return alternative;
        for (var i = 0; i < endpoints.Length; i++)
        {
            if (endpoints[(first + i) % endpoints.Length] is { IsEjected: false } candidate && candidate != excluded)
                return candidate;
        }

        return chosen == excluded ? alternative : chosen;
    }
}
