using Clarion.CommandLine;
using Clarion.Output;

namespace Clarion.Tests.Integration.Inspection.Findings;

/// <summary>Tests that the commands on the migration path warn about FRRConfigurations.</summary>
public sealed class FrrConfigurationTests
{
    private const string Configuration = """
        apiVersion: frrk8s.metallb.io/v1beta1
        kind: FRRConfiguration
        metadata: {name: import, namespace: frr-k8s-system}
        spec: {bgp: {routers: [{asn: 64500, neighbors: [{toReceive: {allowed: {prefixes: [{prefix: 0.0.0.0/0}]}}}]}]}}
        """;

    [Fact]
    public async Task Warnings_command_names_a_configuration_that_receives_routes()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        var run = await RecordedCli.RunAsync(api.Add(Configuration), "warnings -o json");
        Assert.Contains("frr-k8s-system/import receives routes", run.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Success, run.ExitCode);
    }

    [Fact]
    public async Task Validate_command_warns_about_a_configuration()
    {
        var run = await CliRun.RunAsync(["validate", "-"], Configuration);
        Assert.Contains("does not install received routes", run.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Success, run.ExitCode);
    }
}
