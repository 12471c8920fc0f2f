using Clarion.CommandLine;
using Clarion.Output;

namespace Clarion.Tests.Integration.Commands;

/// <summary>Tests the commands on a cluster without Clarion.</summary>
public sealed class NotInstalledTests
{
    private static readonly CliRun NotInstalledResult = new(
        ExitCode.ProblemFound,
        "",
        "clarion: Clarion is not installed in this cluster. To install it, see "
            + "https://clarion-lb.dev/getting-started/installation/.\n");

    [Theory]
    [InlineData("status")]
    [InlineData("status --clarion-namespace lb")]
    [InlineData("dashboard")]
    [InlineData("pools -o json")]
    [InlineData("explain shop/web")]
    [InlineData("bgp sessions")]
    [InlineData("gateway listeners")]
    [InlineData("drain n1")]
    public async Task Command_prints_one_line_and_changes_nothing_when_Clarion_is_not_installed(string commandLine)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("Pod").RemoveCrds();

        Assert.Equal(NotInstalledResult, await RecordedCli.RunAsync(api, commandLine));
        Assert.All(api.Requests, request => Assert.StartsWith("GET ", request, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Leftover_CRDs_do_not_count_as_an_installation()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("Pod").Remove("IPAddressPool");

        Assert.Equal(NotInstalledResult, await RecordedCli.RunAsync(api, "status"));
    }

    [Fact]
    public async Task Pools_are_listed_if_only_the_pods_are_missing()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("Pod");

        var run = await RecordedCli.RunAsync(api, "pools");

        Assert.Contains("first", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("pods")]
    [InlineData("ipaddresspools")]
    public async Task Command_runs_when_RBAC_prevents_the_installation_check(string forbiddenResource)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("Pod").Remove("IPAddressPool").Forbid(forbiddenResource);

        var run = await RecordedCli.RunAsync(api, "services");

        Assert.Equal("", run.Error);
        Assert.Contains("web", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Migrate_command_works_before_the_installation()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("Pod").Remove("Service").RemoveCrds().Add("""
            {kind: ConfigMap, metadata: {name: config, namespace: metallb-system},
             data: {config: "address-pools: [{name: old, protocol: layer2, addresses: [198.51.100.8/30]}]"}}
            """);

        var run = await RecordedCli.RunAsync(api, "migrate");

        Assert.Equal(ExitCode.Success, run.ExitCode);
        Assert.Contains("kind: IPAddressPool", run.Output, StringComparison.Ordinal);
    }
}
