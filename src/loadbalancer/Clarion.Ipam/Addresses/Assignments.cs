using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;
using Clarion.Ipam.Services;
using Clarion.Ipam.Waiting;
using Clarion.Model.Services;

namespace Clarion.Ipam.Addresses;

/// <summary>
/// Assigns and releases addresses. If a change may unblock a waiting Service, the address is queued for an offer.
/// </summary>
internal sealed class Assignments(AddressTable addresses, Reservations reservations, WaitIndex waitIndex)
{
    /// <summary>
    /// The addresses to offer to waiting Services. An address is queued when it is released. It is also queued when its
    /// holders change, if it is shareable or a Service is waiting for it.
    /// </summary>
    private readonly Queue<IpAddress> changedAddresses = [];

    private readonly Dictionary<OtherUse, ImmutableArray<IpAddress>> addressesByOtherUse = [];

    /// <summary>
    /// Gets the addresses that this allocator chose automatically and that no node has announced yet. No client can
    /// depend on them, so they may be withdrawn. A requested, recorded or adopted address is never in this set.
    /// </summary>
    public HashSet<IpAddress> ProvisionalAddresses { get; } = [];

    /// <summary>
    /// Gets the addresses that this allocator assigned and that no node has announced since. Unlike
    /// <see cref="ProvisionalAddresses"/>, this set includes requested and recorded addresses.
    /// </summary>
    public HashSet<IpAddress> UnannouncedAddresses { get; } = [];

    /// <summary>Gets the Services that lost an unwanted address to another Service, and must be reconciled.</summary>
    public Queue<ServiceState> DisplacedServices { get; } = [];

    /// <summary>Gets a cached delegate, to avoid allocating one for each event.</summary>
    private Action<IpAddress> EnqueueCallback => field ??= changedAddresses.Enqueue;

    /// <summary>Dequeues the next address to offer to waiting Services.</summary>
    public bool TryDequeueChangedAddress(out IpAddress address) => changedAddresses.TryDequeue(out address);

    /// <summary>
    /// Ends the holds that have expired, and queues their addresses for an offer. A hold may have kept another Service
    /// from regaining its recorded address.
    /// </summary>
    public void ExpireHolds() => reservations.ExpireHolds(EnqueueCallback);

    /// <summary>
    /// Replaces a Service's request. If the sharing key, backend key or ports changed, the Service's addresses are
    /// removed from the address table and added again, and the Service loses those that it can no longer share.
    /// </summary>
    public void UpdateRequest(ServiceState service, ServiceRequest request)
    {
        if (HasSameSharingProperties(service.Request, request))
        {
            service.SetRequest(request);
            return;
        }

        var heldAddresses = service.Addresses;
        for (var i = 0; i < heldAddresses.Count; i++)
            addresses.Remove(heldAddresses[i], service);
        service.SetRequest(request);
        service.Addresses = AddressPair.None;
        for (var i = 0; i < heldAddresses.Count; i++)
        {
            if (addresses.FindConflictingHolder(heldAddresses[i], service) is null)
                AddAddress(service, heldAddresses[i]);
            else
                service.LastLoss = new AddressLoss(heldAddresses[i], LossReason.AddressInUse);
            // Whether or not the Service keeps the address, its new ports or sharing key may unblock other Services.
            changedAddresses.Enqueue(heldAddresses[i]);
        }
    }

    /// <summary>Reserves addresses from the Service's status for the Service.</summary>
    /// <returns>The number of those addresses that another Service holds and cannot share.</returns>
    public int AdoptExistingAddresses(ServiceState service, ImmutableArray<IpAddress> existing)
    {
        var duplicateCount = 0;
        foreach (var address in existing)
        {
            if (service.Addresses.TryGet(address.Family, out _))
                continue;
            if (!service.Request.Families.Contains(address.Family))
            {
                service.LastLoss = new AddressLoss(address, LossReason.RequestRemoved);
            }
            else if (addresses.FindConflictingHolder(address, service) is null)
            {
                ProvisionalAddresses.Remove(address);
                UnannouncedAddresses.Remove(address);
                AddAddress(service, address);
            }
            else
            {
                service.LastLoss = new AddressLoss(address, LossReason.AddressInUse);
                duplicateCount++;
            }
        }

        service.Pool = service.Addresses.Count > 0 ? service.Request.RecordedPool : null;
        return duplicateCount;
    }

    /// <summary>
    /// Detects addresses that newly appear in the Service's status but belong to another Service, for example after a
    /// late write by a former leader. The Service does not get them, and the reason is recorded in
    /// <see cref="ServiceState.LastLoss"/>.
    /// </summary>
    /// <returns>The number of duplicate addresses.</returns>
    public int DetectDuplicates(ServiceState service, ImmutableArray<IpAddress> previousAddresses)
    {
        var duplicateCount = 0;
        foreach (var address in service.Request.AssignedAddresses)
        {
            // The watch may deliver this controller's write after the Service has already lost the address again.
            var isOwnWrite = service.Addresses.Contains(address) || service.LastLoss?.Address == address;
            if (isOwnWrite || previousAddresses.Contains(address)
                || addresses.FindConflictingHolder(address, service) is null)
                continue;
            service.LastLoss = new AddressLoss(address, LossReason.AddressInUse);
            duplicateCount++;
        }

        return duplicateCount;
    }

    /// <summary>Replaces the addresses of another use. An empty array removes the use.</summary>
    public void SetOtherUse(OtherUse use, ImmutableArray<IpAddress> current)
    {
        var previous = addressesByOtherUse.GetValueOrDefault(use, []);
        if (previous.AsSpan().SequenceEqual(current.AsSpan()))
            return;
        foreach (var address in previous)
            addresses.RemoveOtherUse(address, use);
        foreach (var address in current)
            addresses.AddOtherUse(address, use);
        foreach (var address in previous.Union(current))
            changedAddresses.Enqueue(address);
        if (current.IsEmpty)
            addressesByOtherUse.Remove(use);
        else
            addressesByOtherUse[use] = current;
    }

    /// <summary>Queues the addresses for which the Service requests a replacement for an offer.</summary>
    public void OfferUnwantedAddresses(ServiceState service)
    {
        for (var i = 0; i < service.Addresses.Count; i++)
        {
            if (!service.RequestsReplacement(service.Addresses[i]))
                continue;
            addresses.Unwanted.Add(service.Addresses[i]);
            changedAddresses.Enqueue(service.Addresses[i]);
        }
    }

    /// <summary>Releases all addresses of the Service.</summary>
    public void ReleaseAll(ServiceState service, LossReason reason)
    {
        var heldAddresses = service.Addresses;
        for (var i = 0; i < heldAddresses.Count; i++)
            ReleaseAddress(service, heldAddresses[i], reason);
        service.Pool = null;
        service.GraceDeadline = null;
    }

    /// <summary>Assigns the selected addresses to the Service and releases any other address that it holds.</summary>
    public void Assign(ServiceState service, AddressSelection selection)
    {
        var previous = service.Addresses;
        for (var i = 0; i < previous.Count; i++)
        {
            if (!selection.Addresses.Contains(previous[i]))
                ReleaseAddress(service, previous[i], LossReason.Replaced);
        }

        for (var i = 0; i < selection.Addresses.Count; i++)
        {
            var address = selection.Addresses[i];
            if (previous.Contains(address))
                continue;
            while (addresses.FindConflictingHolder(address, service) is { } holder)
            {
                Invariant.Check(holder.RequestsReplacement(address), "only an unwanted address changes its holder");
                ReleaseAddress(holder, address, LossReason.Replaced);
                DisplacedServices.Enqueue(holder);
            }

            if (IsRequestedOrPrevious(service, address))
                ProvisionalAddresses.Remove(address);
            else if (!addresses.IsUsed(address))
                ProvisionalAddresses.Add(address);
            if (addresses.GetHolders(address).Count == 0)
                UnannouncedAddresses.Add(address);
            AddAddress(service, address);
        }

        service.Addresses = selection.Addresses;
        service.Pool = selection.Pool;
        service.GraceDeadline = null;
    }

    public void ReleaseAddress(ServiceState service, IpAddress address, LossReason reason)
    {
        service.LastLoss = new AddressLoss(address, reason);
        addresses.Remove(address, service);
        service.Addresses = service.Addresses.Without(address);
        changedAddresses.Enqueue(address);
        if (addresses.GetHolders(address).Count == 0)
        {
            ProvisionalAddresses.Remove(address);
            UnannouncedAddresses.Remove(address);
        }

        if (reason == LossReason.AddressConflict)
        {
            service.Conflicts = service.Conflicts.Add(address);
            reservations.Update(service);
            return;
        }

        reservations.AddHold(address, service.Name);
        if (reason == LossReason.AddressNotInPool && !service.OrphanedAddresses.TryGet(address.Family, out _))
            service.OrphanedAddresses = service.OrphanedAddresses.With(address);
    }

    private bool IsRequestedOrPrevious(ServiceState service, IpAddress address) =>
        service.Request.RequestedAddresses.Contains(address) || service.Record.Contains(address)
        || service.OrphanedAddresses.Contains(address) || reservations.IsHeldFor(address, service.Name);

    private static bool HasSameSharingProperties(ServiceRequest left, ServiceRequest right) =>
        left.SharingKey == right.SharingKey && left.BackendKey == right.BackendKey
        && left.SharingScope == right.SharingScope
        && left.SharingNamespaces.AsSpan().SequenceEqual(right.SharingNamespaces.AsSpan())
        && left.Ports.AsSpan().SequenceEqual(right.Ports.AsSpan());

    private void AddAddress(ServiceState service, IpAddress address)
    {
        addresses.Add(address, service);
        service.Addresses = service.Addresses.With(address);
        service.Conflicts = service.Conflicts.Remove(address);
        if (service.OrphanedAddresses.TryGet(address.Family, out var orphaned))
            service.OrphanedAddresses = service.OrphanedAddresses.Without(orphaned);
        reservations.RemoveHold(address, service.Name);
        // Other Services may be waiting to share this address, and Services that request it need an updated message
        // that names the new holder.
        if (service.Request.SharingKey is not null || waitIndex.CountWaiting(WaitKey.FromAddress(address)) > 0)
            changedAddresses.Enqueue(address);
    }
}
