using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Reports;
using Clarion.Api.Vocabulary;
using Clarion.Health;
using Clarion.Model.Services;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Health;

public sealed class AddressRuleTests
{
    private readonly TestCluster cluster = new("n1");

    [Theory]
    [InlineData("k3s", "192.0.2.11", "Start K3s with --disable=servicelb.")]
    [InlineData("other-lb", "192.0.2.11", "Another controller (field manager \"other-lb\")")]
    [InlineData("other-lb", "192.0.2.1", "Another controller (field manager \"other-lb\")")]
    [InlineData("other-lb", "198.51.100.11", "Another controller (field manager \"other-lb\")")]
    [InlineData("velero", "192.0.2.100", null)]
    [InlineData("clarion-controller", "192.0.2.101", null)]
    public void Other_controller_is_named_if_it_replaced_the_recorded_IP(string manager, string ip, string? expected)
    {
        var service = cluster.AddService("web", ip, "n1").Services["web"];
        var annotations =
            new Dictionary<string, string> { [Annotations.AddressRecord] = "service=default/web ips=192.0.2.100" };
        cluster.Services["web"] =
            service with { Metadata = service.Metadata with { IngressManager = manager, Annotations = annotations } };

        if (expected is null)
            Assert.Null(Find("StatusWriterConflict"));
        else
            Assert.Contains(expected, Assert.Single(GetFindings()).Format(), StringComparison.Ordinal);
    }

    [Fact]
    public void Services_to_which_another_controller_gave_the_same_IP_have_no_sharing_conflict()
    {
        foreach (var name in new[] { "api", "web" })
        {
            cluster.AddService(name, "192.0.2.11", "n1")
                .Annotate(name, Annotations.AddressRecord, $"service=default/{name} ips=192.0.2.100")
                .ChangeService(name, item => item with { Metadata = item.Metadata with { IngressManager = "k3s" } });
        }

        Assert.Null(Find("DuplicateAllocation"));
    }

    [Fact]
    public void Status_conflict_is_reported_while_the_status_has_the_assigned_IP()
    {
        var service = cluster.AddService("web", "192.0.2.100", "n1").Services["web"];
        var condition = new Condition { Type = ConditionTypes.StatusConflict, Status = "True", Message = "Named." };
        cluster.Services["web"] = service with { Status = service.Status with { Conditions = [condition] } };

        var finding = Find("StatusWriterConflict");
        Assert.Equal((DiagnosticEffect.Degraded, "Named."), (finding?.Effect, finding?.Format()));
    }

    [Theory]
    [InlineData("192.0.2.255", DiagnosticEffect.Degraded)]
    [InlineData("192.0.2.0", DiagnosticEffect.None)]
    [InlineData("203.0.113.255", null)]
    public void Assigned_IP_that_a_subnet_of_a_node_reserves_is_reported(string ip, DiagnosticEffect? expected)
    {
        cluster.AddService("web", ip, "n1");
        Assert.Equal(expected, Find("AddressReservedInSubnet")?.Effect);
    }

    [Theory]
    [InlineData("192.0.2.1", DiagnosticEffect.None)]
    [InlineData("192.0.2.100", null)]
    public void Assigned_IP_that_a_node_uses_as_a_gateway_is_reported(string ip, DiagnosticEffect? expected)
    {
        cluster.AddService("web", ip, "n1");
        Assert.Equal(expected, Find("SharedAddress")?.Effect);
    }

    [Fact]
    public void Floating_IP_that_a_pool_names_individually_has_a_notice_with_the_risk()
    {
        var pool = TestCluster.Parse(Kinds.IPAddressPool, "floating", """{"addresses": ["198.51.100.7/32"]}""");
        var link = new HostInterface { Name = "eth0", Addresses = ["198.51.100.7/32"] };
        cluster.Configuration = cluster.Configuration with { Pools = [pool] };
        cluster.AddService("web", "198.51.100.7", "n1")
            .ChangeReport("n1", report => report with { Host = report.Host with { Interfaces = [link] } });

        var finding = Find("SharedAddress");
        Assert.Equal(DiagnosticEffect.None, finding?.Effect);
        Assert.Contains("can intercept traffic", finding?.Diagnostic.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, 81, DiagnosticEffect.Degraded)]
    [InlineData("key", 80, DiagnosticEffect.Degraded)]
    [InlineData("key", 81, null)]
    public void Newer_Service_is_reported_if_it_may_not_share_its_IP(string? key, int port, DiagnosticEffect? expected)
    {
        cluster.AddService("web", "192.0.2.100", "n1").AddService("www", "192.0.2.100", "n1")
            .Annotate("www", "metallb.io/allow-shared-ip", "key")
            .ChangeService("www", www => www with
            {
                Metadata = www.Metadata with { CreationTimestamp = DateTimeOffset.UnixEpoch },
                Spec = www.Spec with { Ports = [new ServicePort(Port: port)] },
            });
        if (key is not null)
            cluster.Annotate("web", "metallb.io/allow-shared-ip", key);

        Assert.Equal(expected, Find("DuplicateAllocation")?.Effect);
    }

    [Fact]
    public void Manager_of_the_ingress_field_is_read_from_the_managed_fields_and_never_written()
    {
        var service = JsonSerializer.Deserialize("""
            {"metadata": {"managedFields": [
              {"fieldsV1": {"f:status": {"f:loadBalancer": {"f:ingress": {}}}}, "manager": "k3s"},
              {"manager": "helm", "fieldsV1": {"f:metadata": {"f:labels": {"f:app": {}}}, "f:ingress": {}}},
              {"manager": "clarion-controller", "fieldsV1": {"f:status": {"f:conditions": {}}}}], "name": "web"}}
            """, Kinds.Service.Json)!;
        Assert.Equal(("k3s", "web"), (service.Metadata.IngressManager, service.Metadata.Name));
        Assert.DoesNotContain("k3s", JsonSerializer.Serialize(service, Kinds.Service.Json), StringComparison.Ordinal);
    }

    private HealthFinding? Find(string reason) => GetFindings().Find(finding => finding.Code == reason);

    private List<HealthFinding> GetFindings() =>
        [.. cluster.Evaluate().Services[new ServiceName("default", "web")].Findings];
}
