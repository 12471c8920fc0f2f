using Clarion.CommandLine;
using Clarion.Output;

namespace Clarion.Tests.Integration.Commands.Reading;

/// <summary>Tests <c>clarion plan apply</c>, which predicts the effect of applying files.</summary>
public sealed class PlanApplyTests
{
    [Fact]
    public async Task Plan_command_reports_moved_IPs_reset_sessions_and_new_problems()
    {
        await using var api = await RecordedApiServer.StartAsync("unhealthy");
        const string Manifests =
            """
            {apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: first},
             spec: {addresses: [192.0.2.10-192.0.2.11, 192.0.2.40-192.0.2.50]}}
            ---
            {apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: clash},
             spec: {addresses: [198.51.100.8/30]}}
            ---
            {apiVersion: metallb.io/v1beta2, kind: BGPPeer, metadata: {name: router, namespace: metallb-system},
             spec: {myASN: 64500, peerASN: 64502, peerAddress: 10.0.0.1}}
            ---
            {apiVersion: metallb.io/v1beta2, kind: BGPPeer, metadata: {name: second, namespace: metallb-system},
             spec: {myASN: 64500, peerASN: 64501, peerAddress: 10.0.0.2, nodeSelectors: [{matchLabels: {zone: b}}]}}
            """;
        Golden.Verify(
            "plan-apply.table", (await RecordedCli.RunAsync(api, "plan apply -", input: Manifests)).ToString());
        Golden.Verify(
            "plan-apply.json", (await RecordedCli.RunAsync(api, "plan apply - -o json", input: Manifests)).ToString());
    }

    [Theory]
    [InlineData("", "Nothing would change for Services or BGP sessions.")]
    [InlineData("{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}}", "Nothing would change")]
    [InlineData("{apiVersion: v1, kind: ConfigMap, metadata: {name: kube-root-ca.crt}}", "Nothing would change")]
    [InlineData("{apiVersion: projectcalico.org/v3, kind: BGPPeer, metadata: {name: tor}}", "Nothing would change")]
    public async Task Plan_command_reports_no_changes_for_objects_that_do_not_configure_Clarion(
        string manifest, string expected)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        var run = await RecordedCli.RunAsync(api, "plan apply -", input: manifest);
        Assert.Equal((ExitCode.Success, ""), (run.ExitCode, run.Error));
        Assert.StartsWith(expected, run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("holdTime: 30s", "stays up; the new timers apply to the next session")]
    [InlineData("ebgpMultiHop: true", "is reset; the router briefly drops the routes")]
    [InlineData("bfdProfile: standard", "stays up; BFD is enabled")]
    public async Task Plan_command_predicts_a_session_reset_only_when_the_protocol_requires_it(
        string option, string expected)
    {
        await using var api = await RecordedApiServer.StartAsync("unhealthy");
        var run = await RecordedCli.RunAsync(api, "plan apply -", input:
            $$"""
            apiVersion: metallb.io/v1beta2
            kind: BGPPeer
            metadata: {name: router}
            spec: {myASN: 64500, peerASN: 64501, peerAddress: 10.0.0.1, {{option}} }
            ---
            apiVersion: metallb.io/v1beta1
            kind: BFDProfile
            metadata: {name: standard}
            """);
        Assert.Contains(expected, run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Plan_command_fails_for_input_that_would_be_rejected_or_ignored()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        const string PeerYamlPrefix = "kind: BGPPeer, metadata: {name: tor, namespace: metallb-system}, "
            + "spec: {myASN: 64500, peerASN: 64501, peerAddress: 10.0.0.1, enableGracefulRestart: ";
        api.Add($"{{{PeerYamlPrefix}false}}}}");
        var run = await RecordedCli.RunAsync(
            api, "plan apply -", input: $"{{apiVersion: metallb.io/v1beta2, {PeerYamlPrefix}true}}}}");
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
        Assert.Contains("delete the BGPPeer first", run.Output, StringComparison.Ordinal);
        run = await RecordedCli.RunAsync(api, "plan apply -", input:
            """
            {apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: lost, namespace: default},
             spec: {addresses: [198.51.100.0/28]}}
            """);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
        Assert.Contains("in namespace \"default\"", run.Output, StringComparison.Ordinal);
        run = await RecordedCli.RunAsync(
            api, "plan apply -", input: "address-pools: [{name: a, protocol: layer2, addresses: [192.0.2.0/28]}]");
        Assert.Equal(ExitCode.UsageError, run.ExitCode);
    }

    [Fact]
    public async Task Plan_command_reports_the_file_and_line_of_a_validation_error()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        var run = await RecordedCli.RunAsync(api, "plan apply -", input:
            """
            apiVersion: metallb.io/v1beta1
            kind: IPAddressPool
            metadata: {name: first}
            spec: {addresses: [192.0.2.300/24]}
            """);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
        Assert.StartsWith("clarion: -:4: IPAddressPool/first spec.addresses[0]: ", run.Error, StringComparison.Ordinal);
    }
}
