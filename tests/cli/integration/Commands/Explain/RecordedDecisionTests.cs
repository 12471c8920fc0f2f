using System.Text.Json.Nodes;
using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Commands.Explain;

/// <summary>Tests that the CLI shows the controller's recorded decisions, even if a new allocator disagrees.</summary>
public sealed class RecordedDecisionTests
{
    [Fact]
    public async Task Service_that_waits_for_its_previous_IP_shows_the_recorded_reason_although_the_pool_has_room()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Set("Service/web/status", """
            {conditions: [{type: clarion-lb.dev/AddressAllocated, status: "False", reason: PoolMissing,
             message: The Service waits for the pool of 192.0.2.99.}]}
            """);

        var run = await RecordedCli.RunAsync(api, "explain shop/web -o json");

        var report = JsonNode.Parse(run.Output)!;
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
        Assert.Equal("PoolMissing", (string?)report["service"]!["allocation"]);
        Assert.Contains("192.0.2.99", (string?)report["whatToDo"]![0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Service_is_not_a_problem_while_the_controller_has_not_rejected_its_request()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Set("Service/web/spec/loadBalancerIP", "192.0.2.9");

        var run = await RecordedCli.RunAsync(api, "status");

        Assert.Equal(ExitCode.Success, run.ExitCode);
        Assert.DoesNotContain("192.0.2.9", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pool_shows_the_recorded_usage()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Set("IPAddressPool/first/status", "{assignedIPv4: 7, availableIPv4: 0, pendingServices: 2}");

        var run = await RecordedCli.RunAsync(api, "pools");

        Assert.Matches("first +yes +7 of 7 +2 +full", run.Output);
    }

    [Theory]
    [InlineData("status")]
    [InlineData("services")]
    [InlineData("pools")]
    [InlineData("explain shop/web")]
    [InlineData("explain 192.0.2.9")]
    public async Task Command_reports_a_missing_controller(string command)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("Pod", "controller-5b");

        var run = await RecordedCli.RunAsync(api, command);

        Assert.Contains("No controller is Ready", run.Output, StringComparison.Ordinal);
    }
}
