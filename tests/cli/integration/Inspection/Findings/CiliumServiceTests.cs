using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Inspection.Findings;

/// <summary>Tests the CLI while Cilium's LB IPAM writes the status of Services.</summary>
public sealed class CiliumServiceTests
{
    public const string ManagedFields =
        "[{manager: cilium-operator-lb-ipam, fieldsV1: {'f:status': {'f:loadBalancer': {'f:ingress': {}}}}}]";

    private const string Pool = "{apiVersion: cilium.io/v2, kind: CiliumLoadBalancerIPPool, metadata: {name: lan}}";

    [Theory]
    [InlineData("status", "1 more with an address from Cilium")]
    [InlineData("warnings", "CiliumLoadBalancerIPPool/lan")]
    [InlineData("services", "shop/web is ignored because Cilium has assigned its IP")]
    [InlineData("explain web", "Clarion leaves the Service to Cilium")]
    [InlineData("explain 198.51.100.1", "shop/web")]
    public async Task Service_with_an_IP_from_Cilium_is_no_problem(string command, string expected)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Add(Pool).SetReport("n1", "layer2", "{addresses: []}")
            .Set("Service/web/metadata/managedFields", ManagedFields)
            .Set("Service/web/status/loadBalancer/ingress", "[{ip: 198.51.100.1}, {ip: '2001:db8::1'}]");

        var run = await RecordedCli.RunAsync(api, command);

        Assert.Contains(expected, run.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Success, run.ExitCode);
    }

    [Theory]
    [InlineData("warnings", false, "198.51.100.1", true)]
    [InlineData("status", false, "198.51.100.1", true)]
    [InlineData("explain web", false, "198.51.100.1", true)]
    [InlineData("warnings", true, "198.51.100.1", false)]
    [InlineData("warnings", false, "192.0.2.1", false)]
    public async Task Adopted_IP_is_a_problem_if_neither_product_has_a_pool_for_it(
        string command, bool hasCiliumPool, string recordedIp, bool isProblem)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        if (hasCiliumPool)
            api.Add(Pool);
        api.SetReport("n1", "layer2", "{addresses: []}")
            .Set("Service/web/metadata/managedFields", ManagedFields)
            .Set(
                "Service/web/metadata/annotations",
                $"{{{Api.Vocabulary.Annotations.AddressRecord}: service=shop/web ips={recordedIp} pool=old}}")
            .Set("Service/web/status/loadBalancer/ingress", "[{ip: 198.51.100.1}]");

        var run = await RecordedCli.RunAsync(api, command);

        Assert.Equal(isProblem, run.Output.Contains("No pool contains 198.51.100.1", StringComparison.Ordinal));
        Assert.Equal(isProblem ? ExitCode.ProblemFound : ExitCode.Success, run.ExitCode);
    }

    [Fact]
    public async Task Service_with_an_IP_from_Cilium_is_managed_if_a_pool_contains_the_IP()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Set("Service/web/metadata/managedFields", ManagedFields);

        Assert.Matches("web +192.0.2.1 +first", (await RecordedCli.RunAsync(api, "services")).Output);
    }

    [Theory]
    [InlineData("warnings")]
    [InlineData("status")]
    [InlineData("explain edge/ingress-clarion")]
    public async Task Removed_IP_of_the_Ingress_is_blamed_on_the_pool_of_Cilium(string command)
    {
        await using var api = await RecordedApiServer.StartAsync("ingresses");
        api.Add(Pool).Set("Service/ingress-clarion/spec/loadBalancerIP", "192.0.2.1")
            .Set(
                "Service/ingress-clarion/metadata/annotations",
                $"{{{Api.Vocabulary.Annotations.AddressRecord}: service=edge/ingress-clarion ips=192.0.2.1}}")
            .Set(
                "Service/ingress-clarion/status",
                $"{{conditions: [{{type: {Api.Vocabulary.ConditionTypes.StatusConflict}, status: 'True', "
                    + "message: Another controller overwrites the IPs.}]}");

        var run = await RecordedCli.RunAsync(api, command);

        Assert.Matches(@"(?s)CiliumLoadBalancerIPPool\s+""lan"",\s+so\s+it\s+removes.*migrate-from-cilium", run.Output);
        Assert.DoesNotMatch("(?i)k3s|Wait a few seconds", run.Output);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }
}
