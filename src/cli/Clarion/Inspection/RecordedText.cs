using System.Text.RegularExpressions;

namespace Clarion.Inspection;

/// <summary>
/// Redacts the message of an Event, a condition or a gateway controller. An earlier version may have written it, and
/// those quoted directives and values without escaping their quotes, so only the text after one shows its end.
/// </summary>
internal static partial class RecordedText
{
    public static string Redact(string? message)
    {
        var text = DirectivesPattern().Replace(message ?? "", $"${{1}}{UrlCredentials.Placeholder}");
        text = SecretValuePattern().Replace(text, $"${{1}}{UrlCredentials.Placeholder}");
        text = ValuePattern().Replace(text, match => match.Groups[1].Value + RedactValue(match.Groups[2].Value));
        return UrlCredentials.RemoveAll(text);
    }

    /// <summary>A truncated URL may have lost the at sign that identifies its password.</summary>
    private static string RedactValue(string value) =>
        value.EndsWith("...", StringComparison.Ordinal) ? UrlCredentials.Placeholder : UrlCredentials.Remove(value);

    [GeneratedRegex(
        """(snippet has [A-Za-z ]+: )"(?:.*(?=\. (?:To keep a restriction|Remove them|It is acknowledged))|.*)""",
        RegexOptions.Singleline)]
    private static partial Regex DirectivesPattern();

    [GeneratedRegex(
        """(?<1>[Vv]alue )".*"(?= in annotation \S+/canary-by-header-(?:value|pattern))"""
            + """|(?<1>service-annotations of IngressClass .* has the invalid value )".*"(?=\. )""",
        RegexOptions.Singleline)]
    private static partial Regex SecretValuePattern();

    /// <summary>Matches a value that can be a URL. The expressions for subjects and aliases are none.</summary>
    [GeneratedRegex(
        """((?:Invalid value|Value|has the path|(?:url|URL|path|location) has the invalid value) ")(?!CN=|~)(.*?)"""
            + """(?="(?: in annotation |, which no Ingress |\. Use |\.$))""",
        RegexOptions.Singleline)]
    private static partial Regex ValuePattern();
}
