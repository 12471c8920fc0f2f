using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>Selects the certificates of one host, and reports the TLS entries that cannot take effect.</summary>
/// <remarks>
/// A host uses the Secrets that its owner lists for it, or otherwise the default certificate. As in ingress-nginx, the
/// class nginx also considers the names in the certificates, and a host without TLS follows its wildcard host.
/// </remarks>
internal sealed class HostCertificates
{
    /// <summary>The limit for the certificates of one host, because each TLS handshake compares all of them.</summary>
    public const int MaxCertificates = 32;

    private readonly IngressClassState ingressClass;
    private readonly SharedHost shared;
    private readonly OrderedDictionary<ObjectKey, ListenerCertificate> selected = [];

    /// <param name="findHost">Returns a host of the class with all its Ingresses.</param>
    /// <param name="needsCertificate">Whether the proxy terminates the host's TLS connections.</param>
    public HostCertificates(
        IngressClassState ingressClass, SharedHost shared, Func<string, SharedHost> findHost, bool needsCertificate)
    {
        this.ingressClass = ingressClass;
        this.shared = shared;
        RequiresTls = shared.TlsSpecs.Count > 0;
        AddOwnCertificates(needsCertificate);
        var isNginxHost = shared.Owner is { IsNginxClass: true } && Host.Length > 0;
        if (isNginxHost && needsCertificate && RequiresTls)
            ReportUncoveredHost();
        else if (isNginxHost && needsCertificate)
            RequiresTls = TryFollowWildcard(shared.Owner!, findHost);

        // The first certificate wins unless another one matches the SNI.
        var names = selected.Keys.Select(IngressNames.GetName).ToList();
        if (names.Count == 0 || Host.Length == 0 || (isNginxHost && !Covers(Host)))
            names.InsertRange(0, ingressClass.DefaultCertificates ?? []);
        Names = names.Count > 0 ? names : null;
    }

    /// <summary>The value of <see cref="GatewayListener.Certificates"/>.</summary>
    public IReadOnlyList<string>? Names { get; }

    /// <summary>Whether the owner has a TLS section for the host, or the host follows a wildcard with one.</summary>
    public bool RequiresTls { get; }

    private string Host => shared.Host;

    private bool IsCoveredByDefault => ingressClass.DefaultCertificate?.Covers(Host) == true;

    /// <summary>Returns the wildcard hosts from which the hosts of an Ingress can get their certificates.</summary>
    public static IEnumerable<string> GetWildcards(IngressState ingress) =>
        from spec in ingress.Hosts
        where ingress.IsNginxClass && !spec.RequiresTls
        let wildcard = HostKey.GetWildcard(spec.Host)
        where wildcard != spec.Host
        select wildcard;

    /// <summary>Returns whether a selected certificate other than the default one is valid for a hostname.</summary>
    public bool Covers(string host) => selected.Values.Any(certificate => certificate.Covers(host));

    private static IEnumerable<ObjectKey> GetSecrets(HostSpec spec) => spec.Secrets.Concat(spec.CandidateSecrets);

    private void AddOwnCertificates(bool needsCertificate)
    {
        var tlsSpecs = shared.All.Where(entry =>
            entry.Ingress.Mode == IngressMode.Served && (entry.Spec.RequiresTls || entry.Spec.Secrets.Count > 0));
        var ownerHasSecret =
            shared.All.Exists(entry => shared.ControlsTls(entry.Ingress) && GetSecrets(entry.Spec).Any());
        foreach (var (ingress, spec) in tlsSpecs)
        {
            if (shared.Owner is null)
            {
                shared.Report(ingress, RoutingReason.SettingIgnored.ToDiagnostic(
                    $"spec.tls lists {shared.Description}, for which there is no rule.",
                    "Add a rule for the host, or remove the host from spec.tls.")
                    .NeedsOtherIngress().AtField("spec.tls"));
            }
            else if (shared.ControlsTls(ingress))
            {
                AddListed(ingress, spec);
                AddFirstCovering(ingress, spec.CandidateSecrets);
            }
            else if (spec.Secrets.Count > 0 || !ownerHasSecret)
            {
                shared.ReportOtherOwner(ingress, "spec.tls");
            }

            var lacksCertificate = needsCertificate && !ownerHasSecret && ingressClass.DefaultCertificate is null;
            if (shared.ControlsTls(ingress) && lacksCertificate)
            {
                shared.Report(
                    ingress, RoutingReason.InvalidCertificateRef,
                    $"spec.tls names no Secret for {shared.Description}, and IngressClass {ingressClass.Name} has no "
                        + "default certificate.",
                    "Set secretName.");
            }
        }
    }

    private void AddListed(IngressState ingress, HostSpec spec)
    {
        foreach (var secret in spec.Secrets.Where(ingress.Certificates.ContainsKey))
        {
            if (selected.Count == MaxCertificates && !selected.ContainsKey(secret))
            {
                shared.Report(
                    ingress, RoutingReason.SettingIgnored,
                    $"Only the first {MaxCertificates} certificates in spec.tls are used for {shared.Description}.",
                    "Use fewer Secrets, or add a separate rule for each host.");
                return;
            }

            selected.TryAdd(secret, ingress.Certificates[secret]);
        }
    }

    private void AddFirstCovering(IngressState ingress, IEnumerable<ObjectKey> secrets)
    {
        var covering = secrets.Where(secret => ingress.Certificates.GetValueOrDefault(secret)?.Covers(Host) == true);
        foreach (var secret in covering.Take(1))
        {
            if (selected.Count < MaxCertificates && !Covers(Host))
                selected.Add(secret, ingress.Certificates[secret]);
        }
    }

    private void ReportUncoveredHost()
    {
        if (Covers(Host))
            return;
        foreach (var (ingress, spec) in shared.TlsSpecs)
        {
            // A Secret that is missing or invalid has its own error.
            if (!GetSecrets(spec).All(ingress.Certificates.ContainsKey))
                continue;
            if (spec is { CandidateSecrets.Count: 0, Secrets: [var secret, ..] })
            {
                var effect = ingressClass.DefaultCertificate is null ? "" : ", so the default certificate is used";
                ReportMismatch(ingress, $"The certificate in Secret {secret} does not cover host {Host}{effect}.");
            }
            else if (spec.CandidateSecrets.Count > 0 && !IsCoveredByDefault)
            {
                ReportMismatch(ingress, $"No certificate in spec.tls covers host {Host}.");
            }
        }
    }

    private void ReportMismatch(IngressState ingress, string detail) => shared.Report(
        ingress,
        RoutingReason.InvalidCertificateRef
            .ToDiagnostic(detail, "List the host in spec.tls with a certificate for that host.").AtField("spec.tls"));

    /// <returns>Whether the TLS section of a wildcard host applies to the host.</returns>
    private bool TryFollowWildcard(IngressState owner, Func<string, SharedHost> findHost)
    {
        var wildcard = findHost(HostKey.GetWildcard(Host));
        if (wildcard.TlsSpecs.Count == 0 || !shared.ControlsTls(owner) || shared.WithRules.TrueForAll(shared.IsSolver))
            return false;

        // A tenant must neither serve its content with another tenant's certificate, nor impose its own certificate.
        var supplier = wildcard.Owner!.Key.Namespace;
        if (!wildcard.HasConsent(owner.Key.Namespace) || !findHost(Host).HasConsent(supplier))
        {
            shared.Report(owner, RoutingReason.SettingIgnored.ToDiagnostic(
                $"Host {Host} gets neither the certificate nor the HTTPS redirect of {wildcard.Host}, which belongs "
                    + $"to namespace {supplier}.",
                $"Add spec.tls, or name the other namespace in {Annotations.ShareHostsWith} on both Ingresses.")
                .AtField("spec.tls"));
            return false;
        }

        foreach (var (ingress, spec) in wildcard.TlsSpecs.Take(MaxCertificates))
            AddFirstCovering(ingress, GetSecrets(spec).Take(MaxCertificates));
        if (selected.Count == 0 && !IsCoveredByDefault)
            ReportMismatch(owner, $"Host {wildcard.Host} requires TLS, but has no usable certificate for {Host}.");
        return true;
    }
}
