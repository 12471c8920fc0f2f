using System.Buffers;

namespace Clarion.Routing.Snapshots;

/// <summary>The punctuation that the name of a request header can have. Other headers are dropped.</summary>
public enum AcceptedHeaderNames
{
    Hyphens,
    Underscores,
    AnyPunctuation,
}

/// <summary>
/// Lets a host override <see cref="GatewayPort.AllowsUnderscores"/>. Its first policy is then an empty one whose key is
/// the setting, because a proxy that predates the setting would reject the host for an unknown field.
/// </summary>
public static class HeaderNamePolicies
{
    private const string Hyphens = "(Ingress)/header-names-with-hyphens";
    private const string Underscores = "(Ingress)/header-names-with-underscores";
    private const string AnyPunctuation = "(Ingress)/header-names-with-any-punctuation";

    private static readonly SearchValues<char> WordCharacters = SearchValues.Create(
        "-_0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    /// <summary>Returns the key of the policy for a setting.</summary>
    public static string GetKey(AcceptedHeaderNames names) => names switch
    {
        AcceptedHeaderNames.Hyphens => Hyphens,
        AcceptedHeaderNames.Underscores => Underscores,
        _ => AnyPunctuation,
    };

    /// <summary>Returns whether a listener accepts a valid header name with other punctuation than hyphens.</summary>
    public static bool Accepts(GatewayPort port, GatewayListener listener, string name)
    {
        ArgumentNullException.ThrowIfNull(port);
        ArgumentNullException.ThrowIfNull(listener);
        return listener.Policies switch
        {
            [Hyphens, ..] => false,
            [Underscores, ..] => !name.AsSpan().ContainsAnyExcept(WordCharacters),
            [AnyPunctuation, ..] => true,
            _ => port.AllowsUnderscores,
        };
    }
}
