namespace Clarion.Migration.Sources;

/// <summary>Converts regular expressions for interface names to the names that they match.</summary>
internal static class InterfacePatterns
{
    /// <summary>
    /// Returns the names that a pattern such as <c>^eth0$</c> or <c>^(eth0|bond0\.10)$</c> matches, or null for any
    /// other form. A pattern without anchors is not a name: <c>enp1</c> also matches <c>enp1s0</c>.
    /// </summary>
    public static IReadOnlyList<string>? GetNames(string pattern)
    {
        var alternatives = pattern is ['^', '(', .. var group, ')', '$']
            ? group.Split('|').Select(name => $"^{name}$")
            : pattern.Split('|');
        var names = new List<string>();
        foreach (var alternative in alternatives)
        {
            if (alternative is not ['^', .. { Length: > 0 } literal, '$'])
                return null;
            var parts = literal.Split(@"\.");
            if (!parts.All(part => part.All(IsLiteral)))
                return null;
            names.Add(string.Join('.', parts));
        }

        return names;
    }

    private static bool IsLiteral(char character) => char.IsAsciiLetterOrDigit(character) || character is '-' or '_';
}
