using Clarion.Linux.Links;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Uses the default gateway of an interface as the peer, so that one BGPPeer can cover the routers of all racks.
/// </summary>
internal sealed class DefaultGatewayDiscovery(string interfaceName) : IPeerDiscovery
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    public IpAddress? PeerAddress { get; private set; }

    public Instant NextPoll { get; private set; }

    public string? Error => PeerAddress is null ? $"this node has no default route through {interfaceName}" : null;

    public void Poll(Instant now)
    {
        if (now < NextPoll)
            return;
        PeerAddress = DefaultGateway.Find(interfaceName);
        NextPoll = now + PollInterval;
    }

    public void Dispose()
    {
    }
}
