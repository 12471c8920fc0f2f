using System.Text.Json.Nodes;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller.Allocation;

/// <summary>Tests pools that contain the IPs of nodes or of the API server.</summary>
public abstract class HostAddressTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api)
        : HostAddressTests(api), IClassFixture<EmbeddedApiServerFixture>
    {
        /// <summary>
        /// Runs only on the embedded API server, because kube-apiserver manages this EndpointSlice and reverts changes
        /// to it.
        /// </summary>
        [Fact]
        public async Task Controller_does_not_allocate_the_IP_of_the_API_server()
        {
            await using var harness = await ControllerHarness.CreateAsync(api);
            const string SlicesPath = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices";
            await harness.SendAsync(HttpMethod.Post, SlicesPath, JsonNode.Parse("""
                {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
                 "metadata": {"name": "kubernetes"}, "endpoints": [{"addresses": ["10.88.9.1"]}]}
                """));
            await harness.CreatePoolAsync("first", "10.88.9.1-10.88.9.2");
            harness.StartController();
            await harness.CreateServiceAsync("web");

            await harness.WaitForIpsAsync("web", "10.88.9.2");
            await harness.SendAsync(HttpMethod.Delete, $"{SlicesPath}/kubernetes", null);
            await harness.CreateServiceAsync("next");
            await harness.WaitForIpsAsync("next", "10.88.9.1");
        }
    }

    [NeedsApiServer]
    public sealed class OnApiServer(ControllerApiServerFixture api) : HostAddressTests(api);

    [Fact]
    public async Task Node_IP_is_not_allocated_and_the_pool_and_Service_statuses_name_the_node()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        var node = await harness.AddNodeAsync("10.88.0.1");
        await harness.CreatePoolAsync("first", "10.88.0.1-10.88.0.4");
        harness.StartController();
        await harness.CreateServiceAsync("web");
        await harness.CreateServiceAsync("by-annotation", null, ("metallb.io/loadBalancerIPs", "10.88.0.1"));
        await harness.CreateServiceAsync("field", new JsonObject() { ["loadBalancerIP"] = "10.88.0.1" });

        await harness.WaitForIpsAsync("web", "10.88.0.2");
        var expectedMessage = $"10.88.0.1 belongs to node \"{node}\"";
        Assert.Contains(
            expectedMessage, await harness.WaitForReasonAsync("by-annotation", "AddressReserved"),
            StringComparison.Ordinal);
        Assert.Contains(
            expectedMessage, await harness.WaitForReasonAsync("field", "AddressReserved"), StringComparison.Ordinal);
        await harness.WaitForEventAsync("by-annotation", "AllocationFailed", expectedMessage);
        await harness.WaitForEventAsync("first", "ConfigurationWarning", expectedMessage);
        await harness.Pools.WaitForAsync("first", pool => pool.Status is { AssignedIPv4: 1, AvailableIPv4: 2 }
            && pool.Status.Conditions!.Any(condition => condition is { Type: "Valid", Status: "True" }
                && condition.Message!.Contains(expectedMessage, StringComparison.Ordinal)));

        await harness.RemoveNodeAsync(node);
        await harness.Services.WaitForAnyAsync(
            service => ControllerHarness.GetAddresses(service).SequenceEqual(["10.88.0.1"]),
            "a Service with 10.88.0.1");
    }

    [Fact]
    public async Task Service_keeps_its_IP_when_a_node_joins_with_that_IP()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.88.1.1-10.88.1.4");
        harness.StartController();
        await harness.CreateServiceAsync("web");
        await harness.WaitForIpsAsync("web", "10.88.1.1");
        await harness.CreateServiceAsync("by-annotation", null, ("metallb.io/loadBalancerIPs", "10.88.1.2"));
        await harness.WaitForIpsAsync("by-annotation", "10.88.1.2");

        await harness.AddNodeAsync("10.88.1.1", "10.88.1.2");
        await harness.WaitForEventAsync("first", "ConfigurationWarning", "10.88.1.2 belongs to node");
        await harness.CreateServiceAsync("next");
        await harness.WaitForIpsAsync("next", "10.88.1.3");
        await harness.WaitForIpsAsync("web", "10.88.1.1");
        await harness.WaitForIpsAsync("by-annotation", "10.88.1.2");
    }
}
