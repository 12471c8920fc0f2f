namespace Clarion.Routing.Snapshots;

/// <summary>The issuers of a certificate, as far as its Secret shows them without a trust store.</summary>
/// <param name="Unsent">The leaf's issuer, or null if the chain contains it or the leaf is self-signed.</param>
/// <param name="NeedsIntermediate">Whether the leaf itself shows that its issuer is not a root.</param>
/// <param name="Intermediates">The CA certificates in the Secret that are not self-signed.</param>
public sealed record ChainIssuers(IssuerName? Unsent, bool NeedsIntermediate, ValueArray<IssuerName> Intermediates);

/// <summary>The identity of a CA certificate.</summary>
/// <param name="Subject">The distinguished name, which is shortened if it is long.</param>
/// <param name="KeyId">The key identifier (RFC 5280, section 4.2.1.1) in hexadecimal, or null.</param>
public readonly record struct IssuerName(string Subject, string? KeyId);
