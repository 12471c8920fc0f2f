using Clarion.Announcing.Layer2;
using Clarion.Membership.ControlPlane;
using Microsoft.Extensions.Logging;

namespace Clarion.Vip;

/// <summary>Applies the decisions of <see cref="VipOwnership"/> to the kernel and to the announcer.</summary>
internal sealed class VipHolder(VipOptions options, string interfaceName, Layer2Announcer announcer, ILogger logger)
{
    private readonly List<VipAddress> addresses =
    [
        .. options.Addresses.Select(
            (item, index) => new VipAddress(item, isFirst: index == 0, options.IgnoresConflicts, logger)),
    ];

    private SnapshotDictionary<IpAddress, AnnouncedAddress> announced =
        SnapshotDictionary<IpAddress, AnnouncedAddress>.Empty;
    private bool wasSilenced;

    /// <summary>Whether the node has the first address. The second address never affects the ownership.</summary>
    public bool IsHolding => addresses[0].IsHeld;

    /// <inheritdoc cref="VipNodeFacts.BlockedAddresses"/>
    public ValueArray<IpAddress> BlockedAddresses =>
        [.. addresses.Where(item => item.IsBlocked).Select(item => item.Address)];

    /// <inheritdoc cref="VipNodeFacts.IsSecondAddressInService"/>
    public bool IsSecondAddressInService { get; private set; }

    /// <inheritdoc cref="VipAddress.CheckLocalConflict"/>
    public void CheckLocalConflicts(Instant now) => addresses.ForEach(address => address.CheckLocalConflict(now));

    /// <inheritdoc cref="VipAddress.ResetOrphanedConnections"/>
    public void ResetOrphanedConnections() => addresses.ForEach(item => item.ResetOrphanedConnections());

    /// <summary>Describes the kernel's errors, and the other programs and hosts that use the VIP.</summary>
    public IEnumerable<Diagnostic> DescribeProblems()
    {
        foreach (var item in addresses)
        {
            if (item.Problem is { } error)
                yield return error;
            if (item.ConflictingInterface is { } name)
            {
                yield return VipReason.VipAddressConflict.Describe(
                    $"The agent cannot control {item.Address}, which another program has added to {name}",
                    "Stop that program and remove the address, or remove it from the Service that uses it.");
            }

            var outcome = announcer.View.Outcomes.GetValueOrDefault(item.Address);

            // The only "nodes" that the announcer knows are the gateways that --ignore-conflicts accepts as proxies.
            if (outcome?.Conflicts is not [{ IsNode: false } conflict, ..])
                continue;
            var problem = item.IsHeld
                ? $"Another host ({conflict.Mac}) also uses {item.Address}, so clients may reach either host."
                : $"Waiting for {item.Address}, which another host ({conflict.Mac}) is using.";
            var hint = options.IgnoresConflicts ? "" : " If the reply comes from proxy ARP, use --ignore-conflicts.";
            yield return VipReason.VipAddressConflict.Describe(
                problem, $"Remove it from that host, or give its agent the same key.{hint}");
        }
    }

    /// <summary>Stops announcing until the next call of <see cref="Apply"/>. Any thread may call it.</summary>
    public void Silence()
    {
        announcer.Announce(SnapshotDictionary<IpAddress, AnnouncedAddress>.Empty);
        Volatile.Write(ref wasSilenced, true);
    }

    /// <param name="members">The facts of the running agents.</param>
    /// <returns>The connections to released addresses that only the next owner can reset.</returns>
    /// <exception cref="IOException">The kernel rejected a change.</exception>
    public List<VipConnection> Apply(
        VipProtocol protocol, VipNodeSnapshot node, List<VipNodeFacts> members, Instant now)
    {
        var ownership = protocol.Ownership;
        var abandoned = new List<VipConnection>();
        var previous = announced;
        IsSecondAddressInService |=
            addresses is [_, { IsHeld: true }] || members.Exists(member => member.IsSecondAddressInService);
        foreach (var item in addresses)
        {
            var isUsable = item.IsFirst || item.IsHeld || node.IsSecondAddressUsable;
            if (!ownership.Status.IsOwner || item.IsBlocked || !isUsable)
            {
                abandoned.AddRange(item.Release(ownership.Status.Explanation));
                announced = announced.Remove(item.Address);
                continue;
            }

            // The announcer probes a new address first. The kernel must not reply for it before that has succeeded.
            var isInService = ownership.Status.IsInService && (item.IsFirst || IsSecondAddressInService);
            var waitsForOtherHosts = ownership.IsProbing || !(isInService || options.IgnoresConflicts);
            var isStillProbed = !item.IsFirst && announced.GetValueOrDefault(item.Address) is { IsNew: true };
            var isNew = (waitsForOtherHosts || isStillProbed) && !item.IsHeld;
            var appearsFree = announcer.View.Outcomes.GetValueOrDefault(item.Address) is { Interfaces.IsEmpty: false }
                && !members.Exists(member => member.BlockedAddresses.Contains(item.Address));

            // An address that is held before its first announcement comes from the previous agent on this node.
            var hasMoved = announced.GetValueOrDefault(item.Address)?.HasMoved ?? !item.IsHeld;
            if (!isNew || item.ConfirmFree(appearsFree, now))
                item.Hold(protocol.AddressLifetime, ownership.Status.Explanation, now);
            if (announced.GetValueOrDefault(item.Address)?.IsNew != isNew)
            {
                var next = new AnnouncedAddress(item.Address, [interfaceName]) { IsNew = isNew, HasMoved = hasMoved };
                announced = announced.SetItem(item.Address, next);
            }
        }

        if (Interlocked.Exchange(ref wasSilenced, false) || announced != previous)
            announcer.Announce(announced);
        if (IsHolding)
            ownership.PutInService();
        return abandoned;
    }
}
