using System.Text.Json.Nodes;
using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Inspection;

/// <summary>Tests that the commands claim no more about an IP than was observed.</summary>
public sealed class VerdictTests
{
    /// <summary>The host section of a node outside the subnet of the recorded pool.</summary>
    internal const string HostInOtherSubnet =
        "{interfaces: [{name: eth0, hasCarrier: true, addresses: [198.51.100.11/24]}]}";

    [Theory]
    [InlineData("status")]
    [InlineData("services")]
    [InlineData("l2 owners")]
    [InlineData("explain web")]
    [InlineData("explain 192.0.2.1")]
    [InlineData("check web --no-connect -v")]
    public async Task IP_outside_all_subnets_is_unverified_until_its_pool_is_acknowledged(string command)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.SetReport("n1", "host", HostInOtherSubnet);

        var run = await RecordedCli.RunAsync(api, command);
        Assert.Contains("Unverified", run.Output, StringComparison.Ordinal);
        Assert.NotEqual(ExitCode.ProblemFound, run.ExitCode);

        api.Modify("IPAddressPool", "first", pool =>
            pool["metadata"]!["annotations"] = new JsonObject { ["clarion-lb.dev/acknowledge"] = "NoNodeOnSubnet" });
        run = await RecordedCli.RunAsync(api, command);
        Assert.DoesNotContain("Unverified", run.Output, StringComparison.Ordinal);
        Assert.Matches("Announced(?! by)", run.Output);
    }

    [Theory]
    [InlineData("table")]
    [InlineData("json")]
    public async Task Failed_check_shows_no_good_verdict(string format)
    {
        await using var api = await RecordedApiServer.StartAsync("ingresses");
        var command = $"check ingress/shop/admin --no-connect -v -o {format}";

        var working = await RecordedCli.RunAsync(api, $"check 192.0.2.1 --no-connect -v -o {format}");
        var failed = await RecordedCli.RunAsync(api, command);

        Assert.Contains("Announced", working.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.ProblemFound, failed.ExitCode);
        Assert.DoesNotMatch("Announced|No findings", failed.Output);
    }
}
