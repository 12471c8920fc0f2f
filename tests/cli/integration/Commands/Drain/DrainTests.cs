using System.Text.Json.Nodes;
using Clarion.CommandLine;
using Clarion.Output;

namespace Clarion.Tests.Integration.Commands.Drain;

/// <summary>Tests that <c>drain</c> fails if an IP would have no node that can serve it.</summary>
public sealed class DrainTests
{
    private const string OtherSubnet = "{interfaces: [{name: eth0, hasCarrier: true, addresses: [10.0.0.9/24]}]}";

    /// <summary>The IPs that the speakers move to n2 if it is the only node on their network.</summary>
    private static readonly string[] AddressesEligibleOnN2 =
        ["192.0.2.1", "192.0.2.2", "192.0.2.4", "192.0.2.5", "192.0.2.6"];

    [Fact]
    public async Task Drain_starts_when_another_node_can_serve_every_IP()
    {
        await using var api = await RecordedApiServer.StartAsync("uneven");
        Assert.Empty(await GetStrandedAddressesAsync(api, "n2"));
    }

    [Fact]
    public async Task Drain_is_rejected_when_the_node_has_the_only_local_endpoint()
    {
        await using var api = await RecordedApiServer.StartAsync("uneven");
        await AssertRejectedAsync(api, "n1", "192.0.2.3");
        Assert.Contains("kubectl cordon n1", (await RecordedCli.RunAsync(api, "drain n1 -o json")).Output,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Drain_is_rejected_when_no_other_node_is_on_the_subnet()
    {
        await using var api = await RecordedApiServer.StartAsync("uneven");
        api.SetReport("n1", "host", OtherSubnet).SetReport("n3", "host", OtherSubnet);
        await AssertRejectedAsync(api, "n2", AddressesEligibleOnN2);
        Assert.Contains("Fix the cause", (await RecordedCli.RunAsync(api, "drain n2 -o json")).Output,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Drain_is_rejected_when_no_other_node_has_the_interface_of_the_advertisement()
    {
        await using var api = await RecordedApiServer.StartAsync("uneven");
        api.Modify("L2Advertisement", "all", rule => rule["spec"] = JsonNode.Parse("""{"interfaces": ["eth1"]}"""))
            .SetReport("n2", "host", "{interfaces: [{name: eth1, hasCarrier: true}]}");
        await AssertRejectedAsync(api, "n2", AddressesEligibleOnN2);
    }

    [Fact]
    public async Task Drain_is_rejected_when_the_BGP_sessions_of_all_other_nodes_are_down()
    {
        await using var api = await RecordedApiServer.StartAsync("unhealthy");
        api.Remove("Service", "twin");
        Assert.Empty(await GetStrandedAddressesAsync(api, "n2"));

        api.SetReport("n1", "bgp", "{sessions: [{peer: router, state: Down, error: the peer refused the connection}]}");
        await AssertRejectedAsync(api, "n2", "192.0.2.10");
    }

    [Theory]
    [InlineData("speakerreports")]
    [InlineData("nodes")]
    public async Task Drain_is_rejected_when_an_input_cannot_be_read(string resource)
    {
        await using var api = await RecordedApiServer.StartAsync("uneven");
        var run = await RecordedCli.RunAsync(api.Forbid(resource), "drain n2");

        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
        Assert.Contains(resource, run.Output, StringComparison.Ordinal);
        Assert.Equal(0, CountPatches(api));
    }

    [Fact]
    public async Task Node_with_an_unhealthy_kube_proxy_takes_over_unless_it_is_dead()
    {
        const string DeadPeer = "{peers: [{node: n3, status: Gone, isKernelDead: true}]}";
        await using var api = await RecordedApiServer.StartAsync("uneven");
        api.SetReport("n1", "membership", DeadPeer).SetReport("n2", "membership", DeadPeer);
        api.Modify("SpeakerReport", "n1", report => report["speaker"]!["kubeProxy"] = "Unhealthy");
        Assert.DoesNotContain("192.0.2.5", await GetStrandedAddressesAsync(api, "n2"));

        api.SetReport("n2", "membership", "{peers: [{node: n1, status: Gone}, {node: n3, status: Gone}]}");

        Assert.Contains("192.0.2.5", await GetStrandedAddressesAsync(api, "n2"));
    }

    private static int CountPatches(RecordedApiServer api) =>
        api.Requests.Count(request => request.StartsWith("PATCH", StringComparison.Ordinal));

    private static async Task AssertRejectedAsync(RecordedApiServer api, string node, params string[] addresses) =>
        Assert.Equal(addresses, await GetStrandedAddressesAsync(api, node));

    /// <summary>Returns the IPs that prevent a drain. Without any, the command must try to label the node.</summary>
    private static async Task<string[]> GetStrandedAddressesAsync(RecordedApiServer api, string node)
    {
        var patchCount = CountPatches(api);
        var run = await RecordedCli.RunAsync(api, $"drain {node} -o json");
        if (CountPatches(api) > patchCount)
            return [];

        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
        Assert.Contains($"Node {node} was not drained", run.Output, StringComparison.Ordinal);
        var rows = JsonNode.Parse(run.Output)!["stranded"]!.AsArray();
        Assert.NotEmpty(rows);
        return [.. rows.Select(row => (string)row!["address"]!)];
    }
}
