using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Reasons;
using static Clarion.Tests.Unit.Routing.RoutingTestCluster;

namespace Clarion.Tests.Unit.Routing;

/// <summary>Tests which certificates of a listener are served, and which ones its conditions report.</summary>
public sealed class ListenerCertificateTests
{
    private static readonly ObjectKey Front = new("a", "front");

    private readonly RoutingTestCluster cluster = new();

    [Fact]
    public void Listener_serves_every_valid_certificate_and_names_each_missing_Secret()
    {
        foreach (var name in (string[])["wild", "org", "rsa"])
            cluster.Certificates[new ObjectKey("a", name)] = new TlsCertificate(name, "key");
        AddGateway("wild", "absent", "org", "rsa", "missing");

        var result = cluster.Translate();

        Assert.Equal(["a/wild", "a/org", "a/rsa"], result.Snapshot.Ports[0].Listeners[0].Certificates);
        var conditions = result.Gateways[Front].Listeners![0].Conditions;
        Assert.Equal("ResolvedRefs False InvalidCertificateRef", FormatCondition(conditions[1]));
        Assert.Matches("a/absent not found.* a/missing not found", conditions[1].Message);
        Assert.Equal("Programmed True Programmed", FormatCondition(conditions[2]));
    }

    [Theory]
    [InlineData(0, "CertificateNotYetValid", 1)]
    [InlineData(1, null, 3)]
    [InlineData(3, null, 3)]
    [InlineData(4, "CertificateExpired", null)]
    public void Certificate_outside_its_validity_period_is_served_and_reported(int day, string? reason, int? nextDay)
    {
        var start = DateTimeOffset.UnixEpoch;
        cluster.Now = start.AddDays(day);
        cluster.Certificates[new ObjectKey("a", "site")] =
            new TlsCertificate("chain", "key") { Validity = (start.AddDays(1), start.AddDays(3)) };
        AddGateway("site");
        cluster.ModifyGateway(spec => spec with
        {
            Tls = new() { Backend = new() { ClientCertificateRef = new SecretObjectReference("site") } },
        });

        var result = cluster.Translate();

        var status = result.Gateways[Front];
        Assert.Equal(["a/site"], result.Snapshot.Ports[0].Listeners[0].Certificates);
        Assert.All(status.Listeners![0].Conditions.Take(3), condition => Assert.Equal("True", condition.Status));
        Assert.Equal(reason, FindValidityReason(status.Listeners[0].Conditions));
        Assert.Equal(reason, FindValidityReason(status.Conditions!));
        Assert.Equal(nextDay, (result.ValidUntil - start)?.Days);
    }

    private static string? FindValidityReason(IEnumerable<Condition> conditions) =>
        conditions.SingleOrDefault(condition => condition.Type == StatusConditions.CertificateNotValid)?.Reason;

    private void AddGateway(params string[] secrets) =>
        cluster.AddGateway("front", "443").ModifyListeners(listener => listener with
        {
            Protocol = "HTTPS",
            Tls = new ListenerTls(CertificateRefs: [.. secrets.Select(name => new SecretObjectReference(name))]),
        });
}
