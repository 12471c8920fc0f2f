using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace Clarion.Proxy.Filters.Access.BasicAuth;

/// <summary>Verifies passwords against the hash formats of Apache's <c>htpasswd</c>.</summary>
[SuppressMessage("Security", "CA5350", Justification = "Existing htpasswd files use SHA-1.")]
[SuppressMessage("Security", "CA5351", Justification = "Existing htpasswd files use MD5.")]
internal static partial class PasswordHashes
{
    /// <summary>
    /// The highest bcrypt cost, which takes about 300 ms. A verification cannot be interrupted, so a higher cost
    /// would let one tenant delay the logins of all others.
    /// </summary>
    public const int MaxBcryptCost = 12;

    private const int MinBcryptCost = 4;
    private const string ShaPrefix = "{SHA}";
    private const string Apr1Prefix = "$apr1$";
    private const int Apr1Rounds = 1_000;
    private const string CryptAlphabet = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    /// <summary>The order in which APR1 encodes the bytes of its digest.</summary>
    private static ReadOnlySpan<byte> Apr1ByteOrder => [0, 6, 12, 1, 7, 13, 2, 8, 14, 3, 9, 15, 4, 10, 5, 11];

    [GeneratedRegex(@"^\$2[abxy]\$[0-9]{2}\$[./A-Za-z0-9]{53}\z")]
    private static partial Regex BcryptFormat { get; }

    [GeneratedRegex(@"^(\$apr1\$[^$]{0,8}\$[./A-Za-z0-9]{22}|\{SHA\}[+/A-Za-z0-9]{27}=)\z")]
    private static partial Regex LegacyFormat { get; }

    /// <summary>Returns whether a hash has a supported format and an acceptable cost.</summary>
    public static bool IsSupported(string hash) => BcryptFormat.IsMatch(hash)
        ? int.Parse(hash.AsSpan(4, 2), CultureInfo.InvariantCulture) is >= MinBcryptCost and <= MaxBcryptCost
        : LegacyFormat.IsMatch(hash);

    /// <summary>Hashes a password and compares the result in constant time. It is slow by design.</summary>
    /// <returns>False if the password is wrong or the hash is not supported.</returns>
    public static bool Verify(byte[] password, string hash)
    {
        if (!IsSupported(hash) || ComputeHash(password, hash) is not { } actual)
            return false;
        return CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(actual), Encoding.UTF8.GetBytes(hash));
    }

    /// <param name="hash">The hash whose format, salt and cost are used.</param>
    private static string? ComputeHash(byte[] password, string hash)
    {
        if (hash.StartsWith(ShaPrefix, StringComparison.Ordinal))
            return ShaPrefix + Convert.ToBase64String(SHA1.HashData(password));
        if (hash.StartsWith(Apr1Prefix, StringComparison.Ordinal))
        {
            var salt = hash[Apr1Prefix.Length..hash.LastIndexOf('$')];
            return $"{Apr1Prefix}{salt}${EncodeApr1(ComputeApr1(password, Encoding.UTF8.GetBytes(salt)))}";
        }

        // The library accepts only text.
        return Utf8.IsValid(password) ? BCrypt.Net.BCrypt.HashPassword(Encoding.UTF8.GetString(password), hash) : null;
    }

    /// <summary>Computes the digest of MD5-crypt, with Apache's prefix.</summary>
    private static byte[] ComputeApr1(byte[] password, byte[] salt)
    {
        using var md5 = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        var alternate = MD5.HashData([.. password, .. salt, .. password]);
        md5.AppendData([.. password, .. "$apr1$"u8, .. salt]);
        for (var remaining = password.Length; remaining > 0; remaining -= alternate.Length)
            md5.AppendData(alternate, 0, Math.Min(remaining, alternate.Length));
        for (var bits = password.Length; bits > 0; bits >>= 1)
            md5.AppendData([(bits & 1) == 1 ? (byte)0 : password[0]]);
        var digest = md5.GetHashAndReset();
        for (var round = 0; round < Apr1Rounds; round++)
        {
            var isOdd = round % 2 == 1;
            md5.AppendData(isOdd ? password : digest);
            if (round % 3 != 0)
                md5.AppendData(salt);
            if (round % 7 != 0)
                md5.AppendData(password);
            md5.AppendData(isOdd ? digest : password);
            md5.GetHashAndReset(digest);
        }

        return digest;
    }

    /// <summary>Encodes each group of three bytes as four characters, starting with the lowest six bits.</summary>
    private static string EncodeApr1(byte[] digest)
    {
        var text = new StringBuilder();
        for (var start = 0; start < digest.Length; start += 3)
        {
            var group = Apr1ByteOrder.Slice(start, Math.Min(3, digest.Length - start));
            var value = 0;
            foreach (var index in group)
                value = (value << 8) | digest[index];
            for (var i = 0; i <= group.Length; i++)
                text.Append(CryptAlphabet[(value >> (6 * i)) & 0x3F]);
        }

        return text.ToString();
    }
}
