using Clarion.Membership;
using Clarion.Membership.Wire;

namespace Clarion.Announcing.Gossip;

/// <summary>
/// Caches the last decoded digest of each sender. An idle speaker sends the same digest every second, so the cache
/// lets the gossip thread run without allocations.
/// </summary>
internal sealed class GossipDigestCache
{
    /// <summary>
    /// The cache limit. It is far above the number of peers that monitor one node, so only a flood reaches it.
    /// </summary>
    private const int MaxEntries = 1_000;

    private readonly Dictionary<GossipEndpoint, (byte[] Plaintext, MembershipInput.MessageReceived Input)> entries = [];

    /// <summary>Returns the cached input if the sender's last digest had the same bytes, or null.</summary>
    public MembershipInput.MessageReceived? Find(GossipEndpoint sender, ReadOnlySpan<byte> plaintext) =>
        entries.TryGetValue(sender, out var entry) && plaintext.SequenceEqual(entry.Plaintext) ? entry.Input : null;

    public void AddIfDigest(ReadOnlySpan<byte> plaintext, MembershipInput.MessageReceived input)
    {
        if (input.Message is not GossipMessage.Digest)
            return;
        if (entries.Count >= MaxEntries)
            entries.Clear();
        entries[input.From] = (plaintext.ToArray(), input);
    }
}
