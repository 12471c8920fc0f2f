using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Clarion.Flows.Probing;

/// <summary>Authenticates path probes and acks with keys that are derived from the gossip keys.</summary>
/// <remarks>
/// A signature consists of a token (4 bytes) and a truncated HMAC-SHA256 of the message (16 bytes). The token is the
/// same for all messages with one key. A socket filter compares it, so a host that cannot see the traffic between nodes
/// cannot fill the receive buffer either.
/// </remarks>
public sealed class ProbeKeys
{
    /// <summary>The length of a signature in bytes.</summary>
    public const int SignatureLength = sizeof(uint) + TagLength;

    /// <summary>The limit of keys. A rotation needs two.</summary>
    private const int MaxKeys = 8;

    private const int TagLength = 16;
    private const int KeyLength = 32;

    private readonly ImmutableArray<byte[]> keys;

    /// <param name="secrets">
    /// The gossip keys. The first one signs, and all of them verify. Without any, a publicly known key is used, so that
    /// a cluster whose gossip key is missing still verifies its paths.
    /// </param>
    public ProbeKeys(IEnumerable<byte[]> secrets)
    {
        var material = secrets.Take(MaxKeys).DefaultIfEmpty([0]).ToList();
        keys = [.. material.Select(secret => Derive(secret, "clarion path probes"u8))];
        Tokens =
        [
            .. material.Select(
                secret => BinaryPrimitives.ReadUInt32BigEndian(Derive(secret, "clarion path probe token"u8))),
        ];
    }

    /// <summary>The values with which a valid signature can start, in network byte order.</summary>
    public ImmutableArray<uint> Tokens { get; }

    /// <summary>Writes the <see cref="SignatureLength"/> bytes of a message's signature.</summary>
    internal void Sign(ReadOnlySpan<byte> message, Span<byte> signature) => Sign(0, message, signature);

    /// <summary>Returns whether a signature of <see cref="SignatureLength"/> bytes is valid for any key.</summary>
    internal bool Verify(ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        var keyIndex = Tokens.IndexOf(BinaryPrimitives.ReadUInt32BigEndian(signature));
        if (keyIndex < 0)
            return false;

        Span<byte> expected = stackalloc byte[SignatureLength];
        Sign(keyIndex, message, expected);
        return CryptographicOperations.FixedTimeEquals(expected, signature);
    }

    private static byte[] Derive(byte[] secret, ReadOnlySpan<byte> purpose) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, KeyLength, info: purpose.ToArray());

    private void Sign(int keyIndex, ReadOnlySpan<byte> message, Span<byte> signature)
    {
        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(keys[keyIndex], message, hash);
        BinaryPrimitives.WriteUInt32BigEndian(signature, Tokens[keyIndex]);
        hash[..TagLength].CopyTo(signature[sizeof(uint)..]);
    }
}
