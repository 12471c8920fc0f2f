using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Exposure;

namespace Clarion.Tests.Unit.Translation.Exposure;

/// <summary>Tests the Service, EndpointSlices and proxy ports that expose a Gateway to clients.</summary>
public sealed class ExposureTests
{
    private static readonly ProxyEndpointSlices SliceBuilder = new(text => $"signed {text}");

    private readonly RoutingTestCluster cluster =
        new RoutingTestCluster().AddGateway("front", "80", "8080 a.example", "80 b.example");

    private Gateway Gateway => cluster.Gateways[0];

    private IEnumerable<ExposedPort> Ports => ExposedPort.FromListeners(Gateway.Spec.Listeners);

    [Fact]
    public void Service_gets_the_address_request_in_the_infrastructure_annotations()
    {
        const string CiliumIps = "lbipam.cilium.io/ips";
        var annotations = new Dictionary<string, string> { [CiliumIps] = "10.0.0.5" };
        var gateway = Gateway with
        {
            Spec = new() { Infrastructure = new GatewayInfrastructure(Annotations: annotations) },
        };

        var service = GatewayService.Build(gateway, Ports);

        Assert.Equal("10.0.0.5", service.Metadata.Annotations?[CiliumIps]);
        Assert.Equal("PreferDualStack", service.Spec.IpFamilyPolicy);
    }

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
            [
                new ServicePort("p80", "TCP", 80, "http", new TargetPort(80)),
                new ServicePort("p8080", "TCP", 8080, "http", new TargetPort(8080)),
            ],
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
        var slices = BuildSlices([terminating, pod], port => port + 20_000, []).ToList();
        Assert.Equal(["IPv4", "IPv6"], slices.Select(slice => slice.AddressType));
        Assert.Equal(
            [new EndpointPort("p80", "TCP", 20_080), new EndpointPort("p8080", "TCP", 28_080)], slices[0].Ports);
        Assert.Equal(["10.1.0.2", "10.1.0.2"], slices[0].Endpoints!.Select(endpoint => endpoint.Addresses![0]));
        Assert.Equal(
            [new EndpointConditions(true, true, false), new EndpointConditions(false, true, true)],
            slices[0].Endpoints!.Select(endpoint => endpoint.Conditions));
    }

    [Theory]
    [InlineData("n1", "True", true)]
    [InlineData("n2", "True", false)]
    [InlineData("n2", "False", true)]
    public void Terminating_proxy_stops_serving_only_if_another_node_must_take_over(
        string otherNode, string otherReadiness, bool isServing)
    {
        static Pod CreatePod(string name, string node, string readiness, DateTimeOffset? deletion) => new Pod
        {
            Metadata = new() { Name = name, DeletionTimestamp = deletion },
            Spec = new PodSpec(node),
            Status = new PodStatus(
                PodIPs: [new PodIP("10.1.0.2")], Conditions: [new() { Type = "Ready", Status = readiness }]),
        };
        Pod[] pods =
            [CreatePod("a", "n1", "True", DateTimeOffset.UnixEpoch), CreatePod("b", otherNode, otherReadiness, null)];

        Assert.Equal(isServing, BuildSlices(pods, port => port, []).First().Endpoints![0].Conditions!.Serving);
    }

    [Theory]
    [InlineData("front", "front-e179dbd8")]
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
    public void Gateway_keeps_its_address_when_an_application_Service_gets_the_same_name()
    {
        var status = cluster.AddService("front", "10.1.0.9").Translate().Gateways[Gateway.Metadata.Key];

        Assert.Equal("192.0.2.1", Assert.Single(status.Addresses!).Value);
        Assert.All(status.Conditions!, condition => Assert.Equal("True", condition.Status));
    }

    [Fact]
    public void Gateways_with_similar_names_get_different_valid_Service_names()
    {
        var longName = new string('x', 63);
        string[] names = ["a.b", "a-b", "1a", "gateway-1a", "front", "front-e179dbd8", longName, $"{longName}.a"];
        var services = names.Select(name => GatewayService.Build(Gateway with { Metadata = new() { Name = name } }, []))
            .ToList();

        Assert.Distinct(services.Select(service => service.Metadata.Name));
        Assert.All(services, service => Assert.Matches("^[a-z][-a-z0-9]{0,61}[a-z0-9]$", service.Metadata.Name));
        Assert.Equal(
            [.. names[..^1], services[^1].Metadata.Name],
            services.Select(service => service.Metadata.Labels![GatewayService.GatewayNameLabel]));
    }

    [Fact]
    public void Gateway_whose_Service_has_its_own_name_keeps_that_Service_or_its_address_record()
    {
        var key = Gateway.Metadata.Key;
        var owned = GatewayService.Build(Gateway, Ports, "front");
        var foreign = owned with { Metadata = owned.Metadata with { OwnerReferences = null } };
        var record = new Dictionary<string, string> { [Annotations.AddressRecord] = "service=a/front ips=192.0.2.7" };
        var restored = Gateway with { Metadata = Gateway.Metadata with { Annotations = record } };

        Assert.Equal(key, GatewayService.FindKey(Gateway, name => name == key ? owned : null));
        Assert.Equal(key, GatewayService.FindKey(restored, _ => null));
        Assert.NotEqual(key, GatewayService.FindKey(Gateway, _ => null));
        Assert.NotEqual(key, GatewayService.FindKey(restored, name => name == key ? foreign : null));
        var renamed = GatewayService.RestoreAddressRecord(restored, GatewayService.Build(restored, Ports));
        Assert.Equal(
            $"service={renamed.Metadata.Key} ips=192.0.2.7", renamed.Metadata.Annotations![Annotations.AddressRecord]);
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
        var slice = BuildSlices([], port => allocator.Find(new("a", "front"), port), []).First();
        restartedAllocator.Restore(new("a", "front"), slice);
        AllocatePorts(restartedAllocator);
        Assert.Equal((20_000, 20_002),
            (restartedAllocator.Find(new("a", "front"), 80), restartedAllocator.Find(new("a", "before"), 80)));

        // If two Gateways record the same proxy port, neither keeps it, so that neither receives the other's traffic.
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
    public void Only_a_correctly_signed_EndpointSlice_can_reserve_proxy_ports()
    {
        var json = ApiJson.Default.EndpointSlice;
        var slice = JsonSerializer.Deserialize(
            JsonSerializer.Serialize(BuildSlices([], port => port + 20_000, []).First(), json),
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
        var initialSlices = BuildIPv4Slices([]);
        Assert.Equal(["front-v4", "front-v4-2", "front-v4-3"], initialSlices.Select(slice => slice.Metadata.Name));
        Assert.Equal([1_000, 1_000, 500], initialSlices.Select(slice => slice.Endpoints!.Count));

        // Remove one pod and add two. One new pod fills the gap, and the middle slice is unchanged.
        pods.RemoveAt(500);
        pods.InsertRange(0, Enumerable.Range(1, 2).Select(number => new Pod
        {
            Metadata = new() { Name = $"a-{number}" }, Status = new PodStatus(PodIPs: [new PodIP($"10.2.0.{number}")]),
        }));
        var updatedSlices = BuildIPv4Slices(initialSlices);
        Assert.Equal([1_000, 1_000, 501], updatedSlices.Select(slice => slice.Endpoints!.Count));
        Assert.Equal(initialSlices[1].Endpoints!.Select(GetAddress), updatedSlices[1].Endpoints!.Select(GetAddress));
        Assert.Equal(updatedSlices.Select(FormatAddresses), BuildIPv4Slices(updatedSlices).Select(FormatAddresses));

        // Endpoints that another client added to the slices are removed.
        var tampered = updatedSlices.Select(
            slice => slice with { Endpoints = [.. slice.Endpoints!, .. updatedSlices[0].Endpoints!] });
        Assert.Equal(updatedSlices.Select(FormatAddresses), BuildIPv4Slices([.. tampered]).Select(FormatAddresses));

        List<EndpointSlice> BuildIPv4Slices(IReadOnlyCollection<EndpointSlice> existing) =>
            [.. BuildSlices(pods, port => port, existing).Where(
                slice => slice.AddressType == "IPv4")];

        static string GetAddress(Endpoint endpoint) => endpoint.Addresses![0];

        static string FormatAddresses(EndpointSlice slice) => string.Join(' ', slice.Endpoints!.Select(GetAddress));
    }

    private IEnumerable<EndpointSlice> BuildSlices(
        IReadOnlyCollection<Pod> pods, Func<int, int?> findProxyPort, IReadOnlyCollection<EndpointSlice> existing) =>
        SliceBuilder.Build(Gateway, new("a", "front"), Ports, pods, findProxyPort, existing);

    private void AllocatePorts(ProxyPortAllocator allocator) => allocator.Allocate(
        from gateway in cluster.Gateways
        from listener in gateway.Spec.Listeners
        select (gateway.Metadata.Key, listener.Port));
}
