using Clarion.CommandLine;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Commands.Check;

/// <summary>Tests the CLI with a Service whose IP or announcement is only seconds old.</summary>
public sealed class NewServiceTests
{
    private const string JustNow = "'2025-12-31T23:59:58Z'";
    private const string Check = "check shop/web --no-connect";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private readonly ManualTime time = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Services_reports_that_the_controller_has_not_processed_a_Service()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Set("Service/web/status", "{}");

        var run = await RecordedCli.RunAsync(api, "services");

        Assert.DoesNotContain("deleted", run.Output, StringComparison.Ordinal);
        Assert.Contains("The controller has not processed the Service yet.", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_waits_for_the_first_announcement_of_a_new_IP()
    {
        await using var api = await StartWithoutAnnouncementAsync();
        SetAllocationTime(api, JustNow);

        var run = RecordedCli.RunAsync(api, Check, time: time);
        Assert.True(await WaitForDelayAsync(run));
        api.SetReport("n1", "layer2", "{addresses: [{address: 192.0.2.1, interfaces: [eth0]}]}");
        time.Advance(RetryDelay);

        // The recorded speaker sends no probes, so the check cannot pass.
        Assert.Equal(ExitCode.Inconclusive, (await run).ExitCode);
    }

    [Fact]
    public async Task Check_does_not_fail_a_new_IP_whose_report_is_delayed()
    {
        await using var api = await StartWithoutAnnouncementAsync();
        SetAllocationTime(api, "'2025-12-31T23:59:30Z'");

        var run = await RecordedCli.RunAsync(api, Check, time: time);

        Assert.Equal(ExitCode.Inconclusive, run.ExitCode);
        Assert.DoesNotContain("AnnouncementMissing", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Service/web/metadata/creationTimestamp")]
    [InlineData("ServiceL2Status/l2-a/metadata/creationTimestamp")]
    public async Task Check_reports_a_new_fault_after_ten_seconds(string timestamp)
    {
        await using var api = await StartWithoutAnnouncementAsync();
        api.Set(timestamp, JustNow);

        var run = RecordedCli.RunAsync(api, Check, time: time);
        await SkipDelaysAsync(run);

        Assert.Equal(ExitCode.ProblemFound, (await run).ExitCode);
        Assert.Equal(TimeSpan.FromSeconds(10), time.GetElapsedTime(0));
    }

    [Fact]
    public async Task Check_tries_again_although_the_first_attempt_took_ten_seconds()
    {
        await using var api = await StartWithoutAnnouncementAsync();
        api.Set("Service/web/metadata/creationTimestamp", JustNow);
        var firstAttempt = TimeSpan.FromSeconds(10);

        // A stale Lease makes the command measure one write, while no request with a shorter timeout is pending.
        api.Set("Lease/clarion-controller/spec/renewTime", "'2025-12-31T23:58:00.000000Z'");
        api.OnRequest = path =>
        {
            if (path.EndsWith("/selfsubjectreviews", StringComparison.Ordinal))
                time.Advance(firstAttempt);
        };

        var run = RecordedCli.RunAsync(api, Check, time: time);
        await SkipDelaysAsync(run);

        Assert.Equal(ExitCode.ProblemFound, (await run).ExitCode);
        Assert.Equal(firstAttempt + RetryDelay, time.GetElapsedTime(0));
        Assert.Equal(2, api.Requests.Count(request => request.Contains("/leases/", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Check_reports_an_older_fault_at_once()
    {
        await using var api = await StartWithoutAnnouncementAsync();

        var run = RecordedCli.RunAsync(api, Check, time: time);
        await SkipDelaysAsync(run);

        Assert.Equal(ExitCode.ProblemFound, (await run).ExitCode);
        Assert.Equal(TimeSpan.Zero, time.GetElapsedTime(0));
    }

    private static async Task<RecordedApiServer> StartWithoutAnnouncementAsync() =>
        (await RecordedApiServer.StartAsync("healthy")).SetReport("n1", "layer2", "{addresses: []}");

    private static void SetAllocationTime(RecordedApiServer api, string timestamp) =>
        api.Set("Service/web/status/conditions", $$"""
            [{type: clarion-lb.dev/AddressAllocated, status: "True", lastTransitionTime: {{timestamp}}}]
            """);

    /// <returns>False if the command has ended instead.</returns>
    private async Task<bool> WaitForDelayAsync(Task run) =>
        await Task.WhenAny(run, time.WaitForTimerAsync(delay => delay == RetryDelay, Cancellation)) != run;

    private async Task SkipDelaysAsync(Task run)
    {
        while (await WaitForDelayAsync(run))
            time.Advance(RetryDelay);
    }
}
