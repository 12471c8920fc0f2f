using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Views;

/// <summary>The intermediate certificates in the served Secrets, which show that another chain is incomplete.</summary>
internal sealed class KnownIntermediates
{
    private readonly HashSet<(string? Namespace, IssuerName Name)> names = [];
    private readonly Tenancy tenancy;

    public KnownIntermediates(IEnumerable<TlsCertificate> certificates, Tenancy tenancy)
    {
        this.tenancy = tenancy;
        foreach (var certificate in certificates)
        {
            foreach (var name in certificate.Issuers?.Intermediates ?? [])
            {
                // A leaf need not have the key identifier of its issuer.
                names.Add((GetScope(certificate), name));
                names.Add((GetScope(certificate), name with { KeyId = null }));
            }
        }
    }

    /// <summary>Returns whether a chain lacks the issuer of its leaf, and that issuer is not a root.</summary>
    public bool IsMissingFrom(TlsCertificate certificate) => certificate.Issuers is { Unsent: { } issuer } issuers
        && (issuers.NeedsIntermediate || names.Contains((GetScope(certificate), issuer)));

    /// <summary>A tenant's Secret must not change the state of a site in another namespace.</summary>
    private string? GetScope(TlsCertificate certificate) =>
        tenancy.Domains is null ? null : certificate.Secret?.Split('/')[0];
}
