using Clarion.Translation.Views;

namespace Clarion.Inspection.Findings;

/// <summary>Finds incomplete chains, and the certificates that cert-manager has yet to issue.</summary>
internal static class CertificateFindings
{
    public const string AppendFix = "Append the intermediate certificates to tls.crt, for example from fullchain.pem.";

    public static IEnumerable<Diagnostic> Find(GatewayView view) =>
        (view.Served.View?.Certificates.Values ?? []).SelectMany(CheckChain).Distinct();

    /// <summary>Reports a chain that is known to be incomplete. An unknown issuer can be a private root.</summary>
    public static IEnumerable<Diagnostic> CheckChain(CertificateSummary? certificate)
    {
        if (certificate is not { LacksIntermediate: true } || certificate.Secret?.Split('/') is not [var ns, var name])
            yield break;
        var secret = new ObjectId("Secret", ns, name);
        var finding = Finding.Create(
            DiagnosticSeverity.Error, FindingReason.CertificateRejected, secret,
            $"The certificate is served without the intermediate certificate \"{certificate.UnsentIssuer}\", so "
                + "clients cannot verify it");
        yield return finding with { Related = secret, Effect = DiagnosticEffect.Degraded, Fix = AppendFix };
    }

    /// <summary>Returns the cause if a Secret is unusable because of cert-manager, and otherwise null.</summary>
    public static Diagnostic? FindPending(GatewayView view, ObjectId secret)
    {
        if (!view.PendingCertificates.TryGetValue(secret, out var pending))
            return null;
        var status = pending.Status is null ? "" : $". It reports: {RecordedText.Redact(pending.Status)}";
        var ns = secret.Namespace;
        var finding = Finding.Create(
            DiagnosticSeverity.Error, FindingReason.CertificatePending,
            pending.Name is null ? secret : new ObjectId("Certificate", ns, pending.Name),
            $"The certificate for Secret {ns}/{secret.Name} has not been issued by cert-manager yet{status}");
        return finding with
        {
            Fix = pending.Name is null
                ? $"Run kubectl describe certificates,challenges -n {ns}. If there is no Certificate, check that "
                    + "cert-manager is running."
                : $"Run kubectl describe certificate {pending.Name} -n {ns}, and kubectl describe challenges -n {ns}.",
        };
    }
}
