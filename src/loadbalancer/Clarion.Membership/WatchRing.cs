using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Clarion.Membership;

/// <summary>
/// Decides which nodes watch (probe) each other. The nodes form a ring, ordered by a hash of their names, and each
/// node watches its nearest neighbors. While nothing fails, a node's traffic does not grow with the cluster size.
/// </summary>
internal sealed class WatchRing
{
    /// <summary>
    /// The number of neighbors that a node watches in each direction. If more adjacent nodes die together,
    /// <see cref="RingSweep"/> finds the remaining ones.
    /// </summary>
    public const int NeighborsPerSide = 4;

    private readonly Peer[] ring;
    private readonly ulong[] positions;

    public WatchRing(Peer[] peers)
    {
        ring = [.. peers];
        positions = Array.ConvertAll(peers, peer => peer.RingPosition);
        Array.Sort(positions, ring);
    }

    /// <summary>Whether the cluster is so large that each node watches only some of its peers.</summary>
    public bool IsPartial => ring.Length > 2 * NeighborsPerSide;

    /// <summary>
    /// Returns a node's neighbors, which both watch the node and are watched by it. Each side contributes its nearest
    /// live peers. The nearest peers are included even if they are dead, so that their recovery is noticed.
    /// </summary>
    public IReadOnlyCollection<Peer> GetNeighbors(NodeName node)
    {
        if (!IsPartial)
            return ring;
        return [.. GetSides(node).SelectMany(TakeNeighbors).Distinct()];
    }

    /// <summary>Returns the two walks around the ring from a node, one per direction, nearest peer first.</summary>
    public IEnumerable<Peer>[] GetSides(NodeName node)
    {
        // The local node is not in the ring, so BinarySearch returns the bitwise complement of its successor's index.
        var index = Array.BinarySearch(positions, GetPosition(node));
        var predecessor = index < 0 ? ~index - 1 : index - 1;
        var successor = index < 0 ? ~index : index + 1;
        return [Walk(predecessor, step: -1), Walk(successor, step: 1)];
    }

    /// <summary>Returns a node's position on the ring, which every node computes identically.</summary>
    public static ulong GetPosition(NodeName node)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.UTF8.GetBytes(node.Value), hash);
        return BinaryPrimitives.ReadUInt64BigEndian(hash);
    }

    private static IEnumerable<Peer> TakeNeighbors(IEnumerable<Peer> side)
    {
        var nearest = side.Take(NeighborsPerSide);
        var nearestLive = side.Where(peer => !peer.IsDead).Take(NeighborsPerSide);
        return nearest.Concat(nearestLive);
    }

    private IEnumerable<Peer> Walk(int start, int step) =>
        Enumerable.Range(0, ring.Length).Select(i => ring[(start + (i * step) + ring.Length) % ring.Length]);
}
