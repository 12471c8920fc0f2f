using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Primitives;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Reasons;
using static Clarion.Tests.Unit.Support.RoutingTestCluster;

namespace Clarion.Tests.Unit.Translation.Gateways;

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
    [InlineData(1, null, 2)]
    [InlineData(3, "CertificateExpiring", 3)]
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
        Assert.Equal(nextDay, (result.ValidUntil?.AddTicks(1) - start)?.Days);
    }

    [Theory]
    [InlineData(90, 76)]
    [InlineData(10, 8)]
    public void Certificate_is_a_problem_when_less_than_a_fifth_and_less_than_14_days_are_left(int lifetime, int day)
    {
        var start = DateTimeOffset.UnixEpoch;
        cluster.Certificates[new ObjectKey("a", "site")] =
            new TlsCertificate("chain", "key") { Validity = (start, start.AddDays(lifetime)) };
        AddGateway("site");

        cluster.Now = start.AddDays(day);
        var before = cluster.Translate();
        cluster.Now = cluster.Now.AddSeconds(1);
        var after = cluster.Translate();

        Assert.Empty(before.GetDiagnostics("Gateway", Front));
        Assert.Equal(start.AddDays(day), before.ValidUntil);
        var problem = Assert.Single(after.GetDiagnostics("Gateway", Front));
        Assert.Equal((true, DiagnosticEffect.None), (problem.IsError, problem.Effect));
        Assert.Equal(new ObjectId("Secret", "a", "site"), problem.Related);
        Assert.Equal(before.Parts.Version, after.Parts.Version);
    }

    [Theory]
    [InlineData("443 www.shop.example", "www.shop.example", "")]
    [InlineData("443 www.shop.example", "*.shop.example", "")]
    [InlineData("443 www.shop.example", "other.example www.shop.example", "")]
    [InlineData("443 www.shop.example", "other.example", "Gateway Error")]
    [InlineData("443 *.shop.example", "www.shop.example", "")]
    [InlineData("443 *.shop.example", "other.example", "Gateway Error")]
    [InlineData("443 *.shop.example", "api.shop.example", "HTTPRoute Error")]
    [InlineData("443", "*.example", "HTTPRoute Error")]
    [InlineData("443,80", "other.example", "HTTPRoute Warning")]
    [InlineData("443,443 www.shop.example", "other.example", "Gateway Error")]
    public void Host_that_no_certificate_covers_is_reported_once_and_still_served(
        string listeners, string certificateNames, string expected)
    {
        var names = certificateNames.Split(' ');
        foreach (var (index, name) in names.Index())
            cluster.Certificates[new ObjectKey("a", $"s{index}")] = new TlsCertificate(name, "key") { Names = [name] };
        var tls = new ListenerTls(
            CertificateRefs: [.. names.Select((_, index) => new SecretObjectReference($"s{index}"))]);
        cluster.AddGateway("front", listeners.Split(',')).AddService("web", "10.0.0.1")
            .AddRoute("www", "front", ["www.shop.example"], CreateBackendRule("web"))
            .ModifyListeners(entry => entry.Port == 80 ? entry : entry with { Protocol = "HTTPS", Tls = tls });

        var result = cluster.Translate();

        var problems = result.GetDiagnostics("Gateway", Front)
            .Concat(result.GetDiagnostics("HTTPRoute", new ObjectKey("a", "www")));
        Assert.Equal(expected, string.Join(", ", problems.Select(item => $"{item.Subject.Kind} {item.Severity}")));
        Assert.All(
            result.Gateways[Front].Listeners!.SelectMany(listener => listener.Conditions.Take(3))
                .Concat(result.Routes.Single().Value[0].Conditions.Take(2)),
            condition => Assert.Equal("True", condition.Status));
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
