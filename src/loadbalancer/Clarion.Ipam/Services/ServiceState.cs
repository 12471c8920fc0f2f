using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Pools;
using Clarion.Ipam.Waiting;
using Clarion.Model.Pools;
using Clarion.Model.Services;

namespace Clarion.Ipam.Services;

/// <summary>
/// Holds the allocation state of one Service. Only the <see cref="Allocator"/> and its helpers change it.
/// </summary>
internal sealed class ServiceState(ServiceRequest request, PoolTable pools) : IComparable<ServiceState>
{
    private ServiceRequest? mergedRequest = request.ForeignRequest?.MergeInto(request);

    /// <summary>Gets the request as it was parsed from the Service.</summary>
    public ServiceRequest DeclaredRequest { get; private set; } = request;

    /// <summary>
    /// Gets the request to satisfy. Whether it includes the foreign request depends on the current addresses and pools.
    /// </summary>
    public ServiceRequest Request =>
        mergedRequest is not null && ForeignRequestRules.Applies(DeclaredRequest, Addresses, pools)
            ? mergedRequest
            : DeclaredRequest;

    public ServiceName Name => DeclaredRequest.Name;

    public AddressPair Addresses { get; set; }

    /// <summary>
    /// Gets or sets the pool that the addresses came from. It is null if there are no addresses or the pool is unknown.
    /// </summary>
    public PoolName? Pool { get; set; }

    /// <summary>
    /// Gets or sets the end of the grace period for addresses that are outside every pool. Null if the Service has no
    /// such address.
    /// </summary>
    public Instant? GraceDeadline { get; set; }

    /// <summary>
    /// Gets or sets the address that the Service lost most recently, or null if it has never lost one.
    /// </summary>
    public AddressLoss? LastLoss { get; set; }

    /// <summary>Gets or sets the time at which the Service must be reconciled again, or null.</summary>
    public Instant? Deadline { get; set; }

    /// <summary>
    /// Gets or sets the addresses that the Service lost because no pool contained them, until it gets others. Unlike
    /// the record, they cannot be forged.
    /// </summary>
    public AddressPair OrphanedAddresses { get; set; }

    /// <summary>Gets or sets the addresses that were withdrawn because another host uses them.</summary>
    public ImmutableArray<IpAddress> Conflicts { get; set; } = request.Record.Conflicts;

    /// <summary>
    /// Gets the Service's record with the current <see cref="Conflicts"/>. The annotation lags behind a withdrawal, so
    /// it may still list a withdrawn address as assigned.
    /// </summary>
    public AddressRecord Record
    {
        get
        {
            var record = Request.Record with { Conflicts = Conflicts };
            foreach (var address in Conflicts)
                record = record.Without(address);
            return record;
        }
    }

    /// <summary>Gets or sets the time at which the Service's previous pool was found missing, or null.</summary>
    public Instant? PoolMissingSince { get; set; }

    /// <summary>Gets or sets whether this allocator has ever seen the Service's addresses in a pool.</summary>
    public bool WasSeenInPool { get; set; }

    /// <summary>Gets or sets whether the Service was created without a status while pools already existed.</summary>
    public bool IsCreatedAfterPools { get; set; }

    /// <summary>Gets or sets the latest result of <see cref="CiliumAddresses.IsLeftToCilium"/>.</summary>
    public bool IsLeftToCilium { get; set; }

    /// <summary>Gets the addresses that are reserved because of this Service's request or record.</summary>
    public List<IpAddress> ReservedAddresses { get; } = new(0);

    /// <summary>Gets or sets the outcome that was emitted last.</summary>
    public AllocationOutcome Outcome { get; set; }

    /// <summary>Gets the keys under which the Service is registered in the <see cref="WaitIndex"/>.</summary>
    public List<WaitKey> WaitKeys { get; } = new(0);

    public void SetRequest(ServiceRequest newRequest)
    {
        DeclaredRequest = newRequest;
        mergedRequest = newRequest.ForeignRequest?.MergeInto(newRequest);
    }

    /// <summary>
    /// Returns whether the Service requests another address or another pool instead of an address that it holds. A pool
    /// that is not active does not count, because it may be the new name of the current pool. Neither does an address
    /// outside all pools, which is probably a typo.
    /// </summary>
    public bool RequestsReplacement(IpAddress address)
    {
        foreach (var requested in DeclaredRequest.RequestedAddresses)
        {
            if (requested.Family == address.Family)
                return requested != address && pools.Find(requested) is not null;
        }

        return DeclaredRequest is { Error: null, RequestedPool: { } name } && pools.Find(name) is { } pool
            && !ReferenceEquals(pools.Find(address), pool);
    }

    /// <summary>Orders Services by creation time, oldest first, and then by name.</summary>
    public int CompareTo(ServiceState? other)
    {
        if (other is null)
            return 1;
        var byAge = DeclaredRequest.CreationTimestamp.CompareTo(other.DeclaredRequest.CreationTimestamp);
        return byAge != 0 ? byAge : Name.CompareTo(other.Name);
    }
}
