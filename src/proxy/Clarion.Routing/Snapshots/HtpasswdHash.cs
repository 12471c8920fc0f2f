using System.Buffers;
using System.Buffers.Text;
using System.Globalization;

namespace Clarion.Routing.Snapshots;

/// <summary>The parts of a hash in <see cref="BasicAuthRule.Users"/>.</summary>
/// <param name="Rounds">The number of iterations. For bcrypt, it is the cost, which is their binary logarithm.</param>
/// <param name="Salt">The salt as the scheme encodes it. For SHA-1, it is Base64 text.</param>
/// <param name="Digest">The digest, in the same encoding.</param>
public sealed record HtpasswdHash(HtpasswdScheme Scheme, long Rounds, string Salt, string Digest)
{
    /// <summary>
    /// The highest bcrypt cost, which takes about 300 ms. A verification cannot be interrupted, so a higher cost
    /// would let one tenant delay the logins of all others.
    /// </summary>
    public const int MaxBcryptCost = 12;

    /// <summary>The limit for SHA-crypt, at which the longest password costs as much as the limit for bcrypt.</summary>
    public const int MaxShaCryptRounds = 100_000;

    private const int MinBcryptCost = 4;
    private const int BcryptSaltLength = 22;
    private const int Md5CryptRounds = 1_000;
    private const int MinShaCryptRounds = 1_000;
    private const int DefaultShaCryptRounds = 5_000;
    private const int Sha1Bytes = 20;

    /// <summary>The limit for the salt of <c>{SSHA}</c>, whose format has none.</summary>
    private const int MaxSha1SaltBytes = 256;

    private static readonly SearchValues<char> CryptCharacters = SearchValues.Create(CryptAlphabet);

    /// <summary>The characters that MD5-crypt and SHA-crypt use for the values 0 to 63.</summary>
    public static string CryptAlphabet => "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    public bool IsTooExpensive => Rounds > (Scheme == HtpasswdScheme.Bcrypt ? MaxBcryptCost : MaxShaCryptRounds);

    /// <returns>The hash, or null if it is malformed or has an unsupported scheme.</returns>
    public static HtpasswdHash? Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return text.Split('$', 6) switch
        {
            ["", "2a" or "2b" or "2y", { Length: 2 } cost, { Length: 53 } rest] => ParseBcrypt(cost, rest),
            ["", "1", { Length: <= 8 } salt, { Length: 22 } digest] =>
                Create(HtpasswdScheme.Md5Crypt, Md5CryptRounds, salt, digest),
            ["", "apr1", { Length: <= 8 } salt, { Length: 22 } digest] =>
                Create(HtpasswdScheme.Apr1, Md5CryptRounds, salt, digest),
            ["", "5", .. var fields, { Length: 43 } digest] =>
                ParseShaCrypt(HtpasswdScheme.Sha256Crypt, fields, digest),
            ["", "6", .. var fields, { Length: 86 } digest] =>
                ParseShaCrypt(HtpasswdScheme.Sha512Crypt, fields, digest),
            _ => text.Split('}', 2) switch
            {
                ["{SHA", var encoded] => ParseSha1(encoded, maxSaltBytes: 0),
                ["{SSHA", var encoded] => ParseSha1(encoded, MaxSha1SaltBytes),
                _ => null,
            },
        };
    }

    public override string ToString() => "***";

    private static HtpasswdHash? ParseBcrypt(string cost, string rest) =>
        ParseNumber(cost) is >= MinBcryptCost and var value && !rest.AsSpan().ContainsAnyExcept(CryptCharacters)
            ? new HtpasswdHash(HtpasswdScheme.Bcrypt, value, rest[..BcryptSaltLength], rest[BcryptSaltLength..])
            : null;

    private static HtpasswdHash? ParseShaCrypt(HtpasswdScheme scheme, string[] fields, string digest) => fields switch
    {
        [{ Length: <= 16 } salt] => Create(scheme, DefaultShaCryptRounds, salt, digest),
        [var option, { Length: <= 16 } salt] when option.Split('=') is ["rounds", var number]
            && ParseNumber(number) is >= MinShaCryptRounds and var rounds => Create(scheme, rounds, salt, digest),
        _ => null,
    };

    private static HtpasswdHash? ParseSha1(string encoded, int maxSaltBytes)
    {
        if (!Base64.IsValid(encoded, out var length) || length < Sha1Bytes || length > Sha1Bytes + maxSaltBytes)
            return null;
        var bytes = Convert.FromBase64String(encoded).AsSpan();
        return new HtpasswdHash(
            HtpasswdScheme.Sha1, 1, Convert.ToBase64String(bytes[Sha1Bytes..]),
            Convert.ToBase64String(bytes[..Sha1Bytes]));
    }

    private static HtpasswdHash? Create(HtpasswdScheme scheme, long rounds, string salt, string digest) =>
        salt.AsSpan().ContainsAnyExceptInRange(' ', '~') || digest.AsSpan().ContainsAnyExcept(CryptCharacters)
            ? null
            : new HtpasswdHash(scheme, rounds, salt, digest);

    /// <returns>The number, or 0 if the text is not one.</returns>
    private static long ParseNumber(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
}

/// <summary>The algorithm of an <see cref="HtpasswdHash"/>.</summary>
public enum HtpasswdScheme
{
    /// <summary><c>{SHA}</c>, and <c>{SSHA}</c>, which has a salt.</summary>
    Sha1,

    /// <summary><c>$1$</c>.</summary>
    Md5Crypt,

    /// <summary><c>$apr1$</c>, which is MD5-crypt with Apache's prefix.</summary>
    Apr1,

    /// <summary><c>$5$</c>.</summary>
    Sha256Crypt,

    /// <summary><c>$6$</c>.</summary>
    Sha512Crypt,

    /// <summary><c>$2a$</c>, <c>$2b$</c> and <c>$2y$</c>.</summary>
    Bcrypt,
}
