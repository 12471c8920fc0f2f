using Clarion.Membership.Wire;

namespace Clarion.Membership.ControlPlane;

/// <summary>
/// Replicates the list of the owner's TCP connections to the other agents. A crashed node cannot reset its clients, so
/// the next owner does, or idle watches would hang.
/// </summary>
/// <param name="session">The session of this agent's hello messages.</param>
public sealed class VipClientTracker(NodeName self, ulong session)
{
    /// <summary>The size limit of a list. Further clients detect a move with their own timeouts.</summary>
    public const int MaxConnections = 10_000;

    private HashSet<VipConnection> currentRound = [];
    private HashSet<VipConnection> previousRound = [];
    private GossipMessage.ClientList? lastReceived;
    private ulong sentRound;

    /// <summary>
    /// Splits the complete list into messages. The clients with the fewest connections come first, so that one client
    /// cannot displace the others.
    /// </summary>
    public List<GossipMessage.ClientList> CreateMessages(IEnumerable<VipConnection> connections)
    {
        sentRound++;
        return
        [
            .. connections.GroupBy(connection => connection.Client).OrderBy(group => group.Count())
                .SelectMany(group => group).Take(MaxConnections)
                .Chunk(GossipMessage.ClientList.MaxConnections).DefaultIfEmpty([])
                .Select(part => new GossipMessage.ClientList(self, session, sentRound, [.. part])),
        ];
    }

    /// <summary>Returns and discards the last two lists, because the last one may be incomplete.</summary>
    public List<VipConnection> ConsumeConnections()
    {
        var connections = currentRound.Union(previousRound).ToList();
        currentRound.Clear();
        previousRound.Clear();
        return connections;
    }

    internal void OnClientList(GossipMessage.ClientList list)
    {
        var lastRound = lastReceived?.Session == list.Session ? lastReceived.Round : 0;
        if (list.Round < lastRound)
            return;
        if (list.Round > lastRound)
        {
            previousRound = currentRound;
            currentRound = [];
        }

        lastReceived = list;
        if (currentRound.Count < MaxConnections)
            currentRound.UnionWith(list.Connections);
    }
}
