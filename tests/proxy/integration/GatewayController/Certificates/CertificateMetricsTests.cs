using System.Diagnostics.Metrics;
using Clarion.GatewayController.Certificates;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.GatewayController.Certificates;

public sealed class CertificateMetricsTests
{
    [Fact]
    public void Metrics_have_one_series_for_each_of_the_Secrets_that_expire_first()
    {
        const int Day = 24 * 60 * 60;
        var start = DateTimeOffset.UnixEpoch;
        // A Gateway and an Ingress that use the same Secret have separate parts.
        var snapshot = PartitionedSnapshot.Empty.ReplaceAll(
            from index in Enumerable.Range(0, CertificateMetrics.MaxCertificates + 1)
            from user in (string[])["Gateway", "Ingress"]
            let certificate = new TlsCertificate("chain", "key")
            {
                Secret = $"a/s{index}",
                Validity = (start, start.AddDays(90 + index)),
            }
            select new SnapshotPart(new PartKey(PartKind.Certificate, $"{user} {index}"), Certificate: certificate));
        using var meter = new Meter("test");
        CertificateMetrics.AddTo(meter, () => snapshot);
        var series = new Dictionary<string, long>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == meter)
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>(
            (instrument, value, tags, _) => series.Add($"{instrument.Name.Split('_')[3]} {tags[0].Value}", value));
        listener.Start();

        listener.RecordObservableInstruments();

        Assert.Equal(2 * CertificateMetrics.MaxCertificates, series.Count);
        Assert.Equal(90 * Day, series["expiry a/s0"]);
        Assert.Equal(76 * Day, series["renewal a/s0"]);
        Assert.DoesNotContain($"expiry a/s{CertificateMetrics.MaxCertificates}", series.Keys);
    }
}
