using System.Buffers.Text;
using System.Text.Json;
using Clarion.Api.Policies;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;
using Microsoft.IdentityModel.JsonWebTokens;

namespace Clarion.Proxy.Filters.Access.Jwt;

/// <summary>
/// Checks and reads the claims of a token (RFC 7519, section 4.1). The error messages are sent to the client, and must
/// not contain quotes (RFC 6750, section 3).
/// </summary>
internal static class TokenClaims
{
    /// <summary>The tolerated difference between the clocks of the issuer and the proxy.</summary>
    private static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(1);

    /// <returns>The reason why the token is not acceptable now, or null.</returns>
    public static string? FindError(JsonWebToken token, JwtRule rule, DateTimeOffset now)
    {
        // No extension is supported, so all critical extensions are unknown (RFC 7515, section 4.1.11).
        if (token.TryGetHeaderValue<object>("crit", out _))
            return "The token has an unsupported critical header";
        if (!token.TryGetPayloadValue<object>(JwtRegisteredClaimNames.Exp, out _))
            return "The token has no expiration time";
        return FindTimeError(token.ValidFrom, token.ValidTo, now)
            ?? FindRecipientError(token.Issuer, token.Audiences, rule);
    }

    /// <returns>The reason why a token that was accepted earlier is not acceptable now, or null.</returns>
    public static string? FindError(VerifiedToken token, JwtRule rule, DateTimeOffset now) =>
        FindTimeError(token.ValidFrom, token.ValidTo, now) ?? FindRecipientError(token.Issuer, token.Audiences, rule);

    /// <returns>The reason why the issuer or the audience does not match, or null.</returns>
    public static string? FindRecipientError(string issuer, IEnumerable<string> audiences, JwtRule rule)
    {
        if (issuer != rule.Issuer)
            return "The issuer is not accepted";
        return rule.Audiences is null || audiences.Any(rule.Audiences.Contains)
            ? null
            : "The audience is not accepted";
    }

    /// <summary>Returns the request headers for the claims that a token has.</summary>
    /// <param name="token">A verified token, as the client sent it.</param>
    /// <returns>The headers, or null if a claim cannot be a header value.</returns>
    public static List<(string Name, string Value)>? CreateHeaders(string token, IReadOnlyList<JwtClaimHeader> claims)
    {
        var headers = new List<(string Name, string Value)>(claims.Count);
        try
        {
            using var payload = ParsePayload(token);
            foreach (var (claim, header) in claims)
            {
                if (FindClaim(payload.RootElement, claim) is not { ValueKind: not JsonValueKind.Null } element)
                    continue;
                var value = Format(element);
                if (value.Any(char.IsControl))
                    return null;
                headers.Add((header, AuthHeaders.EncodeUtf8(value)));
            }
        }
        catch (Exception exception) when (IsEncodingError(exception))
        {
            return null;
        }

        return headers;
    }

    /// <summary>Returns whether a verified token matches an allow list. Null admits every token.</summary>
    public static bool IsAllowed(string token, IReadOnlyList<AllowedUser>? allow)
    {
        try
        {
            if (allow is null)
                return true;
            using var payload = ParsePayload(token);
            return Read(UserClaims.GetNames(allow), payload.RootElement).Matches(allow);
        }
        catch (Exception exception) when (IsEncodingError(exception))
        {
            return false;
        }
    }

    /// <summary>Reads claims. Each comes from the first source in which it has a value.</summary>
    /// <exception cref="InvalidOperationException">A value has an encoding error.</exception>
    public static UserClaims Read(IEnumerable<string> names, params JsonElement[] sources) =>
        new([.. names.Select(name => (name, ReadValues(name, sources)))]);

    /// <exception cref="Exception">See <see cref="IsEncodingError"/>.</exception>
    public static JsonDocument ParsePayload(string token) =>
        JsonDocument.Parse(Base64Url.DecodeFromChars(token.Split('.')[1]));

    /// <summary>Recognizes the errors that the token parser tolerates, such as an unpaired surrogate.</summary>
    public static bool IsEncodingError(Exception exception) =>
        exception is FormatException or JsonException or InvalidOperationException;

    private static string? FindTimeError(DateTime validFrom, DateTime validTo, DateTimeOffset now)
    {
        if (validTo <= now.UtcDateTime - ClockSkew)
            return "The token has expired";
        return validFrom > now.UtcDateTime + ClockSkew ? "The token is not valid yet" : null;
    }

    private static string[] ReadValues(string name, JsonElement[] sources)
    {
        foreach (var source in sources)
        {
            // Many providers let a user enter any address. Some send the Boolean as a string.
            if (name == UserClaims.Email && GetValues(FindClaim(source, "email_verified")) is not ["true"])
                continue;
            var values = GetValues(FindClaim(source, name));
            if (name is "scope" or "scp")
                values = [.. values.SelectMany(value => value.Split(' ', StringSplitOptions.RemoveEmptyEntries))];
            if (values.Length > 0)
                return values;
        }

        return [];
    }

    private static string[] GetValues(JsonElement? claim) => claim?.ValueKind switch
    {
        null or JsonValueKind.Null => [],
        // Zitadel's roles are the keys of an object. A member such as "admin": false grants nothing.
        JsonValueKind.Object =>
        [
            .. from member in claim.Value.EnumerateObject()
               where member.Value.ValueKind is JsonValueKind.Object or JsonValueKind.True
               select member.Name,
        ],
        JsonValueKind.Array => [.. claim.Value.EnumerateArray().SelectMany(item => GetValues(item))],
        _ => [Format(claim.Value)],
    };

    /// <summary>Finds a claim by its exact name, or otherwise by a path such as <c>realm_access.roles</c>.</summary>
    private static JsonElement? FindClaim(JsonElement payload, string name)
    {
        if (payload.TryGetProperty(name, out var element))
            return element;
        element = payload;
        foreach (var segment in name.Split('.'))
        {
            if (element.ValueKind != JsonValueKind.Object || !element.TryGetProperty(segment, out element))
                return null;
        }

        return element;
    }

    private static string Format(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.String => element.GetString()!,
        JsonValueKind.Array => string.Join(',', element.EnumerateArray().Select(Format)),
        // JSON can contain control characters only as white space between its tokens.
        _ => string.Concat(element.GetRawText().Where(character => character >= ' ')),
    };
}
