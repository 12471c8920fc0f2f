using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>The content of a session cookie. It has no token.</summary>
internal sealed record UserSession(DateTimeOffset CreatedAt, UserClaims Claims)
{
    private static readonly (HeaderName Header, string Claim)[] IdentityHeaders =
    [
        (HeaderName.Get("X-Auth-Request-User"), UserClaims.Subject),
        (HeaderName.Get("X-Auth-Request-Email"), UserClaims.Email),
        (HeaderName.Get("X-Auth-Request-Groups"), UserClaims.Groups),
        (HeaderName.Get("X-Auth-Request-Preferred-Username"), UserClaims.PreferredUsername),
    ];

    /// <summary>The claims that every session has, because backends receive them.</summary>
    public static string[] StandardClaims { get; } =
        [UserClaims.Subject, UserClaims.Email, UserClaims.Groups, UserClaims.PreferredUsername];

    /// <summary>
    /// Whether the provider has sent an address without verifying it. The claims have that address only if the provider
    /// was trusted for it.
    /// </summary>
    public bool HasUnverifiedEmail { get; init; }

    /// <summary>Why the claims that the ID token lacks are unknown, or null if the claims are complete.</summary>
    public string? UserInfoProblem { get; init; }

    /// <summary>The headers for the backend. One without a value must be absent.</summary>
    public (HeaderName Header, string? Value)[] Headers =>
        field ??= [.. IdentityHeaders.Select(entry => (entry.Header, Format(entry.Claim)))];

    /// <summary>Returns the claims that some sign-ins need and that not every session has.</summary>
    public static string[] GetExtraClaims(IEnumerable<SignInRule> rules) =>
    [
        .. rules.SelectMany(rule => UserClaims.GetNames(rule.Allow)
            .Concat(rule.ClaimsToHeaders?.Select(entry => entry.Claim) ?? [])).Except(StandardClaims),
    ];

    public static UserSession Read(BinaryReader reader)
    {
        var createdAt = DateTimeOffset.FromUnixTimeSeconds(reader.ReadInt64());
        var claims = new (string, string[])[reader.Read7BitEncodedInt()];
        for (var i = 0; i < claims.Length; i++)
            claims[i] = (i < StandardClaims.Length ? StandardClaims[i] : reader.ReadString(), reader.ReadStrings());
        return new UserSession(createdAt, new UserClaims(claims))
        {
            HasUnverifiedEmail = reader.HasMore() && reader.ReadBoolean(),
            UserInfoProblem = reader.HasMore() && reader.ReadString() is { Length: > 0 } problem ? problem : null,
        };
    }

    /// <summary>Writes the session, whose claims must start with <see cref="StandardClaims"/>.</summary>
    public void Write(BinaryWriter writer)
    {
        writer.Write(CreatedAt.ToUnixTimeSeconds());
        writer.Write7BitEncodedInt(Claims.Claims.Length);
        foreach (var (index, (name, values)) in Claims.Claims.Index())
        {
            if (index >= StandardClaims.Length)
                writer.Write(name);
            writer.WriteStrings(values);
        }

        writer.Write(HasUnverifiedEmail);
        writer.Write(UserInfoProblem ?? "");
    }

    /// <summary>Commas separate the groups, so a group such as <c>a,admins</c> must not look like two.</summary>
    /// <returns>The header value, or null if there is no value that a header can carry.</returns>
    public string? Format(string claim)
    {
        var values = Claims.Find(claim) ?? [];
        var isList = claim == UserClaims.Groups || (values.Length > 1 && !StandardClaims.Contains(claim));
        if (!isList)
            return values is [var value, ..] && IsPrintable(value) ? AuthHeaders.EncodeUtf8(value) : null;
        var groups = values.Where(IsPrintable).Select(group => group.Replace(",", "%2C", StringComparison.Ordinal));
        return string.Join(',', groups) is { Length: > 0 } list ? AuthHeaders.EncodeUtf8(list) : null;

        // A backend would remove the spaces around a value, and then read the name of another user or group.
        static bool IsPrintable(string value) => value is not ([] or [' ', ..] or [.., ' ']) && !HasControl(value);

        static bool HasControl(ReadOnlySpan<char> value) =>
            value.ContainsAnyInRange('\0', '\x1f') || value.Contains('\x7f');
    }
}

/// <summary>Encodes the parts of sealed values.</summary>
internal static class SealedFields
{
    /// <summary>New fields follow the others, so that proxies of different versions read each other's values.</summary>
    public static bool HasMore(this BinaryReader reader) => reader.BaseStream.Position < reader.BaseStream.Length;

    public static string[] ReadStrings(this BinaryReader reader)
    {
        var values = new string[reader.Read7BitEncodedInt()];
        for (var i = 0; i < values.Length; i++)
            values[i] = reader.ReadString();
        return values;
    }

    public static void WriteStrings(this BinaryWriter writer, string[] values)
    {
        writer.Write7BitEncodedInt(values.Length);
        Array.ForEach(values, writer.Write);
    }
}
