using Clarion.Announcing.Layer2;
using Clarion.Membership.ControlPlane;
using Microsoft.Extensions.Logging;

namespace Clarion.Vip;

/// <summary>Applies the decisions of <see cref="VipOwnership"/> to the kernel and to the announcer.</summary>
internal sealed class VipHolder(VipOptions options, string interfaceName, Layer2Announcer announcer, ILogger logger)
{
    private readonly List<VipAddress> addresses =
        [.. options.Addresses.Select(item => new VipAddress(item, options.IgnoresConflicts, logger))];
    private SnapshotDictionary<IpAddress, AnnouncedAddress> announced =
        SnapshotDictionary<IpAddress, AnnouncedAddress>.Empty;
    private bool wasSilenced;

    public bool IsHolding => addresses.TrueForAll(address => address.IsHeld);

    /// <inheritdoc cref="VipAddress.IsBlocked"/>
    public bool IsBlocked => addresses.Exists(address => address.IsBlocked);

    /// <inheritdoc cref="VipAddress.CheckLocalConflict"/>
    public void CheckLocalConflicts(Instant now) => addresses.ForEach(address => address.CheckLocalConflict(now));

    /// <inheritdoc cref="VipAddress.ResetOrphanedConnections"/>
    public void ResetOrphanedConnections() => addresses.ForEach(item => item.ResetOrphanedConnections());

    /// <summary>Describes the other programs and hosts that use the VIP.</summary>
    public IEnumerable<string> DescribeConflicts()
    {
        foreach (var item in addresses)
        {
            if (item.ConflictingInterface is { } name)
            {
                yield return $"The agent cannot control {item.Address}, which another program has added to {name}. "
                    + "Stop that program and remove the address, or remove it from the Service that uses it.";
            }

            var outcome = announcer.View.Outcomes.GetValueOrDefault(item.Address);

            // The only "nodes" that the announcer knows are the gateways that --ignore-conflicts accepts as proxies.
            if (outcome?.Conflicts is not [{ IsNode: false } conflict, ..])
                continue;
            var problem = item.IsHeld
                ? $"Another host ({conflict.Mac}) also uses {item.Address}, so clients may reach either host."
                : $"Waiting for {item.Address}, which another host ({conflict.Mac}) is using.";
            var hint = options.IgnoresConflicts ? "" : " If the reply comes from proxy ARP, use --ignore-conflicts.";
            yield return $"{problem} Remove it from that host, or give its agent the same key.{hint}";
        }
    }

    /// <summary>Stops announcing until the next call of <see cref="Apply"/>. Any thread may call it.</summary>
    public void Silence()
    {
        announcer.Announce(SnapshotDictionary<IpAddress, AnnouncedAddress>.Empty);
        Volatile.Write(ref wasSilenced, true);
    }

    /// <param name="lifetime">The time after which the kernel removes an address that is not renewed.</param>
    /// <returns>The connections to released addresses that only the next owner can reset.</returns>
    /// <exception cref="IOException">The kernel rejected a change.</exception>
    public List<VipConnection> Apply(VipOwnership ownership, TimeSpan lifetime, Instant now)
    {
        var abandoned = new List<VipConnection>();
        var previous = announced;
        foreach (var item in addresses)
        {
            if (!ownership.Status.IsOwner || item.IsBlocked)
            {
                abandoned.AddRange(item.Release(ownership.Status.Explanation));
                announced = announced.Remove(item.Address);
                continue;
            }

            // The announcer probes a new address first. The kernel must not reply for it before that has succeeded.
            var waitsForOtherHosts = ownership.IsProbing || !(ownership.Status.IsInService || options.IgnoresConflicts);
            var isNew = waitsForOtherHosts && !item.IsHeld;
            var outcome = announcer.View.Outcomes.GetValueOrDefault(item.Address);
            if (!isNew || item.ConfirmFree(outcome is { Interfaces.IsEmpty: false }, now))
                item.Hold(lifetime, ownership.Status.Explanation, now);
            if (announced.GetValueOrDefault(item.Address)?.IsNew != isNew)
            {
                announced = announced.SetItem(
                    item.Address, new AnnouncedAddress(item.Address, [interfaceName]) { IsNew = isNew });
            }
        }

        if (Interlocked.Exchange(ref wasSilenced, false) || announced != previous)
            announcer.Announce(announced);
        if (IsHolding)
            ownership.PutInService();
        return abandoned;
    }
}
