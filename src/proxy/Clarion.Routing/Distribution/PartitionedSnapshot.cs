using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Distribution;

/// <summary>
/// An immutable, versioned set of snapshot parts. The cost of an update depends only on the parts that change.
/// </summary>
public sealed class PartitionedSnapshot
{
    private readonly ImmutableDictionary<PartKey, HashedPart> parts;

    /// <summary>The sum of the parts' hashes, which does not depend on the order of the updates.</summary>
    private readonly UInt128 hashSum;

    private PartitionedSnapshot(ImmutableDictionary<PartKey, HashedPart> parts, UInt128 hashSum, SnapshotChange delta)
    {
        this.parts = parts;
        this.hashSum = hashSum;
        Delta = delta;
    }

    public static PartitionedSnapshot Empty { get; } = new(
        ImmutableDictionary<PartKey, HashedPart>.Empty, 0, new SnapshotChange(null, FormatVersion(0), [], []));

    /// <summary>A hash of all parts. Every controller computes the same version for the same parts.</summary>
    public string Version => Delta.To;

    public int PartCount => parts.Count;

    /// <summary>The change from the snapshot that this snapshot was derived from.</summary>
    public SnapshotChange Delta { get; }

    /// <summary>The complete snapshot, as a change that applies to any version.</summary>
    public SnapshotChange FullUpdate => new(null, Version, [.. parts.Values.Select(entry => entry.Part)], []);

    /// <summary>The snapshot as a proxy sees it. It is assembled from all parts on first use.</summary>
    public RoutingSnapshot Assembled
    {
        get
        {
            if (field is null)
            {
                var assembler = new SnapshotAssembler();
                assembler.TryApply(FullUpdate);
                field = assembler.Assemble();
            }

            return field;
        }
    }

    /// <summary>Creates a snapshot from a fixed configuration. See <see cref="SnapshotPart.Split"/>.</summary>
    public static PartitionedSnapshot Create(RoutingSnapshot snapshot) =>
        Empty.ReplaceAll(SnapshotPart.Split(snapshot));

    /// <summary>Returns a snapshot that has exactly the given parts.</summary>
    public PartitionedSnapshot ReplaceAll(IEnumerable<SnapshotPart> allParts)
    {
        var changes = allParts.ToDictionary(part => part.Key, SnapshotPart? (part) => part);
        foreach (var key in parts.Keys)
            changes.TryAdd(key, null);
        return Update(changes);
    }

    /// <summary>Returns a snapshot in which some parts are added, replaced or removed.</summary>
    /// <param name="changes">The new part for each key, or null to remove the part.</param>
    public PartitionedSnapshot Update(IReadOnlyDictionary<PartKey, SnapshotPart?> changes)
    {
        ArgumentNullException.ThrowIfNull(changes);
        var nextParts = parts.ToBuilder();
        var nextSum = hashSum;
        var changedParts = new List<SnapshotPart>();
        var removedKeys = new List<PartKey>();
        foreach (var (key, part) in changes)
        {
            // The translator reuses unchanged values, so most unchanged parts need no hashing.
            var previous = parts.GetValueOrDefault(key);
            if (previous?.Part == part)
                continue;
            nextSum -= previous?.Hash ?? 0;
            if (part is null)
            {
                nextParts.Remove(key);
                removedKeys.Add(key);
                continue;
            }

            var hash = ComputeHash(part);
            nextSum += hash;
            nextParts[key] = new HashedPart(part, hash);
            if (hash != previous?.Hash)
                changedParts.Add(part);
        }

        return new PartitionedSnapshot(
            nextParts.ToImmutable(), nextSum,
            new SnapshotChange(Version, FormatVersion(nextSum), changedParts, removedKeys));
    }

    private static string FormatVersion(UInt128 sum) => sum.ToString("x32", CultureInfo.InvariantCulture);

    private static UInt128 ComputeHash(SnapshotPart part) => BinaryPrimitives.ReadUInt128LittleEndian(
        SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(part, SnapshotJson.Default.SnapshotPart)));

    private sealed record HashedPart(SnapshotPart Part, UInt128 Hash);
}
