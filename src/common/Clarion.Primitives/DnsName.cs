using System.Buffers;

namespace Clarion.Primitives;

/// <summary>The rules for DNS names. Kubernetes and DNS itself accept different names.</summary>
public static class DnsName
{
    /// <summary>The length limit of a name without the final dot, in characters (RFC 1035, section 2.3.4).</summary>
    public const int MaxLength = 253;

    /// <summary>The length limit of a label, in characters (RFC 1035, section 2.3.4).</summary>
    public const int MaxLabelLength = 63;

    private const string Lowercase = "abcdefghijklmnopqrstuvwxyz0123456789-";
    private const string AnyCase = Lowercase + "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

    private static readonly SearchValues<char> LabelCharacters = SearchValues.Create(Lowercase);
    private static readonly SearchValues<char> ResolvableLabelCharacters = SearchValues.Create(AnyCase + "_");
    private static readonly SearchValues<char> NameCharacters = SearchValues.Create(Lowercase + ".");
    private static readonly SearchValues<char> AnyCaseNameCharacters = SearchValues.Create(AnyCase + ".");

    /// <summary>
    /// Returns whether text is a lowercase subdomain (RFC 1123), as the names of Kubernetes objects are. Like the API
    /// server, it does not limit the length of each label.
    /// </summary>
    public static bool IsSubdomain(string text) => text.Length <= MaxLength && text.Split('.').All(HasLabelSyntax);

    /// <summary>Returns whether text of any length has the form of a label of <see cref="IsSubdomain"/>.</summary>
    public static bool HasLabelSyntax(string text) =>
        text is [not '-', ..] and [.., not '-'] && !text.AsSpan().ContainsAnyExcept(LabelCharacters);

    /// <summary>
    /// Returns whether a DNS query can contain a name. Unlike Kubernetes, DNS limits the length of each label, and
    /// allows uppercase letters, underscores, and hyphens in any position.
    /// </summary>
    public static bool IsResolvable(string text) => text.Length <= MaxLength && text.Split('.').All(label =>
        label.Length is > 0 and <= MaxLabelLength && !label.AsSpan().ContainsAnyExcept(ResolvableLabelCharacters));

    /// <summary>
    /// Returns whether text has the length and the characters of a subdomain, whatever its labels are. Such text needs
    /// no escaping in a URL, a header or a field selector.
    /// </summary>
    public static bool HasValidCharacters(ReadOnlySpan<char> text, bool ignoreCase = false) =>
        text.Length is > 0 and <= MaxLength
        && !text.ContainsAnyExcept(ignoreCase ? AnyCaseNameCharacters : NameCharacters);
}
