using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Commands.Explain;

/// <summary>Tests <c>clarion explain</c> for a Service that is not of type LoadBalancer.</summary>
public sealed class BackendServiceTests
{
    private const string NoFault = "Set spec.type to LoadBalancer";

    [Theory]
    [InlineData("ClusterIP", "wbe", 1, "", "selector app=wbe matches no running pod", true)]
    [InlineData("NodePort", "web", 1, "{conditions: {ready: false}}", "1 endpoint, but none is ready", true)]
    [InlineData("ClusterIP", "web", 0, "", "Deployment/shop/web is scaled to zero", false)]
    [InlineData("ClusterIP", "web", 1, "{conditions: {ready: true}}", NoFault, false)]
    [InlineData("ExternalName", "web", 1, "", NoFault, false)]
    public async Task Explanation_has_the_fault_of_the_Service(
        string type, string app, int replicas, string endpoints, string advice, bool isProblem)
    {
        await using var api = await EverydayCluster.StartAsync(cluster => cluster
            .Set("Service/web/spec/type", type).Set("Service/web/spec/selector", $"{{app: {app}}}")
            .Set("Deployment/web/spec/replicas", $"{replicas}").Set("EndpointSlice/web/endpoints", $"[{endpoints}]"));

        var run = await RecordedCli.RunAsync(api, "explain shop/web");

        Assert.Contains(advice, run.Output, StringComparison.Ordinal);
        Assert.Equal(advice == NoFault, run.Output.Contains(NoFault, StringComparison.Ordinal));
        Assert.Equal(isProblem ? ExitCode.ProblemFound : ExitCode.Success, run.ExitCode);
    }
}
