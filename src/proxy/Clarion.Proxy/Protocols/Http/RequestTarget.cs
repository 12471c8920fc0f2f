using System.Globalization;
using System.Text;
using Clarion.Routing.Paths;

namespace Clarion.Proxy.Protocols.Http;

/// <summary>Validates the request target (the path and query) as the client sent it.</summary>
/// <remarks>
/// Bytes above 127 are percent-encoded when a request arrives, so rules and backends never see them. A server that
/// removes the bytes 0x85 and 0xA0 as whitespace would otherwise read another target than the rules.
/// </remarks>
internal static class RequestTarget
{
    /// <summary>
    /// Returns whether a target is ASCII without a fragment, spaces or control characters, and whether its path has
    /// valid percent-encoding (RFC 3986). Some backends end the path at such characters, but route matching does not.
    /// An invalid percent-encoding enables double decoding.
    /// </summary>
    public static bool IsValid(string rawTarget) =>
        !rawTarget.AsSpan().ContainsAnyExceptInRange('!', '~') && !rawTarget.Contains('#', StringComparison.Ordinal)
        && PathEncoding.HasValidPercentEncoding(GetPath(rawTarget));

    /// <summary>Returns the path and query of a target (RFC 9112, section 3.2).</summary>
    /// <param name="rawTarget">The target from the request line, in origin form or absolute form.</param>
    public static string ToOriginForm(string rawTarget)
    {
        if (rawTarget.StartsWith('/'))
            return rawTarget;
        var schemeEnd = rawTarget.IndexOf("://", StringComparison.Ordinal);
        var start = schemeEnd < 0 ? -1 : rawTarget.IndexOfAny(['/', '?'], schemeEnd + 3);
        if (start < 0)
            return "/";
        return rawTarget[start] == '?' ? "/" + rawTarget[start..] : rawTarget[start..];
    }

    /// <summary>Percent-encodes the bytes above 127.</summary>
    /// <param name="target">A target with one character per received byte (Latin-1).</param>
    public static string EscapeNonAscii(string target)
    {
        if (Ascii.IsValid(target))
            return target;
        var escaped = new StringBuilder(target.Length);
        foreach (var character in target)
        {
            if (char.IsAscii(character))
                escaped.Append(character);
            else
                escaped.Append(CultureInfo.InvariantCulture, $"%{(int)character:X2}");
        }

        return escaped.ToString();
    }

    /// <summary>Returns the path of a target, without the query.</summary>
    public static ReadOnlySpan<char> GetPath(string target)
    {
        var end = target.IndexOf('?', StringComparison.Ordinal);
        return end < 0 ? target : target.AsSpan(0, end);
    }
}
