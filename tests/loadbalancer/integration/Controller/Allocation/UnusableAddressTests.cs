using System.Text.Json.Nodes;
using Clarion.Api.Vocabulary;
using Clarion.Model.Hosts;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller.Allocation;

/// <summary>Tests that the controller acts on the speakers' reports and on <c>spec.externalIPs</c>.</summary>
public abstract class UnusableAddressTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : UnusableAddressTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ControllerApiServerFixture api) : UnusableAddressTests(api);

    [Fact]
    public async Task Pool_that_covers_a_subnet_yields_no_address_of_the_network_or_of_another_host()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("whole", "10.89.0.0/24");
        await harness.CreateServiceAsync("internal", new JsonObject
        {
            ["type"] = "ClusterIP",
            ["loadBalancerClass"] = null,
            ["allocateLoadBalancerNodePorts"] = null,
            ["externalIPs"] = new JsonArray("10.89.0.3"),
        });
        await harness.CreateObjectAsync("/apis/clarion-lb.dev/v1alpha1", "speakerreports", JsonNode.Parse("""
            {"apiVersion": "clarion-lb.dev/v1alpha1", "kind": "SpeakerReport", "metadata": {"name": "n1"},
             "host": {"interfaces": [{"name": "eth0", "addresses": ["10.89.0.2/24"]}], "gateways": ["10.89.0.1"]},
             "layer2": {"addresses": [
               {"address": "10.89.0.4", "conflicts": [{"interface": "eth0", "mac": "02:00:00:00:00:01"}]}]}}
            """)!.AsObject());
        harness.StartController();
        await harness.CreateServiceAsync("web");

        var service = await harness.WaitForIpsAsync("web", "10.89.0.5");
        Assert.Equal(
            $"service={harness.Namespace}/web ips=10.89.0.5 conflicts=10.89.0.4 pool=whole",
            service.Metadata.Annotations![Annotations.AddressRecord]);
        await harness.CreateServiceAsync("router", null, ("metallb.io/loadBalancerIPs", "10.89.0.1"));
        Assert.Equal(
            "Requested address 10.89.0.1 belongs to the gateway of node \"n1\". Request another address. "
                + HostAddress.HowToAllow,
            await harness.WaitForReasonAsync("router", "AddressReserved"));
    }
}
