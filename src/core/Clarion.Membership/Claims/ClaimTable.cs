namespace Clarion.Membership.Claims;

/// <summary>A node's word that an address is its own.</summary>
/// <param name="Address">The address.</param>
/// <param name="Owner">The node.</param>
/// <param name="Epoch">Of two claims the one with the higher epoch stands.</param>
public readonly record struct Claim(IpAddress Address, NodeName Owner, long Epoch)
{
    /// <summary>Whether no Service has the address any more: it is as if nobody had ever claimed it.</summary>
    public bool IsReleased { get; init; }

    /// <summary>Whether it stands against another claim of the same address, on every node alike.</summary>
    public bool Beats(Claim other) => Epoch != other.Epoch ? Epoch > other.Epoch : Owner.CompareTo(other.Owner) < 0;
}

/// <summary>
/// Who owns which address, as far as this node has heard. Claims only grow, so that they may come twice, late and in
/// any order: tables that have heard the same claims are equal.
/// </summary>
internal sealed class ClaimTable
{
    /// <summary>More addresses than any cluster announces; a claim of a further one is forgotten at once.</summary>
    private const int CountMax = 100_000;

    /// <summary>
    /// Far beyond what any clock says, also one that is wrong by thousands of years: a claim with more could not be
    /// stood against.
    /// </summary>
    private const long EpochMax = 1L << 62;

    private readonly Dictionary<IpAddress, Claim> claims = [];
    private long highestEpoch;

    /// <summary>The same number wherever the table is the same.</summary>
    public ulong Digest { get; private set; }

    /// <summary>Who owns which address.</summary>
    public ImmutableDictionary<IpAddress, NodeName> Owners { get; private set; } =
        ImmutableDictionary<IpAddress, NodeName>.Empty;

    /// <summary>All claims, in no order.</summary>
    public IReadOnlyCollection<Claim> All => claims.Values;

    /// <summary>Whether this very claim stands.</summary>
    public bool Has(Claim claim) => claims.TryGetValue(claim.Address, out var present) && present == claim;

    /// <summary>The claim that stands for an address, if there is any.</summary>
    public Claim? Find(IpAddress address) => claims.TryGetValue(address, out var present) ? present : null;

    /// <summary>Whether another node's claim takes an address from this owner.</summary>
    public bool IsLostTo(Claim heard, NodeName owner) =>
        heard.Owner != owner && Owners.GetValueOrDefault(heard.Address) == owner
        && heard.Beats(claims[heard.Address]);

    /// <summary>Takes claims that were heard; those stay that stand against them.</summary>
    public void Merge(ImmutableArray<Claim> heard)
    {
        var owners = Owners.ToBuilder();
        foreach (var claim in heard)
        {
            var isKnown = claims.TryGetValue(claim.Address, out var before);
            if (claim.Epoch > EpochMax || (isKnown ? !claim.Beats(before) : claims.Count >= CountMax))
                continue;
            Digest ^= HashOf(claim) ^ (isKnown ? HashOf(before) : 0);
            claims[claim.Address] = claim;
            if (claim.IsReleased)
                owners.Remove(claim.Address);
            else
                owners[claim.Address] = claim.Owner;
            highestEpoch = Math.Max(highestEpoch, claim.Epoch);
        }

        Owners = owners.ToImmutable();
    }

    /// <summary>Makes claims that stand against all that were ever heard.</summary>
    /// <param name="addresses">Those that the owner has already are left out.</param>
    /// <param name="owner">Who claims them.</param>
    /// <param name="unixMillis">The time of day: the floor for epochs, in case everybody has forgotten them.</param>
    public ImmutableArray<Claim> Make(IEnumerable<IpAddress> addresses, NodeName owner, long unixMillis) =>
    [
        .. addresses.Where(address => !IsOwner(owner, address))
            .Select(address => new Claim(address, owner, NextEpoch(unixMillis))),
    ];

    /// <summary>Makes what takes claims back; those of others stay.</summary>
    public ImmutableArray<Claim> Release(IEnumerable<IpAddress> addresses, NodeName owner, long unixMillis) =>
    [
        .. addresses.Where(address => IsOwner(owner, address))
            .Select(address => new Claim(address, owner, NextEpoch(unixMillis)) { IsReleased = true }),
    ];

    private bool IsOwner(NodeName node, IpAddress address) =>
        Owners.TryGetValue(address, out var present) && present == node;

    private long NextEpoch(long unixMillis) => Math.Max(highestEpoch + 1, unixMillis);

    /// <summary>
    /// FNV-1a of all parts, then mixed: claims are combined by XOR, which would let similar ones cancel out.
    /// </summary>
    private static ulong HashOf(Claim claim)
    {
        var hash = 14695981039346656037;
        foreach (var character in claim.Owner.Value)
            hash = (hash ^ character) * 1099511628211;
        hash = (hash ^ (ulong)claim.Address.Value) * 1099511628211;
        hash = (hash ^ (ulong)(claim.Address.Value >> 64)) * 1099511628211;
        hash = (hash ^ (ulong)claim.Epoch) * 1099511628211;
        hash = (hash ^ (hash >> 30)) * 0xbf58476d1ce4e5b9;
        hash = (hash ^ (hash >> 27)) * 0x94d049bb133111eb;
        return hash ^ (hash >> 31);
    }
}
