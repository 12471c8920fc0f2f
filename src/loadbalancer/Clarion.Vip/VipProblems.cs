using Clarion.Membership.ControlPlane;
using Clarion.Membership.Paths;

namespace Clarion.Vip;

/// <summary>Describes what threatens the VIP or its next failover.</summary>
internal static class VipProblems
{
    /// <summary>Describes the problems that follow from the agents' hello messages.</summary>
    /// <param name="hadPeers">Whether this agent has ever found another agent, which may have expired since.</param>
    public static IEnumerable<string> DescribeGroup(NodeName self, List<VipPeer> members, bool hadPeers)
    {
        var owners = members.FindAll(member => member.IsServing);
        if (owners.Count == 0)
        {
            yield return "No reachable agent has the VIP. An agent takes it a few seconds after its API server has "
                + "started, unless another host uses the address.";
        }
        else if (owners.Count > 1)
        {
            yield return $"Nodes {string.Join(" and ", owners.Select(owner => owner.Node))} have the VIP at the same "
                + "time. Check the network between them.";
        }

        var local = members.Find(member => member.Node == self).Status;
        var peers = members.FindAll(member => member.Node != self);
        foreach (var problem in peers.Select(peer => DescribePeer(peer, local)).OfType<string>())
            yield return problem;
        if (hadPeers && peers.TrueForAll(peer => peer.Status.IsStopped))
        {
            yield return $"Only the agent on node {self} is left, so the VIP cannot fail over. Start the other agents, "
                + "or restart this agent if you have removed them.";
        }
    }

    /// <summary>Describes why the local API server is not Ready, or returns nothing if it is.</summary>
    public static IEnumerable<string> DescribeApiServer(NodeName self, ReadyzState state)
    {
        if (state.Health.Level != ApiServerLevel.Ready)
            yield return $"The API server on node {self} is {state.Health.Level} ({state.Detail}). Check its log.";
    }

    /// <summary>Describes the traffic from a peer that does not arrive, or returns null if there is none.</summary>
    public static string? DescribePath(PeerReachability path, ushort gossipPort) => path switch
    {
        { Icmp: IcmpReachability.Blocked } =>
            $"Node {path.Node} does not reply to pings, which delays a failover. Allow ICMP echo between the nodes.",
        { Gossip: GossipReachability.Blocked } =>
            $"Gossip from node {path.Node} does not arrive over UDP. Allow UDP port {gossipPort} between the nodes.",
        _ => null,
    };

    private static string DescribeOptions(VipStatus status) => $"{status.Settings} {status.Checks}".TrimEnd();

    private static string? DescribePeer(VipPeer peer, VipStatus local)
    {
        var fix = $"Run \"clarion vip status --node {peer.Node}\" for details.";
        var hasOtherChecks = peer.Status.Checks is not null && peer.Status.Checks != local.Checks;
        return peer switch
        {
            { Status: { IsStopped: true, HasProblem: true }, HasUnknownKey: false } =>
                $"Node {peer.Node} has no agent, because {peer.Status.Explanation}. Check the agent's log.",
            { Status.IsStopped: true, HasUnknownKey: false } => null,
            { HasUnknownKey: true } =>
                $"The agent on node {peer.Node} encrypts with an unknown key. Give all agents the same key file.",
            { HasFailed: true } =>
                $"Node {peer.Node} is unreachable. Repair it, or wait an hour if you have removed it.",
            { IsActive: false } => $"The agent on node {peer.Node} is silent. Check its log and its key.",
            { Status.Health.Level: not ApiServerLevel.Ready and var level } => $"Node {peer.Node} is {level}. {fix}",
            _ when peer.Status.Settings != local.Settings || hasOtherChecks =>
                $"The agent on node {peer.Node} has \"{DescribeOptions(peer.Status)}\" instead of "
                + $"\"{DescribeOptions(local)}\". Use the same options on all nodes.",
            { Status.HasProblem: true } => $"The agent on node {peer.Node} reports a problem. {fix}",
            _ => null,
        };
    }
}
