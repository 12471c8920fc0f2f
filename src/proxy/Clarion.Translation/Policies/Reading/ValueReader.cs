using System.Globalization;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Policies.Reading;

/// <summary>
/// Parses and validates single values. For an invalid value, each method records an error in the context, and its
/// result must not reach a proxy.
/// </summary>
internal static class ValueReader
{
    public static bool IsPrintableAscii(string text) => !text.AsSpan().ContainsAnyExceptInRange(' ', '~');

    /// <summary>Parses a list of CIDRs. Returns null if the list is null.</summary>
    public static List<Prefix>? ReadCidrs(this PolicyContext context, IEnumerable<string>? texts, string field)
    {
        if (texts is null)
            return null;
        var ranges = new List<Prefix>();
        foreach (var text in texts)
        {
            if (Prefix.TryParse(text, out var range))
                ranges.Add(range);
            else
                context.RejectValue(field, text, "Use a CIDR such as 10.0.0.0/8 or 192.0.2.1/32.");
        }

        return ranges;
    }

    /// <summary>Parses a Go duration within inclusive bounds. Returns null if the text is null.</summary>
    /// <param name="min">The lower bound as a Go duration, which also appears in the message.</param>
    /// <param name="max">The upper bound, in the same format.</param>
    public static TimeSpan? ReadDuration(this PolicyContext context, string? text, string field, string min, string max)
    {
        if (text is null)
            return null;
        var duration = RuleValidator.ParseDuration(text);
        if (duration >= RuleValidator.ParseDuration(min) && duration <= RuleValidator.ParseDuration(max))
            return duration;
        context.RejectValue(field, text, $"Use a duration from {min} to {max}.");
        return null;
    }

    /// <summary>Parses a number of bytes in Kubernetes quantity notation. Returns null if the text is null.</summary>
    public static long? ReadSize(this PolicyContext context, string? text, string field, long min, long max)
    {
        if (text is null)
            return null;
        var digits = text.AsSpan().TrimEnd("kKMGi");
        long? unit = text[digits.Length..] switch
        {
            "" => 1,
            "k" => 1_000,
            "M" => 1_000_000,
            "G" => 1_000_000_000,
            "Ki" => 1 << 10,
            "Mi" => 1 << 20,
            "Gi" => 1 << 30,
            _ => null,
        };
        var isNumber = uint.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var count);
        if (isNumber && count * unit >= min && count * unit <= max)
            return count * unit;
        context.RejectValue(field, text, $"Use a size such as 16Ki, from {min} to {max} bytes.");
        return null;
    }

    public static int ReadNumber(this PolicyContext context, int value, string field, int min, int max)
    {
        if (value < min || value > max)
            context.RejectValue(field, $"{value}", $"Use a number from {min} to {max}.");
        return value;
    }

    /// <summary>Parses the name of an enum member.</summary>
    public static T ReadEnum<T>(this PolicyContext context, string text, string field)
        where T : struct, Enum
    {
        if (Enum.GetNames<T>().Contains(text))
            return Enum.Parse<T>(text);
        context.RejectValue(field, text, $"Use one of {string.Join(", ", Enum.GetNames<T>())}.");
        return default;
    }

    /// <summary>Validates the name of a header that the proxy reads.</summary>
    public static void CheckHeaderName(this PolicyContext context, string? name, string field)
    {
        if (name is not null && !HttpToken.IsValid(name))
            context.RejectValue(field, RedactHeaderName(name), "Use an HTTP header name such as X-User.");
    }

    /// <summary>Removes the value from a whole header line that was written in place of a name.</summary>
    public static string RedactHeaderName(string name) =>
        name.Split(':', 2) is [var start, not ""] ? $"{start}: {UrlCredentials.Placeholder}" : name;

    /// <summary>Validates the name of a header that the proxy writes or removes.</summary>
    public static void CheckWritableHeader(this PolicyContext context, string name, string field)
    {
        context.CheckHeaderName(name, field);
        if (RuleValidator.IsConnectionHeader(name) || name.Equals("Host", StringComparison.OrdinalIgnoreCase))
            context.RejectValue(field, name, "Remove the header, because the proxy manages it.");
    }

    /// <summary>Validates an absolute path without a query.</summary>
    public static void CheckPath(this PolicyContext context, string? path, string field)
    {
        if (path is not null && !(path.StartsWith('/') && RuleValidator.IsValidPath(path)))
            context.RejectUrl(field, path, "Use a percent-encoded path that starts with / and has no query.");
    }

    /// <summary>Validates an absolute path with an optional query.</summary>
    public static void CheckPathAndQuery(this PolicyContext context, string? target, string field)
    {
        if (target is not null && !IsPathAndQuery(target))
            context.RejectUrl(field, target, "Use a percent-encoded path that starts with one slash.");
    }

    /// <summary>Returns whether the text is an absolute path or HTTP URL, with an optional query.</summary>
    public static bool IsUrlOrPath(string text) => IsPathAndQuery(text) || IsUrl(text, "https") || IsUrl(text, "http");

    /// <summary>Returns whether the text is a percent-encoded URL without credentials or a fragment.</summary>
    public static bool IsUrl(string text, string scheme) => text.StartsWith($"{scheme}://", StringComparison.Ordinal)
        && RuleValidator.IsValidPath(string.Concat(text.Where(character => character is not ('?' or '[' or ']'))))
        && Uri.TryCreate(text, UriKind.Absolute, out var url) && url.UserInfo.Length == 0;

    /// <summary>Browsers treat a location that starts with two slashes as a URL with another host.</summary>
    private static bool IsPathAndQuery(string text) =>
        text is ['/'] or ['/', not '/', ..] && RuleValidator.IsValidPath(text.Replace('?', '/'));
}
