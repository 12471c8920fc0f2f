using System.Text.Json.Nodes;
using Clarion.Api.Vocabulary;
using Clarion.CommandLine;
using Clarion.Output;

namespace Clarion.Tests.Integration.Inspection.Findings;

/// <summary>Tests the reports on a Gateway or IngressClass whose Service has another load balancer class.</summary>
public sealed class UnmanagedServiceTests
{
    private const string Finding = "Clarion no longer announces";

    private const string ClassPolicy = """
        kind: TrafficPolicy
        metadata: {name: class, namespace: shop}
        spec:
          targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: front}]
          service: {loadBalancerClass: example.com/old}
        """;

    [Theory]
    [InlineData("ingresses", "ingress-clarion", "warnings")]
    [InlineData("ingresses", "ingress-clarion", "explain ingressclass/clarion")]
    [InlineData("ingresses", "ingress-clarion", "explain ingress/www")]
    [InlineData("ingresses", "ingress-clarion", "check ingress/www --no-connect")]
    [InlineData("gateways", "front", "warnings")]
    [InlineData("gateways", "front", "explain gateway/shop/front")]
    [InlineData("gateways", "front", "explain httproute/shop/www")]
    public async Task Service_that_keeps_a_previous_class_is_a_problem(string recording, string service, string command)
    {
        await using var api = await StartAsync(recording, service, hasAddressFromClarion: true);

        var run = await RecordedCli.RunAsync(api, command);

        Assert.Matches($"{Finding} .*/{service}, .* loadBalancerClass \"example.com/old\"", run.ToString());
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }

    [Fact]
    public async Task Service_with_an_IP_from_another_load_balancer_is_not_a_problem()
    {
        await using var api = await StartAsync("ingresses", "ingress-clarion", hasAddressFromClarion: false);

        Assert.DoesNotContain(Finding, (await RecordedCli.RunAsync(api, "warnings")).Output);
        Assert.Contains(
            "No IP was probed", (await RecordedCli.RunAsync(api, "check ingress/www --no-connect")).Output);
    }

    [Fact]
    public async Task Class_that_a_policy_requests_is_a_notice()
    {
        await using var api = await StartAsync("gateways", "front", hasAddressFromClarion: true);
        api.Add(ClassPolicy);

        Assert.Matches($"notice +Gateway/shop/front +{Finding}", (await RecordedCli.RunAsync(api, "warnings")).Output);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task Status_counts_the_Gateway_unless_a_policy_requests_the_class(bool isRequested, int expectedCount)
    {
        await using var api = await StartAsync("gateways", "front", hasAddressFromClarion: true);
        api.Remove("Gateway", "back")
            .Modify("Gateway", "front", gateway => gateway["spec"]!["listeners"]!.AsArray().RemoveAt(1));
        if (isRequested)
            api.Add(ClassPolicy);

        var run = await RecordedCli.RunAsync(api, "status -o json");

        Assert.Matches($"\"gateways\": {{[^}}]*\"withProblems\": {expectedCount}", run.Output);
    }

    [Fact]
    public async Task Nothing_is_reported_if_the_class_of_Clarion_is_unknown()
    {
        await using var api = await StartAsync("ingresses", "ingress-clarion", hasAddressFromClarion: true);

        Assert.DoesNotContain(Finding, (await RecordedCli.RunAsync(api.Forbid("pods"), "warnings")).Output);
    }

    private static async Task<RecordedApiServer> StartAsync(string recording, string name, bool hasAddressFromClarion)
    {
        var api = await RecordedApiServer.StartAsync(recording);
        return api.Modify("Service", name, service =>
        {
            service["spec"]!["loadBalancerClass"] = "example.com/old";
            if (hasAddressFromClarion)
            {
                service["status"]!["conditions"] =
                    new JsonArray(new JsonObject { ["type"] = ConditionTypes.AddressAllocated, ["status"] = "True" });
            }
        });
    }
}
