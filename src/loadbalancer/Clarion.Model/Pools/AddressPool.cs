using Clarion.Primitives.Selectors;

namespace Clarion.Model.Pools;

/// <summary>A validated address pool. Its ranges do not overlap each other or any other pool.</summary>
/// <param name="Name">The name, which is unique among pools.</param>
/// <param name="Ranges">The ranges in the configured order, which is also the allocation order. Never empty.</param>
public sealed record AddressPool(PoolName Name, ImmutableArray<IpRange> Ranges)
{
    /// <summary>
    /// Gets whether addresses are assigned automatically. If false, a Service must request the pool or one of its
    /// addresses.
    /// </summary>
    public bool AutoAssign { get; init; } = true;

    /// <summary>Gets whether allocation skips IPv4 addresses that end in .0 or .255.</summary>
    public bool AvoidBuggyIps { get; init; }

    /// <summary>Gets whether a new IP is announced even if another host replies for it.</summary>
    public bool IgnoresConflicts { get; init; }

    /// <summary>Gets whether the admission webhook rejects an edit that removes assigned addresses.</summary>
    public bool PreventsShrinking { get; init; }

    /// <summary>
    /// Gets the restrictions on which Services may use the pool, or null if every Service may use it.
    /// </summary>
    public PoolAllocation? Allocation { get; init; }

    /// <summary>Gets the reason codes of the <see cref="LayoutNotices"/> that the operator has acknowledged.</summary>
    public ImmutableArray<string> Acknowledged { get; init; } = [];

    /// <summary>Gets the object's labels, which <c>ipAddressPoolSelectors</c> match against.</summary>
    public LabelSet Labels { get; init; } = LabelSet.Empty;

    /// <summary>
    /// Returns whether one of the ranges contains the address, regardless of <see cref="AvoidBuggyIps"/>.
    /// </summary>
    public bool Contains(IpAddress address) => Ranges.Any(range => range.Contains(address));

    public bool Overlaps(Prefix subnet) => Ranges.Any(
        range => range.Family == subnet.Network.Family && range.First <= subnet.Last && subnet.Network <= range.Last);

    /// <summary>Returns whether <see cref="AvoidBuggyIps"/> excludes an address.</summary>
    public bool Avoids(IpAddress address) => AvoidBuggyIps && IsBuggy(address);

    /// <summary>Returns whether an address is an IPv4 address that ends in .0 or .255.</summary>
    public static bool IsBuggy(IpAddress address) => address.Family == IpFamily.IPv4 && (byte)address.Value is 0 or 255;

    /// <summary>
    /// Returns whether the address is a separate entry: a /32, a /128 or a range of one. That is how an operator
    /// allows an address that also belongs to a node, a gateway or the API server.
    /// </summary>
    public bool NamesIndividually(IpAddress address) => Ranges.Contains(new IpRange(address, address));
}

/// <summary>The name of an address pool. Names are compared ordinally.</summary>
public readonly record struct PoolName(string Value) : IComparable<PoolName>
{
    public int CompareTo(PoolName other) => string.CompareOrdinal(Value, other.Value);

    public override string ToString() => Value;
}

/// <summary>Restricts a pool to certain Services (<c>spec.serviceAllocation</c>).</summary>
public sealed record PoolAllocation
{
    /// <summary>Gets the pool's priority. Lower values are preferred, except that 0 comes last.</summary>
    public int Priority { get; init; }

    /// <summary>
    /// Gets the namespaces selected by name, in addition to those that <see cref="NamespaceSelectors"/> match.
    /// </summary>
    public ImmutableArray<string> Namespaces { get; init; } = [];

    /// <summary>Gets the namespace selectors. A selector that matches no namespace admits no Service.</summary>
    public ImmutableArray<Selector> NamespaceSelectors { get; init; } = [];

    /// <summary>Gets the Service selectors. A Service must satisfy both these and the namespace restrictions.</summary>
    public ImmutableArray<Selector> ServiceSelectors { get; init; } = [];
}

/// <summary>
/// An invalid pool that has no usable valid version. Services keep their existing addresses from the pool, and those
/// addresses stay announced, but no new addresses are allocated.
/// </summary>
/// <param name="Name">The pool's name, or an empty name if it could not be parsed.</param>
/// <param name="Ranges">The ranges that could be parsed. They may overlap other pools.</param>
/// <param name="Labels">The object's labels, which <c>ipAddressPoolSelectors</c> match against.</param>
/// <param name="MatchesAnyAddress">
/// Whether the ranges are unknown, so that any assigned address may belong to this pool.
/// </param>
public sealed record FrozenPool(
    PoolName Name, ImmutableArray<IpRange> Ranges, LabelSet Labels, bool MatchesAnyAddress = false);

/// <summary>
/// A valid pool that has the same addresses as an older pool, as during a rename. It becomes active when the older pool
/// is deleted.
/// </summary>
/// <param name="ActivePool">The older pool, which applies until then.</param>
public sealed record StandbyPool(AddressPool Definition, PoolName ActivePool)
{
    public PoolName Name => Definition.Name;
}

/// <summary>The active or frozen pool that an assigned address belongs to.</summary>
/// <param name="Name">The name that an advertisement's <c>ipAddressPools</c> matches against.</param>
/// <param name="Labels">The labels that an advertisement's <c>ipAddressPoolSelectors</c> match against.</param>
public readonly record struct OwningPool(PoolName Name, LabelSet Labels, bool IsFrozen);
