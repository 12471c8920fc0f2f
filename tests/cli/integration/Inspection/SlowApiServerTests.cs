using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Inspection;

/// <summary>Tests the CLI while an admission webhook delays every write, including token reviews.</summary>
public sealed class SlowApiServerTests
{
    private const string Write = "/selfsubjectreviews";
    private const string SpeakerQuery = "/proxy/";

    private readonly ManualTime time = new();

    [Theory]
    [InlineData("explain web", 12, "the API server takes 12s for a write")]
    [InlineData("warnings", 12, "admission webhook")]
    [InlineData("explain web", 0, "clock")]
    public async Task Stale_Lease_is_blamed_on_the_clock_only_if_writes_are_fast(
        string command, int seconds, string expected)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Set("Lease/clarion-controller/spec/renewTime", "'2025-12-31T23:58:00.000000Z'");
        Delay(api, seconds, Write);

        var run = await RecordedCli.RunAsync(api, command, time: time);

        Assert.Contains(expected, run.Output, StringComparison.Ordinal);
        Assert.Equal(seconds == 0, run.Output.Contains("clock", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(4)]
    [InlineData(12)]
    public async Task Speaker_is_queried_although_its_token_review_is_slow(int seconds)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        Delay(api, seconds, Write, "/token", SpeakerQuery);

        var run = await RecordedCli.RunAsync(api, "nodes", time: time);

        Assert.Contains(api.Requests, request => request.Contains(SpeakerQuery, StringComparison.Ordinal));
        Assert.DoesNotContain("not queried", run.Output + run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Silent_speaker_is_queried_only_once_if_writes_are_fast()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        Delay(api, 4, SpeakerQuery);

        var run = await RecordedCli.RunAsync(api, "nodes", time: time);

        Assert.Contains("no response within 3 s", run.Output + run.Error, StringComparison.Ordinal);
        Assert.Distinct(api.Requests.Where(request => request.Contains(SpeakerQuery, StringComparison.Ordinal)));
    }

    private void Delay(RecordedApiServer api, int seconds, params string[] pathParts) => api.OnRequest = path =>
    {
        if (pathParts.Any(part => path.Contains(part, StringComparison.Ordinal)))
            time.Advance(TimeSpan.FromSeconds(seconds));
    };
}
