using Clarion.Membership;
using Clarion.Membership.Wire;

namespace Clarion.Tests.Simulation;

/// <summary>
/// Simulates an attacker on the link who records gossip while nodes die, leave and return, and then replays it. The
/// replayed datagrams are authentic, so only their content can reveal that they are stale.
/// </summary>
public sealed class ReplayTests
{
    private readonly VirtualCluster cluster = new(seed: 5, nodeCount: 11, addressCount: 12);
    private readonly List<(VirtualNode From, VirtualNode To, GossipMessage Message)> recordedMessages = [];

    [Fact]
    public void Replayed_messages_move_no_address()
    {
        Record();
        var startTime = cluster.Now;
        var states = cluster.Nodes.Select(node => node.Membership).ToArray();
        Replay(seconds: 20);

        Assert.True(cluster.History.CountMoves(startTime) == 0, cluster.History.Describe(startTime));
        Assert.Equal(TimeSpan.Zero, cluster.History.GetLongestGap(startTime, cluster.Now));
        Assert.Equal(states, cluster.Nodes.Select(node => node.Membership));
    }

    [Fact]
    public void Replayed_messages_do_not_revive_a_dead_node()
    {
        Record();
        var deadNode = cluster.Nodes[0];
        deadNode.PowerOff();
        cluster.Run(5);
        var observedStatuses = new HashSet<MemberStatus>();
        for (var i = 0; i < 100; i++)
        {
            Replay(seconds: 0.1);
            observedStatuses.UnionWith(cluster.Nodes.Skip(1).Select(node => node.Membership!.Members[deadNode.Name]));
        }

        Assert.Equal([MemberStatus.Gone], observedStatuses);
    }

    [Fact]
    public void Replayed_digests_do_not_hide_the_death_of_their_sender()
    {
        Record();
        var deadNode = cluster.GetOwner(cluster.Addresses[0]);
        recordedMessages.RemoveAll(entry => entry.From != deadNode || entry.Message is not GossipMessage.Digest);
        Replay(seconds: 1);
        var startTime = cluster.Now;
        deadNode.PowerOff();
        Replay(seconds: 5);
        Assert.InRange(cluster.History.GetLongestGap(startTime, cluster.Now).TotalSeconds, 0.3, 0.6);
    }

    private void Record()
    {
        cluster.OnMessageSent = (from, to, message) => recordedMessages.Add((from, to, message));
        cluster.Start();
        foreach (var node in cluster.Nodes.Take(4))
        {
            node.Leave();
            cluster.Run(1);
            node.PowerOff();
            cluster.Run(2);
            node.Start();
            cluster.Run(5);
        }

        cluster.OnMessageSent = null;
        Assert.Equal(7, recordedMessages.Select(entry => entry.Message.GetType()).Distinct().Count());
    }

    /// <summary>Delivers 50 randomly selected recorded messages every 10 ms.</summary>
    private void Replay(double seconds)
    {
        var end = cluster.Now + TimeSpan.FromSeconds(seconds);
        while (cluster.Now < end)
        {
            foreach (var (from, to, message) in cluster.Random.GetItems(recordedMessages.ToArray(), 50))
                to.Handle(new MembershipInput.MessageReceived(message, new GossipEndpoint(from.Address, 7946)));
            cluster.Run(0.01);
        }
    }
}
