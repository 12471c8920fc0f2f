using Clarion.Ipam.Addresses;
using Clarion.Ipam.Reasons;
using Clarion.Ipam.Services;

namespace Clarion.Ipam.Network;

/// <summary>
/// Withdraws assigned addresses that the speakers' reports show to be unusable. ARP and NDP can be forged, so a
/// conflict withdraws only a provisional address (<see cref="Assignments.ProvisionalAddresses"/>).
/// </summary>
internal sealed class AddressWithdrawer(NetworkTracker network, AddressTable addresses, Assignments assignments)
{
    /// <summary>
    /// Withdraws gateway addresses, and provisional addresses that were chosen before a report excluded them. Returns
    /// the affected Services, which must be reconciled.
    /// </summary>
    public List<ServiceState> WithdrawExcludedAddresses() => Withdraw(
        network.ExcludedAddresses.Select(host => host.Address).Where(IsProvisional).Union(network.Gateways),
        LossReason.AddressOfNetwork);

    /// <summary>Withdraws any gateway address from a Service that has just been adopted.</summary>
    public void WithdrawGatewayAddresses(ServiceState service)
    {
        foreach (var gateway in network.Gateways)
        {
            if (service.Addresses.Contains(gateway))
                assignments.ReleaseAddress(service, gateway, LossReason.AddressOfNetwork);
        }
    }

    /// <summary>
    /// Withdraws the provisional addresses that another host uses. Returns the affected Services, which must be
    /// reconciled.
    /// </summary>
    public List<ServiceState> WithdrawConflictingAddresses() =>
        Withdraw(network.ConfirmedConflicts.Where(IsProvisional), LossReason.UsedByAnotherHost);

    /// <summary>Records that a node has announced these addresses, so they are no longer provisional.</summary>
    public void OnAnnounced(ImmutableArray<IpRange> ranges)
    {
        foreach (var range in ranges)
        {
            if (range.First == range.Last)
                assignments.ProvisionalAddresses.Remove(range.First);
            else
                assignments.ProvisionalAddresses.RemoveWhere(range.Contains);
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
