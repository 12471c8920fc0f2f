using Clarion.CommandLine;
using Clarion.Output;

namespace Clarion.Tests.Integration.Commands;

/// <summary>
/// Tests how many API requests the commands send, and that optional requests are sent only when needed.
/// </summary>
public sealed class RequestTests
{
    [Fact]
    public async Task Status_command_sends_22_requests_including_namespace_detection()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        await RecordedCli.RunAsync(api, "status");
        Assert.Equal(22, api.Requests.Count);
    }

    [Fact]
    public async Task Status_command_skips_the_cluster_wide_pod_search_when_the_namespace_is_given()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        await RecordedCli.RunAsync(api, "status --clarion-namespace metallb-system");
        Assert.Equal(22, api.Requests.Count);
        Assert.DoesNotContain(
            api.Requests, request => request.StartsWith("GET /api/v1/pods", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Status_command_fails_when_listing_Services_is_forbidden()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Forbid("services");
        var run = await RecordedCli.RunAsync(api, "status");
        Assert.Equal((ExitCode.Unreachable, ""), (run.ExitCode, run.Output));
        Assert.StartsWith("clarion: Cannot list services: services is forbidden", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("explain a/b/c", "Invalid object \"a/b/c\". Use a hostname, a URL, a Service (NAME, ")]
    [InlineData("explain 192.0.2", "Invalid object \"192.0.2\". Use a hostname, a URL, a Service (NAME, ")]
    [InlineData("services a/", "Invalid Service name \"a/\". Use NAME, NAMESPACE/NAME or svc/NAME.")]
    public async Task Invalid_object_name_is_a_usage_error_and_sends_no_requests(string commandLine, string reason)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        var run = await RecordedCli.RunAsync(api, commandLine);
        Assert.Equal(ExitCode.UsageError, run.ExitCode);
        Assert.Contains(reason, run.Error, StringComparison.Ordinal);
        Assert.Empty(api.Requests);
    }

    [Fact]
    public async Task Explain_command_reports_a_problem_when_the_Service_does_not_exist()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        var run = await RecordedCli.RunAsync(api, "explain shop/missing");
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
        Assert.Equal(
            "clarion: Service shop/missing not found. Run \"kubectl get services -n shop\" to list the Services.\n",
            run.Error);
    }
}
