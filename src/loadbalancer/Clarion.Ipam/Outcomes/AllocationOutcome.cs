using Clarion.Ipam.Reasons;
using Clarion.Model.Pools;
using Clarion.Model.Services;

namespace Clarion.Ipam.Outcomes;

/// <summary>Describes the addresses that are assigned to a Service and the reason for that result.</summary>
/// <param name="Pool">The pool that the addresses belong to, or null if there are no addresses.</param>
/// <param name="Reason">
/// <see cref="AllocationReason.Allocated"/>, or the reason why the request is not satisfied. In the latter case, any
/// addresses are those that the Service already had.
/// </param>
/// <param name="Detail">
/// A self-contained sentence that replaces the reason's catalog sentence, or null to use the catalog sentence.
/// </param>
public readonly record struct AllocationOutcome(
    ServiceName Service, AddressPair Addresses, PoolName? Pool, AllocationReason Reason, string? Detail)
{
    /// <summary>Gets the address that the Service lost most recently, or null if it has never lost one.</summary>
    public AddressLoss? LastLoss { get; init; }

    /// <summary>
    /// Gets the warning that explains why the Service has other addresses than an annotation of Cilium or kube-vip
    /// requests, or null.
    /// </summary>
    public Diagnostic? ForeignRequestMismatch { get; init; }

    /// <summary>Gets the record to store in the Service's annotation.</summary>
    public AddressRecord Record { get; init; }

    /// <summary>
    /// Gets whether <c>status.loadBalancer.ingress</c> must stay as it is, because no pool has been seen yet.
    /// </summary>
    public bool KeepsIngress { get; init; }

    /// <summary>Gets the error in the request if the reason is <see cref="AllocationReason.InvalidRequest"/>.</summary>
    public Diagnostic? RequestError { get; init; }

    /// <summary>Gets the fix that replaces the reason's catalog remedy, or null to use the catalog remedy.</summary>
    public string? Fix { get; init; }

    /// <summary>Gets whether Clarion is not responsible for the Service's IPs, so that it needs no status.</summary>
    public bool IsUnmanaged => Reason is AllocationReason.NotLoadBalancer or AllocationReason.AssignedByCilium;

    /// <summary>Returns why the request is not satisfied, or null if it is.</summary>
    public Diagnostic? GetFailure() => Reason == AllocationReason.Allocated
        ? null
        : new Diagnostic(AllocationReasons.Catalog[Reason], RequestError?.Detail ?? Detail)
        {
            Subject = Service.ToObjectId(),
            Field = RequestError?.Field ?? "",
            Fix = RequestError?.Fix ?? Fix,
            Effect = Addresses.Count == 0 ? DiagnosticEffect.Down : DiagnosticEffect.Rejected,
        };
}

/// <summary>Records an address that a Service lost and the reason.</summary>
public readonly record struct AddressLoss(IpAddress Address, LossReason Reason);

/// <summary>
/// Holds zero, one or two addresses, at most one per IP family, in the order of <c>status.loadBalancer.ingress</c>.
/// </summary>
public readonly record struct AddressPair
{
    private AddressPair(IpAddress first, IpAddress second, int count)
    {
        First = first;
        Second = second;
        Count = count;
    }

    public static AddressPair None => default;

    /// <summary>Gets the number of addresses, from 0 to 2.</summary>
    public int Count { get; }

    /// <summary>Gets the first address. It is valid only if <see cref="Count"/> is 1 or 2.</summary>
    public IpAddress First { get; }

    /// <summary>Gets the second address. It is valid only if <see cref="Count"/> is 2.</summary>
    public IpAddress Second { get; }

    public IpAddress this[int index] => index == 0 ? First : Second;

    public AddressPair With(IpAddress address)
    {
        Invariant.Check(Count < 2, "a Service has at most two addresses");
        return Count == 0 ? new AddressPair(address, default, 1) : new AddressPair(First, address, 2);
    }

    public AddressPair Without(IpAddress address)
    {
        if (!Contains(address))
            return this;
        if (Count == 1)
            return None;
        return None.With(First == address ? Second : First);
    }

    /// <summary>Returns a copy in which another address takes the position of one that the pair contains.</summary>
    public AddressPair Replace(IpAddress address, IpAddress replacement) =>
        First == address ? new AddressPair(replacement, Second, Count) : new AddressPair(First, replacement, Count);

    public bool Contains(IpAddress address) =>
        (Count > 0 && First == address) || (Count > 1 && Second == address);

    public bool TryGet(IpFamily family, out IpAddress address)
    {
        address = Count > 1 && Second.Family == family ? Second : First;
        return Count > 0 && address.Family == family;
    }

    public override string ToString() => Count switch
    {
        0 => "none",
        1 => First.ToString(),
        _ => $"{First}, {Second}",
    };
}

/// <summary>Holds the counters for the status of an IPAddressPool. Address counts saturate at 2^63 − 1.</summary>
/// <param name="AssignedIPv4">The number of distinct IPv4 addresses in use.</param>
/// <param name="AssignedIPv6">The number of distinct IPv6 addresses in use.</param>
/// <param name="AvailableIPv4">
/// The number of free IPv4 addresses, excluding those that <c>avoidBuggyIPs</c> skips.
/// </param>
/// <param name="AvailableIPv6">The number of free IPv6 addresses.</param>
/// <param name="WaitingCount">
/// The number of distinct Services that are waiting for an IP family that is exhausted in this pool.
/// </param>
public readonly record struct PoolUsage(
    PoolName Pool,
    long AssignedIPv4,
    long AssignedIPv6,
    long AvailableIPv4,
    long AvailableIPv6,
    int WaitingCount);
