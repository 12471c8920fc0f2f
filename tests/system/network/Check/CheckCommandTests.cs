using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.Api.Authentication;
using Clarion.Api.Meta;
using Clarion.Checks.Probes;
using Clarion.Hosting.Http;
using Clarion.Kubernetes.Client;
using Clarion.Speaker.Views;
using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;
using Clarion.Tests.Network.Lab;

namespace Clarion.Tests.Network.Check;

/// <summary>Runs <c>clarion check</c> against real speakers, with faults in the kernel of nodes and routers.</summary>
[Collection(nameof(FullLabTestGroup))]
public sealed class CheckCommandTests(FaultyLab lab) : IClassFixture<FaultyLab>
{
    /// <summary>The result and the step lines that the check of each IP must contain.</summary>
    private static readonly Dictionary<string, string[]> ExpectedChecks = new()
    {
        ["nodes"] = ["NodePorts passed"],
        ["10.0.8.1"] = ["passed", "Neighbor passed", "Layer2Tcp passed", "BgpTcp skipped", "Client passed"],
        ["fd00:10::8:1"] = ["passed", "Neighbor passed", "Layer2Tcp passed", "Client passed"],
        ["10.0.9.1"] = ["failed", "Neighbor passed", "Layer2Tcp inconclusive SynNoReply"],
        ["fd00:10::8:101"] = ["failed", "Neighbor passed", "Layer2Tcp inconclusive SynNoReply"],
        ["10.0.9.2"] = ["failed", "Layer2Tcp failed SynRejected"],
        ["fd00:10::8:102"] = ["failed", "Layer2Tcp failed SynRejected"],
        ["10.0.9.3"] = ["failed", "Neighbor failed AddressConflict"],
        ["fd00:10::8:103"] = ["failed", "Neighbor failed AddressConflict"],
        ["10.0.9.4"] = ["passed", "Layer2Tcp overridden", "Client passed"],
        ["10.0.9.5"] = ["failed", "Layer2Tcp failed SynPartialLoss"],
        ["10.0.9.6"] = ["failed", "Layer2Tcp passed", "Client failed ClientCannotConnect"],
        ["10.0.9.7"] = ["failed", "Layer2Tcp failed SynRefused", "Client failed SynRefused"],
        ["fd00:10::8:107"] = ["failed", "Layer2Tcp failed SynRefused", "Client failed SynRefused"],
        ["10.0.9.8"] = ["inconclusive", "Neighbor passed", "Layer2Tcp skipped", "Client skipped"],
        ["10.0.9.9"] = ["failed", "Layer2Tcp passed", "Client failed ClientHandshakeIncomplete"],
        ["10.0.9.10"] = ["inconclusive", "Layer2Tcp inconclusive MtuBlackHole"],
        // The hung application gets no request, because the command does not name it.
        ["10.0.9.13"] = ["passed", "Layer2Tcp passed", "Client passed"],
        // Direct server return drops the SYNs that leave no room for its option.
        ["10.0.9.14"] = ["passed", "Layer2Tcp passed", "Client passed"],
        ["fd00:10::8:114"] = ["passed", "Layer2Tcp passed", "Client passed"],
        ["10.77.0.1"] = ["failed", "Layer2Tcp passed", "Client failed ClientCannotConnect"],
        ["192.168.10.1"] = ["passed", "Neighbor skipped", "BgpTcp passed", "Client passed"],
        ["192.168.10.2"] = ["failed", "BgpTcp passed", "BgpTcp failed SynNoReply"],
        ["192.168.10.3"] = ["failed", "BgpTcp passed", "BgpTcp inconclusive SynNotRouted"],
    };

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Check_from_a_client_passes_the_working_IPs_and_locates_each_fault()
    {
        await lab.StartAsync();

        // The speakers write their reports shortly after they announce an IP.
        await Eventually.WaitUntilAsync(
            "every IP has the expected result", FaultyLab.Timeout,
            async _ => FindMismatches(await lab.CheckAsync("client", "admin", "-o", "json"), ExpectedChecks),
            mismatches => mismatches.Length == 0, Cancellation);
    }

    [Theory]
    [InlineData("black-hole", "10.0.9.10 fd00:10::8:110", "Layer2Tcp inconclusive MtuBlackHole", "MtuBlackHole")]
    [InlineData("client-black-hole", "10.0.9.11 fd00:10::8:111", "Layer2Tcp passed", "MtuBlackHole")]
    [InlineData("hung", "10.0.9.13 fd00:10::8:113", "Layer2Tcp passed", "ApplicationNoResponse")]
    public async Task Check_of_a_named_Service_finds_the_faults_that_only_a_request_shows(
        string service, string addresses, string probe, string reason)
    {
        await lab.StartAsync();
        var expected = addresses.Split(' ')
            .ToDictionary(address => address, _ => new[] { "failed", probe, $"Client failed {reason}" });

        await Eventually.WaitUntilAsync(
            "both IPs have the expected result", FaultyLab.Timeout,
            async _ => FindMismatches(await lab.CheckAsync("client", "admin", service, "-o", "json"), expected),
            mismatches => mismatches.Length == 0, Cancellation);
    }

    // A node does not ping itself, so two nodes need the fault.
    [Theory]
    [InlineData("10.0.8.1", "output", "n1 n2", "3 Layer 2 +inconclusive +Node n[12] ")]
    [InlineData("fd00:10::8:1", "output", "n1 n2", "3 Layer 2 +inconclusive +Node n[12] ")]
    [InlineData("10.0.8.1", "input", "client", "5 Client +inconclusive +The announcing node ")]
    [InlineData("fd00:10::8:1", "input", "client", "5 Client +inconclusive +The announcing node ")]
    public async Task Check_finds_a_black_hole_that_drops_only_full_size_replies(
        string address, string hook, string machines, string expected)
    {
        var table = $"table inet replies {{ chain faults {{ type filter hook {hook} priority 0; "
            + "icmp type echo-reply meta length > 1492 drop; icmpv6 type echo-reply meta length > 1492 drop; }; }";
        await lab.StartAsync();
        await WaitForCheckAsync(0, "(?s)^(?!.*was not tested).*Packets of 14.. bytes pass", "client", "admin", address);

        foreach (var machine in machines.Split(' '))
            await lab.CreateCommand(machine, "nft", table).RunOrThrowAsync(Cancellation);
        try
        {
            await WaitForCheckAsync(4, $"{expected}.* but not to pings of 1500 bytes", "client", "admin", address);
        }
        finally
        {
            foreach (var machine in machines.Split(' '))
                await lab.CreateCommand(machine, "nft", "delete table inet replies").RunOrThrowAsync(Cancellation);
        }
    }

    [Fact]
    public async Task Check_passes_behind_a_firewall_that_drops_SYNs_with_data()
    {
        await lab.StartAsync();

        await WaitForCheckAsync(0, "3 Layer 2 +passed(?s).*5 Client +passed", "client", "admin", "no-syn-data");
    }

    [Fact]
    public async Task Check_of_a_working_BGP_Service_makes_no_packet_loop()
    {
        await lab.StartAsync();

        // Retransmissions of the other tests' connections can also loop, but a check sends more than 32 SYNs.
        await Eventually.WaitUntilAsync(
            "at most 4 packets expire during a check", FaultyLab.Timeout,
            async _ =>
            {
                var expiredBefore = await CountExpiredPacketsAsync();
                await WaitForCheckAsync(0, "4 BGP +passed", "client", "admin", "192.168.10.1", "--no-connect");
                return await CountExpiredPacketsAsync() - expiredBefore;
            },
            expiredCount => expiredCount <= 4, Cancellation);
    }

    [Fact]
    public async Task Check_on_a_node_does_not_let_its_intercepted_connection_override_the_silence()
    {
        await lab.StartAsync();

        var result = await WaitForCheckAsync(
            4, "3 Layer 2 +inconclusive +24 of 24 SYNs to port 80 .* got no reply", "n3", "admin", "-n", "default",
            "node-policy");

        Assert.Matches("5 Client +skipped +The CLI runs on node n3", result.Output);
    }

    [Theory]
    [InlineData("far", "10.0.9.1", "ip daddr 10.0.9.1 tcp dport 80")]
    [InlineData("far", "fd00:10::8:101", "ip6 daddr fd00:10::8:101 tcp dport 80")]
    [InlineData("client", "10.0.9.1", "ip daddr 10.0.9.1 meta l4proto tcp")]
    public async Task Check_behind_a_transparent_proxy_does_not_let_its_connection_override_the_silence(
        string machine, string address, string match)
    {
        var table = "table inet proxy { chain out { type nat hook output priority -100; "
            + $"{match} redirect to {FaultyLab.HungPort}; }}; }}";
        await lab.StartAsync();
        await lab.CreateCommand(machine, "nft", table).RunOrThrowAsync(Cancellation);
        try
        {
            await WaitForCheckAsync(4, "5 Client +skipped +A transparent proxy accepted", machine, "admin", address);
        }
        finally
        {
            await lab.CreateCommand(machine, "nft", "delete table inet proxy").RunOrThrowAsync(Cancellation);
        }
    }

    [Fact]
    public async Task Check_without_permission_to_probe_names_the_permission_and_does_not_succeed()
    {
        await lab.StartAsync();

        await WaitForCheckAsync(
            4, "grant verb \"create\" on resource \"serviceaccounts/token\"", "client", "controller", "10.0.8.1",
            "--no-connect");
    }

    [Fact]
    public async Task Speaker_probes_only_for_authenticated_callers_and_only_Service_ports()
    {
        await lab.StartAsync();
        var token = await RequestTokenAsync();

        var anonymous = await SendUntilAdmittedAsync("forged", "ip=10.0.8.1");
        var otherHost = await SendUntilAdmittedAsync(token, "ip=10.0.0.100");
        var otherPort = await SendUntilAdmittedAsync(
            token, "ip=10.0.8.1&source=10.0.0.12&mac=02:00:00:00:00:11&ports=22&count=1");

        Assert.Equal(ApiErrorReason.Unauthorized, anonymous.Error?.Reason);
        Assert.Equal("10.0.0.100 is not the IP of a Service that Clarion manages", GetProbeError(otherHost));
        Assert.Equal("22 is not a TCP port of a Service with the IP 10.0.8.1", GetProbeError(otherPort));
    }

    [Fact]
    public async Task Speaker_limits_the_rate_of_probes()
    {
        await lab.StartAsync();
        var token = await RequestTokenAsync();

        // Each request costs half of the tokens that the speaker gains per second, even though it is not allowed.
        await Eventually.WaitUntilAsync(
            "the speaker rejects a probe with status 429", FaultyLab.Timeout,
            async _ =>
            {
                const string Query = "ip=10.0.8.1&source=10.0.0.12&mac=02:00:00:00:00:11&ports=22&count=256";
                var results = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => SendProbeAsync(token, Query)));
                return results.Any(
                    result => result.Error?.Message.Contains("too many probes", StringComparison.Ordinal) == true);
            },
            Cancellation);
    }

    private static string? GetProbeError(ApiResult<ProbeResponse> result) =>
        result.TryGet(out var response, out var error) ? response.Error : error.Message;

    /// <summary>Returns a description of each difference from the expected checks.</summary>
    private static string FindMismatches(CommandResult result, Dictionary<string, string[]> expectedChecks)
    {
        Assert.True(result.ExitCode == 1, result.ToString());
        var checks = JsonNode.Parse(result.Output)!["checks"]!.AsArray()
            .ToLookup(check => (string?)check!["ip"] ?? (string?)check["service"] ?? "nodes");
        var mismatches =
            from expected in expectedChecks
            let check = checks[expected.Key].SingleOrDefault()
            let steps = check?["steps"]!.AsArray()
                .Select(step => $"{step!["name"]} {step["status"]} {step["code"]}".TrimEnd())
            let missing = expected.Value.Except([$"{check?["result"]}", .. steps ?? []]).ToList()
            where missing.Count > 0
            select $"{expected.Key} lacks \"{string.Join("\", \"", missing)}\": {check?.ToJsonString()}";
        return string.Join('\n', mismatches);
    }

    /// <summary>
    /// Repeats the check until an Announced IP has the expected exit code and output. On a busy machine, a single check
    /// can lack a probe because the request to the speaker has timed out. A failed check must omit the verdict.
    /// </summary>
    private Task<CommandResult> WaitForCheckAsync(
        int exitCode, string pattern, string machine, string user, params string[] arguments) =>
        Eventually.WaitUntilAsync(
            $"the check exits with {exitCode} for an Announced IP and prints /{pattern}/", FaultyLab.Timeout,
            _ => lab.CheckAsync(machine, user, [.. arguments, "--verbose"]),
            result => result.ExitCode == exitCode
                && Regex.Match(result.Output, @"Verdict +(\w+)").Groups[1].Value == (exitCode == 1 ? "" : "Announced")
                && Regex.IsMatch(result.Output, pattern),
            Cancellation);

    /// <summary>Returns the sum of the counter InHdrErrors on the nodes that advertise over BGP.</summary>
    private async Task<int> CountExpiredPacketsAsync()
    {
        var counts = await Task.WhenAll(((string[])["n1", "n2"]).Select(node =>
            lab.CreateCommand(node, "awk", "/^Ip: [0-9]/ { print $5 }", "/proc/net/snmp")
                .RunOrThrowAsync(Cancellation)));
        return counts.Sum(count => int.Parse(count, null));
    }

    private async Task<string> RequestTokenAsync()
    {
        var request = new TokenRequest { Spec = new TokenRequestSpec { Audiences = [ViewerAuthorizer.Audience] } };
        var result = await lab.Client!.RequestTokenAsync(
            new ObjectKey("metallb-system", ViewerAuthorizer.ServiceAccount), request, Cancellation);
        Assert.True(result.TryGet(out var issued, out var error), error?.Message);
        return issued.Status!.Token!;
    }

    /// <summary>Repeats a request while an earlier test has exhausted the speaker's rate limit.</summary>
    private Task<ApiResult<ProbeResponse>> SendUntilAdmittedAsync(string token, string query) =>
        Eventually.WaitUntilAsync(
            "the speaker handles the request", FaultyLab.Timeout, _ => SendProbeAsync(token, query),
            result => result.Error is not { IsTransient: true }, Cancellation);

    private Task<ApiResult<ProbeResponse>> SendProbeAsync(string token, string query) => lab.Client!.GetFromPodAsync(
        (new ObjectKey("metallb-system", "speaker-n2"), 17472), $"{ProbeRequest.Path}?interface=eth0&{query}",
        new Dictionary<string, string> { [TokenAuthorizer.ViewerTokenHeader] = token }, ProbeJson.Default.ProbeResponse,
        FaultyLab.Timeout, Cancellation);
}
