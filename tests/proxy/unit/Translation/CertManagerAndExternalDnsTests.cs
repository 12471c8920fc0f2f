using Clarion.Api.Gateways;
using Clarion.Routing.Matching;
using Clarion.Tests.Unit.Routing.Matching;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;
using static Clarion.Tests.Unit.Support.RoutingTestCluster;

namespace Clarion.Tests.Unit.Translation;

/// <summary>
/// Tests the behavior that cert-manager and external-dns rely on, for a site that has no certificate yet and redirects
/// all requests to HTTPS.
/// </summary>
public sealed class CertManagerAndExternalDnsTests
{
    private const string Site = "www.example";

    private readonly RoutingTestCluster cluster = new RoutingTestCluster()
        .AddService("web", "10.0.0.1")
        .AddService("solver", "10.0.0.2")
        .AddGateway("front", "80", $"443 {Site}")
        .ModifyListeners(listener => listener.Port == 80 ? listener : listener with
        {
            Protocol = "HTTPS",
            Tls = new ListenerTls(CertificateRefs: [new SecretObjectReference("not-issued-yet")]),
        })
        .AddRoute("redirect", "front", [Site], new HttpRouteRule
        {
            Filters =
            [
                new HttpRouteFilter(
                    "RequestRedirect", RequestRedirect: new HttpRequestRedirect("https", StatusCode: 301)),
            ],
        }, ageDays: 9);

    /// <summary>
    /// cert-manager creates a route for the ACME HTTP-01 challenge and waits until the challenge is reachable.
    /// </summary>
    [Fact]
    public void ACME_challenge_is_routed_before_the_first_certificate_exists()
    {
        const string ChallengePath = "/.well-known/acme-challenge/a-token";
        cluster.AddRoute("solver", "front", [Site], CreateBackendRule("solver", ChallengePath, "Exact"));
        var translation = cluster.Translate();
        Assert.Equal(["True", "True"],
            translation.Gateways[new("a", "front")].Conditions!.Select(condition => condition.Status));
        var table = new RouteTable(translation.Snapshot.Ports.Single(port => port.Port == 80));
        Assert.Equal("a/solver", table.Find(new RouteTableTests.FakeRequest(Site, ChallengePath))!.Route);
        Assert.Equal("a/redirect", table.Find(new RouteTableTests.FakeRequest(Site, "/"))!.Route);
    }

    /// <summary>
    /// external-dns creates a record with the Gateway's addresses for each hostname of an accepted route.
    /// </summary>
    [Fact]
    public void External_dns_finds_the_Gateway_address_only_for_accepted_routes()
    {
        cluster.AddRoute("rejected", "front", ["other.example"], CreateBackendRule("web"), "b");
        var translation = cluster.Translate();
        Assert.Equal([$"{Site} 192.0.2.1"], cluster.Routes.SelectMany(route => GetDnsRecords(route, translation)));
    }

    private IEnumerable<string> GetDnsRecords(HttpRoute route, TranslationResult translation) =>
        from status in translation.Routes[new ResourceId("HTTPRoute", route.Metadata.Key)]
        where status.Conditions.First(condition => condition.Type == "Accepted").Status == "True"
        let parent = status.ParentRef
        from gateway in cluster.Gateways
        where (parent.Namespace, parent.Name) == (gateway.Metadata.Namespace, gateway.Metadata.Name)
        from hostname in route.Spec.Hostnames
        where gateway.Spec.Listeners.Any(listener => (parent.SectionName ?? listener.Name) == listener.Name
            && (listener.Hostname ?? hostname) == hostname)
        from address in translation.Gateways[gateway.Metadata.Key].Addresses!
        select $"{hostname} {address.Value}";
}
