namespace Clarion.Membership.Claims;

/// <summary>A statement that a node owns a load balancer IP.</summary>
/// <param name="Address">The load balancer IP.</param>
/// <param name="Owner">The node that announces the address.</param>
/// <param name="Epoch">The version of the claim. Of two claims on an address, the higher epoch wins.</param>
public readonly record struct Claim(IpAddress Address, NodeName Owner, long Epoch)
{
    /// <summary>Whether the claim is a tombstone: no Service uses the address, and it counts as unclaimed.</summary>
    public bool IsReleased { get; init; }

    /// <summary>
    /// Returns whether this claim wins over another claim on the same address. The lower node name breaks a tie, so
    /// the result is the same on every node.
    /// </summary>
    public bool Supersedes(Claim other) =>
        Epoch != other.Epoch ? Epoch > other.Epoch : Owner.CompareTo(other.Owner) < 0;

    /// <summary>Demotes the claim to epoch 0 if it exceeds the limit. See <see cref="EpochLimit"/>.</summary>
    internal Claim Limit(long maxEpoch) => Epoch > maxEpoch ? this with { Epoch = 0 } : this;
}

/// <summary>
/// Holds the winning claim for each address. It is a last-writer-wins map: merging is idempotent and commutative, so
/// tables that have received the same claims are equal despite duplicates, delays and reordering.
/// This is what resolves a split brain.
/// </summary>
/// <remarks>
/// New claims are sorted by address. Callers take the addresses from hash tables, whose order differs between
/// processes, and a simulation must send the same datagrams in every process.
/// </remarks>
internal sealed class ClaimTable
{
    /// <summary>
    /// The table's capacity, which exceeds what any cluster announces. When the table is full, the claims on unused
    /// addresses are removed. If that frees no space, claims on further addresses are dropped.
    /// </summary>
    internal const int MaxAddresses = 100_000;

    private readonly Dictionary<IpAddress, Claim> claims = [];
    private long highestEpoch;
    private Func<IpAddress, bool>? isInUse;

    /// <summary>The XOR of the hashes of the <see cref="Shared"/> claims. Equal tables have equal digests.</summary>
    public ulong Digest => Shared.Digest;

    /// <summary>The owner of each address whose claim is not released.</summary>
    public SnapshotDictionary<IpAddress, NodeName> Owners { get; private set; } =
        SnapshotDictionary<IpAddress, NodeName>.Empty;

    /// <summary>
    /// The claims that peers can pull, including released ones, in no particular order. Claims on unused addresses are
    /// omitted, so that they end with this process instead of passing from each speaker to its successor.
    /// </summary>
    public SharedClaims Shared { get; } = new();

    /// <summary>Sets the addresses that Services use. Until the first call, every address counts as used.</summary>
    /// <param name="isAddressInUse">Returns whether a Service uses an address.</param>
    /// <param name="changed">The addresses whose use may have changed since the last call, or null for all.</param>
    public void SetAddressesInUse(Func<IpAddress, bool> isAddressInUse, IEnumerable<IpAddress>? changed = null)
    {
        var affected = isInUse is null || changed is null ? claims.Keys : changed;
        isInUse = isAddressInUse;
        foreach (var address in affected)
            UpdateShared(address);
    }

    /// <summary>Returns whether a claim is the current one for its address.</summary>
    public bool Contains(Claim claim) => claims.TryGetValue(claim.Address, out var current) && current == claim;

    /// <summary>Returns the current claim on an address, which must be in the table.</summary>
    public Claim Get(IpAddress address) => claims[address];

    /// <summary>Returns whether merging a claim would take its address away from the given node.</summary>
    public bool TakesAddressFrom(Claim claim, NodeName node) =>
        claim.Owner != node && IsOwner(node, claim.Address) && claim.Supersedes(claims[claim.Address]);

    /// <summary>Adds each claim that is the first for its address or supersedes the current one.</summary>
    public void Merge(ImmutableArray<Claim> incoming)
    {
        if (claims.Count + incoming.Length > MaxAddresses)
            RemoveUnused();

        foreach (var claim in incoming)
        {
            var isAccepted = claims.TryGetValue(claim.Address, out var current)
                ? claim.Supersedes(current)
                : claims.Count < MaxAddresses;
            if (!isAccepted)
                continue;

            claims[claim.Address] = claim;
            UpdateShared(claim.Address);
            Owners = claim.IsReleased ? Owners.Remove(claim.Address) : Owners.SetItem(claim.Address, claim.Owner);
            highestEpoch = Math.Max(highestEpoch, claim.Epoch);
        }
    }

    /// <summary>Removes the claims on addresses that no Service uses.</summary>
    public void RemoveUnused()
    {
        var unused = claims.Keys.Where(address => !IsInUse(address)).ToList();
        foreach (var address in unused)
            claims.Remove(address);
        Owners = Owners.RemoveRange(unused);
    }

    /// <summary>Applies <see cref="Claim.Limit"/> to every claim. No address changes its owner.</summary>
    public void LimitEpochs(long maxEpoch)
    {
        foreach (var claim in claims.Values.ToList())
        {
            claims[claim.Address] = claim.Limit(maxEpoch);
            UpdateShared(claim.Address);
        }

        if (highestEpoch > maxEpoch)
            highestEpoch = claims.Values.Select(claim => claim.Epoch).DefaultIfEmpty().Max();
    }

    /// <summary>Creates claims that supersede every claim in the table, without merging them.</summary>
    /// <param name="addresses">The addresses to claim. Those that the node already owns are skipped.</param>
    /// <param name="owner">The new owner.</param>
    /// <param name="minEpoch">
    /// The lower bound for the epoch. Using the Unix time in milliseconds keeps epochs increasing even if all speakers
    /// have restarted and lost their tables.
    /// </param>
    public ImmutableArray<Claim> CreateClaims(IEnumerable<IpAddress> addresses, NodeName owner, long minEpoch)
    {
        var epoch = GetNextEpoch(minEpoch);
        return addresses
            .Where(address => !IsOwner(owner, address))
            .Order()
            .Select(address => new Claim(address, owner, epoch))
            .ToImmutableArray();
    }

    /// <summary>Creates tombstones without merging them. Addresses that the node does not own are skipped.</summary>
    public ImmutableArray<Claim> CreateTombstones(IEnumerable<IpAddress> addresses, NodeName owner, long minEpoch)
    {
        var epoch = GetNextEpoch(minEpoch);
        return addresses
            .Where(address => IsOwner(owner, address))
            .Order()
            .Select(address => new Claim(address, owner, epoch) { IsReleased = true })
            .ToImmutableArray();
    }

    private bool IsOwner(NodeName node, IpAddress address) =>
        Owners.TryGetValue(address, out var owner) && owner == node;

    private long GetNextEpoch(long minEpoch) => Math.Max(highestEpoch + 1, minEpoch);

    private bool IsInUse(IpAddress address) => isInUse?.Invoke(address) ?? true;

    private void UpdateShared(IpAddress address)
    {
        if (claims.TryGetValue(address, out var claim) && IsInUse(address))
            Shared.Set(claim);
        else
            Shared.Remove(address);
    }
}
