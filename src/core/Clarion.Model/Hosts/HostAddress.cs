namespace Clarion.Model.Hosts;

/// <summary>
/// The IP address of a node, a gateway or the API server, or one that a subnet reserves. If a host's address were
/// assigned to a Service, the speaker would reply to ARP requests for the address and make the host unreachable.
/// </summary>
/// <param name="Host">The owner as it appears in messages, such as <c>node "a"</c> or <c>the API server</c>.</param>
public readonly record struct HostAddress(IpAddress Address, string Host)
{
    /// <summary>
    /// The maximum number of addresses listed in a message. A longer list would be truncated in an Event.
    /// </summary>
    private const int MaxListedHosts = 3;

    public override string ToString() => $"{Address} belongs to {Host}";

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
