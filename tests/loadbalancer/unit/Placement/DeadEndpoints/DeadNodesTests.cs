using System.Collections.Immutable;
using Clarion.Membership;
using Clarion.Membership.Paths;
using Clarion.Placement.DeadEndpoints;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Placement.DeadEndpoints;

public sealed class DeadNodesTests
{
    /// <param name="peers">
    /// One character for each peer: <c>p</c> is present, <c>b</c> is present but blocks ICMP, <c>s</c> has a stopped
    /// speaker, <c>l</c> is leaving, <c>D</c> has a dead kernel, <c>B</c> blocks ICMP and has a stopped speaker, and
    /// <c>U</c> is dead and not watched.
    /// </param>
    /// <param name="expected">The positions of the avoided peers.</param>
    [Theory]
    [InlineData("pp", "")]
    [InlineData("Dp", "0")]
    [InlineData("D", "0")]
    [InlineData("sl", "")]
    [InlineData("Bp", "")]
    [InlineData("DD", "")]
    [InlineData("DB", "")]
    [InlineData("DDpp", "")]
    [InlineData("DDppp", "01")]
    [InlineData("DDDpp", "")]
    [InlineData("pUp", "1")]
    [InlineData("bUb", "")]
    public void Only_dead_kernels_are_avoided_and_not_in_a_mass_failure(string peers, string expected) =>
        Assert.Equal(expected, string.Concat(DeadNodes.FindAvoidable(CreateState(peers)).Order()));

    [Theory]
    [InlineData(MembershipPhase.Isolated)]
    [InlineData(MembershipPhase.Syncing)]
    public void Node_that_is_not_connected_avoids_no_node(MembershipPhase phase) =>
        Assert.Empty(DeadNodes.FindAvoidable(CreateState("Dp") with { Phase = phase }));

    private static MembershipState CreateState(string peers)
    {
        var members = ImmutableSortedDictionary<NodeName, MemberStatus>.Empty
            .Add(new NodeName("self"), MemberStatus.Present);
        var watched = new List<PeerReachability>();
        foreach (var (index, peer) in peers.Index())
        {
            var node = new NodeName($"{index}");
            var (status, icmp) = peer switch
            {
                'p' => (MemberStatus.Present, IcmpReachability.Reachable),
                'b' => (MemberStatus.Present, IcmpReachability.Blocked),
                's' => (MemberStatus.SpeakerGone, IcmpReachability.Reachable),
                'l' => (MemberStatus.Leaving, IcmpReachability.Reachable),
                _ => (MemberStatus.Gone, IcmpReachability.NoReply),
            };
            members = members.Add(node, status);
            if (peer != 'U')
                watched.Add(new PeerReachability(node, icmp, GossipReachability.Unknown, IsKernelDead: peer == 'D'));
        }

        return new MembershipState(MembershipPhase.Connected, members) { Reachability = [.. watched] };
    }
}
