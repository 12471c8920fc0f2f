using Clarion.Linux.Links;
using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Conflicts;
using Clarion.Neighbors.Interfaces;
using Microsoft.Extensions.Logging;

namespace Clarion.Announcing.Layer2.Conflicts;

/// <summary>
/// Connects <see cref="ConflictDetector"/> to the sockets, and chooses the interfaces on which an address is probed.
/// Only the announcer loop may call this type.
/// </summary>
/// <param name="sharedPacer">See <see cref="AnnouncementSchedule.SharedPacer"/>.</param>
internal sealed class ConflictMonitor(
    Layer2Options options, Pacer? sharedPacer, NeighborBindingQueue bindings, ILogger logger)
{
    /// <summary>How long replies are passed on after a probe. It allows for a starved responder thread.</summary>
    private static readonly TimeSpan ListeningTime = TimeSpan.FromSeconds(5);

    private readonly ConflictDetector detector = new(
        options.Cluster with { IsReserved = address => options.GetNetwork()?.IsReserved(address) == true },
        sharedPacer);

    private readonly byte[] frame = new byte[AddressProbe.MaxLength];
    private readonly Dictionary<IpAddress, AnnouncementOutcome> outcomes = [];
    private Dictionary<string, InterfaceIndex> indexesByName = [];
    private ValueArray<(string Interface, Prefix Subnet)> subnets = [];
    private HostNetwork? network;
    private Instant repliesExpectedUntil;

    /// <summary>When to call <see cref="Iterate"/> next, or <c>null</c> if no probing is in progress.</summary>
    public Instant? NextDeadline => detector.NextDeadline;

    /// <summary>The addresses whose verdict has changed. The caller replans them and clears the outbox.</summary>
    public Outbox<IpAddress> Changes => detector.Changes;

    /// <summary>Sets the usable interfaces. The caller must then set all addresses again.</summary>
    public void SetInterfaces(ImmutableArray<InterfacePlan> plans)
    {
        foreach (var removed in indexesByName.Values.Except(plans.Select(plan => plan.Index)))
            detector.RemoveInterface(removed);
        indexesByName = plans.ToDictionary(plan => plan.Name, plan => plan.Index);
        network = null;
        RefreshSubnets();
    }

    /// <summary>Returns whether the subnets have changed. The caller must then set all addresses again.</summary>
    public bool RefreshSubnets()
    {
        if (options.GetNetwork() is not { } current || current == network)
            return false;
        network = current;
        var previous = subnets;
        subnets = [.. indexesByName.Keys.SelectMany(current.GetSubnets, (name, subnet) => (name, subnet))];
        return !subnets.Equals(previous);
    }

    /// <summary>Discards the state of an interface that can no longer send or receive.</summary>
    public void RemoveInterface(InterfaceIndex index) => detector.RemoveInterface(index);

    /// <summary>
    /// Probes an address on the selected interfaces in its subnet or, if there is none, on all selected interfaces.
    /// On the node's other networks, a router may rightly reply for the address with proxy ARP.
    /// </summary>
    public void SetAddress(AnnouncedAddress desired)
    {
        var onLink = subnets.Where(entry => entry.Subnet.Contains(desired.Address) && IsSelected(entry.Interface))
            .Select(entry => entry.Interface).ToList();
        foreach (var (name, index) in indexesByName)
        {
            if (onLink.Count > 0 ? onLink.Contains(name) : IsSelected(name))
                detector.SetAddress(index, desired.Address, desired.IsNew);
            else
                detector.RemoveAddress(index, desired.Address);
        }

        bool IsSelected(string name) => InterfaceRules.IsSelected(name, desired.Interfaces);
    }

    public void RemoveAddress(IpAddress address)
    {
        foreach (var index in indexesByName.Values)
            detector.RemoveAddress(index, address);
        outcomes.Remove(address);
    }

    /// <summary>Returns whether <see cref="SetAddress"/> has chosen an interface for an address.</summary>
    public bool IsProbed(InterfaceIndex index, IpAddress address) => detector.FindVerdict(index, address) is not null;

    /// <summary>
    /// Returns whether a selected interface may announce an address. If the address is not probed on that interface,
    /// the other interfaces decide.
    /// </summary>
    public bool IsAllowed(InterfaceIndex index, IpAddress address) => detector.FindVerdict(index, address)?.IsAllowed
        ?? indexesByName.Values.Any(other => detector.FindVerdict(other, address) is { IsAllowed: true });

    /// <summary>
    /// Applies the verdicts to a planned outcome, and logs the conflicts that have started or ended. While the address
    /// is still being probed, the result is its previous outcome, or <c>null</c> if it has none.
    /// </summary>
    public AnnouncementOutcome? ApplyVerdicts(AnnouncementOutcome planned)
    {
        var address = planned.Address;
        var previous = outcomes.GetValueOrDefault(address);
        var conflicts = new List<AddressConflict>();
        foreach (var name in planned.Interfaces)
        {
            var verdict = detector.FindVerdict(indexesByName[name], address) ?? AddressVerdict.Free;
            if (verdict.IsPending)
                return previous;
            if (verdict.ConflictingMac is not { } mac)
                continue;
            var conflict = new AddressConflict(name, mac, verdict.IsConflictWithNode);
            conflicts.Add(conflict with { IsDefended = verdict.IsDefended });
        }

        if (options.LogsConflicts)
            LogChanges(address, previous?.Conflicts ?? [], conflicts);
        var outcome = planned with
        {
            Interfaces = [.. planned.Interfaces.Where(name => IsAllowed(indexesByName[name], address))],
            Conflicts = [.. conflicts],
        };
        outcomes[address] = outcome;
        return outcome;
    }

    /// <summary>Processes the received bindings and the expired deadlines, and sends the probes that are due.</summary>
    /// <param name="defenses">Receives the announcements that defend an address.</param>
    public void Iterate(LinkSnapshot links, ActiveInterfaceSet interfaces, Outbox<Announcement> defenses, Instant now)
    {
        while (bindings.TryDequeue(out var binding))
        {
            // A node with two interfaces on the same link receives its own frames.
            if (!links.Links.Any(link => link.Mac == binding.Mac) && !options.IsStaleBinding(binding))
                detector.OnBindingObserved(binding, now);
        }

        detector.OnDeadline(now);
        foreach (var defense in detector.Defenses.Items)
            defenses.Add(defense);
        detector.Defenses.Clear();
        if (detector.Probes.Count > 0)
            repliesExpectedUntil = now + ListeningTime;
        bindings.IsExpectingReplies = now < repliesExpectedUntil;
        SendProbes(interfaces);
    }

    private void SendProbes(ActiveInterfaceSet interfaces)
    {
        if (detector.Probes.Count == 0)
            return;
        var sourceAddresses = new Dictionary<(InterfaceIndex, IpFamily), IpAddress?>();
        foreach (var probe in detector.Probes.Items)
        {
            if (interfaces.Find(probe.Interface) is not { } active)
                continue;
            var family = probe.Address.Family;
            if (!sourceAddresses.TryGetValue((probe.Interface, family), out var sourceAddress))
            {
                sourceAddress = InterfaceAddress.Find(active.Plan.Name, family);
                sourceAddresses.Add((probe.Interface, family), sourceAddress);
            }

            var length = probe.Write(active.Plan.Mac, sourceAddress, frame);
            // A failed send has the same effect as a lost frame.
            _ = active.GetSocket(family).TrySend(frame.AsSpan(0, length), out _);
        }

        detector.Probes.Clear();
    }

    private void LogChanges(IpAddress address, ValueArray<AddressConflict> previous, List<AddressConflict> current)
    {
        foreach (var conflict in current.Except(previous))
        {
            if (conflict.IsNode)
                Log.AddressInUseByNode(logger, address, conflict.Mac, conflict.Interface);
            else if (conflict.IsDefended)
                Log.DefendingAddress(logger, address, conflict.Mac, conflict.Interface);
            else
                Log.AddressInUseByExternalHost(logger, address, conflict.Mac, conflict.Interface);
        }

        foreach (var conflict in previous.ExceptBy(current.Select(entry => entry.Mac), entry => entry.Mac))
            Log.ConflictEnded(logger, address, conflict.Mac, conflict.Interface);
    }
}

/// <summary>Another host that uses one of this node's load balancer IPs.</summary>
/// <param name="Interface">The name of the interface on which the host was seen.</param>
/// <param name="Mac">The MAC address of the host.</param>
/// <param name="IsNode">Whether the host is a cluster node. In that case the address is announced anyway.</param>
public readonly record struct AddressConflict(string Interface, MacAddress Mac, bool IsNode)
{
    /// <summary>Whether this node announces the address although an external host uses it.</summary>
    public bool IsDefended { get; init; }
}
