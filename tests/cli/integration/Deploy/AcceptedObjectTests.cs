using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Clarion.Api;
using Clarion.Output;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>Tests that the CRDs accept valid MetalLB objects and store all of their fields.</summary>
[NeedsApiServer]
[Collection(nameof(InstalledCrds))]
public sealed class AcceptedObjectTests(InstalledCrdsFixture fixture)
{
    private const int ExampleCount = 19;
    private const string V1Beta1Path = "/apis/metallb.io/v1beta1/namespaces/metallb-system";
    private const string V1Beta2Path = "/apis/metallb.io/v1beta2/namespaces/metallb-system";

    [Fact]
    public void Crds_accept_every_MetalLB_example_with_all_its_fields() => Assert.Equal(
        ExampleCount,
        fixture.ApplyOutput.Split('\n').Count(line => line.EndsWith(" created", StringComparison.Ordinal)));

    [Fact]
    public async Task Omitted_fields_get_the_MetalLB_defaults()
    {
        var pool = (await fixture.Server.GetAsync($"{V1Beta1Path}/ipaddresspools/single-addresses"))["spec"]!;
        Assert.True(pool["autoAssign"]!.GetValue<bool>());
        Assert.False(pool["avoidBuggyIPs"]!.GetValue<bool>());
        var peer = (await fixture.Server.GetAsync($"{V1Beta2Path}/bgppeers/simple"))["spec"]!;
        Assert.Equal(179, peer["peerPort"]!.GetValue<int>());
        var advertisement = (await fixture.Server.GetAsync($"{V1Beta1Path}/bgpadvertisements/some-services"))["spec"]!;
        Assert.Equal(32, advertisement["aggregationLength"]!.GetValue<int>());
    }

    [Fact]
    public async Task Stored_objects_round_trip_through_the_API_records_without_losing_fields()
    {
        await AssertRoundTripAsync($"{V1Beta1Path}/ipaddresspools/reserved", ApiJson.Default.IPAddressPool);
        await AssertRoundTripAsync($"{V1Beta1Path}/l2advertisements/some-nodes", ApiJson.Default.L2Advertisement);
        await AssertRoundTripAsync($"{V1Beta1Path}/bgpadvertisements/every-option", ApiJson.Default.BgpAdvertisement);
        await AssertRoundTripAsync($"{V1Beta2Path}/bgppeers/every-option", ApiJson.Default.BgpPeer);
    }

    [Fact]
    public async Task Update_through_v1beta1_preserves_fields_that_only_v1beta2_has()
    {
        var peer = await fixture.Server.GetAsync($"{V1Beta1Path}/bgppeers/every-option");
        peer["spec"]!["peerPort"] = 181;
        await fixture.Server.SendAsync(HttpMethod.Put, $"{V1Beta1Path}/bgppeers/every-option", peer.ToJsonString());

        var spec = (await fixture.Server.GetAsync($"{V1Beta2Path}/bgppeers/every-option"))["spec"]!;
        Assert.Equal(181, spec["peerPort"]!.GetValue<int>());
        Assert.Equal("red", spec["vrf"]!.GetValue<string>());
        Assert.Equal(64510, spec["localASN"]!.GetValue<int>());
    }

    [Theory]
    [InlineData("restart-absent", "", null)]
    [InlineData("restart-off", """, "enableGracefulRestart": false""", false)]
    public async Task Absent_and_false_graceful_restart_stay_apart_in_both_API_versions(
        string name, string field, bool? expected)
    {
        await fixture.Server.SendAsync(HttpMethod.Post, $"{V1Beta2Path}/bgppeers", $$$"""
            {"apiVersion": "metallb.io/v1beta2", "kind": "BGPPeer", "metadata": {"name": "{{{name}}}"},
             "spec": {"myASN": 1, "peerASN": 2, "peerAddress": "10.0.0.1"{{{field}}}}}
            """);
        var peer = await fixture.Server.GetAsync($"{V1Beta1Path}/bgppeers/{name}");
        peer["spec"]!["peerPort"] = 181;
        await fixture.Server.SendAsync(HttpMethod.Put, $"{V1Beta1Path}/bgppeers/{name}", peer.ToJsonString());

        var stored = (await fixture.Server.GetAsync($"{V1Beta2Path}/bgppeers/{name}"))
            .Deserialize(ApiJson.Default.BgpPeer)!;
        Assert.Equal((181, expected), (stored.Spec.PeerPort, stored.Spec.EnableGracefulRestart));
    }

    [Fact]
    public async Task Pool_accepts_at_most_10000_address_ranges()
    {
        var atLimit = await CreatePoolAsync(10_000);
        Assert.Equal("IPAddressPool", atLimit["kind"]!.GetValue<string>());
        var tooLarge = await CreatePoolAsync(10_001);
        Assert.Contains("spec.addresses: Too many: 10001: must have at most 10000 items", tooLarge.GetCauses());
    }

    [Fact]
    public async Task Pool_status_stores_conditions()
    {
        const string patch = """
            {"status": {"assignedIPv4": 1, "assignedIPv6": 0, "availableIPv4": 253,
              "availableIPv6": 9223372036854775807,
              "conditions": [{"type": "Valid", "status": "True", "reason": "Accepted", "message": "",
                "lastTransitionTime": "2026-01-01T00:00:00Z", "observedGeneration": 1}]}}
            """;
        var pool = await fixture.Server.SendAsync(
            HttpMethod.Patch, $"{V1Beta1Path}/ipaddresspools/reserved/status", patch, "application/merge-patch+json");
        Assert.Equal(long.MaxValue, pool["status"]!["availableIPv6"]!.GetValue<long>());
        Assert.Equal("Valid", pool["status"]!["conditions"]![0]!["type"]!.GetValue<string>());
    }

    private Task<JsonObject> CreatePoolAsync(int rangeCount)
    {
        var addresses = Enumerable.Range(0, rangeCount).Select(i => string.Create(
            CultureInfo.InvariantCulture, $"\"10.{i / 250}.{i % 250}.100 - 10.{i / 250}.{i % 250}.200\""));
        return fixture.Server.SendAsync(HttpMethod.Post, $"{V1Beta1Path}/ipaddresspools?dryRun=All", $$$"""
            {"apiVersion": "metallb.io/v1beta1", "kind": "IPAddressPool", "metadata": {"name": "huge"},
             "spec": {"addresses": [{{{string.Join(',', addresses)}}}]}}
            """);
    }

    private async Task AssertRoundTripAsync<T>(string path, JsonTypeInfo<T> typeInfo)
    {
        var stored = await fixture.Server.GetAsync(path);
        var record = stored.Deserialize(typeInfo)!;
        var serialized = JsonSerializer.SerializeToNode(record, typeInfo)!;
        Assert.True(JsonNode.DeepEquals(stored["spec"], serialized["spec"]), $"{stored["spec"]}\n{serialized["spec"]}");
    }
}
