using Clarion.Linux.Datagrams;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Discovers the router at the other end of a link for BGP unnumbered, where neither side is configured with the
/// other's address. This class also sends IPv6 router advertisements, because a router accepts a session only after it
/// has received an advertisement from the neighbor.
/// </summary>
internal sealed class RouterDiscovery(string interfaceName) : IPeerDiscovery
{
    private static readonly TimeSpan SearchInterval = TimeSpan.FromSeconds(1);

    /// <summary>The steady-state interval between router advertisements, which matches what routers use.</summary>
    private static readonly TimeSpan AdvertiseInterval = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The number of initial advertisements that use the short interval. A router that is starting misses the first
    /// ones and accepts no session until it receives one.
    /// </summary>
    private const int InitialAdvertisementCount = 10;

    private RouterDiscoverySocket? socket;
    private int advertisementCount;

    /// <summary>The link-local address of the router, or null if it has not been found.</summary>
    public IpAddress? PeerAddress { get; private set; }

    public Instant NextPoll { get; private set; }

    public string? Error { get; private set; }

    public void Poll(Instant now)
    {
        if (now < NextPoll)
            return;
        if (socket is null && !RouterDiscoverySocket.TryOpen(interfaceName, out socket, out var failure))
        {
            Error = $"interface {interfaceName}: {failure}";
            NextPoll = now + AdvertiseInterval;
            return;
        }

        while (socket!.TryReceive(out var router))
            PeerAddress = router;
        Error = PeerAddress is null
            ? $"no router advertisements received on {interfaceName}; enable them on the router"
            : null;
        // Reopen the socket after a failure: a recreated interface has a new index, so the old socket receives nothing.
        if (!socket.TryAdvertise() || (PeerAddress is null && !socket.TrySolicit()))
            Dispose();
        if (PeerAddress is not null)
            advertisementCount++;
        var usesShortInterval = PeerAddress is null || advertisementCount < InitialAdvertisementCount;
        NextPoll = now + (usesShortInterval ? SearchInterval : AdvertiseInterval);
    }

    public void Dispose()
    {
        socket?.Dispose();
        socket = null;
    }
}
