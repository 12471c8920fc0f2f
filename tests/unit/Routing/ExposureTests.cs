using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Exposure;

namespace Clarion.Tests.Unit.Routing;

/// <summary>Tests the Service, EndpointSlices and proxy ports that expose a Gateway to clients.</summary>
public sealed class ExposureTests
{
    private static readonly ProxyEndpointSlices SliceBuilder = new(text => $"signed {text}");

    private readonly RoutingTestCluster cluster =
        new RoutingTestCluster().AddGateway("front", "80", "8080 a.example", "80 b.example");

    private Gateway Gateway => cluster.Gateways[0];

    private IEnumerable<ExposedPort> Ports => ExposedPort.FromListeners(Gateway.Spec.Listeners);

    [Fact]
    public void Address_record_is_saved_on_the_Gateway_once_and_restored_only_to_a_new_Service()
    {
        const string Record = "service=default/front ips=192.0.2.7 pool=lan";
        var annotations = new Dictionary<string, string> { [Annotations.AddressRecord] = Record };
        var saved = Gateway with { Metadata = Gateway.Metadata with { Annotations = annotations } };
        var desired = GatewayService.Build(saved, Ports);
        var created = GatewayService.RestoreAddressRecord(saved, desired);
        var unrelated = created with { Metadata = created.Metadata with { OwnerReferences = null } };

        Assert.Null(desired.Metadata.Annotations);
        Assert.Equal(Record, GatewayService.FindUnsavedAddressRecord(Gateway, created));
        Assert.Null(GatewayService.FindUnsavedAddressRecord(saved, created));
        Assert.Null(GatewayService.FindUnsavedAddressRecord(saved, desired));
        Assert.Null(GatewayService.FindUnsavedAddressRecord(Gateway, unrelated));
    }

    [Fact]
    public void Gateway_gets_a_LoadBalancer_Service_and_EndpointSlices_for_the_proxies()
    {
        var service = GatewayService.Build(Gateway, Ports);
        Assert.Equal(("LoadBalancer", "Local"), (service.Spec.Type, service.Spec.ExternalTrafficPolicy));
        Assert.Equal(
            [new ServicePort("p80", "TCP", 80, "http"), new ServicePort("p8080", "TCP", 8080, "http")],
            service.Spec.Ports);
        Assert.Equal("front", service.Metadata.Labels![GatewayService.GatewayNameLabel]);

        var pod = new Pod
        {
            Metadata = new() { Name = "proxy-1" },
            Spec = new PodSpec("n1"),
            Status = new PodStatus(
                PodIPs: [new PodIP("10.1.0.2"), new PodIP("fd00::2")],
                Conditions: [new() { Type = "Ready", Status = "True" }]),
        };
        var terminating = pod with
        {
            Metadata = new() { Name = "proxy-2", DeletionTimestamp = DateTimeOffset.UnixEpoch },
        };
        var slices = SliceBuilder.Build(Gateway, Ports, [terminating, pod], port => port + 20_000, []).ToList();
        Assert.Equal(["IPv4", "IPv6"], slices.Select(slice => slice.AddressType));
        Assert.Equal(
            [new EndpointPort("p80", "TCP", 20_080), new EndpointPort("p8080", "TCP", 28_080)], slices[0].Ports);
        Assert.Equal(["10.1.0.2", "10.1.0.2"], slices[0].Endpoints!.Select(endpoint => endpoint.Addresses![0]));
        Assert.Equal(
            [new EndpointConditions(true, true, false), new EndpointConditions(false, true, true)],
            slices[0].Endpoints!.Select(endpoint => endpoint.Conditions));
    }

    [Theory]
    [InlineData("front", "front")]
    [InlineData("front.example", "front-example-a80f233c")]
    [InlineData("1.example", "gateway-1-example-1b5c2c58")]
    public void Gateway_name_is_converted_to_a_valid_Service_name(string name, string expected)
    {
        var gateway = Gateway with { Metadata = new() { Namespace = "a", Name = name } };
        Assert.Equal(expected, GatewayService.GetKey(gateway).Name);
        var gatewayWithLongestName = Gateway with { Metadata = new() { Namespace = "a", Name = new string('x', 253) } };
        Assert.Equal(63, GatewayService.GetKey(gatewayWithLongestName).Name.Length);
    }

    [Fact]
    public void Proxy_port_is_stable_across_controller_restarts()
    {
        var allocator = new ProxyPortAllocator();
        AllocatePorts(allocator);
        Assert.Equal(
            (20_000, 20_001), (allocator.Find(new("a", "front"), 80), allocator.Find(new("a", "front"), 8080)));

        cluster.AddGateway("before", "80");
        AllocatePorts(allocator);
        Assert.Equal((20_000, 20_002), (allocator.Find(new("a", "front"), 80), allocator.Find(new("a", "before"), 80)));

        var restartedAllocator = new ProxyPortAllocator();
        var slice = SliceBuilder.Build(Gateway, Ports, [], port => allocator.Find(new("a", "front"), port), []).First();
        restartedAllocator.Restore(new("a", "front"), slice);
        AllocatePorts(restartedAllocator);
        Assert.Equal((20_000, 20_002),
            (restartedAllocator.Find(new("a", "front"), 80), restartedAllocator.Find(new("a", "before"), 80)));

        // If two Gateways claim the same proxy port, neither keeps it, so that neither receives the other's traffic.
        restartedAllocator = new ProxyPortAllocator();
        restartedAllocator.Restore(new("a", "front"), slice);
        restartedAllocator.Restore(new("a", "before"), slice);
        AllocatePorts(restartedAllocator);
        Assert.Equal((20_003, 20_002),
            (restartedAllocator.Find(new("a", "front"), 80), restartedAllocator.Find(new("a", "before"), 80)));

        // A released proxy port is not reused immediately.
        cluster.Gateways.RemoveAt(1);
        AllocatePorts(allocator);
        cluster.AddGateway("after", "80");
        AllocatePorts(allocator);
        Assert.Equal(20_003, allocator.Find(new("a", "after"), 80));
    }

    [Fact]
    public void Only_a_correctly_signed_EndpointSlice_can_claim_proxy_ports()
    {
        var json = ApiJson.Default.EndpointSlice;
        var slice = JsonSerializer.Deserialize(
            JsonSerializer.Serialize(SliceBuilder.Build(Gateway, Ports, [], port => port + 20_000, []).First(), json),
            json)!;
        Assert.True(SliceBuilder.HasValidSignature(Gateway, slice));
        Assert.False(
            SliceBuilder.HasValidSignature(Gateway, slice with { Ports = [slice.Ports![0] with { Port = 20_001 }] }));
        Assert.False(
            SliceBuilder.HasValidSignature(
                Gateway, slice with { Metadata = slice.Metadata with { Annotations = null } }));
        Assert.False(new ProxyEndpointSlices(text => $"forged {text}").HasValidSignature(Gateway, slice));
        var recreatedGateway = Gateway with { Metadata = Gateway.Metadata with { Uid = "another" } };
        Assert.False(SliceBuilder.HasValidSignature(recreatedGateway, slice));
    }

    [Fact]
    public void Proxies_are_spread_over_EndpointSlices_and_stay_in_their_slice()
    {
        var pods = Enumerable.Range(0, 2_500).Select(number => new Pod
        {
            Metadata = new() { Name = $"proxy-{number:D4}" },
            Status = new PodStatus(PodIPs: [new PodIP($"10.1.{number / 250}.{number % 250}")]),
        }).ToList();
        var initialSlices = BuildSlices([]);
        Assert.Equal(["front-v4", "front-v4-2", "front-v4-3"], initialSlices.Select(slice => slice.Metadata.Name));
        Assert.Equal([1_000, 1_000, 500], initialSlices.Select(slice => slice.Endpoints!.Count));

        // Remove one pod and add two. One new pod fills the gap, and the middle slice is unchanged.
        pods.RemoveAt(500);
        pods.InsertRange(0, Enumerable.Range(1, 2).Select(number => new Pod
        {
            Metadata = new() { Name = $"a-{number}" }, Status = new PodStatus(PodIPs: [new PodIP($"10.2.0.{number}")]),
        }));
        var updatedSlices = BuildSlices(initialSlices);
        Assert.Equal([1_000, 1_000, 501], updatedSlices.Select(slice => slice.Endpoints!.Count));
        Assert.Equal(initialSlices[1].Endpoints!.Select(GetAddress), updatedSlices[1].Endpoints!.Select(GetAddress));
        Assert.Equal(updatedSlices.Select(FormatAddresses), BuildSlices(updatedSlices).Select(FormatAddresses));

        // Endpoints that another client added to the slices are removed.
        var tampered = updatedSlices.Select(
            slice => slice with { Endpoints = [.. slice.Endpoints!, .. updatedSlices[0].Endpoints!] });
        Assert.Equal(updatedSlices.Select(FormatAddresses), BuildSlices([.. tampered]).Select(FormatAddresses));

        List<EndpointSlice> BuildSlices(IReadOnlyCollection<EndpointSlice> existing) =>
            [.. SliceBuilder.Build(Gateway, Ports, pods, port => port, existing).Where(
                slice => slice.AddressType == "IPv4")];

        static string GetAddress(Endpoint endpoint) => endpoint.Addresses![0];

        static string FormatAddresses(EndpointSlice slice) => string.Join(' ', slice.Endpoints!.Select(GetAddress));
    }

    private void AllocatePorts(ProxyPortAllocator allocator) => allocator.Allocate(cluster.Gateways.Select(gateway =>
        (gateway.Metadata.Key, ExposedPort.FromListeners(gateway.Spec.Listeners))));
}
