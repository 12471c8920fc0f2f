namespace Clarion.Primitives;

/// <summary>Formats user-supplied text for messages.</summary>
public static class UserText
{
    /// <summary>
    /// The maximum length of a quoted value in a message. An annotation value alone can exceed the size limit of a
    /// condition's message.
    /// </summary>
    private const int MaxQuotedLength = 200;

    /// <summary>
    /// Quotes a user-supplied value. Truncates a long value, escapes control characters, and redacts a URL.
    /// </summary>
    public static string Quote(string value)
    {
        ArgumentNullException.ThrowIfNull(value);
        if (value.Contains("://", StringComparison.Ordinal))
            value = UrlCredentials.Remove(value);
        var shortened = value.Length > MaxQuotedLength ? $"{value[..MaxQuotedLength]}..." : value;
        var escaped = shortened.Select(character =>
            char.IsControl(character) ? $"\\x{(int)character:x2}" : $"{character}");
        return $"\"{string.Concat(escaped)}\"";
    }

    /// <summary>Quotes and redacts a value that may be a URL or a path with a query, even without a scheme.</summary>
    public static string QuoteUrl(string value) => Quote(UrlCredentials.Remove(value));
}
