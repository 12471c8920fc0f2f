using Clarion.CommandLine;
using Clarion.Tests.Integration.Commands.Reading;

namespace Clarion.Tests.Integration.Commands.Migrate;

public sealed class MigrateForbiddenTests
{
    [Theory]
    [InlineData("securitypolicies", "SecurityPolicy", ExitCode.Inconclusive)]
    [InlineData("configmaps", "ConfigMap", ExitCode.Inconclusive)]
    [InlineData("ingresses", "Ingress", ExitCode.Inconclusive)]
    [InlineData("ingressclasses", "IngressClass", ExitCode.Success)]
    public async Task Forbidden_list_fails_the_command_only_if_it_could_hide_an_access_control(
        string resource, string kind, int exitCode)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Forbid(resource);

        var run = await RecordedCli.RunAsync(api, "migrate");

        Assert.Contains($"  {kind}: Cannot list {resource}", run.Error, StringComparison.Ordinal);
        Assert.Equal(exitCode, run.ExitCode);
    }
}
