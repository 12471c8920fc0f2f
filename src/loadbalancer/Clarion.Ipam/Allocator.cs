using Clarion.Ipam.Addresses;
using Clarion.Ipam.Network;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Pools;
using Clarion.Ipam.Reasons;
using Clarion.Ipam.Services;
using Clarion.Ipam.Waiting;
using Clarion.Model.Hosts;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Primitives.Selectors;

namespace Clarion.Ipam;

/// <summary>
/// Assigns load balancer IPs from address pools to Services (IPAM). The allocator receives
/// <see cref="AllocatorEvent"/>s and emits an <see cref="AllocationOutcome"/> whenever the result for a Service
/// changes. It does no I/O and is not thread-safe: one loop owns it.
/// </summary>
/// <remarks>
/// <para>Steps:</para>
/// <list type="number">
/// <item>Until <see cref="Synced"/>, record pools, namespaces and Services without assigning anything.</item>
/// <item>On <see cref="Synced"/>, adopt the addresses in each Service's status, oldest Service first.</item>
/// <item>
/// For each Service that an event affects, check its current addresses (<see cref="AssignmentChecker"/>) and release
/// those that it may not keep. An address that is no longer in any pool is kept for a grace period.
/// </item>
/// <item>
/// If the request is not satisfied, select addresses (<see cref="AddressSelector"/>), preferring those that the Service
/// had before (<see cref="PreviousAddresses"/>). If there are none, register the Service as waiting
/// (<see cref="WaitRegistrar"/>) and report the reason (<see cref="AllocationFailureExplainer"/>).
/// </item>
/// <item>
/// Offer each released or newly shareable address to the waiting Services: explicit requests first, then records, then
/// the rest. Within each group, the oldest Service comes first.
/// </item>
/// <item>Replace new addresses that the speakers report to be in use (<see cref="AddressWithdrawer"/>).</item>
/// </list>
/// <para>Invariants:</para>
/// <list type="bullet">
/// <item>Two managed Services hold the same address only if <see cref="SharingRules"/> allows it.</item>
/// <item>A Service holds at most one address per IP family.</item>
/// <item>Existing addresses are adopted before new ones are assigned, so a record never overrides the status.</item>
/// <item>
/// A Service keeps its valid addresses until its new request can be satisfied, or until another Service needs an
/// address that the request replaces. Services can therefore swap addresses.
/// </item>
/// <item>A request in an annotation of Cilium or kube-vip never replaces an address.</item>
/// <item>A Service that is left to Cilium (<see cref="CiliumAddresses"/>) holds no address.</item>
/// <item>A protected address (<see cref="HostAddress.IsProtectedIn"/>) is never newly assigned.</item>
/// <item>No host address or report takes away an address that was adopted or announced.</item>
/// <item>A conflict never leaves a Service without an address.</item>
/// <item>No address is released for lack of a pool until the allocator has seen at least one pool.</item>
/// </list>
/// </remarks>
public sealed class Allocator
{
    /// <summary>The number of replacements after which a Service keeps its address despite a conflict.</summary>
    public const int MaxConflicts = 3;

    /// <summary>
    /// How long a released address is held for the same namespace and name, and how long a Service waits for its pool
    /// after a reinstallation. It covers the time between a deletion and the next sync of a GitOps tool.
    /// </summary>
    public static readonly TimeSpan HoldTime = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How long a conflict must be reported before the address is withdrawn. A speaker may recognize a proxy ARP router
    /// only in its second probe round, one second later, and then needs time to update its report.
    /// </summary>
    public static readonly TimeSpan ConflictConfirmationTime = TimeSpan.FromSeconds(3);

    private readonly EventClock clock = new();
    private readonly PoolTable pools = new();
    private readonly WaitIndex waitIndex = new();
    private readonly Dictionary<ServiceName, ServiceState> services = [];
    private readonly PriorityQueue<ServiceState, Instant> deadlines = new();
    private readonly Reservations reservations;
    private readonly AddressTable addresses;
    private readonly Assignments assignments;
    private readonly AddressSelector selector;
    private readonly ServiceAdopter adopter;
    private readonly MissingPoolTracker missingPools;
    private readonly OutcomePublisher publisher;
    private readonly Assigner assigner;
    private readonly NetworkTracker network;
    private readonly AddressWithdrawer withdrawer;
    private bool isSynced;

    /// <param name="orphanGracePeriod">How long a Service keeps an address that is no longer in any pool.</param>
    public Allocator(TimeSpan orphanGracePeriod)
    {
        reservations = new Reservations(pools, clock);
        addresses = new AddressTable(pools, reservations);
        assignments = new Assignments(addresses, reservations, waitIndex);
        selector = new AddressSelector(pools, addresses, reservations, clock);
        adopter = new ServiceAdopter(pools, assignments, selector);
        missingPools = new MissingPoolTracker(pools, clock, orphanGracePeriod);
        publisher = new OutcomePublisher(pools, missingPools);
        assigner = new Assigner(pools, addresses, waitIndex, assignments, selector, missingPools, publisher);
        network = new NetworkTracker(clock);
        withdrawer = new AddressWithdrawer(network, pools, addresses, assignments);
    }

    /// <summary>
    /// Gets the number of times that a Service's status contained an address that another Service holds and cannot
    /// share.
    /// </summary>
    public int DuplicateCount { get; private set; }

    /// <summary>
    /// Gets the number of distinct addresses that managed Services hold, including those outside any pool.
    /// </summary>
    public int AddressCount => addresses.Count;

    /// <summary>Gets the time at which to call <see cref="OnDeadline"/>, or null if no timer is running.</summary>
    public Instant? NextDeadline => Instant.Earliest(
        deadlines.TryPeek(out _, out var deadline) ? deadline : null,
        Instant.Earliest(reservations.NextDeadline, network.NextDeadline));

    /// <summary>Gets the usage counters of the active pools, in no particular order.</summary>
    public IEnumerable<PoolUsage> Usage => pools.All.Select(pool => new PoolUsage(
        pool.Name,
        pool.GetUsedCount(IpFamily.IPv4),
        pool.GetUsedCount(IpFamily.IPv6),
        pool.GetAvailableCount(IpFamily.IPv4),
        pool.GetAvailableCount(IpFamily.IPv6),
        waitIndex.CountWaiting(GetExhaustedWaitKey(pool, IpFamily.IPv4), GetExhaustedWaitKey(pool, IpFamily.IPv6))));

    /// <summary>
    /// Processes an event and adds an entry to the outbox for each changed outcome. If a Service appears more than
    /// once, its last entry is the current one.
    /// </summary>
    public void Handle(AllocatorEvent input, Instant now, Outbox<AllocationOutcome> outbox)
    {
        Begin(now, outbox);
        switch (input)
        {
            case ServiceChanged changed:
                OnServiceChanged(changed.Request);
                break;
            case ServiceDeleted deleted:
                RemoveService(deleted.Service);
                SetOtherUses(deleted.Service, [], []);
                break;
            case UnmanagedServiceChanged changed:
                RemoveService(changed.Service);
                SetOtherUses(changed.Service, changed.Addresses, changed.ExternalAddresses);
                break;
            case IngressAddressesReserved reserved:
                var use = new OtherUse(OtherUseKind.Ingress, new ServiceName(reserved.Namespace, ""));
                assignments.SetOtherUse(use, reserved.Addresses);
                break;
            case ConfigurationChanged changed:
                OnConfigurationChanged(changed.Configuration);
                break;
            case NamespaceChanged changed:
                OnNamespaceChanged(changed.Name, changed.Labels);
                break;
            case NamespaceDeleted deleted:
                OnNamespaceChanged(deleted.Name, null);
                break;
            case NodeNetworkChanged changed:
                OnNodeNetworkChanged(changed.Node, changed.Network);
                break;
            case Synced:
                OnSynced();
                break;
        }

        Complete();
    }

    /// <summary>Ends the grace periods, waits and holds that have expired, and acts on confirmed conflicts.</summary>
    public void OnDeadline(Instant now, Outbox<AllocationOutcome> outbox)
    {
        Begin(now, outbox);
        var dueServices = new HashSet<ServiceState>();
        while (deadlines.TryPeek(out var service, out var deadline) && deadline <= now)
        {
            deadlines.Dequeue();
            if (service.Deadline == deadline)
                dueServices.Add(service);
        }

        ReconcileInOrder(dueServices);
        Complete();
    }

    /// <summary>
    /// Returns the wait key of a pool's IP family if that family is exhausted, otherwise <see cref="WaitKey.None"/>. If
    /// the family has free addresses, any Service that waits for it is blocked by the other family or by another pool,
    /// and is not counted.
    /// </summary>
    private static WaitKey GetExhaustedWaitKey(PoolState pool, IpFamily family) =>
        pool.GetAvailableCount(family) == 0 ? WaitKey.FromPool(pool.Name, family) : WaitKey.None;

    private void Begin(Instant now, Outbox<AllocationOutcome> outbox)
    {
        clock.Now = now;
        publisher.Outbox = outbox;
        assignments.ExpireHolds();
    }

    /// <summary>
    /// Serves the waiting Services and replaces conflicting addresses. The loop ends because each replacement counts
    /// toward <see cref="MaxConflicts"/>.
    /// </summary>
    private void Complete()
    {
        assigner.OfferChangedAddresses();
        while (network.HasConflicts && withdrawer.ReplaceConflictingAddresses() is { Count: > 0 } affected)
        {
            ReconcileInOrder(affected.Distinct());
            assigner.OfferChangedAddresses();
        }
    }

    private void OnConfigurationChanged(Configuration configuration)
    {
        UpdatePools(configuration);
        missingPools.OnPoolsChanged();
        if (!isSynced)
            return;
        foreach (var service in services.Values.Where(service => service.DeclaredRequest.IsStatusFromCilium).Order())
            DuplicateCount += adopter.Update(service);
        ReconcileInOrder(services.Values);
    }

    private void OnServiceChanged(ServiceRequest request)
    {
        if (services.TryGetValue(request.Name, out var service) && service.Request.Uid != request.Uid)
        {
            RemoveService(request.Name);
            assigner.OfferChangedAddresses();
            service = null;
        }

        SetOtherUses(request.Name, [], request.ExternalAddresses);
        var previous = service?.Request;
        if (service is null)
        {
            service = new ServiceState(request, pools);
            services.Add(request.Name, service);
        }
        else
        {
            // A user removes the conflicts from the record to try again.
            if (!service.Request.Record.Conflicts.IsEmpty && request.Record.Conflicts.IsEmpty)
                service.Conflicts = [];
            assignments.UpdateRequest(service, request);
        }

        reservations.Update(service);
        if (!isSynced)
            return;
        if (previous is null)
        {
            service.IsCreatedAfterPools = pools.All.Count > 0 && request.AssignedAddresses.IsEmpty;
            DuplicateCount += adopter.Adopt(service);
        }
        else
        {
            DuplicateCount += adopter.Update(service);
            DuplicateCount += assignments.DetectDuplicates(service, previous.AssignedAddresses);
        }

        Reconcile(service);
    }

    private void SetOtherUses(
        ServiceName name, ImmutableArray<IpAddress> unmanagedAddresses, ImmutableArray<IpAddress> externalAddresses)
    {
        assignments.SetOtherUse(new OtherUse(OtherUseKind.UnmanagedService, name), unmanagedAddresses);
        assignments.SetOtherUse(new OtherUse(OtherUseKind.ExternalIP, name), externalAddresses);
    }

    private void RemoveService(ServiceName name)
    {
        if (!services.Remove(name, out var service))
            return;
        service.Deadline = null;
        waitIndex.Remove(service);
        assignments.ReleaseAll(service, LossReason.RequestRemoved);
        reservations.Remove(service);
    }

    /// <summary>Updates the pool table. Returns whether a pool was added or its usable addresses changed.</summary>
    private bool UpdatePools(Configuration configuration)
    {
        var newPools = pools.Update(configuration, network.Hosts);
        foreach (var pool in newPools)
        {
            addresses.MarkExistingAddressesUsed(pool);
            reservations.MarkExistingReservations(pool);
        }

        return newPools.Count > 0;
    }

    private void OnNamespaceChanged(string name, LabelSet? labels)
    {
        if (pools.UpdateNamespace(name, labels))
            ReconcileInOrder(services.Values.Where(service => service.Name.Namespace == name));
    }

    private void OnNodeNetworkChanged(NodeName node, NodeNetwork facts)
    {
        var previous = network.Get(node);
        // The previous report may have listed an address before it was assigned to its current Service.
        withdrawer.OnAnnounced(previous.Announced);
        if (network.Update(node, facts))
        {
            // Every node reports the same gateway and subnet, and only the first of those reports changes a pool.
            var concernsPool = previous.Hosts.Any(host => pools.Find(host.Address) is not null)
                || facts.Hosts.Any(host => pools.Find(host.Address)?.AccountsFor(host) == false);
            // A Service that has kept a known gateway's address does not lose it when another node reports that route.
            var discovered = facts.Hosts.RemoveAll(
                host => pools.Find(host.Address)?.FindProtectedHost(host.Address) is not null);
            var hasPoolChanged = isSynced && concernsPool && UpdatePools(pools.Configuration);
            var affected = previous.Hosts.IsEmpty ? withdrawer.OnFirstReport(discovered) : [];
            ReconcileInOrder(hasPoolChanged ? services.Values : affected.Distinct());
        }

        withdrawer.OnAnnounced(facts.Announced);
    }

    private void OnSynced()
    {
        isSynced = true;
        UpdatePools(pools.Configuration);
        foreach (var service in services.Values.Order())
            DuplicateCount += adopter.Adopt(service);
        ReconcileInOrder(services.Values);
    }

    /// <summary>
    /// Releases all invalid addresses first, so that they are available to other Services. Then serves explicit
    /// requests, then the Services that can keep or regain an address, and then the rest. Within each group, the oldest
    /// Service comes first.
    /// </summary>
    private void ReconcileInOrder(IEnumerable<ServiceState> affected)
    {
        if (!isSynced)
            return;
        var oldestFirst = affected.Order().ToList();
        foreach (var service in oldestFirst)
            assigner.ReleaseInvalidAddresses(service);
        foreach (var service in oldestFirst.Where(service => !service.Request.RequestedAddresses.IsEmpty))
            Reconcile(service);
        var remaining = oldestFirst.FindAll(service => service.Request.RequestedAddresses.IsEmpty);
        foreach (var service in remaining)
            assigner.RegainPreviousAddresses(service);
        foreach (var service in remaining.OrderBy(service => service.Addresses.Count == 0).ToList())
            Reconcile(service);
    }

    private void Reconcile(ServiceState service)
    {
        ForgetRemovedConflicts(service);
        var previousDeadline = service.Deadline;
        service.Deadline = assigner.Reconcile(service);
        if (service.Deadline is { } deadline && deadline != previousDeadline)
            deadlines.Enqueue(service, deadline);
    }

    /// <summary>Stops counting the conflicts on addresses that have been removed from the pools.</summary>
    private void ForgetRemovedConflicts(ServiceState service)
    {
        if (service.Conflicts.IsEmpty)
            return;
        service.Conflicts = service.Conflicts.RemoveAll(address => pools.Find(address) is null);
        reservations.Update(service);
    }
}
