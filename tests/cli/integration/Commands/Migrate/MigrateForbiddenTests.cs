using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Commands.Migrate;

public sealed class MigrateForbiddenTests
{
    [Theory]
    [InlineData("securitypolicies", "SecurityPolicy")]
    [InlineData("configmaps", "ConfigMap")]
    [InlineData("ingresses", "Ingress")]
    [InlineData("ingressclasses", "IngressClass")]
    [InlineData("bfdprofiles", "BFDProfile")]
    [InlineData("ipaddresspools", "IPAddressPool")]
    [InlineData("l2advertisements", "L2Advertisement")]
    [InlineData("bgppeers", "BGPPeer")]
    public async Task Forbidden_list_makes_the_result_incomplete(string resource, string kind)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Forbid(resource);

        var run = await RecordedCli.RunAsync(api, "migrate");

        Assert.Contains($"  {kind}", run.Error, StringComparison.Ordinal);
        Assert.Contains($"Cannot list {resource}", run.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Inconclusive, run.ExitCode);
    }

    [Theory]
    [InlineData("ciliumloadbalancerippools", ExitCode.Inconclusive)]
    [InlineData("configmaps", ExitCode.Inconclusive)]
    [InlineData("ingresses", ExitCode.ProblemFound)]
    public async Task IP_outside_the_pools_is_lost_only_if_all_pools_were_read(string resource, int exitCode)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Remove("IPAddressPool").Forbid(resource);
        Assert.Equal(exitCode, (await RecordedCli.RunAsync(api, "migrate")).ExitCode);
    }

    [Theory]
    [InlineData("apis", "API discovery")]
    [InlineData("logins", "Cannot list logins")]
    public async Task Unknown_resource_that_cannot_be_read_is_not_checked(string resource, string phrase)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        ClassScenarios.AddReader(api, "metallb/controller", "logins");
        api.Add("{apiVersion: example.com/v1, kind: Login, metadata: {name: a}}").Forbid(resource);

        var run = await RecordedCli.RunAsync(api, "migrate");

        Assert.Contains(phrase, run.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Inconclusive, run.ExitCode);
    }
}
