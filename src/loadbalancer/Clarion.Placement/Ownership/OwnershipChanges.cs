using Clarion.Membership;

namespace Clarion.Placement.Ownership;

/// <summary>The changes of ownership that one <see cref="IpOwnership.Update"/> decided.</summary>
/// <param name="Claimed">The addresses that this node claims. A shared address appears once per Service.</param>
/// <param name="Released">This node's addresses that no Service uses anymore.</param>
/// <param name="Transferred">The addresses that this node assigns to other nodes.</param>
public sealed record OwnershipChanges(
    ImmutableArray<ClaimedAddress> Claimed,
    ImmutableArray<IpAddress> Released,
    ImmutableArray<ClaimTransfer> Transferred)
{
    /// <summary>The result of an update that changed no ownership.</summary>
    public static OwnershipChanges None { get; } = new([], [], []);

    /// <summary>The addresses that Services use, or null if they have not changed.</summary>
    public MembershipInput.AddressesInUseChanged? AddressesInUse { get; init; }

    /// <summary>Returns the inputs that make the <see cref="MembershipProtocol"/> publish the changes.</summary>
    public IEnumerable<MembershipInput> GetRequests()
    {
        if (AddressesInUse is not null)
            yield return AddressesInUse;
        if (!Claimed.IsEmpty)
            yield return new MembershipInput.ClaimAddresses([.. Claimed.Select(claim => claim.Address)]);
        if (!Released.IsEmpty)
            yield return new MembershipInput.ReleaseAddresses(Released);
        foreach (var transfer in Transferred)
            yield return new MembershipInput.TransferAddresses(transfer.Addresses, transfer.Destination);
    }
}

/// <summary>A set of this node's addresses that it claims on behalf of another node.</summary>
public sealed record ClaimTransfer(ImmutableArray<IpAddress> Addresses, NodeName Destination);

/// <summary>An address that this node claims.</summary>
/// <param name="Address">The load balancer IP.</param>
/// <param name="PreviousOwner">The node whose claim is replaced, or null if the address was unclaimed.</param>
public readonly record struct ClaimedAddress(IpAddress Address, NodeName? PreviousOwner);
