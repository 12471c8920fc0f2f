using System.Buffers;

namespace Clarion.Routing.Patterns;

/// <summary>
/// The parsed replacement of a rewrite or location of a redirect. It is split into the components of a URL before
/// anything is substituted, so that a capture cannot leave its component.
/// </summary>
/// <param name="Origin">The scheme and the authority, or an empty string for a path. It contains no captures.</param>
/// <param name="Fragment">The fragment including its number sign, or no parts.</param>
/// <param name="AppendsQuery">Whether the request's query follows <paramref name="Query"/>.</param>
internal sealed record TargetTemplate(
    string Origin, List<TemplatePart> Path, List<TemplatePart> Query, List<TemplatePart> Fragment, bool AppendsQuery)
{
    public const string SchemeVariable = "$scheme";
    public const string HostVariable = "$host";
    private const string RequestUriVariable = "$request_uri";

    /// <summary>The maximum length of a template, in characters.</summary>
    private const int MaxLength = 2_048;

    private static readonly string[] Schemes = ["http://", "https://", SchemeVariable + "://"];

    /// <summary>The characters of a URL (RFC 3986, section 2).</summary>
    private static readonly SearchValues<char> UrlCharacters = SearchValues.Create(
        "!#$%&'()*+,-./0123456789:;=?@ABCDEFGHIJKLMNOPQRSTUVWXYZ[]_abcdefghijklmnopqrstuvwxyz~");

    private static readonly SearchValues<char> AuthorityCharacters = SearchValues.Create(
        "-.0123456789:ABCDEFGHIJKLMNOPQRSTUVWXYZ[]_abcdefghijklmnopqrstuvwxyz");

    /// <returns>Either the template, or a clause such as "contains ..." with the problem and its fix.</returns>
    public static (TargetTemplate? Template, string? Error) Parse(string text, int captureCount, bool isRedirect)
    {
        var origin = isRedirect ? ReadOrigin(text) : "";
        var rest = text[origin.Length..];
        if ((ValidateCharacters(text, isRedirect) ?? ValidateOrigin(origin, rest, isRedirect)) is { } textError)
            return (null, textError);

        var dropsQuery = rest.EndsWith('?');
        var beforeFragment = (dropsQuery ? rest[..^1] : rest).Split('#', 2);
        var pathAndQuery = beforeFragment[0].Split('?', 2);
        var path = Split(pathAndQuery[0]);
        var query = Split(pathAndQuery.Length > 1 ? pathAndQuery[1] : "");
        var fragment = Split(beforeFragment.Length > 1 ? "#" + beforeFragment[1] : "");
        var error = path.Concat(query).Concat(fragment)
            .Select(part => ValidatePart(part, captureCount, isRedirect))
            .FirstOrDefault(partError => partError is not null);
        if (error is not null)
            return (null, error);
        if (pathAndQuery[0].Replace("%2e", ".", StringComparison.OrdinalIgnoreCase).Split('/')
            .Any(segment => segment is "." or ".."))
            return (null, "contains a \".\" or \"..\" segment. Write the resulting path instead");

        var requestUriIndex = path.FindIndex(part => part.Kind == TemplatePartKind.RequestUri);
        if (requestUriIndex >= 0 && (requestUriIndex < path.Count - 1 || query.Count > 0))
            return (null, $"continues after {RequestUriVariable}, which includes the query. Move it to the end");
        var embedsQuery = query.Concat(fragment).Any(part => part.Kind == TemplatePartKind.RequestUri);
        var appendsQuery = requestUriIndex >= 0 || !(dropsQuery || embedsQuery || pathAndQuery is [_, ""]);
        return (new TargetTemplate(origin, path, query, fragment, appendsQuery), null);
    }

    private static string? ValidateCharacters(string text, bool isRedirect)
    {
        if (text.Length > MaxLength)
            return $"is longer than {MaxLength} characters. Shorten it";
        var invalidIndex = text.AsSpan().IndexOfAnyExcept(UrlCharacters);
        if (invalidIndex < 0 && !isRedirect)
            invalidIndex = text.IndexOf('#', StringComparison.Ordinal);
        if (invalidIndex >= 0 && text[invalidIndex] is '{' or '}')
            return "contains a brace. Write capture groups as $1 to $9, and percent-encode literal braces";
        if (invalidIndex >= 0)
            return $"contains the invalid character U+{(int)text[invalidIndex]:X4}. Percent-encode it";
        var hasValidEncoding = text.Split('%').Skip(1)
            .All(tail => tail.Length >= 2 && char.IsAsciiHexDigit(tail[0]) && char.IsAsciiHexDigit(tail[1]));
        return hasValidEncoding ? null : "contains a % without two hexadecimal digits. Write a literal % as %25";
    }

    /// <summary>Returns the scheme and the authority at the start of a location, or an empty string.</summary>
    private static string ReadOrigin(string text)
    {
        if (Schemes.FirstOrDefault(prefix => text.StartsWith(prefix, StringComparison.Ordinal)) is not { } scheme)
            return "";
        var end = scheme.Length;
        while (end < text.Length)
        {
            if (ReadVariable(text.AsSpan(end)) is HostVariable)
                end += HostVariable.Length;
            else if (AuthorityCharacters.Contains(text[end]))
                end++;
            else
                break;
        }

        return text[..end];
    }

    private static string? ValidateOrigin(string origin, string rest, bool isRedirect)
    {
        if (origin.Length == 0)
        {
            var firstSlash = rest.AsSpan().IndexOfAny('/', '?');
            var namesHost = rest.StartsWith("//", StringComparison.Ordinal)
                || (firstSlash > 0 && rest.AsSpan(firstSlash - 1).StartsWith("://", StringComparison.Ordinal));
            if (!namesHost)
                return null;
            return isRedirect
                ? "has no supported scheme. Start it with http://, https://, $scheme:// or a single slash"
                : "is a URL. Use a path, or use a redirect instead of a rewrite";
        }

        // A capture can follow the host directly, as in https://example.com$1, and then starts the path.
        var nextText = Split(rest).Where(part => part.Kind == TemplatePartKind.Text).Select(part => part.Text)
            .FirstOrDefault("/");
        return origin.EndsWith('/') || nextText[0] is not ('/' or '?' or '#')
            ? "has an invalid host. Use a fixed host or $host, followed by a slash"
            : null;
    }

    private static string? ValidatePart(TemplatePart part, int captureCount, bool isRedirect) => part.Kind switch
    {
        TemplatePartKind.Capture when part.Group > captureCount =>
            $"refers to the unknown group {part.Text}. Add the group to the pattern, which has {captureCount}",
        TemplatePartKind.Unknown or TemplatePartKind.RequestUri when !isRedirect =>
            $"contains the unsupported variable {part.Text}. Use $1 to $9, and write a literal $ as %24",
        TemplatePartKind.Unknown => $"contains the unsupported variable {part.Text}. "
            + $"Use $1 to $9 or {RequestUriVariable}, and write a literal $ as %24",
        _ => null,
    };

    private static List<TemplatePart> Split(ReadOnlySpan<char> text)
    {
        var parts = new List<TemplatePart>();
        while (!text.IsEmpty)
        {
            var part = ReadPart(text);
            parts.Add(part);
            text = text[part.Text.Length..];
        }

        return parts;
    }

    private static TemplatePart ReadPart(ReadOnlySpan<char> text)
    {
        var dollar = text.IndexOf('$');
        if (dollar != 0)
            return new TemplatePart(TemplatePartKind.Text, (dollar < 0 ? text : text[..dollar]).ToString());
        if (text is [_, >= '1' and <= '9', ..])
            return new TemplatePart(TemplatePartKind.Capture, text[..2].ToString());
        var variable = ReadVariable(text).ToString();
        var kind = variable == RequestUriVariable ? TemplatePartKind.RequestUri : TemplatePartKind.Unknown;
        return new TemplatePart(kind, variable);
    }

    /// <summary>Returns the first character and the name that follows it.</summary>
    private static ReadOnlySpan<char> ReadVariable(ReadOnlySpan<char> text)
    {
        var length = 1;
        while (length < text.Length && (char.IsAsciiLetter(text[length]) || text[length] == '_'))
            length++;
        return text[..length];
    }
}

/// <param name="Text">The text of the part in the template.</param>
internal readonly record struct TemplatePart(TemplatePartKind Kind, string Text)
{
    /// <summary>The group number of a capture.</summary>
    public int Group => Text[1] - '0';
}

internal enum TemplatePartKind
{
    Text,
    Capture,
    RequestUri,
    Unknown,
}
