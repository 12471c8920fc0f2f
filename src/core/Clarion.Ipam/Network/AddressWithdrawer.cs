using Clarion.Ipam.Addresses;
using Clarion.Ipam.Reasons;
using Clarion.Ipam.Services;

namespace Clarion.Ipam.Network;

/// <summary>
/// Withdraws assigned addresses that the speakers' reports show to be unusable. ARP and NDP can be forged, so a
/// conflict alone withdraws only a provisional address (<see cref="Assignments.ProvisionalAddresses"/>). A route can
/// point at a load balancer IP, so a route alone withdraws only an address that was never announced.
/// </summary>
internal sealed class AddressWithdrawer(NetworkTracker network, AddressTable addresses, Assignments assignments)
{
    /// <summary>
    /// Withdraws the addresses that were assigned before a report excluded them: provisional addresses, and gateway
    /// addresses that were never announced. Returns the affected Services, which must be reconciled.
    /// </summary>
    public List<ServiceState> WithdrawExcludedAddresses()
    {
        var provisional = network.ExcludedAddresses.Select(host => host.Address).Where(IsProvisional);
        var gateways = network.Gateways.Where(assignments.UnannouncedAddresses.Contains);
        return Withdraw(provisional.Union(gateways), LossReason.AddressReserved);
    }

    /// <summary>
    /// Withdraws the gateway addresses and provisional addresses that another host uses. Returns the affected Services,
    /// which must be reconciled.
    /// </summary>
    public List<ServiceState> WithdrawConflictingAddresses() =>
    [
        .. Withdraw(network.ConfirmedConflicts.Where(network.Gateways.Contains), LossReason.AddressReserved),
        .. Withdraw(network.ConfirmedConflicts.Where(IsProvisional), LossReason.AllocationConflict),
    ];

    /// <summary>Records that a node has announced these addresses, so they are no longer provisional.</summary>
    public void OnAnnounced(ImmutableArray<IpRange> ranges)
    {
        foreach (var range in ranges)
        {
            if (range.First == range.Last)
            {
                assignments.ProvisionalAddresses.Remove(range.First);
                assignments.UnannouncedAddresses.Remove(range.First);
            }
            else
            {
                assignments.ProvisionalAddresses.RemoveWhere(range.Contains);
                assignments.UnannouncedAddresses.RemoveWhere(range.Contains);
            }
        }
    }

    /// <summary>A Service may have started to request the address since it was chosen.</summary>
    private bool IsProvisional(IpAddress address) => assignments.ProvisionalAddresses.Contains(address)
        && !addresses.GetHolders(address).Any(holder => holder.Request.RequestedAddresses.Contains(address));

    private List<ServiceState> Withdraw(IEnumerable<IpAddress> unusableAddresses, LossReason reason)
    {
        var affected = new List<ServiceState>();
        foreach (var address in unusableAddresses.ToList())
        {
            foreach (var holder in addresses.GetHolders(address).ToList())
            {
                assignments.ReleaseAddress(holder, address, reason);
                affected.Add(holder);
            }
        }

        return affected;
    }
}
