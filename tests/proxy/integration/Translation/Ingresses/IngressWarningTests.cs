using Clarion.Routing.Snapshots;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests that Ingresses and their classes report settings that do not take full effect.</summary>
public sealed class IngressWarningTests : AnnotationTest
{
    private const string Private = "allowlist-source-range=192.0.2.1";

    [Theory]
    [InlineData("UnsupportedValue", "counts as \"true\"", "use-regex=yes", Private)]
    [InlineData("SettingIgnored", "use-regex", "use-regex=yes")]
    [InlineData("UnsupportedValue", "counts as a canary", "canary=yes")]
    [InlineData("UnsupportedValue", "still regular expressions", "rewrite-target=/$uri")]
    [InlineData("SettingIgnored", "rewrite-target", "rewrite-target=")]
    public void Invalid_annotation_is_reported_as_ignored_only_if_it_has_no_effect(
        string reason, string text, params string[] annotations)
    {
        PutSite(annotations);

        var problem = Cluster.GetProblems("a/site")[0];

        Assert.StartsWith($"{reason}:", problem, StringComparison.Ordinal);
        Assert.Contains(text, problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Ingresses_are_warned_while_their_namespace_has_too_many_health_checks()
    {
        const string Check = "upstream: {healthCheck: {path: /health}}";
        var indexes = Enumerable.Range(0, HealthCheckTarget.MaxPerNamespace).ToList();
        indexes.ForEach(index => Cluster.PutService($"a/s{index}", 8080));
        Cluster.PutPolicy("a/site", "site", Check);
        Cluster.PutPolicy("b/site", "site", Check);
        Cluster.PutIngress(
            "a/site", $"rules: [{Rule("shop.example", [.. indexes.Select(index => $"Prefix /p{index} s{index}")])}]");
        Put("a/unchecked", "Prefix /unchecked web");
        Put("b/site", "Prefix /b web");
        Assert.Empty(Cluster.GetProblems("a/site"));

        Put("a/canary", "Prefix /p0 api", "canary=true", "canary-weight=50");

        AssertProblem("a/site", "health checks may not run");
        Assert.Equal(["a/site"], Cluster.TranslateFromScratch().Ingresses.WithProblems.Keys.Select(key => $"{key}"));

        Delete(Cluster.Informers.Ingress.Ingresses, "a/canary");

        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Fact]
    public void Ingress_is_warned_only_while_it_serves_a_checked_backend()
    {
        var paths = Enumerable.Range(0, HealthCheckTarget.MaxPerNamespace + 1).Select(index => $"s{index}").ToList();
        paths.ForEach(name => Cluster.PutService($"a/{name}", 8080));
        Cluster.PutPolicy("a/many", "many", "upstream: {healthCheck: {}}");
        Cluster.PutPolicy("a/fallback", "fallback", "upstream: {healthCheck: {}}");
        Cluster.PutIngress("a/many", $"rules: [{Rule("many", [.. paths.Select(name => $"Prefix /{name} {name}")])}]");
        Cluster.PutIngress("a/fallback", $"defaultBackend: {Backend("web")}, rules: [{Rule("x", "Prefix / none")}]");
        AssertProblem("a/fallback", "health checks may not run");

        Cluster.PutIngress("b/catch-all", $"defaultBackend: {Backend("web")}");

        var problem = Assert.Single(Cluster.GetProblems("a/fallback"));
        Assert.StartsWith("BackendNotFound", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Health_check_of_the_class_counts_for_each_Ingress_of_a_namespace()
    {
        Cluster.PutPolicy("edge/defaults", null, "upstream: {healthCheck: {path: /health}}");
        Cluster.PutClass(
            "clarion", "ingressclass.kubernetes.io/is-default-class: 'true'",
            "controller: clarion-lb.dev/ingress, parameters: "
                + "{apiGroup: clarion-lb.dev, kind: TrafficPolicy, scope: Namespace, namespace: edge, name: defaults}");
        for (var i = 0; i < HealthCheckTarget.MaxPerNamespace; i++)
        {
            Cluster.PutService($"a/s{i}", 8080);
            Cluster.PutIngress($"a/s{i}", $"rules: [{Rule($"h{i}", $"Prefix / s{i}")}]");
        }

        Assert.Empty(Cluster.Translate().Ingresses.WithProblems);

        PutSite();

        Assert.Equal(HealthCheckTarget.MaxPerNamespace + 1, Cluster.Translate().Ingresses.WithProblems.Count);
    }

    [Theory]
    [InlineData(null, "a/new", true)]
    [InlineData("a/trial", "a/new", true)]
    [InlineData("a/trial", null, false)]
    [InlineData("a/trial", "a/trial", false)]
    [InlineData(null, null, false)]
    public void Service_of_a_class_with_another_loadBalancerClass_is_reported(
        string? existing, string? wanted, bool isReported)
    {
        var service = Cluster.Translate().Ingresses.Classes["clarion"].Service.BuildService(existing);
        Cluster.Put(Cluster.Informers.Services, service);

        var result = Cluster.TranslateFromScratch(wanted);

        var problems = result.Ingresses.Classes["clarion"].Problems;
        Assert.Equal(isReported ? 1 : 0, problems.Count);
        Assert.All(problems, problem => Assert.Matches("loadBalancerClass.*Delete the Service", problem.ToString()));
    }
}
