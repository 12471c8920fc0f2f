using Clarion.Bgp.Update;

namespace Clarion.Bgp.Routes;

/// <summary>
/// The routes received from a peer (Adj-RIB-In). They are stored only if <c>PeerSettings.KeepsReceivedRoutes</c> is
/// set, as it is when Clarion's BGP code simulates a router.
/// </summary>
public sealed class AdjRibIn
{
    private readonly Dictionary<Prefix, IpAddress> routes = [];

    /// <summary>The next hop of each received prefix.</summary>
    public IReadOnlyDictionary<Prefix, IpAddress> Routes => routes;

    /// <summary>The families for which the peer has sent End-of-RIB.</summary>
    public ImmutableHashSet<IpFamily> CompletedFamilies { get; private set; } = [];

    internal void Apply(in ReceivedUpdate update)
    {
        if (update.EndOfRib is { } family)
            CompletedFamilies = CompletedFamilies.Add(family);
        update.ForEachRoute((prefix, nextHop) =>
        {
            if (nextHop is { } address)
                routes[prefix] = address;
            else
                routes.Remove(prefix);
        });
    }
}
