using System.Diagnostics.Metrics;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;

namespace Clarion.GatewayController.Certificates;

/// <summary>Reports when the certificates that the proxies use expire.</summary>
internal static class CertificateMetrics
{
    /// <summary>The limit for the series of each metric. The certificates that need renewal first have one.</summary>
    public const int MaxCertificates = 1_000;

    /// <param name="getSnapshot">Returns the current snapshot, or null if this replica reports nothing.</param>
    public static void AddTo(Meter meter, Func<PartitionedSnapshot?> getSnapshot)
    {
        meter.CreateObservableGauge(
            "clarion_gateway_certificate_expiry_timestamp_seconds",
            () => Measure(getSnapshot(), certificate => certificate.Validity!.Value.NotAfter), null,
            $"The Unix time at which a certificate in use expires, for the {MaxCertificates} Secrets that need renewal "
                + "first. Only the leader reports it.");
        meter.CreateObservableGauge(
            "clarion_gateway_certificate_renewal_timestamp_seconds",
            () => Measure(getSnapshot(), certificate => certificate.RenewalDeadline!.Value), null,
            "The Unix time after which the certificate has less than a fifth of its lifetime and less than 14 days "
                + "left.");
    }

    private static IEnumerable<Measurement<long>> Measure(
        PartitionedSnapshot? snapshot, Func<TlsCertificate, DateTimeOffset> getTime) =>
        (snapshot?.FullUpdate.Parts ?? []).Select(part => part.Certificate).OfType<TlsCertificate>()
        .Where(certificate => certificate is { Secret: not null, Validity: not null })
        .DistinctBy(certificate => certificate.Secret)
        .OrderBy(certificate => certificate.RenewalDeadline)
        .ThenBy(certificate => certificate.Secret, StringComparer.Ordinal)
        .Take(MaxCertificates)
        .Select(certificate => new Measurement<long>(
            getTime(certificate).ToUnixTimeSeconds(), new KeyValuePair<string, object?>("secret", certificate.Secret)));
}
