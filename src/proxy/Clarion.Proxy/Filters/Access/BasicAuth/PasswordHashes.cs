using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.BasicAuth;

/// <summary>Verifies passwords against the hashes of an htpasswd file.</summary>
[SuppressMessage("Security", "CA5350", Justification = "Existing htpasswd files use SHA-1.")]
internal static class PasswordHashes
{
    /// <summary>The limit of musl, which ingress-nginx uses. Each round hashes the password twice.</summary>
    internal const int MaxShaCryptPasswordBytes = 256;

    /// <summary>The bytes of bcrypt's result that a hash contains. It omits the last one.</summary>
    private const int BcryptDigestBytes = 23;

    private const string BcryptAlphabet = "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private const string Base64Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    /// <summary>Hashes a password and compares the result in constant time. It is slow by design.</summary>
    public static bool Verify(byte[] password, HtpasswdHash hash) => ComputeDigest(password, hash) is { } digest
        && CryptographicOperations.FixedTimeEquals(
            Encoding.ASCII.GetBytes(digest), Encoding.ASCII.GetBytes(hash.Digest));

    /// <returns>The digest in the encoding of the scheme, or null if the password is too long.</returns>
    private static string? ComputeDigest(byte[] password, HtpasswdHash hash) => hash.Scheme switch
    {
        HtpasswdScheme.Sha1 =>
            Convert.ToBase64String(SHA1.HashData([.. password, .. Convert.FromBase64String(hash.Salt)])),
        HtpasswdScheme.Bcrypt => ComputeBcrypt(password, hash),
        HtpasswdScheme.Md5Crypt or HtpasswdScheme.Apr1 => UnixCrypt.ComputeMd5(password, hash),
        _ => password.Length <= MaxShaCryptPasswordBytes ? UnixCrypt.ComputeSha(password, hash) : null,
    };

    private static string ComputeBcrypt(byte[] password, HtpasswdHash hash)
    {
        var salt = Convert.FromBase64String($"{Translate(hash.Salt, BcryptAlphabet, Base64Alphabet)}==");
        var digest = CryptRaw(new BCrypt.Net.BCrypt(), [.. password, 0], salt, (int)hash.Rounds);
        var encoded = Convert.ToBase64String(digest, 0, BcryptDigestBytes).TrimEnd('=');
        return Translate(encoded, Base64Alphabet, BcryptAlphabet);
    }

    private static string Translate(string text, string from, string to) =>
        string.Concat(text.Select(character => to[from.IndexOf(character, StringComparison.Ordinal)]));

    /// <summary>Calls the library's core, because its public methods accept only passwords in UTF-8.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern byte[] CryptRaw(
        BCrypt.Net.BCrypt instance, ReadOnlySpan<byte> password, ReadOnlySpan<byte> salt, int cost);
}
