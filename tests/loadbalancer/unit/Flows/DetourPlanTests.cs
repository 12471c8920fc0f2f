using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Flows.Detours;
using Clarion.Flows.Planning;
using Clarion.Inputs;
using Clarion.Inputs.Flows;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Flows;

/// <summary>Tests the detours of node a, in zone east, from the cached objects onward. Node c is dead.</summary>
public sealed class DetourPlanTests
{
    private const string Service = """
        {"metadata": {"name": "web", "namespace": "shop"},
         "spec": {"type": "LoadBalancer", "clusterIPs": ["10.96.0.1"], "ports": [{"name": "http", "port": 80}]},
         "status": {"loadBalancer": {"ingress": [{"ip": "192.0.2.1"}]}}}
        """;

    private const string Slice = """
        {"metadata": {"name": "web-1", "namespace": "shop", "labels": {"kubernetes.io/service-name": "web"}},
         "addressType": "IPv4", "ports": [{"name": "http", "port": 8080}],
         "endpoints": [{"nodeName": "a", "addresses": ["10.0.0.1"]}, {"nodeName": "b", "addresses": ["10.0.0.2"]},
                       {"nodeName": "c", "addresses": ["10.0.0.3"]}]}
        """;

    private const string BothPods = "192.0.2.1 Tcp 80: 10.0.0.1:8080 10.0.0.2:8080";
    private const string FirstPod = "192.0.2.1 Tcp 80: 10.0.0.1:8080";
    private const string SecondPod = "192.0.2.1 Tcp 80: 10.0.0.2:8080";

    private static readonly HashSet<NodeName> Dead = [new("c")];

    [Theory]
    [InlineData("spec.externalTrafficPolicy", "\"Cluster\"", BothPods)]
    [InlineData("spec.externalTrafficPolicy", "\"Local\"", "")]
    [InlineData("spec.sessionAffinity", "\"ClientIP\"", "")]
    [InlineData("spec.loadBalancerClass", "\"other\"", "")]
    [InlineData("spec.type", "\"NodePort\"", "")]
    [InlineData("spec.clusterIPs", """["fd96::1"]""", "")]
    [InlineData("spec.ports", """[{"name": "http", "port": 80, "protocol": "SCTP"}]""", "")]
    [InlineData("spec.ports", """[{"name": "http", "port": 80, "protocol": "UDP"}]""", "")]
    [InlineData("spec.ports", """[{"name": "other", "port": 80}]""", "")]
    [InlineData("metadata.annotations", """{"clarion-lb.dev/stable-flows": "true"}""", "")]
    [InlineData("metadata.labels", """{"service.kubernetes.io/service-proxy-name": ""}""", "")]
    [InlineData("status.loadBalancer.ingress", """[{"ip": "192.0.2.1", "ipMode": "VIP"}]""", BothPods)]
    [InlineData("status.loadBalancer.ingress", """[{"ip": "192.0.2.1", "ipMode": "Proxy"}]""", "")]
    [InlineData("status.loadBalancer.ingress", "[]", "")]
    public void Only_ports_that_kube_proxy_balances_over_all_nodes_get_a_detour(
        string path, string value, string expected) =>
        Assert.Equal(expected, Describe(CreatePlan([Edit(Service, path, value)], [Slice])));

    [Theory]
    [InlineData("endpoints.2.conditions", """{"ready": false}""", "")]
    [InlineData("endpoints.2.conditions", """{"ready": false, "serving": true, "terminating": true}""", "")]
    [InlineData("endpoints.0.conditions", """{"ready": false, "serving": true, "terminating": true}""", SecondPod)]
    [InlineData("endpoints.0.nodeName", "null", BothPods)]
    [InlineData("endpoints.0.addresses", """["fd00::1"]""", SecondPod)]
    [InlineData("endpoints.0.addresses", """["10.0.0.2", "10.0.0.9"]""", SecondPod)]
    [InlineData("endpoints", """[{"nodeName": "c", "addresses": ["10.0.0.3"]}]""", "")]
    [InlineData("ports", """[{"name": "http"}]""", "")]
    [InlineData("addressType", "\"FQDN\"", "")]
    [InlineData("metadata.namespace", "\"other\"", "")]
    public void Detour_needs_a_ready_endpoint_on_the_dead_node_and_uses_the_other_ready_ones(
        string path, string value, string expected) =>
        Assert.Equal(expected, Describe(CreatePlan([Service], [Edit(Slice, path, value)])));

    [Theory]
    [InlineData("forZones", "east west east", FirstPod)]
    [InlineData("forZones", "east east west", "")]
    [InlineData("forZones", "west west east", BothPods)]
    [InlineData("forZones", "east - east", BothPods)]
    [InlineData("forNodes", "a b c", "")]
    [InlineData("forNodes", "b a a", SecondPod)]
    public void Hints_select_the_endpoints_that_kube_proxy_uses_without_the_dead_node(
        string kind, string names, string expected)
    {
        var slice = Slice;
        foreach (var (index, name) in names.Split(' ').Index().Where(hint => hint.Item != "-"))
            slice = Edit(slice, $"endpoints.{index}.hints", $$"""{"{{kind}}": [{"name": "{{name}}"}]}""");

        Assert.Equal(expected, Describe(CreatePlan([Service], [slice])));
    }

    [Fact]
    public void Each_family_and_protocol_uses_its_own_endpoints()
    {
        const string Udp = """{"name": "dns", "protocol": "UDP", "port": 53}""";
        var service = Edit(Service, "spec.clusterIPs", """["10.96.0.1", "fd96::1"]""");
        service = Edit(service, "spec.ports", $$"""[{"name": "http", "port": 80}, {{Udp}}]""");
        service = Edit(service, "status.loadBalancer.ingress", """[{"ip": "2001:db8::1"}, {"ip": "192.0.2.1"}]""");
        var slice = Slice.Replace("10.0.0.", "fd00::", StringComparison.Ordinal);
        slice = Edit(Edit(slice, "addressType", "\"IPv6\""), "ports", $"[{Udp}]");

        var plan = CreatePlan([service], [slice, Slice]);

        Assert.Equal($"{BothPods}; 2001:db8::1 Udp 53: fd00::1:53 fd00::2:53", Describe(plan));
        Assert.Equal(Dead, plan.AvoidedNodes.ToHashSet());
    }

    [Theory]
    [InlineData(81, BothPods)]
    [InlineData(80, "")]
    public void Shared_IP_has_a_detour_only_for_ports_that_belong_to_one_Service(int otherPort, string expected)
    {
        var other = Edit(Edit(Service, "metadata.name", "\"other\""), "spec.ports", $$"""[{"port": {{otherPort}}}]""");

        Assert.Equal(expected, Describe(CreatePlan([Service, other], [Slice])));
    }

    [Theory]
    [InlineData("spec.loadBalancerSourceRanges", "[]", null)]
    [InlineData("spec.loadBalancerSourceRanges", """[" 10.1.2.3/16 ", "fd00::/8"]""", "10.1.0.0/16 fd00::/8")]
    [InlineData("spec.loadBalancerSourceRanges", """["010.0.0.0/8", "all"]""", "")]
    [InlineData("metadata.annotations", $$"""{"{{Api.Core.Service.SourceRangesAnnotation}}": "10.0.0.0/8"}""", null)]
    public void Source_ranges_come_from_the_field_and_invalid_ones_admit_no_client(
        string path, string value, string? expected)
    {
        var ranges = Assert.Single(CreatePlan([Edit(Service, path, value)], [Slice]).Ports).SourceRanges;

        Assert.Equal(expected, ranges is null ? null : string.Join(' ', ranges));
    }

    [Fact]
    public void Detour_follows_the_live_pods_until_kube_proxy_has_removed_the_dead_one()
    {
        var planner = new DetourPlanner(new NodeName("a"), Dead);
        string PlanAt(double seconds, params int[] pods)
        {
            var endpoints = pods.Select(pod =>
                new DetourEndpoint(new NodeName($"{"abc"[pod - 1]}"), IpAddress.ParseOrThrow($"10.0.0.{pod}"), 8080));
            DetourPort[] ports = [new(IpAddress.ParseOrThrow("192.0.2.1"), IpProtocol.Tcp, 80, [.. endpoints])];
            return Describe(planner.Plan(ports, zone: null, Instant.Zero + TimeSpan.FromSeconds(seconds)));
        }

        Assert.Equal("", PlanAt(0, 1, 2));
        Assert.Equal(BothPods, PlanAt(1, 1, 2, 3));
        Assert.Null(planner.NextDeadline);
        Assert.Equal(BothPods, PlanAt(40, 1, 2));
        Assert.Equal(SecondPod, PlanAt(42, 2));
        Assert.Equal(Instant.Zero + TimeSpan.FromSeconds(43), planner.NextDeadline);
        Assert.Equal("", PlanAt(43, 2));
        Assert.Null(planner.NextDeadline);
    }

    [Fact]
    public void Ports_beyond_the_rule_limit_are_left_to_kube_proxy()
    {
        var address = IpAddress.ParseOrThrow("192.0.2.1");
        DetourEndpoint[] endpoints = [new(null, address, 1), new(new NodeName("c"), address, 2)];
        var ports = Enumerable.Range(1, DetourPlan.MaxRules + 5)
            .Select(port => new DetourPort(address, IpProtocol.Tcp, (ushort)port, endpoints));

        var plan = new DetourPlanner(new NodeName("a"), Dead).Plan(ports, zone: null, Instant.Zero);

        Assert.Equal((DetourPlan.MaxRules, 5), (plan.Ports.Count, plan.OmittedPorts));
    }

    private static DetourPlan CreatePlan(string[] services, string[] slices)
    {
        var compactor = new ObjectCompactor { KeepsPodAddresses = true };
        var ports = DetourServices.Read(
            services.Select(json => compactor.Compact(JsonSerializer.Deserialize(json, Kinds.Service.Json)!)),
            slices.Select(json => compactor.Compact(JsonSerializer.Deserialize(json, Kinds.EndpointSlice.Json)!)),
            loadBalancerClass: "");
        return new DetourPlanner(new NodeName("a"), Dead).Plan(ports, "east", Instant.Zero);
    }

    private static string Describe(DetourPlan plan) => string.Join("; ", plan.Ports.Select(port =>
        $"{port.Address} {port.Protocol} {port.Port}: "
        + string.Join(' ', port.Endpoints.Select(endpoint => $"{endpoint.Address}:{endpoint.Port}"))));

    /// <summary>Sets the property at a path of names and indexes, separated by dots.</summary>
    private static string Edit(string json, string path, string value)
    {
        var root = JsonNode.Parse(json)!;
        var steps = path.Split('.');
        var parent = steps[..^1].Aggregate(
            root, (node, step) => int.TryParse(step, out var index) ? node[index]! : node[step]!);
        parent[steps[^1]] = JsonNode.Parse(value);
        return root.ToJsonString();
    }
}
