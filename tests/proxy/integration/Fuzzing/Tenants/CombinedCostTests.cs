using System.Text.Json.Nodes;
using Clarion.Tests.Integration.Proxy.Fields;
using Clarion.Translation;
using Clarion.Translation.Inputs;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Tenants;

/// <summary>Tests that the costs of routes and of the objects that they use add up instead of multiplying.</summary>
public sealed class CombinedCostTests
{
    [Fact]
    public void Routes_do_not_each_scan_the_ReferenceGrants() => AssertCostsAddUp(1_000, 1_000, (routes, grants) =>
    {
        var sources = Join(16, i => $"{{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: n{i}}}");
        return new JsonObject
        {
            ["ReferenceGrant"] = CreateObjects(grants, "other", $"{{from: [{sources}], to: [{{group: '', kind: A}}]}}"),
            ["HTTPRoute"] = CreateObjects(routes, "hostile", """
                parentRefs: [{namespace: victim, name: app-0}]
                rules: [{backendRefs: [{namespace: other, name: app-0, port: 80}]}]
                """),
        };
    });

    [Fact]
    public void Routes_do_not_each_evaluate_a_namespace_selector() => AssertCostsAddUp(3_000, 30_000, (routes, keys) =>
    {
        var gateways = CreateGateway("{name: a, port: 80, protocol: HTTP, allowedRoutes: {}}");
        var expressions = Join(keys, i => $$"""{"key": "k{{i}}", "operator": "DoesNotExist"}""");
        gateways[0]!["spec"]!["listeners"]![0]!["allowedRoutes"]!["namespaces"] =
            JsonNode.Parse($$"""{"from": "Selector", "selector": {"matchExpressions": [{{expressions}}]} }""");
        return new JsonObject
        {
            ["Gateway"] = gateways,
            ["HTTPRoute"] = CreateObjects(routes, "hostile", "parentRefs: [{name: app-0}]"),
        };
    });

    [Fact]
    public void Listeners_of_a_route_do_not_each_visit_its_BackendTLSPolicies() =>
        AssertCostsAddUp(64, 1_000, (listeners, policies) => new JsonObject
        {
            ["Gateway"] = CreateGateway(Join(listeners, i => $"{{name: l{i}, port: {i + 1}, protocol: UDP}}")),
            ["UDPRoute"] = CreateObjects(
                30, "hostile", "{parentRefs: [{name: app-0}], rules: [{backendRefs: [{name: app-0, port: 80}]}]}"),
            ["BackendTLSPolicy"] = CreateObjects(policies, "hostile", """
                targetRefs: [{group: '', kind: Service, name: app-0}]
                validation: {hostname: a, wellKnownCACertificates: System}
                """),
        });

    private static string Join(int count, Func<int, string> createItem) =>
        string.Join(", ", Enumerable.Range(0, count).Select(createItem));

    private static JsonArray CreateGateway(string listeners) =>
        CreateObjects(1, "hostile", $"{{gatewayClassName: clarion, listeners: [{listeners}]}}");

    private static JsonArray CreateObjects(int count, string ns, string specYaml)
    {
        var spec = ExampleCluster.Parse(specYaml);
        var objects = Enumerable.Range(0, count).Select(i => new JsonObject
        {
            ["metadata"] = new JsonObject { ["namespace"] = ns, ["name"] = $"app-{i}" },
            ["spec"] = spec.DeepClone(),
        });
        return new JsonArray([.. objects]);
    }

    /// <summary>Compares a tenant that is large in two dimensions with two tenants that are large in one.</summary>
    private static void AssertCostsAddUp(int width, int height, Func<int, int, JsonNode> createTenant)
    {
        const double MaxRatio = 2;

        // A garbage collection can distort any single measurement.
        var ratio = double.MaxValue;
        for (var attempt = 0; attempt < 5 && ratio > MaxRatio; attempt++)
        {
            var together = Measure(createTenant(width, height));
            ratio = together / (Measure(createTenant(width, 1)) + Measure(createTenant(1, height)));
        }

        Assert.InRange(ratio, 0, MaxRatio);
    }

    private static double Measure(JsonNode tenant)
    {
        var cluster = new TenantCluster(tenant, NamespaceBudgets.Default);
        return Cost.Measure(() => Translator.Translate(cluster.Objects)).CpuSeconds;
    }
}
