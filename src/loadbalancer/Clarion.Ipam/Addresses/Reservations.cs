using System.Runtime.InteropServices;
using Clarion.Ipam.Pools;
using Clarion.Ipam.Services;
using Clarion.Model.Services;

namespace Clarion.Ipam.Addresses;

/// <summary>
/// Tracks the addresses that automatic assignment uses only if a pool is otherwise full. An address is reserved while
/// it is held for the Service that released it, and while an existing Service requests it, has it in its record, or has
/// found another host on it.
/// </summary>
internal sealed class Reservations(PoolTable pools, EventClock clock)
{
    /// <summary>Limits the memory for holds. While the table is full, released addresses are not held.</summary>
    private const int MaxHolds = 65_536;

    /// <summary>The minimum time between two scans for expired holds.</summary>
    private static readonly TimeSpan ExpiryInterval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<IpAddress, int> reservationCounts = [];
    private readonly Dictionary<IpAddress, int> holdCounts = [];
    private readonly Dictionary<(ServiceName Service, IpAddress Address), Instant> holdExpiries = [];
    private readonly Dictionary<(ServiceName Service, IpFamily Family), IpAddress> latestHolds = [];

    /// <summary>Gets the time at which to call <see cref="ExpireHolds"/>, or null if there are no holds.</summary>
    public Instant? NextDeadline { get; private set; }

    public bool IsReserved(IpAddress address) => reservationCounts.ContainsKey(address);

    public bool IsHeldFor(IpAddress address, ServiceName service) => holdExpiries.ContainsKey((service, address));

    /// <summary>Returns whether the address is held for another Service, and not also for this one.</summary>
    public bool IsHeldForAnother(IpAddress address, ServiceName service) =>
        holdCounts.ContainsKey(address) && !IsHeldFor(address, service);

    /// <summary>Returns the held address of the IP family that the Service released last, or null.</summary>
    public IpAddress? FindHeldAddress(ServiceName service, IpFamily family) =>
        latestHolds.TryGetValue((service, family), out var address) ? address : null;

    /// <summary>Holds an address that a Service has released for <see cref="Allocator.HoldTime"/>.</summary>
    public void AddHold(IpAddress address, ServiceName service)
    {
        RemoveHold(address, service);
        if (holdExpiries.Count >= MaxHolds)
            return;
        var expiry = clock.Now + Allocator.HoldTime;
        holdExpiries.Add((service, address), expiry);
        latestHolds[(service, address.Family)] = address;
        Increment(holdCounts, address);
        Reserve(address);
        NextDeadline ??= expiry;
    }

    /// <summary>Ends the Service's hold on the address, if it has one.</summary>
    public void RemoveHold(IpAddress address, ServiceName service)
    {
        if (!holdExpiries.Remove((service, address)))
            return;
        if (FindHeldAddress(service, address.Family) == address)
            latestHolds.Remove((service, address.Family));
        Decrement(holdCounts, address);
        Unreserve(address);
    }

    /// <summary>Ends the holds that have expired.</summary>
    /// <param name="onExpired">Receives each address for which a hold has ended.</param>
    public void ExpireHolds(Action<IpAddress> onExpired)
    {
        if (!(NextDeadline <= clock.Now))
            return;
        Instant? earliestExpiry = null;
        foreach (var (hold, expiry) in holdExpiries)
        {
            if (expiry > clock.Now)
            {
                earliestExpiry = Instant.Earliest(earliestExpiry, expiry);
                continue;
            }

            RemoveHold(hold.Address, hold.Service);
            onExpired(hold.Address);
        }

        var nextScan = clock.Now + ExpiryInterval;
        NextDeadline = earliestExpiry < nextScan ? nextScan : earliestExpiry;
    }

    /// <summary>Replaces the reservations that result from the Service's request, record and conflicts.</summary>
    public void Update(ServiceState service)
    {
        Remove(service);
        if (!service.Request.IsLoadBalancer)
            return;
        service.ReservedAddresses.AddRange(service.DeclaredRequest.RequestedAddresses.AsSpan());
        if (service.DeclaredRequest.ForeignRequest is { } foreign)
            service.ReservedAddresses.AddRange(foreign.Addresses.AsSpan());
        service.ReservedAddresses.AddRange(service.Conflicts.AsSpan());
        foreach (var family in service.Request.Families)
        {
            if (service.Record.Find(family) is { } recorded)
                service.ReservedAddresses.Add(recorded);
        }

        foreach (var address in service.ReservedAddresses)
            Reserve(address);
    }

    /// <summary>Removes the reservations that <see cref="Update"/> made for the Service. Its holds remain.</summary>
    public void Remove(ServiceState service)
    {
        foreach (var address in service.ReservedAddresses)
            Unreserve(address);
        service.ReservedAddresses.Clear();
    }

    /// <summary>Initializes a newly created pool by marking the addresses that are already reserved.</summary>
    public void MarkExistingReservations(PoolState pool)
    {
        foreach (var address in reservationCounts.Keys)
        {
            if (ReferenceEquals(pools.Find(address), pool))
                pool.SetReserved(address, true);
        }
    }

    private static void Increment(Dictionary<IpAddress, int> counts, IpAddress address) =>
        CollectionsMarshal.GetValueRefOrAddDefault(counts, address, out _)++;

    private static void Decrement(Dictionary<IpAddress, int> counts, IpAddress address)
    {
        counts[address]--;
        if (counts[address] == 0)
            counts.Remove(address);
    }

    private void Reserve(IpAddress address)
    {
        Increment(reservationCounts, address);
        pools.Find(address)?.SetReserved(address, true);
    }

    private void Unreserve(IpAddress address)
    {
        Decrement(reservationCounts, address);
        pools.Find(address)?.SetReserved(address, IsReserved(address));
    }
}
