using System.Text;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Protocols.Http;

/// <summary>Reads and formats the headers of HTTP authentication (RFC 9110, section 11).</summary>
internal static class AuthHeaders
{
    /// <summary>
    /// Returns the credentials that follow a scheme in the <c>Authorization</c> header, or null if there are none. A
    /// repeated header has none, because the backend could read another value than the verified one.
    /// </summary>
    public static string? FindCredentials(IHeaderDictionary headers, string scheme) =>
        headers.Authorization is [{ } value] && value.StartsWith(scheme, StringComparison.OrdinalIgnoreCase)
            && value.AsSpan(scheme.Length) is [' ', ..]
            ? value.AsSpan(scheme.Length).TrimStart(' ').ToString()
            : null;

    /// <summary>Returns whether a backend could read any <c>Authorization</c> value as one of a scheme.</summary>
    public static bool HasScheme(IHeaderDictionary headers, string scheme)
    {
        foreach (var value in headers.Authorization)
        {
            if (value.AsSpan().TrimStart().StartsWith(scheme, StringComparison.OrdinalIgnoreCase))
                return true;
        }

        return false;
    }

    /// <summary>Returns the start of a <c>WWW-Authenticate</c> value, to which parameters can be appended.</summary>
    public static string CreateChallenge(string scheme, string realm)
    {
        var escaped = string.Concat(realm.Where(character => !char.IsControl(character)))
            .Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal);
        return $"{scheme} realm=\"{EncodeUtf8(escaped)}\"";
    }

    /// <summary>Returns text as UTF-8 with one character per byte, the form in which header values are sent.</summary>
    public static string EncodeUtf8(string text) =>
        Ascii.IsValid(text) ? text : Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(text));
}
