using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Reduces text of any length to a table key. The key is an HMAC with a random secret of this process, so a client
/// cannot construct a collision, and a table does not contain the credentials that it stands for.
/// </summary>
internal static class KeyedDigest
{
    private static readonly byte[] Secret = RandomNumberGenerator.GetBytes(HMACSHA256.HashSizeInBytes);

    /// <summary>OpenSSL needs longer to prepare an HMAC than to compute it for a short text.</summary>
    [ThreadStatic]
    private static IncrementalHash? hmac;

    public static UInt128 Compute(ReadOnlySpan<char> text)
    {
        Span<byte> digest = stackalloc byte[HMACSHA256.HashSizeInBytes];
        hmac ??= IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, Secret);
        hmac.AppendData(MemoryMarshal.AsBytes(text));
        hmac.GetHashAndReset(digest);
        return BinaryPrimitives.ReadUInt128BigEndian(digest);
    }
}
