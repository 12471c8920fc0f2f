using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.BasicAuth;

/// <summary>The user name and the password of a request (RFC 7617, section 2).</summary>
internal sealed class BasicCredentials
{
    /// <summary>The limit on the decoded credentials. The cost of a hash can grow with the password.</summary>
    private const int MaxBytes = 512;

    public required string User { get; init; }

    public required byte[] Password { get; init; }

    /// <param name="encoded">The Base64 text that follows the scheme in the <c>Authorization</c> header.</param>
    /// <returns>The credentials, or null if they are malformed or too long.</returns>
    public static BasicCredentials? Parse(string encoded)
    {
        Span<byte> buffer = stackalloc byte[MaxBytes];
        if (!Convert.TryFromBase64String(encoded, buffer, out var length))
            return null;
        var decoded = buffer[..length];
        var colon = decoded.IndexOf((byte)':');
        // bcrypt repeats a password with NUL as the separator, so "a\0a" would match the hash of "a".
        if (colon < 0 || decoded.Contains((byte)0))
            return null;
        return new BasicCredentials
        {
            User = BasicAuthRule.GetUserKey(decoded[..colon]),
            Password = decoded[(colon + 1)..].ToArray(),
        };
    }
}
