using System.Text.Json.Nodes;
using Clarion.CommandLine;
using static Clarion.Tests.Integration.Commands.Migrate.ClassScenarios;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests the verdict "stops working", and the objects that prevent those outages.</summary>
public sealed class MigrateOutageTests
{
    private const string Edge = "{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: edge}}}";
    private const string ByLabel = "{namespaceSelector: {matchLabels: {zone: dmz}}}";

    private const string Backend = """
        {apiVersion: v1, kind: Service, metadata: {name: ssh, namespace: git},
         spec: {selector: {app: git}, ports: [{port: 22, targetPort: 2222}, {name: dns, port: 53, protocol: UDP}]}}
        """;

    [Theory]
    [InlineData($"ingress: [{{from: [{Edge}], ports: [{{port: 3000}}]}}]", true)]
    [InlineData($"ingress: [{{from: [{ByLabel}]}}]", true)]
    [InlineData("ingress: [{from: [{namespaceSelector: {}, podSelector: {matchLabels: {app: front}}}]}]", true)]
    [InlineData($"egress: [{{to: [{Edge}], ports: [{{port: 443}}]}}]", true)]
    [InlineData("egress: [{to: [{namespaceSelector: {}}], ports: [{port: https}]}]", true)]
    [InlineData($"egress: [{{to: [{Edge}], ports: [{{port: 53}}]}}]", false)]
    [InlineData($"egress: [{{to: [{Edge}]}}], policyTypes: [Ingress]", false)]
    [InlineData("ingress: [{from: [{namespaceSelector: {}}]}]", false)]
    [InlineData("ingress: [{from: [{podSelector: {matchLabels: {app: front}}}]}]", false)]
    public async Task Policy_for_only_the_old_proxy_is_an_outage_until_the_plan_is_applied(string rules, bool isOutage)
    {
        await using var api = await StartClusterAsync();
        api.RemoveCrds("crd.projectcalico.org").Add(CreatePolicy(rules))
            .Add("{kind: Namespace, metadata: {name: edge, labels: {zone: dmz}}}");

        var run = await RecordedCli.RunAsync(api, "migrate -o json");

        Assert.Equal(isOutage ? ExitCode.RequestsBroken : ExitCode.Success, run.ExitCode);
        var added = GetOutput(run.Output, "NetworkPolicy").ToList();
        Assert.Equal(isOutage ? 1 : 0, added.Count);
        added.ForEach(policy => api.Add(policy.ToJsonString()));
        Assert.Equal(ExitCode.Success, (await RecordedCli.RunAsync(api, "migrate")).ExitCode);
    }

    [Fact]
    public async Task Imitated_proxy_does_not_add_a_policy()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        AddController(api, "edge", "tokenreviews");
        api.RemoveCrds("crd.projectcalico.org").Add(CreatePolicy($"ingress: [{{from: [{Edge}]}}]"));
        var run = await RecordedCli.RunAsync(api, "migrate -o json");
        Assert.Equal(ExitCode.RequestsBroken, run.ExitCode);
        Assert.Empty(GetOutput(run.Output, "NetworkPolicy"));
    }

    [Theory]
    [InlineData(22, "22=git/ssh:22")]
    [InlineData(23, null)]
    public async Task Port_is_published_only_if_the_old_Service_has_it(int published, string? ports)
    {
        await using var api = await StartClusterAsync();
        api.Add(Backend).Add("{kind: ConfigMap, metadata: {name: ports, namespace: edge}, data: {'22': 'git/ssh:22'}}")
            .Modify("Service", "front", item => item["spec"]!["ports"]!.AsArray().Add(
                new JsonObject { ["port"] = published }));
        var run = await RecordedCli.RunAsync(api, "migrate -o json");
        Assert.Equal(ports is null ? ExitCode.RequestsBroken : ExitCode.Success, run.ExitCode);
        Assert.Equal(ports, FindAnnotation(Assert.Single(GetClasses(run.Output)), "ports"));
    }

    [Theory]
    [InlineData("front.edge.svc.cluster.local", ExitCode.Success)]
    [InlineData("second.edge.svc.cluster.local", ExitCode.RequestsBroken)]
    [InlineData("second.edge:443", ExitCode.RequestsBroken)]
    [InlineData("second", ExitCode.RequestsBroken)]
    [InlineData("second.edge.example.com", ExitCode.Success)]
    [InlineData("my-second.edge.svc", ExitCode.Success)]
    public async Task Tunnel_stops_working_only_if_its_Service_is_not_kept(string host, int exitCode)
    {
        await using var api = await StartClusterAsync();
        api.Add("{kind: Service, metadata: {name: second, namespace: edge}, spec: {selector: {app: front}}}");
        Assert.Equal(exitCode, (await RecordedCli.RunAsync(api.Add(CreateTunnel(host)), "migrate")).ExitCode);
    }

    [Fact]
    public async Task Other_port_of_a_kept_Service_stops_working()
    {
        await using var api = await StartClusterAsync();
        api.Modify("Service", "front", item => item["spec"]!["ports"]![0]!["port"] = 10254);
        var run = await RecordedCli.RunAsync(api, "migrate -o json");
        Assert.Contains("Port 10254", GetLosses(run.Output, "stopsWorking"));
    }

    private static string CreateTunnel(string host) => $$"""
        {apiVersion: v1, kind: ConfigMap, metadata: {name: tunnel, namespace: edge},
         data: {config.yaml: 'ingress: [{service: "https://{{host}}"}]'} }
        """;

    private static string CreatePolicy(string rules) => $$"""
        {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: a, namespace: shop},
         spec: {podSelector: {matchLabels: {app: web} }, {{rules}} } }
        """;
}
