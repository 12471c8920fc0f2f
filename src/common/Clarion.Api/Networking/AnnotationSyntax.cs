using System.Globalization;
using Clarion.Api.Meta;

namespace Clarion.Api.Networking;

/// <summary>The formats that several annotations of ingress-nginx share.</summary>
public static class AnnotationSyntax
{
    /// <summary>The limit on the length of a value that is not a list, in characters.</summary>
    public const int MaxValueLength = 2_048;

    public static string[] Split(string list) =>
        list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Parses the spellings that Go's <c>strconv.ParseBool</c> accepts.</summary>
    public static bool? ParseBoolean(string? text) => text switch
    {
        "1" or "t" or "T" or "true" or "True" or "TRUE" => true,
        "0" or "f" or "F" or "false" or "False" or "FALSE" => false,
        _ => null,
    };

    public static bool IsHostname(string text) => IsUrlText(text) && DnsName.IsSubdomain(text.ToLowerInvariant());

    /// <summary>Returns whether text can be copied into a request line or a header without escaping.</summary>
    public static bool IsUrlText(string text) =>
        text.All(character => character is > ' ' and <= '~' and not ('"' or '\\' or '<' or '>'));

    /// <summary>Returns whether text is an absolute path that a browser cannot take for another host.</summary>
    public static bool IsPath(string text) => text is ['/'] or ['/', not '/', ..] && IsUrlText(text);

    public static bool HasVariable(string text) => text.Contains('$', StringComparison.Ordinal);

    public static bool IsVariableCharacter(char character) => char.IsAsciiLetterOrDigit(character) || character == '_';

    /// <summary>Splits an HTTP or HTTPS URL, which can contain nginx variables. Returns null for other text.</summary>
    public static UrlParts? ParseUrl(string text)
    {
        if (!IsUrlText(text) || text.Split("://", 2) is not [("http" or "https" or "$scheme") and var scheme, var rest])
            return null;
        var end = rest.AsSpan().IndexOfAny('/', '?', '#');
        if (end < 0)
            end = rest.Length;
        return ParseAuthority(rest[..end]) is var (host, port) ? new UrlParts(scheme, host, port, rest[end..]) : null;
    }

    /// <summary>Splits <c>HOST[:PORT]</c>. Returns null if it is invalid. A host with a variable is valid.</summary>
    public static (string Host, int? Port)? ParseAuthority(string text)
    {
        var host = text;
        int? port = null;
        var colon = text.LastIndexOf(':');
        if (colon > text.LastIndexOf(']'))
        {
            var digits = text.AsSpan(colon + 1);
            if (!ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                || number == 0)
                return null;
            host = text[..colon];
            port = number;
        }

        var isIPv6 = host is ['[', .. var address, ']'] && IpAddress.TryParse(address, out _);
        var hasVariable = HasVariable(host) && IsUrlText(host);
        return isIPv6 || hasVariable || IsHostname(host.TrimEnd('.')) ? (host, port) : null;
    }
}

/// <summary>The parts of a URL.</summary>
/// <param name="Rest">The path, the query and the fragment. It can be empty.</param>
public sealed record UrlParts(string Scheme, string Host, int? Port, string Rest)
{
    /// <summary>Whether the host is a variable for the host of the client's request.</summary>
    public bool HasRequestHost => Host is "$host" or "$http_host" or "$best_http_host" or "$server_name";

    /// <summary>The host in lowercase and without brackets or a final dot, or null for the request's host.</summary>
    public string? FixedHost => HasRequestHost ? null : Host.ToLowerInvariant().TrimEnd('.').Trim('[', ']');

    /// <summary>The path and the query. It can be empty.</summary>
    public string Target => Rest.Split('#')[0];

    /// <summary>The Service whose DNS name is the host, or null.</summary>
    public ObjectKey? Service => FixedHost?.Split('.') switch
    {
        [var name, var @namespace, "svc"] => new ObjectKey(@namespace, name),
        [var name, var @namespace, "svc", "cluster", "local"] => new ObjectKey(@namespace, name),
        _ => null,
    };
}
