using Clarion.Tests.Integration.Conformance.Wire;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Services;

public abstract class ServiceTests(ServerFixture server) : ConformanceTest(server)
{
    private const string LoadBalancerSpec = """{"type":"LoadBalancer","ports":[{"port":80}]}""";

    /// <summary>
    /// Adds a test that only the embedded API server runs, because older versions of kube-apiserver do not send the
    /// deprecation warning.
    /// </summary>
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture server) : ServiceTests(server)
    {
        [Fact]
        public async Task Service_with_externalIPs_is_accepted_with_a_deprecation_warning()
        {
            var response = await CreateServiceAsync("s", """{"externalIPs":["192.0.2.1"],"ports":[{"port":80}]}""");
            Assert.Contains("spec.externalIPs is deprecated", response.GetHeader("Warning"), StringComparison.Ordinal);
        }
    }

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture server) : ServiceTests(server);

    [Fact]
    public async Task LoadBalancer_Service_gets_defaults_a_cluster_IP_and_a_node_port()
    {
        var response = await CreateServiceAsync("s", LoadBalancerSpec);
        Assert.Equal($$"""["{{response.GetText("spec", "clusterIP")}}"]""", response.GetText("spec", "clusterIPs"));
        Assert.Matches(@"^10\.\d+\.\d+\.\d+$", response.GetText("spec", "clusterIP"));
        var port = response.Body["spec"]!["ports"]![0];
        Assert.Equal(("80", "80", "TCP"), (port.GetText("port"), port.GetText("targetPort"), port.GetText("protocol")));
        Assert.InRange(int.Parse(port.GetText("nodePort")!, null), 30_000, 32_767);
        Assert.Equal(
            ("SingleStack", """["IPv4"]"""),
            (response.GetText("spec", "ipFamilyPolicy"), response.GetText("spec", "ipFamilies")));
        Assert.Equal(
            ("Cluster", "Cluster"),
            (response.GetText("spec", "externalTrafficPolicy"), response.GetText("spec", "internalTrafficPolicy")));
        Assert.Equal(
            ("None", "true"),
            (response.GetText("spec", "sessionAffinity"), response.GetText("spec", "allocateLoadBalancerNodePorts")));
        Assert.Equal("""{"loadBalancer":{}}""", response.GetText("status"));
    }

    [Fact]
    public async Task ClusterIP_Service_gets_no_load_balancer_defaults()
    {
        var response = await CreateServiceAsync("s", """{"ports":[{"port":80}]}""");
        Assert.Equal("ClusterIP", response.GetText("spec", "type"));
        Assert.Equal("""[{"port":80,"protocol":"TCP","targetPort":80}]""", response.GetText("spec", "ports"));
        Assert.Null(response.GetText("spec", "externalTrafficPolicy"));
        Assert.Null(response.GetText("spec", "allocateLoadBalancerNodePorts"));
    }

    [Fact]
    public async Task Node_ports_are_not_allocated_when_allocateLoadBalancerNodePorts_is_false()
    {
        var response = await CreateServiceAsync(
            "s", """{"type":"LoadBalancer","allocateLoadBalancerNodePorts":false,"ports":[{"port":80}]}""");
        Assert.Null(response.GetText("spec", "ports", "0", "nodePort"));
    }

    [Fact]
    public async Task Local_externalTrafficPolicy_allocates_a_health_check_node_port()
    {
        var response = await CreateServiceAsync(
            "s", """{"type":"LoadBalancer","externalTrafficPolicy":"Local","ports":[{"port":80}]}""");
        Assert.InRange(int.Parse(response.GetText("spec", "healthCheckNodePort")!, null), 30_000, 32_767);
    }

    [Fact]
    public async Task Dual_stack_Service_gets_cluster_IPs_in_the_requested_family_order()
    {
        var dualStack = await CreateServiceAsync("a", """{"ipFamilyPolicy":"PreferDualStack","ports":[{"port":80}]}""");
        Assert.Equal("""["IPv4","IPv6"]""", dualStack.GetText("spec", "ipFamilies"));
        Assert.Contains(':', dualStack.GetText("spec", "clusterIPs", "1")!);
        var ipv6First = await CreateServiceAsync(
            "b", """{"ipFamilyPolicy":"RequireDualStack","ipFamilies":["IPv6","IPv4"],"ports":[{"port":80}]}""");
        Assert.Contains(':', ipv6First.GetText("spec", "clusterIP")!);
        Assert.DoesNotContain(':', ipv6First.GetText("spec", "clusterIPs", "1")!);
        await CreateServiceAsync("c", """{"ports":[{"port":80}]}""");
        var upgraded = await Api.PatchAsync(
            $"{Services}/c", RawApi.MergePatch, """{"spec":{"ipFamilyPolicy":"RequireDualStack"}}""");
        Assert.Contains(':', upgraded.AssertStatus(200).GetText("spec", "clusterIPs", "1")!);
    }

    [Fact]
    public async Task Headless_and_ExternalName_Services_get_no_cluster_IP()
    {
        var headless = await CreateServiceAsync(
            "a", """{"clusterIP":"None","selector":{"a":"b"},"ports":[{"port":80}]}""");
        Assert.Equal("""["None"]""", headless.GetText("spec", "clusterIPs"));
        Assert.Equal("SingleStack", headless.GetText("spec", "ipFamilyPolicy"));
        var externalName = await CreateServiceAsync("b", """{"type":"ExternalName","externalName":"example.org"}""");
        Assert.Null(externalName.GetText("spec", "clusterIP"));
        Assert.Null(externalName.GetText("spec", "ipFamilies"));
        Assert.Null(externalName.GetText("spec", "internalTrafficPolicy"));
    }

    [Fact]
    public async Task ClientIP_session_affinity_gets_the_default_timeout()
    {
        var response = await CreateServiceAsync("s", """{"sessionAffinity":"ClientIP","ports":[{"port":80}]}""");
        Assert.Equal("""{"clientIP":{"timeoutSeconds":10800}}""", response.GetText("spec", "sessionAffinityConfig"));
    }

    [Theory]
    [InlineData("""{"type":"LoadBalancer"}""", "spec.ports: Required value")]
    [InlineData("""{"ports":[{"port":70000}]}""",
        "spec.ports[0].port: Invalid value: 70000: must be between 1 and 65535, inclusive")]
    [InlineData("""{"ports":[{"port":80},{"port":81}]}""", "spec.ports[0].name: Required value")]
    [InlineData("""{"type":"Foo","ports":[{"port":80}]}""",
        "spec.type: Unsupported value: \"Foo\": supported values: \"ClusterIP\", \"ExternalName\", "
        + "\"LoadBalancer\", \"NodePort\"")]
    [InlineData("""{"externalTrafficPolicy":"Local","ports":[{"port":80}]}""",
        "spec.externalTrafficPolicy: Invalid value: \"Local\": may only be set for externally-accessible services")]
    [InlineData("""{"loadBalancerClass":"a/b","ports":[{"port":80}]}""",
        "spec.loadBalancerClass: Forbidden: may only be used when `type` is 'LoadBalancer'")]
    [InlineData("""{"type":"NodePort","ports":[{"port":80,"nodePort":100}]}""",
        "spec.ports[0].nodePort: Invalid value: 100: provided port is not in the valid range. "
        + "The range of valid ports is 30000-32767")]
    [InlineData("""{"clusterIP":"192.0.2.1","ports":[{"port":80}]}""",
        "spec.clusterIPs: Invalid value: [\"192.0.2.1\"]: failed to allocate IP 192.0.2.1: ")]
    public async Task Invalid_Service_is_rejected_with_the_field_path(string spec, string message)
    {
        var response = (await Api.PostAsync(Services, $$$"""{"metadata":{"name":"s"},"spec":{{{spec}}}}"""))
            .AssertFailure(422, "Invalid");
        Assert.Contains(
            ValidationMessage.RemoveValue(message), ValidationMessage.RemoveValue(response.GetText("message")),
            StringComparison.Ordinal);
        Assert.StartsWith("Service \"s\" is invalid: ", response.GetText("message"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Cluster_IP_and_node_port_are_reserved_until_the_Service_is_deleted()
    {
        var first = await CreateServiceAsync("a", """{"type":"NodePort","ports":[{"port":80}]}""");
        var conflictingSpec = $$$"""
            {"type":"NodePort","clusterIP":"{{{first.GetText("spec", "clusterIP")}}}",
             "ports":[{"port":80,"nodePort":{{{first.GetText("spec", "ports", "0", "nodePort")}}}}]}
            """;
        var response = (await Api.PostAsync(Services, $$$"""{"metadata":{"name":"b"},"spec":{{{conflictingSpec}}}}"""))
            .AssertFailure(422, "Invalid");
        Assert.Contains("provided IP is already allocated", response.GetText("message"), StringComparison.Ordinal);
        var serviceWithSameNodePort = $$$"""
            {"metadata":{"name":"b"},"spec":{"type":"NodePort",
             "ports":[{"port":80,"nodePort":{{{first.GetText("spec", "ports", "0", "nodePort")}}}}]}}
            """;
        response = (await Api.PostAsync(Services, serviceWithSameNodePort)).AssertFailure(422, "Invalid");
        Assert.Contains("provided port is already allocated", response.GetText("message"), StringComparison.Ordinal);
        (await Api.DeleteAsync($"{Services}/a")).AssertStatus(200);
        await CreateServiceAsync("b", conflictingSpec);
    }

    [Fact]
    public async Task Cluster_IP_is_immutable()
    {
        await CreateServiceAsync("s", LoadBalancerSpec);
        var response = (await Api.PatchAsync(
            $"{Services}/s", RawApi.MergePatch, """{"spec":{"clusterIP":"10.0.0.99","clusterIPs":["10.0.0.99"]}}"""))
            .AssertFailure(422, "Invalid");
        Assert.Contains("may not change once set", response.GetText("message"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Changing_the_type_to_ClusterIP_clears_the_load_balancer_fields()
    {
        await CreateServiceAsync("s", LoadBalancerSpec);
        (await Api.PatchAsync(
            $"{Services}/s/status", RawApi.MergePatch,
            """{"status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.1"}]}}}"""))
            .AssertStatus(200);
        var response = (await Api.PatchAsync($"{Services}/s", RawApi.MergePatch, """{"spec":{"type":"ClusterIP"}}"""))
            .AssertStatus(200);
        Assert.Equal("""{"loadBalancer":{}}""", response.GetText("status"));
        Assert.Null(response.GetText("spec", "ports", "0", "nodePort"));
        Assert.Null(response.GetText("spec", "externalTrafficPolicy"));
        Assert.Null(response.GetText("spec", "allocateLoadBalancerNodePorts"));
    }

    [Fact]
    public async Task Strategic_merge_patch_merges_ports_by_port_number()
    {
        await CreateServiceAsync("s", """{"ports":[{"name":"a","port":80}]}""");
        var added = await Api.PatchAsync(
            $"{Services}/s", RawApi.StrategicMergePatch, """{"spec":{"ports":[{"port":81,"name":"b"}]}}""");
        Assert.Equal(
            ["b 81", "a 80"],
            added.AssertStatus(200).Body["spec"]!["ports"]!.AsArray().Select(
                port => $"{port.GetText("name")} {port.GetText("port")}"));
        var ordered = await Api.PatchAsync($"{Services}/s", RawApi.StrategicMergePatch, """
            {"spec":{"$setElementOrder/ports":[{"port":80},{"port":82}],
                     "ports":[{"port":82,"name":"c"},{"port":81,"$patch":"delete"}]}}
            """);
        Assert.Equal(
            ["a 80", "c 82"],
            ordered.AssertStatus(200).Body["spec"]!["ports"]!.AsArray().Select(
                port => $"{port.GetText("name")} {port.GetText("port")}"));
        var replaced = await Api.PatchAsync(
            $"{Services}/s", RawApi.StrategicMergePatch, """{"spec":{"ports":[{"$patch":"replace"},{"port":90}]}}""");
        Assert.Equal(
            ["90"], replaced.AssertStatus(200).Body["spec"]!["ports"]!.AsArray().Select(port => port.GetText("port")));
    }

    [Fact]
    public async Task Strategic_merge_patch_merges_finalizers_as_a_set()
    {
        (await Api.PostAsync(
            Services,
            """{"metadata":{"name":"s","finalizers":["a.io/x","a.io/y"]},"spec":{"ports":[{"port":80}]}}"""))
                .AssertStatus(201);
        var added = await Api.PatchAsync(
            $"{Services}/s", RawApi.StrategicMergePatch, """{"metadata":{"finalizers":["a.io/z"]}}""");
        Assert.Equal("""["a.io/z","a.io/x","a.io/y"]""", added.AssertStatus(200).GetText("metadata", "finalizers"));
        var removed = await Api.PatchAsync($"{Services}/s", RawApi.StrategicMergePatch, """
            {"metadata":{"$deleteFromPrimitiveList/finalizers":["a.io/x","a.io/z"]}}
            """);
        Assert.Equal("""["a.io/y"]""", removed.AssertStatus(200).GetText("metadata", "finalizers"));
    }
}
