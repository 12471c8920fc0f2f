using System.Buffers;

namespace Clarion.Routing.Matching;

/// <summary>
/// Defines which names identify the same request header. CGI, WSGI and PHP convert names to variable names, in which
/// hyphens, underscores and other punctuation are indistinguishable (RFC 3875, section 4.1.18).
/// </summary>
public static class CanonicalHeaderName
{
    private static readonly SearchValues<char> CanonicalCharacters = SearchValues.Create(
        "-0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    /// <summary>Treats all spellings of a header's name as equal.</summary>
    public static IEqualityComparer<string> Comparer { get; } = EqualityComparer<string>.Create(
        (left, right) => Create(left ?? "").Equals(Create(right ?? ""), StringComparison.OrdinalIgnoreCase),
        name => Create(name).GetHashCode(StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns whether a name has only letters, digits and hyphens.</summary>
    public static bool IsCanonical(string name) => !name.AsSpan().ContainsAnyExcept(CanonicalCharacters);

    /// <summary>Replaces all other characters with hyphens. Compare the results without regard to case.</summary>
    /// <returns>The same instance if the name is already canonical.</returns>
    public static string Create(string name) => IsCanonical(name)
        ? name
        : string.Create(name.Length, name, static (result, source) =>
        {
            for (var i = 0; i < source.Length; i++)
                result[i] = char.IsAsciiLetterOrDigit(source[i]) ? source[i] : '-';
        });
}
