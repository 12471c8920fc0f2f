using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.BasicAuth;

/// <summary>
/// Computes the encoded digests of MD5-crypt and of its successor, "Unix crypt using SHA-256 and SHA-512".
/// </summary>
[SuppressMessage("Security", "CA5351", Justification = "Existing htpasswd files use MD5.")]
internal static class UnixCrypt
{
    private static ReadOnlySpan<byte> Md5ByteOrder => [0, 6, 12, 1, 7, 13, 2, 8, 14, 3, 9, 15, 4, 10, 5, 11];

    private static ReadOnlySpan<byte> Sha256ByteOrder =>
    [
        0, 10, 20, 21, 1, 11, 12, 22, 2, 3, 13, 23, 24, 4, 14, 15, 25, 5, 6, 16, 26, 27, 7, 17, 18, 28, 8, 9, 19, 29,
        31, 30,
    ];

    private static ReadOnlySpan<byte> Sha512ByteOrder =>
    [
        0, 21, 42, 22, 43, 1, 44, 2, 23, 3, 24, 45, 25, 46, 4, 47, 5, 26, 6, 27, 48, 28, 49, 7, 50, 8, 29, 9, 30, 51,
        31, 52, 10, 53, 11, 32, 12, 33, 54, 34, 55, 13, 56, 14, 35, 15, 36, 57, 37, 58, 16, 59, 17, 38, 18, 39, 60,
        40, 61, 19, 62, 20, 41, 63,
    ];

    public static string ComputeMd5(byte[] password, HtpasswdHash settings)
    {
        var salt = Encoding.ASCII.GetBytes(settings.Salt);
        var prefix = settings.Scheme == HtpasswdScheme.Apr1 ? "$apr1$"u8 : "$1$"u8;
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        var alternate = MD5.HashData([.. password, .. salt, .. password]);
        hash.AppendData([.. password, .. prefix, .. salt, .. Repeat(alternate, password.Length)]);
        for (var bits = password.Length; bits > 0; bits >>= 1)
            hash.AppendData([(bits & 1) == 1 ? (byte)0 : password[0]]);
        var digest = hash.GetHashAndReset();
        RunRounds(hash, digest, password, salt, settings.Rounds);
        return Encode(digest, Md5ByteOrder);
    }

    public static string ComputeSha(byte[] password, HtpasswdHash settings)
    {
        var salt = Encoding.ASCII.GetBytes(settings.Salt);
        var isSha256 = settings.Scheme == HtpasswdScheme.Sha256Crypt;
        var algorithm = isSha256 ? HashAlgorithmName.SHA256 : HashAlgorithmName.SHA512;
        using var hash = IncrementalHash.CreateHash(algorithm);
        var alternate = CryptographicOperations.HashData(algorithm, [.. password, .. salt, .. password]);
        hash.AppendData([.. password, .. salt, .. Repeat(alternate, password.Length)]);
        for (var bits = password.Length; bits > 0; bits >>= 1)
            hash.AppendData((bits & 1) == 1 ? alternate : password);
        var digest = hash.GetHashAndReset();
        RunRounds(hash, digest, Derive(password, password.Length), Derive(salt, 16 + digest[0]), settings.Rounds);
        return Encode(digest, isSha256 ? Sha256ByteOrder : Sha512ByteOrder);

        // The specification calls the results the byte sequences P and S.
        byte[] Derive(byte[] value, int count) =>
            Repeat(CryptographicOperations.HashData(algorithm, Repeat(value, count * value.Length)), value.Length);
    }

    /// <summary>Repeats a sequence up to a length in bytes.</summary>
    private static byte[] Repeat(byte[] bytes, int length)
    {
        var result = new byte[length];
        for (var i = 0; i < length; i++)
            result[i] = bytes[i % bytes.Length];
        return result;
    }

    private static void RunRounds(IncrementalHash hash, byte[] digest, byte[] password, byte[] salt, long rounds)
    {
        for (var round = 0; round < rounds; round++)
        {
            var isOdd = round % 2 == 1;
            hash.AppendData(isOdd ? password : digest);
            if (round % 3 != 0)
                hash.AppendData(salt);
            if (round % 7 != 0)
                hash.AppendData(password);
            hash.AppendData(isOdd ? digest : password);
            hash.GetHashAndReset(digest);
        }
    }

    /// <summary>Encodes each group of three bytes as four characters, starting with the lowest six bits.</summary>
    private static string Encode(byte[] digest, ReadOnlySpan<byte> byteOrder)
    {
        var text = new StringBuilder();
        for (var start = 0; start < digest.Length; start += 3)
        {
            var group = byteOrder.Slice(start, Math.Min(3, digest.Length - start));
            var value = 0;
            foreach (var index in group)
                value = (value << 8) | digest[index];
            for (var i = 0; i <= group.Length; i++)
                text.Append(HtpasswdHash.CryptAlphabet[(value >> (6 * i)) & 0x3F]);
        }

        return text.ToString();
    }
}
