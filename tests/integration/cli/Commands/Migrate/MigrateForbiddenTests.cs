using Clarion.CommandLine;
using Clarion.Tests.Integration.Commands.Reading;

namespace Clarion.Tests.Integration.Commands.Migrate;

public sealed class MigrateForbiddenTests
{
    [Theory]
    [InlineData("securitypolicies", "SecurityPolicy")]
    [InlineData("configmaps", "ConfigMap")]
    [InlineData("ingresses", "Ingress")]
    [InlineData("ingressclasses", "IngressClass")]
    [InlineData("bfdprofiles", "BFDProfile")]
    public async Task Forbidden_list_makes_the_result_incomplete(string resource, string kind)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Forbid(resource);

        var run = await RecordedCli.RunAsync(api, "migrate");

        Assert.Contains($"  {kind}", run.Error, StringComparison.Ordinal);
        Assert.Contains($"Cannot list {resource}", run.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Inconclusive, run.ExitCode);
    }
}
