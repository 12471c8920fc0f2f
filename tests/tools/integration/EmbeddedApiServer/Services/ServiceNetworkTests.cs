using System.Net;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.EmbeddedApiServer.Services;
using Clarion.Schemas;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Services;

public sealed class ServiceNetworkTests
{
    private readonly ServiceNetworkAllocator allocator = new(ServiceCidrs.Default, new Random(1));

    [Theory]
    [InlineData("{}", "SingleStack", """["IPv4"]""", "10.96.")]
    [InlineData("""{"ipFamilies":["IPv6"]}""", "SingleStack", """["IPv6"]""", "fd96::")]
    [InlineData("""{"ipFamilyPolicy":"PreferDualStack"}""", "PreferDualStack", """["IPv4","IPv6"]""", "10.96.,fd96::")]
    [InlineData(
        """{"ipFamilyPolicy":"RequireDualStack","ipFamilies":["IPv6"]}""", "RequireDualStack", """["IPv6","IPv4"]""",
        "fd96::,10.96.")]
    [InlineData("""{"clusterIP":"fd96::6"}""", "SingleStack", """["IPv6"]""", "fd96::6")]
    [InlineData("""{"clusterIP":"None","selector":{"a":"b"}}""", "SingleStack", """["IPv4"]""", "None")]
    [InlineData("""{"clusterIP":"None"}""", "RequireDualStack", """["IPv4","IPv6"]""", "None")]
    public void Service_gets_the_requested_IP_families_and_cluster_IPs(
        string spec, string policy, string families, string prefixes)
    {
        var service = CreateService(spec)["spec"]!;
        Assert.Equal((policy, families), ((string?)service["ipFamilyPolicy"], service["ipFamilies"]!.ToJsonString()));
        var addresses = service["clusterIPs"]!.AsArray().Select(address => (string)address!).ToList();
        Assert.Equal((string?)service["clusterIP"], addresses[0]);
        Assert.All(prefixes.Split(',').Zip(addresses), pair => Assert.StartsWith(pair.First, pair.Second));
        Assert.Equal(prefixes.Split(',').Length, addresses.Count);
    }

    [Theory]
    [InlineData(
        """{"clusterIP":"192.168.0.1"}""",
        "spec.clusterIPs: Invalid value: [\"192.168.0.1\"]: failed to allocate IP 192.168.0.1: the provided network "
        + "does not match the current range")]
    [InlineData(
        """{"clusterIP":"10.96.0.77"}""",
        "spec.clusterIPs: Invalid value: [\"10.96.0.77\"]: failed to allocate IP 10.96.0.77: "
        + "provided IP is already allocated")]
    [InlineData(
        """{"ipFamilies":["IPv4","IPv6"]}""",
        "spec.ipFamilyPolicy: Invalid value: \"SingleStack\": must be 'RequireDualStack' or 'PreferDualStack' when "
        + "multiple IP families are specified")]
    [InlineData(
        """{"type":"NodePort","ports":[{"port":80,"nodePort":100}]}""",
        "spec.ports[0].nodePort: Invalid value: 100: provided port is not in the valid range. The range of valid "
        + "ports is 30000-32767")]
    [InlineData(
        """{"type":"NodePort","ports":[{"port":80,"nodePort":30100}]}""",
        "spec.ports[0].nodePort: Invalid value: 30100: provided port is already allocated")]
    [InlineData(
        """
        {"type":"NodePort","ports":[{"port":80,"name":"a","nodePort":30001},{"port":81,"name":"b","nodePort":30001}]}
        """,
        "spec.ports[1].nodePort: Invalid value: 30001: provided port is already allocated")]
    [InlineData(
        """{"type":"LoadBalancer","externalTrafficPolicy":"Local","healthCheckNodePort":5}""",
        "spec.healthCheckNodePort: Invalid value: 5: provided port is not in the valid range. The range of valid "
        + "ports is 30000-32767")]
    public void Failed_allocation_reports_the_cause_and_reserves_nothing(string spec, string cause)
    {
        CreateService("""{"type":"NodePort","clusterIP":"10.96.0.77","ports":[{"port":80,"nodePort":30100}]}""");
        var assignment = allocator.Allocate(AdmitCreate(spec), null);
        Assert.Equal([cause], assignment.Failure!.Causes.Select(actualCause => actualCause.ToString()));
        Assert.Empty(assignment.Allocated);
    }

    [Fact]
    public void Node_ports_are_allocated_when_the_type_needs_them_unless_disabled()
    {
        Assert.InRange((int)CreateService("""{"type":"NodePort"}""")["spec"]!["ports"]![0]!["nodePort"]!, 30000, 32767);
        Assert.InRange(
            (int)CreateService("""{"type":"LoadBalancer"}""")["spec"]!["ports"]![0]!["nodePort"]!, 30000, 32767);
        Assert.Null(CreateService("{}")["spec"]!["ports"]![0]!["nodePort"]);
        Assert.Null(CreateService(
            """{"type":"LoadBalancer","allocateLoadBalancerNodePorts":false}""")["spec"]!["ports"]![0]!["nodePort"]);
    }

    [Fact]
    public void TCP_and_UDP_on_the_same_port_share_a_node_port()
    {
        var ports = CreateService("""
            {"type":"NodePort","ports":[{"port":53,"name":"a"},{"port":53,"name":"b","protocol":"UDP"}]}
            """)["spec"]!["ports"]!;
        Assert.Equal((int)ports[0]!["nodePort"]!, (int)ports[1]!["nodePort"]!);
    }

    [Fact]
    public void Local_externalTrafficPolicy_allocates_a_health_check_node_port() => Assert.InRange(
        (int)CreateService(
            """{"type":"LoadBalancer","externalTrafficPolicy":"Local"}""")["spec"]!["healthCheckNodePort"]!,
        30000, 32767);

    [Fact]
    public void Rollback_releases_the_cluster_IP_and_node_port()
    {
        const string spec = """{"type":"NodePort","clusterIP":"10.96.0.5","ports":[{"port":80,"nodePort":30005}]}""";
        allocator.Allocate(AdmitCreate(spec), null).Rollback();
        CreateService(spec);
    }

    [Fact]
    public void Deleting_a_Service_releases_its_cluster_IP_and_node_port()
    {
        const string spec = """{"type":"NodePort","clusterIP":"10.96.0.5","ports":[{"port":80,"nodePort":30005}]}""";
        allocator.Release(CreateService(spec));
        CreateService(spec);
    }

    [Fact]
    public void Changing_the_type_releases_node_ports_only_on_commit()
    {
        const string spec = """{"type":"NodePort","ports":[{"port":80,"nodePort":30005}]}""";
        var stored = CreateService(spec);
        var updated = AdmitUpdate(stored, """{"type":"ClusterIP"}""");
        var assignment = allocator.Allocate(updated, stored);
        Assert.Null(assignment.Failure);
        Assert.Null(updated["spec"]!["ports"]![0]!["nodePort"]);
        Assert.NotNull(allocator.Allocate(AdmitCreate(spec), null).Failure);
        assignment.Commit();
        CreateService(spec);
    }

    [Fact]
    public void Changing_ipFamilyPolicy_adds_and_removes_the_second_cluster_IP()
    {
        var stored = CreateService("{}");
        var dualStack = AdmitUpdate(stored, """{"ipFamilyPolicy":"RequireDualStack"}""");
        allocator.Allocate(dualStack, stored).Commit();
        Assert.Equal(2, dualStack["spec"]!["clusterIPs"]!.AsArray().Count);
        Assert.Equal((string?)stored["spec"]!["clusterIP"], (string?)dualStack["spec"]!["clusterIP"]);
        var singleStack = AdmitUpdate(dualStack, """{"ipFamilyPolicy":"SingleStack"}""");
        var assignment = allocator.Allocate(singleStack, dualStack);
        Assert.Null(assignment.Failure);
        Assert.Equal("""["IPv4"]""", singleStack["spec"]!["ipFamilies"]!.ToJsonString());
        Assert.Single(singleStack["spec"]!["clusterIPs"]!.AsArray());
        Assert.Single(assignment.PendingReleases);
    }

    [Fact]
    public void Allocation_fails_when_the_range_is_full_or_not_dual_stack()
    {
        var smallAllocator = new ServiceNetworkAllocator(
            new ServiceCidrs(IPNetwork.Parse("10.0.0.0/30"), null), new Random(1));
        Assert.Null(smallAllocator.Allocate(AdmitCreate("{}"), null).Failure);
        Assert.Null(smallAllocator.Allocate(AdmitCreate("{}"), null).Failure);
        Assert.Contains(
            "range is full", smallAllocator.Allocate(AdmitCreate("{}"), null).Failure!.Message,
            StringComparison.Ordinal);
        Assert.Contains(
            "not configured for dual-stack",
            smallAllocator.Allocate(AdmitCreate("""{"ipFamilyPolicy":"RequireDualStack"}"""), null).Failure!.Message,
            StringComparison.Ordinal);
    }

    private JsonObject CreateService(string spec)
    {
        var service = AdmitCreate(spec);
        var assignment = allocator.Allocate(service, null);
        Assert.Null(assignment.Failure);
        assignment.Commit();
        return service;
    }

    private static JsonObject AdmitCreate(string spec)
    {
        var service = new JsonObject
        {
            ["metadata"] = new JsonObject { ["name"] = "s" },
            ["spec"] = JsonNode.Parse(spec),
        };
        service.GetOrAddObject("spec").TryAdd("ports", new JsonArray(new JsonObject { ["port"] = 80 }));
        var result = ObjectAdmission.Create(CoreKinds.Service, service);
        Assert.Null(result.Failure);
        return result.Object!;
    }

    private static JsonObject AdmitUpdate(JsonObject stored, string changes)
    {
        var updated = stored.DeepClone().AsObject();
        foreach (var (name, value) in JsonNode.Parse(changes)!.AsObject())
            updated.GetOrAddObject("spec")[name] = value?.DeepClone();
        var result = ObjectAdmission.Update(CoreKinds.Service, stored, updated, WriteScope.Main);
        Assert.Null(result.Failure);
        return result.Object!;
    }
}
