using Clarion.Routing.Matching;

namespace Clarion.Proxy.Exchanges;

/// <summary>The results of the authentication filters for one request.</summary>
internal sealed class Authentication
{
    /// <summary>The user whose password all policies have accepted, or null.</summary>
    public string? BasicAuthUser { get; set; }

    /// <summary>The bearer token as each policy has verified it, or null until all policies have accepted it.</summary>
    public List<VerifiedToken>? VerifiedTokens { get; set; }

    /// <summary>The headers that authorization servers and token claims have set.</summary>
    public HashSet<string> TrustedHeaders => field ??= new HashSet<string>(CanonicalHeaderName.Comparer);
}
