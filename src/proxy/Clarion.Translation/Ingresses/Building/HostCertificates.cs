using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Ingresses.Ordering;
using Clarion.Translation.Ingresses.Parsing;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Building;

/// <summary>Selects the certificates of one host, and reports the TLS entries that cannot take effect.</summary>
/// <remarks>
/// A host uses the Secrets that its Ingresses list for it, or otherwise the default certificate. As in ingress-nginx,
/// the class nginx also considers the names in the certificates, and a host without TLS follows its wildcard host.
/// </remarks>
internal sealed class HostCertificates
{
    private const int MaxCertificates = HostSpec.MaxCertificates;
    private const string Fix = "List the host in spec.tls with a certificate for that host.";

    private readonly IngressClassState ingressClass;
    private readonly MergedHost host;
    private readonly OrderedDictionary<ObjectKey, ListenerCertificate> selected = [];

    /// <param name="findWildcard">Returns the wildcard of the same class that matches the host, or null.</param>
    /// <param name="needsCertificate">Whether the proxy terminates the host's TLS connections.</param>
    public HostCertificates(
        IngressClassState ingressClass, MergedHost host, Func<MergedHost?> findWildcard, bool needsCertificate)
    {
        this.ingressClass = ingressClass;
        this.host = host;
        RequiresTls = host is { Oldest: not null, WithTls.Count: > 0 };
        AddOwnCertificates(needsCertificate);
        var isNginxHost = host is { Oldest.IsNginxClass: true, Name.Length: > 0 };
        if (host.Name.Length > 0 && needsCertificate && RequiresTls)
            ReportUncoveredHost(isNginxHost);
        else if (isNginxHost && needsCertificate && findWildcard() is { Oldest: not null } wildcard)
            RequiresTls = wildcard.WithTls.Count > 0 && TryFollowWildcard(wildcard);

        // The first certificate wins unless another one matches the SNI.
        var names = selected.Keys.Select(IngressNames.GetCertificateKey).ToList();
        if (names.Count == 0 || host.Name.Length == 0 || (isNginxHost && !Covers(host.Name)))
            names.InsertRange(0, ingressClass.DefaultCertificates ?? []);
        Names = names.Count > 0 ? names : null;
    }

    /// <summary>The value of <see cref="GatewayListener.Certificates"/>.</summary>
    public IReadOnlyList<string>? Names { get; }

    /// <summary>Whether an Ingress has a TLS section for the host, or the host follows a wildcard with one.</summary>
    public bool RequiresTls { get; }

    public List<IngressProblem> Problems { get; } = [];

    private bool IsCoveredByDefault => ingressClass.DefaultCertificate?.Covers(host.Name) == true;

    /// <summary>Returns whether a selected certificate other than the default one is valid for a hostname.</summary>
    public bool Covers(string name) => selected.Values.Any(certificate => certificate.Covers(name));

    private static IEnumerable<ObjectKey> GetSecrets(HostSpec spec) => spec.Secrets.Concat(spec.CandidateSecrets);

    private void AddOwnCertificates(bool needsCertificate)
    {
        var lacksCertificate = needsCertificate && ingressClass.DefaultCertificate is null
            && !host.Ingresses.Exists(ingress => GetSecrets(ingress.GetSpec(host.Name)).Any());
        foreach (var ingress in host.Ingresses.Where(ingress => ingress.Mode == IngressMode.Served))
        {
            var spec = ingress.GetSpec(host.Name);
            if (!spec.RequiresTls && spec.Secrets.Count == 0)
                continue;

            if (host.Oldest is null)
            {
                Report(ingress, RoutingReason.SettingIgnored.ToDiagnostic(
                    $"spec.tls lists {host.Description}, for which there is no rule.",
                    "Add a rule for the host, or remove the host from spec.tls.").NeedsOtherIngress());
            }
            else if (lacksCertificate)
            {
                Problems.Add(new IngressProblem(
                    ingress,
                    RoutingReason.InvalidCertificateRef,
                    $"spec.tls names no Secret for {host.Description}, and IngressClass {ingressClass.Name} has no "
                        + "usable default certificate.",
                    "Set secretName, or provide the default certificate of the class."));
            }
            else
            {
                AddListed(ingress, spec);
                AddFirstCovering(ingress, spec.CandidateSecrets);
            }
        }
    }

    private void AddListed(IngressState ingress, HostSpec spec)
    {
        foreach (var secret in spec.Secrets.Where(ingress.Certificates.ContainsKey))
        {
            if (selected.Count == MaxCertificates && !selected.ContainsKey(secret))
            {
                // Many namespaces can have a copy of the certificate for one host.
                if (host.Name is [not '*', ..] && Covers(host.Name))
                    return;
                Report(ingress, RoutingReason.SettingIgnored.ToDiagnostic(
                    $"Only the first {MaxCertificates} certificates in spec.tls are used for {host.Description}.",
                    "Use fewer Secrets, or add a separate rule for each host."));
                return;
            }

            selected.TryAdd(secret, ingress.Certificates[secret]);
        }
    }

    private void AddFirstCovering(IngressState ingress, IEnumerable<ObjectKey> secrets)
    {
        var covering = secrets.Where(key => ingress.Certificates.GetValueOrDefault(key)?.Covers(host.Name) == true);
        foreach (var secret in covering.Take(1))
        {
            if (selected.Count < MaxCertificates && !Covers(host.Name))
                selected.Add(secret, ingress.Certificates[secret]);
        }
    }

    private void ReportUncoveredHost(bool isNginxHost)
    {
        if (isNginxHost ? Covers(host.Name) : selected.Values.Any(certificate => certificate.CoversAny(host.Name)))
            return;

        foreach (var ingress in host.WithTls)
        {
            // A Secret that is missing or invalid has its own error.
            var spec = ingress.GetSpec(host.Name);
            if (!GetSecrets(spec).All(ingress.Certificates.ContainsKey))
                continue;

            if (spec is { CandidateSecrets.Count: 0, Secrets: [var secret, ..] })
            {
                var error = ListenerCertificate.CreateMismatchError([ingress.Certificates[secret]], host.Name, Fix);
                Report(ingress, isNginxHost && IsCoveredByDefault ? AddFallback(error, secret) : error);
            }
            else if (spec.CandidateSecrets.Count > 0 && !IsCoveredByDefault)
            {
                ReportMismatch(ingress, $"No certificate in spec.tls covers host {host.Name}.");
            }
            else if (selected.Count == 0 && ingressClass.DefaultCertificate is { } fallback
                && !fallback.CoversAny(host.Name))
            {
                Report(ingress, ListenerCertificate.CreateMismatchError([fallback], host.Name, Fix));
            }
        }
    }

    /// <summary>Turns an error into a notice, because clients get the default certificate and accept it.</summary>
    private Diagnostic AddFallback(Diagnostic error, ObjectKey secret) => error with
    {
        Detail = $"The certificate in Secret {secret} does not cover host {host.Name}, so the default one is used.",
        Severity = DiagnosticSeverity.Warning,
        Effect = DiagnosticEffect.Ignored,
    };

    /// <returns>Whether the TLS section of the wildcard applies to the host.</returns>
    private bool TryFollowWildcard(MergedHost wildcard)
    {
        if (!host.HasSite)
            return false;

        var oldest = host.Oldest!;
        var suppliers = wildcard.WithTls.Take(MaxCertificates)
            .Where(supplier => ingressClass.Tenancy.Allows(supplier.Key.Namespace, host.Name)).ToList();
        if (suppliers.Count == 0)
        {
            Report(oldest, RoutingReason.SettingIgnored.ToDiagnostic(
                $"Host {host.Name} gets neither the certificate nor the HTTPS redirect of {wildcard.Name}, because it "
                    + $"is not assigned to namespace {wildcard.WithTls[0].Key.Namespace}.",
                "Add spec.tls."));
            return false;
        }

        foreach (var supplier in suppliers)
            AddFirstCovering(supplier, GetSecrets(supplier.GetSpec(wildcard.Name)).Take(MaxCertificates));
        if (selected.Count == 0 && !IsCoveredByDefault)
            ReportMismatch(oldest, $"Host {wildcard.Name} requires TLS, but no usable certificate covers {host.Name}.");
        return true;
    }

    private void ReportMismatch(IngressState ingress, string detail) =>
        Report(ingress, RoutingReason.InvalidCertificateRef.ToDiagnostic(detail, Fix));

    private void Report(IngressState ingress, Diagnostic problem) =>
        Problems.Add(new IngressProblem(ingress, problem.AtField("spec.tls")));
}
