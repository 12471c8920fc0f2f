using System.Text.Json.Nodes;
using Clarion.CommandLine;
using Clarion.Output;

namespace Clarion.Tests.Integration.Commands;

/// <summary>
/// Tests that the commands accept Service names as kubectl does, and that they detect Clarion's namespace.
/// </summary>
public sealed class NamespaceTests
{
    [Theory]
    [InlineData("services", "bank/web shop/web")]
    [InlineData("services -n bank", "bank/web")]
    [InlineData("services --namespace shop", "shop/web")]
    [InlineData("services -n bank -A", "bank/web shop/web")]
    [InlineData("services -n empty", "")]
    [InlineData("services web", "bank/web shop/web")]
    [InlineData("services shop/web", "shop/web")]
    [InlineData("services svc/web -n bank", "bank/web")]
    public async Task Services_command_filters_by_namespace_and_name(string commandLine, string expected)
    {
        await using var api = await StartWithDuplicateNameAsync();
        var result = JsonNode.Parse((await RecordedCli.RunAsync(api, $"{commandLine} -o json")).Output)!;
        Assert.Equal(expected, string.Join(
            ' ', result["services"]!.AsArray().Select(row => $"{(string?)row!["namespace"]}/{(string?)row["name"]}")));
    }

    [Theory]
    [InlineData("explain shop/web", "shop/web")]
    [InlineData("explain -n bank web", "bank/web")]
    [InlineData("explain svc/web -n shop", "shop/web")]
    [InlineData("explain service/only", "bank/only")]
    public async Task Explain_command_accepts_kubectl_style_Service_names(string commandLine, string expected)
    {
        await using var api = await StartWithDuplicateNameAsync();
        api.Add("""
            {kind: Service, metadata: {name: only, namespace: bank},
             spec: {type: LoadBalancer, clusterIPs: [10.96.0.9]}}
            """);
        var run = await RecordedCli.RunAsync(api, commandLine);
        Assert.StartsWith($"Service {expected}: ", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Explain_command_reports_a_usage_error_when_the_name_exists_in_two_namespaces()
    {
        await using var api = await StartWithDuplicateNameAsync();
        var run = await RecordedCli.RunAsync(api, "explain web");
        Assert.Equal(ExitCode.UsageError, run.ExitCode);
        Assert.Equal(
            "clarion: Service \"web\" exists in namespaces bank, shop. Choose one with -n.\n", run.Error);
    }

    [Fact]
    public async Task Services_command_reports_a_problem_when_the_name_does_not_exist()
    {
        await using var api = await StartWithDuplicateNameAsync();
        var run = await RecordedCli.RunAsync(api, "services wbe");
        Assert.Equal(
            (ExitCode.ProblemFound, "clarion: LoadBalancer Service \"wbe\" not found. "
                + "Run \"clarion services\" to list the Services.\n"),
            (run.ExitCode, run.Error));
    }

    [Fact]
    public async Task Clarion_namespace_is_detected_from_its_pods_and_can_be_overridden()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.MoveNamespace("metallb-system", "balancer");
        var detected = await RecordedCli.RunAsync(api, "status");
        Assert.Contains("1 IPAddressPool, 1 L2Advertisement", detected.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Success, detected.ExitCode);
        var overridden = await RecordedCli.RunAsync(api, "warnings --clarion-namespace elsewhere");
        Assert.Contains("Namespace/elsewhere", overridden.Output, StringComparison.Ordinal);
    }

    /// <summary>Starts an API server with two Services that have the same name in different namespaces.</summary>
    private static async Task<RecordedApiServer> StartWithDuplicateNameAsync()
    {
        var api = await RecordedApiServer.StartAsync("healthy");
        return api.Add("""
            {kind: Service, metadata: {name: web, namespace: bank}, spec: {type: LoadBalancer, clusterIPs: [10.96.0.8]}}
            """);
    }
}
