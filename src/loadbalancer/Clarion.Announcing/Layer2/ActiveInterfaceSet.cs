using Clarion.Announcing.Layer2.Conflicts;
using Clarion.Announcing.Layer2.Responders;
using Clarion.Linux.Interop;
using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Frames;
using Microsoft.Extensions.Logging;

namespace Clarion.Announcing.Layer2;

/// <summary>
/// Applies a plan to the sockets, address tables and multicast groups of all interfaces, and produces the inputs for
/// the announcement schedule. Replies are enabled before announcements are scheduled, because a host that receives an
/// announcement may send a request immediately. Only the announcer loop may call this type.
/// </summary>
internal sealed class ActiveInterfaceSet(ResponderThread thread, NeighborBindingQueue bindings, ILogger logger)
    : IDisposable
{
    private readonly Dictionary<InterfaceIndex, ActiveInterface> interfaces = [];
    private readonly Dictionary<InterfaceIndex, LinuxFailure> failures = [];
    private readonly SolicitedNodeGroups groups = new(logger);

    /// <summary>Whether any socket must be reopened.</summary>
    public bool HasBrokenSockets => BrokenInterfaces.Any();

    /// <summary>The interfaces whose sockets must be reopened.</summary>
    public IEnumerable<InterfaceIndex> BrokenInterfaces =>
        interfaces.Where(entry => entry.Value.IsBroken).Select(entry => entry.Key);

    /// <summary>
    /// Whether the sockets of every usable interface are open. It is also <c>true</c> if no interface is usable.
    /// </summary>
    public bool AreAllSocketsOpen => failures.Count == 0;

    /// <summary>Whether at least one interface has open sockets.</summary>
    public bool HasActiveInterface => interfaces.Count > 0;

    /// <summary>Whether all solicited-node multicast groups have been joined.</summary>
    public bool AreAllGroupsJoined { get; private set; } = true;

    /// <summary>The indexes of the interfaces with open sockets.</summary>
    public IEnumerable<InterfaceIndex> Indexes => interfaces.Keys;

    /// <summary>The interfaces with open sockets.</summary>
    public IEnumerable<ActiveInterface> All => interfaces.Values;

    /// <summary>Returns the interface, or <c>null</c> if its sockets are not open.</summary>
    public ActiveInterface? Find(InterfaceIndex index) => interfaces.GetValueOrDefault(index);

    /// <summary>Returns whether the interface with this name has open sockets.</summary>
    public bool IsActive(string name) => interfaces.Values.Any(active => active.Plan.Name == name);

    /// <summary>Opens, updates and closes sockets to match the plans.</summary>
    /// <param name="plans">The plan of every usable interface.</param>
    /// <param name="scheduleInputs">Receives the inputs for the announcement schedule.</param>
    public void Apply(ImmutableArray<InterfacePlan> plans, List<AnnouncementInput> scheduleInputs)
    {
        var previouslyActive = interfaces.Values.ToList();
        CloseStaleInterfaces(plans, scheduleInputs);
        AreAllGroupsJoined = true;
        foreach (var plan in plans)
        {
            var previous = Find(plan.Index)?.Plan;
            var owned = new OwnedAddresses(plan.Mac, plan.Addresses.ContainsKey);
            OpenOrUpdate(plan, new ResponderTable(plan.Index, owned, plan.Addresses));
            if (!interfaces.ContainsKey(plan.Index))
                continue;
            AreAllGroupsJoined &= groups.TryUpdate(plan);
            scheduleInputs.Add(CreateScheduleInput(previous, plan));
        }

        if (!interfaces.Values.SequenceEqual(previouslyActive))
            thread.SetSockets([.. interfaces.Values.SelectMany(active => new[] { active.Arp, active.Ndp })]);
    }

    /// <summary>Leaves all multicast groups. The responder thread closes the sockets.</summary>
    public void Dispose() => groups.Dispose();

    private static AnnouncementInput CreateScheduleInput(InterfacePlan? previous, InterfacePlan plan)
    {
        if (previous is null || previous.Mac != plan.Mac || previous.PathVersion != plan.PathVersion)
        {
            return new AnnouncementInput.AddressesOwned(plan.Index, plan.Mac, [.. plan.Addresses.Keys.Order()])
            {
                PathVersion = plan.PathVersion,
            };
        }

        var changed = plan.Addresses.GetChangedKeys(previous.Addresses);
        var added = changed.Where(plan.Addresses.ContainsKey).Order();
        var removed = changed.Where(address => !plan.Addresses.ContainsKey(address));
        return new AnnouncementInput.AddressesChanged(plan.Index, [.. added], [.. removed]);
    }

    private void CloseStaleInterfaces(ImmutableArray<InterfacePlan> plans, List<AnnouncementInput> scheduleInputs)
    {
        var usable = plans.Select(plan => plan.Index).ToHashSet();
        foreach (var index in failures.Keys.Where(index => !usable.Contains(index)).ToList())
            failures.Remove(index);
        var stale = interfaces.Where(entry => entry.Value.IsBroken || !usable.Contains(entry.Key)).ToList();
        foreach (var (index, active) in stale)
        {
            interfaces.Remove(index);
            groups.LeaveAll(index);
            scheduleInputs.Add(new AnnouncementInput.InterfaceLost(index));
            Log.InterfaceClosed(logger, active.Plan.Name);
        }
    }

    private void OpenOrUpdate(InterfacePlan plan, ResponderTable table)
    {
        if (interfaces.TryGetValue(plan.Index, out var existing))
        {
            existing.Publish(plan, table);
        }
        else if (ActiveInterface.TryOpen(plan, table, bindings, out var opened, out var failure))
        {
            interfaces.Add(plan.Index, opened!);
            failures.Remove(plan.Index);
            Log.InterfaceOpened(logger, plan.Name, plan.Mac);
        }
        else
        {
            if (!failures.TryGetValue(plan.Index, out var previousFailure) || previousFailure != failure)
                Log.InterfaceOpenFailed(logger, plan.Name, failure);
            failures[plan.Index] = failure;
        }
    }
}
