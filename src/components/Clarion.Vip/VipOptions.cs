namespace Clarion.Vip;

/// <summary>The settings of the agent, which are the same on all control-plane nodes.</summary>
/// <param name="Addresses">The virtual IP (VIP): one address, or one for each IP family with IPv4 first.</param>
/// <param name="KeyFile">The path of the file with the gossip keys.</param>
/// <param name="ApiPort">The TCP port of the local API server.</param>
/// <param name="GossipPort">The UDP port of the agents.</param>
/// <param name="IgnoresConflicts">Whether to take the VIP although another host replies for it.</param>
public sealed record VipOptions(
    ImmutableArray<IpAddress> Addresses, string KeyFile, int ApiPort, ushort GossipPort, bool IgnoresConflicts);
