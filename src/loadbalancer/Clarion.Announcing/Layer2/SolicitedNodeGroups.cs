using Clarion.Linux.Multicast;
using Clarion.Neighbors.Ndp;
using Microsoft.Extensions.Logging;

namespace Clarion.Announcing.Layer2;

/// <summary>
/// Joins the solicited-node multicast group of every announced IPv6 address on each interface. A switch with MLD
/// snooping delivers Neighbor Solicitations only to group members.
/// </summary>
internal sealed class SolicitedNodeGroups(ILogger logger) : IDisposable
{
    private readonly MulticastMembership membership = new();
    private readonly Dictionary<InterfaceIndex, HashSet<IpAddress>> joinedAddressesByInterface = [];
    private readonly Dictionary<InterfaceIndex, InterfacePlan> plans = [];
    private readonly HashSet<InterfaceIndex> interfacesWithJoinFailure = [];

    /// <summary>Joins the groups of new addresses on an interface and leaves those of removed addresses.</summary>
    /// <returns><c>false</c> if a group could not be joined. The next call retries.</returns>
    public bool TryUpdate(InterfacePlan plan)
    {
        // A new epoch means that the kernel has dropped the interface's memberships. The sockets still record them and
        // would not join again, so leave the groups first.
        var previous = plans.GetValueOrDefault(plan.Index);
        if (previous?.Ipv6Epoch != plan.Ipv6Epoch)
        {
            LeaveAll(plan.Index);
            previous = null;
        }

        plans[plan.Index] = plan;
        if (!joinedAddressesByInterface.TryGetValue(plan.Index, out var joinedAddresses))
        {
            joinedAddresses = [];
            joinedAddressesByInterface.Add(plan.Index, joinedAddresses);
        }

        var changed = previous is null || interfacesWithJoinFailure.Contains(plan.Index)
            ? [.. plan.Addresses.Keys.Union(joinedAddresses)]
            : plan.Addresses.GetChangedKeys(previous.Addresses);
        var desired = changed.Where(address => address.Family == IpFamily.IPv6 && plan.Addresses.ContainsKey(address));
        foreach (var address in changed.Except(desired).Where(joinedAddresses.Contains))
            Leave(plan.Index, joinedAddresses, address);
        foreach (var address in desired.Where(address => !joinedAddresses.Contains(address)))
        {
            if (!membership.TryJoin(plan.Index, Ipv6Multicast.GetSolicitedNodeAddress(address), out var failure))
            {
                if (interfacesWithJoinFailure.Add(plan.Index))
                    Log.MulticastJoinFailed(logger, plan.Name, address, failure);
                return false;
            }

            joinedAddresses.Add(address);
        }

        interfacesWithJoinFailure.Remove(plan.Index);
        return true;
    }

    /// <summary>Leaves all groups of an interface.</summary>
    public void LeaveAll(InterfaceIndex index)
    {
        interfacesWithJoinFailure.Remove(index);
        plans.Remove(index);
        if (!joinedAddressesByInterface.Remove(index, out var joinedAddresses))
            return;
        foreach (var address in joinedAddresses.ToList())
            Leave(index, joinedAddresses, address);
    }

    public void Dispose() => membership.Dispose();

    private void Leave(InterfaceIndex index, HashSet<IpAddress> joinedAddresses, IpAddress address)
    {
        joinedAddresses.Remove(address);
        membership.Leave(index, Ipv6Multicast.GetSolicitedNodeAddress(address));
    }
}
