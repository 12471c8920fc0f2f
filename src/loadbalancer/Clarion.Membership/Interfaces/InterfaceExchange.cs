using Clarion.Membership.Wire;

namespace Clarion.Membership.Interfaces;

/// <summary>
/// Distributes each node's <see cref="NodeInterfaces"/>, so that all nodes place addresses in the same way without the
/// API server (docs/decisions/0401).
/// </summary>
/// <remarks>
/// <list type="number">
/// <item>Each digest carries a hash of the sender's interfaces. After a change, a digest goes to all peers.</item>
/// <item>A node that has a different hash for the sender sends a query with a fresh nonce.</item>
/// <item>The sender responds with its interfaces and echoes the nonce, so a replayed report has no effect.</item>
/// </list>
/// </remarks>
internal sealed class InterfaceExchange(NodeName self, Peers peers, MembershipTiming timing, NonceSource nonces)
{
    /// <summary>The query limit per probe round. It spreads the queries to 1,000 peers over about 1.5s.</summary>
    private const int MaxQueriesPerRound = 32;

    /// <summary>The number of attempts per query. After the last attempt, the next digest starts a new query.</summary>
    private const int MaxAttempts = 5;

    /// <summary>The number of times that a broadcast digest is repeated to each unwatched peer.</summary>
    private const int BroadcastRepetitions = 2;

    /// <summary>The queries in progress, at most one per peer.</summary>
    private readonly Dictionary<NodeName, PendingQuery> queries = [];

    /// <summary>The earliest time of the next response to each peer. It limits the effect of replays.</summary>
    private readonly Dictionary<NodeName, Instant> nextResponseAt = [];

    private GossipMessage.Digest? cachedDigest;
    private NodeInterfaces? local;
    private int queriesInRound;
    private int unwatchedCursor;
    private int repetitionsLeft;

    /// <summary>The known interfaces of all nodes, including this one. Every change produces a new instance.</summary>
    public ImmutableDictionary<NodeName, NodeInterfaces> Known { get; private set; } =
        ImmutableDictionary<NodeName, NodeInterfaces>.Empty;

    private ulong LocalHash => local?.Hash ?? 0;

    /// <summary>Replaces this node's interfaces.</summary>
    /// <returns>Whether they changed, in which case the caller must broadcast a digest.</returns>
    public bool SetLocal(NodeInterfaces interfaces)
    {
        if (interfaces.Equals(local))
            return false;
        local = interfaces;
        Known = Known.SetItem(self, interfaces);
        return true;
    }

    /// <summary>Adds this node's hash to a digest. The result is reused while nothing changes.</summary>
    public GossipMessage.Digest AddHash(GossipMessage.Digest digest, bool isBroadcast)
    {
        if (local is null)
            return digest;
        if (isBroadcast)
            return digest with { InterfacesHash = local.Hash, IsBroadcast = true };
        if (cachedDigest is null || cachedDigest.Value != digest.Value || cachedDigest.InterfacesHash != local.Hash)
            cachedDigest = digest with { InterfacesHash = local.Hash };
        return cachedDigest;
    }

    /// <summary>Starts to repeat a broadcast. Nonces have a random seed, so nodes start at different peers.</summary>
    public void OnBroadcast()
    {
        repetitionsLeft = peers.All.Length * BroadcastRepetitions;
        unwatchedCursor = (ushort)nonces.Next();
    }

    /// <summary>
    /// Returns a peer that gets no regular digests, in round-robin order, or null if there is none. An extra digest to
    /// that peer repairs a lost broadcast. The repetitions end, because each one can cost an ARP request.
    /// </summary>
    public Peer? GetNextUnwatchedPeer()
    {
        if (local is null || !peers.Ring.IsPartial || repetitionsLeft == 0)
            return null;
        repetitionsLeft--;
        unwatchedCursor = (unwatchedCursor + 1) % peers.All.Length;
        var peer = peers.All[unwatchedCursor];
        return peer.IsWatched || peer.IsDead ? null : peer;
    }

    /// <summary>Forgets the nodes that are no longer members.</summary>
    public void OnMembersChanged()
    {
        Known = Known.RemoveRange(Known.Keys.Where(node => node != self && peers.Find(node) is null));
        nextResponseAt.Clear();
    }

    /// <summary>Handles the messages that concern interfaces and ignores all others.</summary>
    public void OnMessage(
        Peer sender, GossipMessage message, GossipEndpoint from, Instant now, Outbox<Transmission> outbox)
    {
        switch (message)
        {
            // The sender of a broadcast may have just started. It gets no regular digests from a node that does not
            // watch it, so the query delivers this node's hash.
            case GossipMessage.Digest { IsBroadcast: true } when !sender.IsWatched:
                BeginQuery(sender, outbox);
                break;
            case GossipMessage.Digest digest:
                OnHashReceived(sender, digest.InterfacesHash, outbox);
                break;
            case GossipMessage.InterfaceQuery query:
                Respond(sender, query.Nonce, from, now, outbox);
                OnHashReceived(sender, query.InterfacesHash, outbox);
                break;
            case GossipMessage.InterfaceReport report:
                OnReport(sender, report, outbox);
                break;
        }
    }

    /// <summary>Sends the queries that are still unanswered or were held back by the rate limit.</summary>
    public void BeginProbeRound(Outbox<Transmission> outbox)
    {
        queriesInRound = 0;
        foreach (var (node, query) in queries)
        {
            if (queriesInRound >= MaxQueriesPerRound)
                return;
            if (query.Attempts < MaxAttempts && peers.Find(node) is { } peer)
                SendQuery(peer, query, outbox);
            else
                queries.Remove(node);
        }
    }

    private void OnHashReceived(Peer sender, ulong hash, Outbox<Transmission> outbox)
    {
        var knownHash = Known.GetValueOrDefault(sender.Node)?.Hash ?? 0;
        if (hash == knownHash)
            return;

        // The first two cases need no replay protection: a node with unknown interfaces is never excluded, and the
        // next real digest corrects a wrong first value.
        if (hash == 0)
            Known = Known.Remove(sender.Node);
        else if (knownHash == 0 && local is not null && hash == local.Hash)
            Known = Known.SetItem(sender.Node, local);
        else
            BeginQuery(sender, outbox);
    }

    private void BeginQuery(Peer peer, Outbox<Transmission> outbox)
    {
        if (queries.TryGetValue(peer.Node, out var pending))
        {
            pending.MustRepeat = true;
            return;
        }

        var query = new PendingQuery(nonces.Next());
        queries[peer.Node] = query;
        SendQuery(peer, query, outbox);
    }

    private void SendQuery(Peer peer, PendingQuery query, Outbox<Transmission> outbox)
    {
        if (queriesInRound >= MaxQueriesPerRound)
            return;
        queriesInRound++;
        query.Attempts++;
        var message = new GossipMessage.InterfaceQuery(self, query.Nonce, LocalHash);
        outbox.Add(Transmission.CreateMessage(peer.Endpoint, message));
    }

    private void Respond(Peer sender, ulong nonce, GossipEndpoint from, Instant now, Outbox<Transmission> outbox)
    {
        if (local is null || (nextResponseAt.TryGetValue(sender.Node, out var notBefore) && now < notBefore))
            return;
        nextResponseAt[sender.Node] = now + timing.RetryInterval;
        var parts = InterfaceParts.Split(local);
        for (var i = 0; i < parts.Length; i++)
        {
            var report = new GossipMessage.InterfaceReport(self, nonce, local.Hash, i, parts.Length, parts[i])
            {
                KubeProxy = local.KubeProxy,
            };
            outbox.Add(Transmission.CreateMessage(from, report));
        }
    }

    private void OnReport(Peer sender, GossipMessage.InterfaceReport report, Outbox<Transmission> outbox)
    {
        if (!queries.TryGetValue(sender.Node, out var query) || query.Nonce != report.Nonce)
            return;
        if (query.AddPart(report) is not { } interfaces)
            return;

        queries.Remove(sender.Node);
        if (!interfaces.Equals(Known.GetValueOrDefault(sender.Node)))
            Known = Known.SetItem(sender.Node, interfaces.Equals(local) ? local! : interfaces);
        if (query.MustRepeat)
            BeginQuery(sender, outbox);
    }

    private sealed class PendingQuery(ulong nonce)
    {
        private readonly Dictionary<int, ImmutableArray<UsableInterface>> parts = [];
        private ulong hashOfParts;

        public ulong Nonce => nonce;

        public int Attempts { get; set; }

        /// <summary>Whether the peer signaled a change during the query, which may outdate the response.</summary>
        public bool MustRepeat { get; set; }

        /// <returns>The interfaces, or null while parts are missing.</returns>
        public NodeInterfaces? AddPart(GossipMessage.InterfaceReport report)
        {
            if (report.InterfacesHash != hashOfParts)
                parts.Clear();
            hashOfParts = report.InterfacesHash;
            parts[report.Part] = report.Interfaces;
            return parts.Count < report.PartCount
                ? null
                : new NodeInterfaces(parts.Values.SelectMany(part => part), report.KubeProxy);
        }
    }
}
