using Clarion.Model.Pools;

namespace Clarion.Model.Hosts;

/// <summary>The IP address of a node, a gateway or the API server, or one that a subnet reserves.</summary>
/// <param name="Host">The owner as it appears in messages, such as <c>node "a"</c> or <c>the API server</c>.</param>
public readonly record struct HostAddress(IpAddress Address, string Host, HostAddressKind Kind)
{
    /// <summary>The sentence that states how to allow a protected address.</summary>
    public const string HowToAllow = "To allow the address of a node, a gateway or the API server (but not of "
        + "clarion vip), split the pool's range and list the address individually, as a /32 or /128.";

    /// <summary>
    /// The maximum number of addresses listed in a message. A longer list would be truncated in an Event.
    /// </summary>
    private const int MaxListedHosts = 3;

    /// <summary>Gets the node whose Node object lists the address, or null if there is none.</summary>
    public NodeName? Node { get; init; }

    public override string ToString() => $"{Address} belongs to {Host}";

    /// <summary>States the risk of assigning the address to a Service.</summary>
    public string DescribeRisk() => $"{this}, so a Service with this IP can intercept traffic to that host";

    /// <summary>Returns whether a pool that contains the address refuses to assign it.</summary>
    public bool IsProtectedIn(AddressPool pool) => Kind <= HostAddressKind.Protected && !IsAllowedIn(pool);

    /// <summary>Returns whether a pool allows the address by naming it individually.</summary>
    public bool IsAllowedIn(AddressPool pool) => Kind != HostAddressKind.Vip && pool.NamesIndividually(Address);

    /// <summary>Sorts entries by address, and keeps the first entry of the most important kind for each.</summary>
    public static ImmutableArray<HostAddress> Merge(IEnumerable<HostAddress> hosts)
    {
        var merged = ImmutableArray.CreateBuilder<HostAddress>();
        foreach (var host in hosts.OrderBy(host => host.Address))
        {
            if (merged.Count == 0 || merged[^1].Address != host.Address)
                merged.Add(host);
            else if (host.Kind < merged[^1].Kind)
                merged[^1] = host with { Node = host.Node ?? merged[^1].Node };
        }

        return merged.ToImmutable();
    }

    /// <summary>Formats a list of host addresses for use in a message.</summary>
    public static string Describe(ImmutableArray<HostAddress> hosts)
    {
        var listed = string.Join(", ", hosts.Take(MaxListedHosts));
        return hosts.Length > MaxListedHosts ? $"{listed}, and {hosts.Length - MaxListedHosts} more" : listed;
    }

    /// <summary>
    /// Finds an address by binary search in a list that is sorted by address. Returns null if no host has the address.
    /// </summary>
    public static HostAddress? Find(ImmutableArray<HostAddress> sortedHosts, IpAddress address)
    {
        var low = 0;
        var high = sortedHosts.Length - 1;
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var order = sortedHosts[middle].Address.CompareTo(address);
            if (order == 0)
                return sortedHosts[middle];
            if (order < 0)
                low = middle + 1;
            else
                high = middle - 1;
        }

        return null;
    }
}

/// <summary>Determines how a host address inside a larger range is assigned. Earlier kinds take precedence.</summary>
public enum HostAddressKind
{
    /// <summary>
    /// The address of <c>clarion vip</c>. No pool can allow it, because a speaker and an agent would both announce it.
    /// </summary>
    Vip,

    /// <summary>
    /// A node's InternalIP, a gateway or an address of the API server. It is never assigned, because a tenant could
    /// intercept the cluster's own traffic with it.
    /// </summary>
    Protected,

    /// <summary>Any other address of a node, such as an ExternalIP or a floating IP. It is assigned last.</summary>
    Additional,

    /// <summary>An address that a subnet reserves. It is assigned after the additional addresses.</summary>
    Subnet,
}
