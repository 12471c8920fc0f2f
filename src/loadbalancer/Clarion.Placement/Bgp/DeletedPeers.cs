using Clarion.Model.Peers;

namespace Clarion.Placement.Bgp;

/// <summary>
/// Keeps deleted BGPPeers in effect for a grace period. As a result, recreating a peer or replacing the legacy
/// ConfigMap with custom resources does not reset any session.
/// </summary>
internal sealed class DeletedPeers(TimeSpan gracePeriod)
{
    private readonly Dictionary<string, (PeerDefinition Peer, Instant Until)> deleted = new(StringComparer.Ordinal);
    private ImmutableArray<PeerDefinition> previousPeers = [];

    /// <summary>
    /// When the next grace period ends and <see cref="Update"/> must be called again, or null if none is running.
    /// </summary>
    public Instant? NextDeadline => deleted.Count == 0 ? null : deleted.Values.Min(entry => entry.Until);

    /// <summary>
    /// Returns the configured peers, followed by the deleted peers that are still in their grace period.
    /// </summary>
    public ImmutableArray<PeerDefinition> Update(ImmutableArray<PeerDefinition> configuredPeers, Instant now)
    {
        var names = configuredPeers.Select(peer => peer.Name).ToHashSet(StringComparer.Ordinal);
        foreach (var peer in previousPeers.Where(peer => !names.Contains(peer.Name)))
            deleted.TryAdd(peer.Name, (peer, now + gracePeriod));
        foreach (var name in deleted.Where(entry => names.Contains(entry.Key) || entry.Value.Until <= now)
            .Select(entry => entry.Key).ToList())
            deleted.Remove(name);
        previousPeers = configuredPeers;
        return [.. configuredPeers, .. deleted.Values.Select(entry => entry.Peer)];
    }
}
