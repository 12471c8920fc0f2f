namespace Clarion.Proxy.Filters.Access.RateLimits;

/// <summary>
/// Tracks the clients that do not fit into a <see cref="KeyTable"/>, in 4 KiB. It is a count-min sketch: each client
/// shares one counter with other keys and one with other networks, and the lower counter applies.
/// </summary>
/// <remarks>
/// Both counters include the client's own usage, so the client cannot exceed its limit from one network. An attacker
/// who invents keys raises all key counters but only one network counter, so other networks are not affected.
/// </remarks>
internal sealed class OverflowCounters
{
    private const int CountersPerRow = 256;

    private readonly long[] byKey = new long[CountersPerRow];
    private readonly long[] byNetwork = new long[CountersPerRow];

    /// <summary>The value of the highest counter.</summary>
    public long Max => Math.Max(byKey.Max(), byNetwork.Max());

    public long Get(LimitedClient client) => Math.Min(GetKeyCounter(client), GetNetworkCounter(client));

    public void Add(LimitedClient client, long amount)
    {
        GetKeyCounter(client) += amount;
        GetNetworkCounter(client) += amount;
    }

    /// <summary>Raises the client's counters to at least the given value.</summary>
    public void Raise(LimitedClient client, long value)
    {
        GetKeyCounter(client) = Math.Max(GetKeyCounter(client), value);
        GetNetworkCounter(client) = Math.Max(GetNetworkCounter(client), value);
    }

    // HashCode has a random seed, so a client cannot choose its counters.
    private static int GetIndex(UInt128 value, int row) => HashCode.Combine(value, row) & (CountersPerRow - 1);

    private ref long GetKeyCounter(LimitedClient client) => ref byKey[GetIndex(client.Key, row: 0)];

    private ref long GetNetworkCounter(LimitedClient client) => ref byNetwork[GetIndex(client.Network, row: 1)];
}
