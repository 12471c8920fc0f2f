using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Clarion.Placement.Layer2;

/// <summary>
/// A node's rank for an address: the SHA-256 hash of <c>NODE#ADDRESS</c>, where the lowest hash ranks first. MetalLB
/// uses the same order, so migrating from MetalLB moves no addresses.
/// </summary>
public readonly record struct NodeRank : IComparable<NodeRank>
{
    /// <summary>
    /// The buffer size for the hash input. A node name has at most 253 bytes, and an address at most 45.
    /// </summary>
    private const int MaxTextBytes = 512;

    private readonly UInt128 high;
    private readonly UInt128 low;

    private NodeRank(ReadOnlySpan<byte> hash)
    {
        high = BinaryPrimitives.ReadUInt128BigEndian(hash);
        low = BinaryPrimitives.ReadUInt128BigEndian(hash[16..]);
    }

    /// <summary>Computes a node's rank for an address, which must be in canonical text form.</summary>
    public static NodeRank Compute(NodeName node, string address)
    {
        ArgumentNullException.ThrowIfNull(address);
        Span<byte> text = stackalloc byte[MaxTextBytes];
        var length = Encoding.UTF8.GetBytes(node.Value, text);
        text[length++] = (byte)'#';
        length += Encoding.UTF8.GetBytes(address, text[length..]);
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(text[..length], hash);
        return new NodeRank(hash);
    }

    public int CompareTo(NodeRank other) =>
        high != other.high ? high.CompareTo(other.high) : low.CompareTo(other.low);

    public static bool operator <(NodeRank left, NodeRank right) => left.CompareTo(right) < 0;

    public static bool operator >(NodeRank left, NodeRank right) => left.CompareTo(right) > 0;

    public static bool operator <=(NodeRank left, NodeRank right) => left.CompareTo(right) <= 0;

    public static bool operator >=(NodeRank left, NodeRank right) => left.CompareTo(right) >= 0;

    /// <summary>Returns the first eight bytes of the hash in hexadecimal.</summary>
    public override string ToString() => ((ulong)(high >> 64)).ToString("x16", null);
}
