using System.Collections;

namespace Clarion.Membership.Claims;

/// <summary>
/// Holds the claims that peers can pull, in buckets that each have a hash. A change updates one hash, and a pull
/// transfers only the buckets that differ.
/// </summary>
internal sealed class SharedClaims : IEnumerable<Claim>
{
    /// <summary>The number of buckets. Their hashes fit in one message, and a prime spreads any address plan.</summary>
    private const int BucketCount = 101;

    private const ulong FnvOffsetBasis = 14695981039346656037;
    private const ulong FnvPrime = 1099511628211;

    private readonly Dictionary<IpAddress, Claim>?[] buckets = new Dictionary<IpAddress, Claim>?[BucketCount];
    private readonly ulong[] hashes = new ulong[BucketCount];

    /// <summary>The XOR of the hashes of all claims. Equal sets have equal digests.</summary>
    public ulong Digest { get; private set; }

    public ImmutableArray<ulong> GetBucketHashes() => [.. hashes];

    /// <summary>Adds a claim, or replaces the claim on the same address.</summary>
    public void Set(Claim claim)
    {
        Remove(claim.Address);
        var bucket = buckets[GetBucketIndex(claim.Address)] ??= [];
        bucket.Add(claim.Address, claim);
        ToggleHash(claim);
    }

    public void Remove(IpAddress address)
    {
        if (buckets[GetBucketIndex(address)] is { } bucket && bucket.Remove(address, out var claim))
            ToggleHash(claim);
    }

    /// <summary>
    /// Returns the claims of the buckets whose hashes differ from a peer's. The claims of a bucket stay together, so a
    /// partly lost response still reduces the next one.
    /// </summary>
    public IEnumerable<Claim> GetDifference(ImmutableArray<ulong> peerHashes)
    {
        for (var i = 0; i < BucketCount; i++)
        {
            var isEqual = peerHashes.Length == BucketCount && peerHashes[i] == hashes[i];
            if (isEqual || buckets[i] is not { } bucket)
                continue;

            foreach (var claim in bucket.Values.OrderBy(claim => (claim.Owner, claim.Epoch, claim.Address)))
                yield return claim;
        }
    }

    public IEnumerator<Claim> GetEnumerator() => GetDifference([]).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static int GetBucketIndex(IpAddress address) => (int)(address.Value % BucketCount);

    private void ToggleHash(Claim claim)
    {
        var hash = ComputeHash(claim);
        hashes[GetBucketIndex(claim.Address)] ^= hash;
        Digest ^= hash;
    }

    /// <summary>
    /// Hashes a claim with FNV-1a and the SplitMix64 finalizer. Without the finalizer, the hashes of similar claims
    /// could cancel out in the digest.
    /// </summary>
    private static ulong ComputeHash(Claim claim)
    {
        var hash = FnvOffsetBasis;
        foreach (var character in claim.Owner.Value)
            hash = (hash ^ character) * FnvPrime;
        hash = (hash ^ (ulong)claim.Address.Value) * FnvPrime;
        hash = (hash ^ (ulong)(claim.Address.Value >> 64)) * FnvPrime;
        hash = (hash ^ (ulong)claim.Epoch) * FnvPrime;

        hash = (hash ^ (hash >> 30)) * 0xbf58476d1ce4e5b9;
        hash = (hash ^ (hash >> 27)) * 0x94d049bb133111eb;
        return hash ^ (hash >> 31);
    }
}
