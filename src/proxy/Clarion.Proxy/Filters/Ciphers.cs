using System.Runtime.CompilerServices;
using System.Security.Cryptography;

namespace Clarion.Proxy.Filters;

/// <summary>Keeps the ciphers for cookies. They are expensive to create, and each thread needs its own.</summary>
internal static class Ciphers
{
    public const int TagLength = 16;

    [ThreadStatic]
    private static ConditionalWeakTable<byte[], AesGcm>? byKey;

    /// <summary>Returns this thread's cipher, which lives as long as the array. The array must not change.</summary>
    public static AesGcm Get(byte[] key) => (byKey ??= []).GetOrAdd(key, static bytes => new AesGcm(bytes, TagLength));
}
