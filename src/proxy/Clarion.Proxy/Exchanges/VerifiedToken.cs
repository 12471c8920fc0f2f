namespace Clarion.Proxy.Exchanges;

/// <summary>The facts on which a token was accepted.</summary>
/// <param name="KeyDigest">The digest of the key that signed it.</param>
/// <param name="JwksUrl">The URL of the key set, or null for an inline key set.</param>
internal sealed record VerifiedToken(
    string Issuer, IReadOnlyList<string> Audiences, UInt128 KeyDigest, string? JwksUrl)
{
    /// <summary>The <c>sub</c> claim. It is empty if the token has none.</summary>
    public string Subject { get; init; } = "";

    /// <summary>The <c>nbf</c> claim, in UTC.</summary>
    public DateTime ValidFrom { get; init; }

    /// <summary>The <c>exp</c> claim, in UTC.</summary>
    public DateTime ValidTo { get; init; }

    /// <summary>The token itself, whose claims a later allow list can read.</summary>
    public string Text { get; init; } = "";

    public override string ToString() => "***";
}
