using System.Text.Json.Nodes;
using Clarion.CommandLine;
using Clarion.Output;

namespace Clarion.Tests.Integration.Inspection.Findings;

/// <summary>Tests how the commands diagnose common problems, one at a time, in an otherwise healthy cluster.</summary>
public sealed class DiagnosisTests
{
    [Theory]
    [InlineData("", "PoolExhausted IPAddressPool/first")]
    [InlineData("PoolExhausted", "")]
    [InlineData("PoolExhausted,Typo", "SettingIgnored IPAddressPool/first")]
    public async Task Full_pool_has_a_notice_until_it_is_acknowledged(string codes, string expected)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("IPAddressPool").Add($$"""
            {kind: IPAddressPool, spec: {addresses: [192.0.2.1/32]}, metadata: {
             annotations: {clarion-lb.dev/acknowledge: "{{codes}}"}, name: first, namespace: metallb-system} }
            """);

        Assert.Equal(expected, string.Join(", ", await GetWarningsAsync(api)));
    }

    [Fact]
    public async Task Pool_in_the_wrong_namespace_is_reported_when_the_Clarion_namespace_has_none()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("IPAddressPool").Remove("Service")
            .Add("{kind: IPAddressPool, metadata: {name: lost, namespace: default}, spec: {addresses: [192.0.2.0/28]}}")
            .Add("""
                {kind: Service, metadata: {name: new, namespace: shop},
                 spec: {type: LoadBalancer, clusterIPs: [10.96.0.9]}}
                """);
        Assert.Contains("NamespaceNotWatched IPAddressPool/default/lost", await GetWarningsAsync(api));
        var result = await RecordedCli.RunAsync(api, "explain shop/new");
        Assert.Contains(
            "The IPAddressPool is in namespace \"default\", but Clarion only watches \"metallb-system\".",
            result.Output,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task L2Advertisement_in_the_wrong_namespace_is_reported_when_the_Clarion_namespace_has_none()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("L2Advertisement").SetReport("n1", "layer2", "{}")
            .Add("{kind: L2Advertisement, metadata: {name: lost, namespace: default}, spec: {}}");
        Assert.Equal(["NamespaceNotWatched L2Advertisement/default/lost"], await GetWarningsAsync(api));
        var result = await RecordedCli.RunAsync(api, "explain shop/web --verbose");
        Assert.Contains("There are no L2Advertisements.", result.Output, StringComparison.Ordinal);
        Assert.Contains("L2Advertisement/default/lost: ", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pool_without_an_advertisement_is_reported_as_unannounced()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("L2Advertisement").SetReport("n1", "layer2", "{}");
        Assert.Equal(["UnannouncedPool IPAddressPool/first"], await GetWarningsAsync(api));
    }

    [Fact]
    public async Task Pool_CIDR_with_host_bits_is_reported_as_covering_the_whole_network()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("Service").Modify("IPAddressPool", "first", pool => pool["spec"] = JsonNode.Parse(
            """{"addresses": ["10.89.0.243/24"]}"""));
        Assert.Contains("NonstandardNotation IPAddressPool/first", await GetWarningsAsync(api));
        Assert.Contains("\"10.89.0.243/24\" covers all of", (await RecordedCli.RunAsync(api, "warnings")).Output,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Missing_speakers_are_the_only_warning()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("Pod", "speaker-1");
        Assert.Equal(["NoSpeakers DaemonSet/speaker"], await GetWarningsAsync(api));
    }

    [Fact]
    public async Task L2Advertisement_that_selects_no_node_is_reported_by_warnings_and_explain()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Modify("L2Advertisement", "all", rule => rule["spec"] = JsonNode.Parse(
            """{"nodeSelectors": [{"matchLabels": {"zone": "nowhere"}}]}"""));
        api.SetReport("n1", "layer2", "{}");
        Assert.Equal(["NoNodeSelected L2Advertisement/all"], await GetWarningsAsync(api));
        var result = JsonNode.Parse((await RecordedCli.RunAsync(api, "explain shop/web -o json")).Output)!;
        Assert.Equal("NoNodeSelected", (string?)result["l2Advertisements"]![0]!["reason"]);
    }

    [Fact]
    public async Task Warnings_command_names_the_missing_pool_that_an_L2Advertisement_references()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Modify("L2Advertisement", "all", rule => rule["spec"] = JsonNode.Parse(
            """{"ipAddressPools": ["frist"]}"""));
        var run = await RecordedCli.RunAsync(api, "warnings");
        Assert.Contains("spec.ipAddressPools lists \"frist\", but no such IPAddressPool exists.", run.Output,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Objects_in_the_wrong_namespace_are_reported_even_when_the_Clarion_namespace_has_some()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Add("{kind: IPAddressPool, metadata: {name: lost, namespace: default}, spec: {addresses: [192.0.2.0/28]}}")
            .Add("{kind: BFDProfile, metadata: {name: fast, namespace: default}, spec: {}}")
            .Add("{kind: ConfigMap, metadata: {name: config, namespace: default}, data: {config: 'address-pools: []'}}")
            .Add("{kind: ConfigMap, metadata: {name: config, namespace: shop}, data: {config: 'colour: red'}}");
        Assert.Equal(
            [
                "NamespaceNotWatched IPAddressPool/default/lost", "NamespaceNotWatched BFDProfile/default/fast",
                "NamespaceNotWatched ConfigMap/default/config",
            ],
            await GetWarningsAsync(api));
    }

    [Fact]
    public async Task Service_is_advertised_over_BGP_once_a_peer_exists()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("L2Advertisement")
            .Add("""
                {kind: BGPAdvertisement, spec: {},
                 metadata: {name: fabric, namespace: metallb-system, annotations: {clarion-lb.dev/med: "77"}}}
                """);
        api.SetReport("n1", "layer2", "{}");
        Assert.Equal(["SettingIgnored BGPAdvertisement/fabric"], await GetWarningsAsync(api));

        api.Add("""
            {kind: BGPPeer, metadata: {name: tor, namespace: metallb-system},
             spec: {myASN: 64500, peerASN: 64501, peerAddress: 10.0.0.1}}
            """);
        Assert.Equal(["RouteNotSent Service/shop/web"], await GetWarningsAsync(api));

        api.SetReport("n1", "bgp", """
            {sessions: [{peer: tor, state: Established, families: [IPv4],
                         routes: [{prefixes: [192.0.2.1/32], nextHop: 10.0.0.11, asPath: [64500], med: 77}]}]}
            """);
        Assert.Empty(await GetWarningsAsync(api));
        var result = await RecordedCli.RunAsync(api, "explain shop/web --verbose");
        Assert.Contains("The eligible nodes advertise the Service to their BGP peers.", result.Output,
            StringComparison.Ordinal);
        var route = JsonNode.Parse((await RecordedCli.RunAsync(api, "bgp routes -o json")).Output)!["routes"]![0]!;
        Assert.Equal(("shop/web", 77), ((string?)route["services"]![0], (int)route["med"]!));
    }

    [Theory]
    [InlineData("metallb.io/loadBalancerIP")]
    [InlineData("clarion-lb.dev/address-pool")]
    public async Task Misspelled_annotation_is_reported_but_does_not_fail_the_command(string annotation)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Modify("Service", "web", service => service["metadata"]!["annotations"]![annotation] = "x");
        Assert.Equal(["SettingIgnored Service/shop/web"], await GetWarningsAsync(api));
        var run = await RecordedCli.RunAsync(api, "services");
        Assert.Equal(ExitCode.Success, run.ExitCode);
        Assert.Contains("no known problem", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Weight_annotation_is_reported_when_out_of_range()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Modify("Service", "web", service =>
            service["metadata"]!["annotations"]!["clarion-lb.dev/weight"] = "1001");
        Assert.Equal(["OutOfRange Service/shop/web"], await GetWarningsAsync(api));
        api.Modify("Service", "web", service =>
            service["metadata"]!["annotations"]!["clarion-lb.dev/weight"] = "1000");
        Assert.Empty(await GetWarningsAsync(api));
    }

    [Fact]
    public async Task Explain_command_names_the_missing_IP_family_of_a_PreferDualStack_Service_and_the_cause()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Modify("Service", "web", service =>
        {
            service["spec"]!["ipFamilyPolicy"] = "PreferDualStack";
            service["spec"]!["clusterIPs"]!.AsArray().Add("fd96::1");
        });
        Assert.Equal(["FamilyMissing Service/shop/web"], await GetWarningsAsync(api));
        var result = await RecordedCli.RunAsync(api, "explain shop/web --verbose");
        Assert.Contains("The Service has no IPv6 address because pool \"first\" has no IPv6 addresses.",
            result.Output,
            StringComparison.Ordinal);

        // A Service that requests its only IP has what it wants.
        api.Modify("Service", "web", service =>
            service["spec"]!["loadBalancerIP"] = (string?)service["status"]!["loadBalancer"]!["ingress"]![0]!["ip"]);
        Assert.Empty(await GetWarningsAsync(api));
        api.Modify("Service", "web", service => service["spec"]!.AsObject().Remove("loadBalancerIP"));

        // The user of a Gateway has not requested dual stack.
        api.Modify("Service", "web", service => service["metadata"]!["ownerReferences"] = JsonNode.Parse(
            """[{"apiVersion": "gateway.networking.k8s.io/v1", "kind": "Gateway", "name": "web", "uid": "1"}]"""));
        Assert.Empty(await GetWarningsAsync(api));
    }

    [Fact]
    public async Task Explain_command_reports_the_missing_ClusterIP_of_a_PreferDualStack_Service()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Modify("Service", "web", service => service["spec"]!["ipFamilyPolicy"] = "PreferDualStack");
        var result = await RecordedCli.RunAsync(api, "explain shop/web --verbose");
        Assert.Contains(
            "IPv4 (PreferDualStack, but it has no IPv6 ClusterIP)", result.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("192.0.2.1111", "\"192.0.2.1111\" is not an IP address")]
    [InlineData("198.51.100.1", "198.51.100.1 is not in any pool")]
    [InlineData("2001:db8::1", "The Service requests 2001:db8::1, but its ClusterIPs are IPv4")]
    public async Task Explain_command_reports_why_a_requested_IP_is_unusable(
        string requestedIp, string expectedReason)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Add($$$"""
            {kind: Service,
             metadata: {name: new, namespace: shop, annotations: {metallb.io/loadBalancerIPs: "{{{requestedIp}}}"}},
             spec: {type: LoadBalancer, clusterIPs: [10.96.0.9]}}
            """);
        var result = await RecordedCli.RunAsync(api, "explain shop/new");
        Assert.Contains(expectedReason, result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_and_warnings_commands_report_incomplete_checks_when_resources_are_forbidden()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Modify("Service", "web", service => service["metadata"]!["annotations"]!["metallb.io/x"] = "y")
            .Forbid("pods", "nodes");
        Assert.Contains(
            "0 problems, 1 notice, but some checks could not be run (see below)",
            (await RecordedCli.RunAsync(api, "status")).Output, StringComparison.Ordinal);
        api.Modify("Service", "web", service => service["metadata"]!["annotations"]!.AsObject().Remove("metallb.io/x"));
        Assert.StartsWith(
            "No problems found, but some checks could not be run.",
            (await RecordedCli.RunAsync(api, "warnings")).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("warnings")]
    [InlineData("status")]
    [InlineData("explain web")]
    public async Task Report_without_a_problem_names_what_was_not_tested(string command)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        var table = await RecordedCli.RunAsync(api, command);
        var json = await RecordedCli.RunAsync(api, $"{command} -o json");

        Assert.Contains("NetworkPolicies were not tested", table.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("NetworkPolicies", json.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Suggested_fixes_use_the_detected_Clarion_namespace()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("Pod", "speaker-1").MoveNamespace("metallb-system", "balancer");
        foreach (var commandLine in (string[])["warnings", "status", "explain shop/web"])
        {
            var result = await RecordedCli.RunAsync(api, commandLine);
            Assert.Contains("kubectl -n balancer", result.Output, StringComparison.Ordinal);
            Assert.DoesNotContain("metallb-system", result.Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Explain_command_counts_a_dual_stack_pod_as_one_endpoint()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Add("""
            {kind: EndpointSlice, addressType: IPv6, metadata: {name: web-2, namespace: shop,
             labels: {kubernetes.io/service-name: web}}, endpoints: [{nodeName: n1, conditions: {ready: true}}]}
            """);
        var result = JsonNode.Parse((await RecordedCli.RunAsync(api, "explain shop/web -o json")).Output)!;
        Assert.Equal(1, (int)result["traffic"]!["endpoints"]!["total"]!);
    }

    [Fact]
    public async Task Explain_command_does_not_report_an_IP_as_free_when_another_load_balancer_uses_it()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Add("""
            {kind: Service, metadata: {name: cloud, namespace: shop},
             status: {loadBalancer: {ingress: [{ip: 192.0.2.7}]}},
             spec: {type: LoadBalancer, loadBalancerClass: example.com/cloud, clusterIPs: [10.96.0.9]}}
            """);
        var run = await RecordedCli.RunAsync(api, "explain 192.0.2.7");
        Assert.Contains("Used by others:   shop/cloud\n", run.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("No Service has the address", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("192.0.2.7", "Used by others:   shop/internal\n")]
    [InlineData("192.0.2.0", "192.0.2.0 is excluded by avoidBuggyIPs")]
    [InlineData("192.0.2.8", "No Service has the address")]
    public async Task Explain_command_reports_whether_an_unassigned_IP_is_available(string ip, string expected)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Modify("IPAddressPool", "first", pool => pool["spec"]!["avoidBuggyIPs"] = true)
            .SetReport("n1", "host", "{interfaces: [{name: eth0, addresses: [192.0.2.8/32]}]}")
            .Add("{kind: Service, metadata: {name: internal, namespace: shop}, spec: {externalIPs: [192.0.2.7]}}");
        Assert.Contains(expected, (await RecordedCli.RunAsync(api, $"explain {ip}")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Node_IP_inside_a_pool_is_reported_by_pools_warnings_and_explain()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Modify("Node", "n1", node => node["status"]!["addresses"] = JsonNode.Parse(
            """[{"type": "InternalIP", "address": "192.0.2.1"}]"""));
        const string OwnerMessage = "192.0.2.1 belongs to node \"n1\"";
        foreach (var command in (string[])["pools", "warnings"])
            Assert.Contains(OwnerMessage, (await RecordedCli.RunAsync(api, command)).Output, StringComparison.Ordinal);
        var addressResult = await RecordedCli.RunAsync(api, "explain 192.0.2.1");
        Assert.Contains("Belongs to:     node \"n1\"\n", addressResult.Output, StringComparison.Ordinal);
        Assert.Equal(
            ["ContainsHostAddress IPAddressPool/first", "SharedAddress Service/shop/web"],
            (await GetWarningsAsync(api)).Order(StringComparer.Ordinal));

        api.Modify("Service", "web", service => service.Remove("status")).Modify("Service", "web", service =>
            service["metadata"]!["annotations"]!["metallb.io/loadBalancerIPs"] = "192.0.2.1");
        var result = JsonNode.Parse((await RecordedCli.RunAsync(api, "explain shop/web -o json")).Output)!;
        Assert.Equal("AddressReserved", (string?)result["service"]!["allocation"]);
        Assert.Contains(OwnerMessage, (string?)result["whatToDo"]![0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Explain_command_reports_the_pool_as_unknown_when_listing_pools_is_forbidden()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Forbid("ipaddresspools");
        var run = await RecordedCli.RunAsync(api, "explain 192.0.2.7");
        Assert.Contains("In pool:        unknown\n", run.Output, StringComparison.Ordinal);
        Assert.Contains("Cannot determine whether the address is free", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Explain_command_names_the_invalid_pool_that_contains_an_IP()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Add("""
            {kind: IPAddressPool,
             metadata: {name: late, namespace: metallb-system, creationTimestamp: "2025-12-05T00:00:00Z"},
             spec: {addresses: [192.0.2.8/29, 192.0.2.64/29]}}
            """);
        var run = await RecordedCli.RunAsync(api, "explain 192.0.2.66");
        Assert.Contains("Pool \"late\" is invalid and assigns no new addresses",
            run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Speaker_state_is_attributed_to_the_node_of_its_pod()
    {
        await using var api = await RecordedApiServer.StartAsync("unhealthy");
        api.Add("{kind: Layer2View, saidBy: n2, node: n1, addresses: [{address: 10.7.0.1}]}");
        var rows = JsonNode.Parse((await RecordedCli.RunAsync(api, "nodes -o json")).Output)!["announced"]!.AsArray();
        Assert.Equal(
            ["n1 192.0.2.10", "n2 10.7.0.1"], rows.Select(row => $"{(string?)row!["node"]} {(string?)row["address"]}"));
    }

    [Fact]
    public async Task Every_command_shows_the_verdict_for_an_IP_that_another_host_uses()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.SetReport("n1", "layer2", """
            {addresses: [{address: 192.0.2.1, conflicts: [{interface: eth0, mac: "02:00:00:00:00:77"}]}]}
            """);
        Assert.Equal(["AddressConflict Service/shop/web"], await GetWarningsAsync(api));
        foreach (var command in (string[])["status", "services", "l2 owners", "explain web", "explain 192.0.2.1"])
        {
            var run = await RecordedCli.RunAsync(api, command);
            Assert.Equal((command, ExitCode.ProblemFound), (command, run.ExitCode));
            Assert.Contains("Down", run.Output, StringComparison.Ordinal);
            Assert.Contains("A host outside the cluster", run.Output, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("status")]
    [InlineData("services")]
    [InlineData("l2 owners")]
    [InlineData("explain web")]
    public async Task Command_reports_Unknown_and_what_it_could_not_check_without_reports(string command)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("SpeakerReport");
        var output = (await RecordedCli.RunAsync(api, command)).Output;
        Assert.Contains("Unknown", output, StringComparison.Ordinal);
        Assert.Contains("has not written a SpeakerReport", output, StringComparison.Ordinal);
        Assert.DoesNotMatch("Announced(?! by)", output);
    }

    [Fact]
    public async Task Nodes_command_shows_gossip_that_is_blocked_on_several_nodes()
    {
        static string Report(string peer) =>
            $"{{gossipPort: 7946, peers: [{{node: {peer}, status: Alive, icmp: Reachable, gossip: Blocked}}]}}";

        await using var api = await RecordedApiServer.StartAsync("unhealthy");
        api.SetReport("n1", "membership", Report("n2")).SetReport("n2", "membership", Report("n1"));
        var run = await RecordedCli.RunAsync(api, "nodes");
        Assert.Contains("Gossip on UDP port 7946 does not arrive from n2 to n1", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nodes")]
    [InlineData("nodes pods")]
    [InlineData("nodes servicel2statuses")]
    public async Task Nodes_command_lists_nodes_from_other_resources_when_listing_nodes_is_forbidden(
        string forbiddenResources)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Forbid(forbiddenResources.Split(' '));
        Golden.Verify(
            $"nodes-without-{forbiddenResources.Replace(' ', '-')}.table",
            (await RecordedCli.RunAsync(api, "nodes")).ToString());
    }

    /// <summary>Returns the reason code and the object of each warning.</summary>
    private static async Task<string[]> GetWarningsAsync(RecordedApiServer api)
    {
        var run = await RecordedCli.RunAsync(api, "warnings -o json");
        return
        [
            .. JsonNode.Parse(run.Output)!["warnings"]!.AsArray()
                .Select(WarningJson.Summarize),
        ];
    }
}
