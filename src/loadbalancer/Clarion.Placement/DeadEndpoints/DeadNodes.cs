using Clarion.Membership;
using Clarion.Membership.Paths;

namespace Clarion.Placement.DeadEndpoints;

/// <summary>Decides when the failure detector's verdicts are a safe reason to stop using a node's pods.</summary>
public static class DeadNodes
{
    /// <summary>
    /// Returns whether so many nodes seem dead that a network fault is more likely, or that the remaining pods could
    /// not carry the load.
    /// </summary>
    public static bool IsMassFailure(int deadCount, int nodeCount) => deadCount > 1 && deadCount * 3 > nodeCount;

    /// <summary>Returns the nodes whose pods one speaker's new connections should avoid.</summary>
    public static HashSet<NodeName> FindAvoidable(MembershipState membership)
    {
        // An isolated node cannot tell the failure of its peers from its own.
        if (membership.Phase != MembershipPhase.Connected)
            return [];

        var gone = membership.Members.Where(member => member.Value == MemberStatus.Gone)
            .Select(member => member.Key).ToHashSet();
        if (IsMassFailure(gone.Count, membership.Members.Count))
            return [];

        // A node that blocks ICMP is also gone if only its speaker has stopped. For a watched node, this speaker knows
        // whether the kernel used to reply. In a large cluster, the watched nodes represent the others.
        if (!membership.Reachability.Any(peer => peer.IsKernelDead || peer.Icmp == IcmpReachability.Reachable))
            return [];
        gone.ExceptWith(membership.Reachability.Where(peer => !peer.IsKernelDead).Select(peer => peer.Node));
        return gone;
    }
}
