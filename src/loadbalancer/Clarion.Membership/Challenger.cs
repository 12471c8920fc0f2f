using Clarion.Membership.Wire;

namespace Clarion.Membership;

/// <summary>
/// Protects against replay attacks. Encryption does not distinguish a recorded message from a new one, so a speaker
/// proves that it is running by echoing a fresh nonce.
/// </summary>
internal sealed class Challenger(NodeName self, MembershipTiming timing, NonceSource nonces)
{
    /// <summary>
    /// Challenges a peer's speaker and probes the peer's kernel. Challenges are rate-limited per peer.
    /// </summary>
    public void Challenge(Peer peer, ushort round, Instant now, Outbox<Transmission> outbox)
    {
        if (!peer.Challenge.TryIssue(nonces, timing.RetryInterval, now, out var nonce))
            return;

        var query = new GossipMessage.SuspectQuery(self, nonce, peer.Node, SuspicionSubject.Speaker);
        outbox.Add(Transmission.CreatePing(peer.Endpoint, round));
        outbox.Add(Transmission.CreateMessage(peer.Endpoint, query));
    }
}
