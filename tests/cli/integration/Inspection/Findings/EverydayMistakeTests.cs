using System.Text.Json.Nodes;
using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Inspection.Findings;

/// <summary>Tests that each everyday mistake results in exactly one finding, about the object to edit.</summary>
public sealed class EverydayMistakeTests
{
    public static TheoryData<string> Names => [.. EverydayMistakes.All.Select(mistake => mistake.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Check_gives_one_finding_about_the_object_to_edit(string name)
    {
        var mistake = EverydayMistakes.All.Single(mistake => mistake.Name == name);
        await using var api = await EverydayCluster.StartAsync(mistake.Make);

        var (exitCode, warnings) = await CheckAsync(api);

        Assert.True(warnings.Count == 1, warnings.ToJsonString());
        var finding = warnings[0]!["finding"]!;
        Assert.Equal(mistake.Subject, WarningJson.Summarize(warnings[0]).Split(' ')[1]);
        Assert.Matches(mistake.Message, $"{finding["detail"]} {finding["fix"]}");
        Assert.Equal(mistake.IsNotice ? "warning" : "error", (string?)warnings[0]!["severity"]);
        Assert.Equal(!mistake.IsNotice, exitCode == ExitCode.ProblemFound);
    }

    [Fact]
    public async Task Check_finds_nothing_without_a_mistake()
    {
        await using var api = await EverydayCluster.StartAsync(_ => { });

        var (exitCode, warnings) = await CheckAsync(api);

        Assert.Equal("[]", warnings.ToJsonString());
        Assert.NotEqual(ExitCode.ProblemFound, exitCode);
    }

    [Theory]
    [InlineData("Deployment", "web", "[]")]
    [InlineData("StatefulSet", "mail", "[]")]
    [InlineData("Deployment", "web", "[{addresses: [10.1.0.1], conditions: {ready: false, terminating: true}}]")]
    public async Task Application_that_is_scaled_to_zero_is_not_a_problem(string kind, string name, string endpoints)
    {
        await using var api = await EverydayCluster.StartAsync(
            api => api.Set($"{kind}/{name}/spec/replicas", "0").Set($"EndpointSlice/{name}/endpoints", endpoints));
        if (name == "web")
            EverydayMistakes.FailRequests(api, "NoEndpoints");

        var (exitCode, warnings) = await CheckAsync(api);
        var status = await RecordedCli.RunAsync(api, "status");
        var explanation = await RecordedCli.RunAsync(api, $"explain shop/{name}");

        Assert.Equal("[]", warnings.ToJsonString());
        Assert.NotEqual(ExitCode.ProblemFound, exitCode);
        Assert.Equal((ExitCode.Success, ExitCode.Success), (status.ExitCode, explanation.ExitCode));
        Assert.Equal(ExitCode.Success, (await RecordedCli.RunAsync(api, "explain ingress/shop/www")).ExitCode);
        Assert.DoesNotContain("with problems", status.Output, StringComparison.Ordinal);
        Assert.Contains("1 scaled to zero", status.Output, StringComparison.Ordinal);
        Assert.Contains($"{kind}/shop/{name} is scaled to zero", explanation.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rejected_write_for_a_class_counts_against_its_Ingresses()
    {
        await using var api = await EverydayCluster.StartAsync(
            api => api.Set("Pod/gateway-controller-7c/writeError", "The address is restricted."));

        var status = await RecordedCli.RunAsync(api, "status");

        Assert.Matches("Ingresses: +3 total, 3 with problems", status.Output);
    }

    [Fact]
    public async Task Rejected_write_is_reported_once_for_all_Gateways()
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Set("Pod/gateway-controller-7c/writeError", "The address is restricted.")
            .Set("Service/back/status/loadBalancer/ingress", "[{ip: 192.0.2.2}]");

        var (_, warnings) = await CheckAsync(api);

        var warning = Assert.Single(
            warnings, item => item!.ToJsonString().Contains("is restricted", StringComparison.Ordinal));
        Assert.Equal("WriteRejected Deployment/gateway-controller", WarningJson.Summarize(warning));
        Assert.Contains("2 Gateways", warning!.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Address_outside_the_pools_is_reported_on_the_Gateway_and_not_on_its_Service()
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Set("Gateway/back/spec/addresses", "[{value: 203.0.113.9}]")
            .Set("Service/back/metadata/annotations", "{metallb.io/loadBalancerIPs: 203.0.113.9}");

        var (_, warnings) = await CheckAsync(api);

        Assert.Equal(
            ["AddressNotInPool Gateway/shop/back"],
            warnings.Select(WarningJson.Summarize).Where(item => item.EndsWith("/back", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Installation_without_any_pod_reports_why_Kubernetes_cannot_create_them()
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        EverydayMistakes.RejectPods(api.Remove("Pod").Remove("IPAddressPool"), "controller-5b", "exceeded quota");

        var run = await RecordedCli.RunAsync(api, "warnings --clarion-namespace metallb-system");

        Assert.Matches("Deployment/controller .*exceeded quota", run.Output);
    }

    [Theory]
    [InlineData("wrong selector", ExitCode.Success)]
    [InlineData("pool too small", ExitCode.Success)]
    [InlineData("no class", ExitCode.Success)]
    [InlineData("no pool", ExitCode.ProblemFound)]
    [InlineData("wrong interface", ExitCode.ProblemFound)]
    [InlineData("quota rejects the proxies", ExitCode.ProblemFound)]
    public async Task Check_of_the_installation_ignores_applications(string name, int exitCode)
    {
        await using var api = await EverydayCluster.StartAsync(
            EverydayMistakes.All.Single(mistake => mistake.Name == name).Make);

        var run = await RecordedCli.RunAsync(api.Forbid("secrets", "ingresses"), "warnings --installation-only");

        Assert.True(exitCode == run.ExitCode, run.Output);
        Assert.DoesNotContain("forbidden: access denied", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("2025-12-31T23:54:00Z", "[]", ExitCode.ProblemFound)]
    [InlineData("2025-12-31T23:56:00Z", "[]", ExitCode.Success)]
    [InlineData("2025-12-31T23:54:00Z", "[{hostname: lb.example}]", ExitCode.Success)]
    public async Task Service_of_another_class_is_a_problem_after_five_minutes_without_an_address(
        string createdAt, string ingress, int exitCode)
    {
        await using var api = await EverydayCluster.StartAsync(api => api
            .Set("Service/wiki/spec/loadBalancerClass", "example.com/other")
            .Set("Service/wiki/metadata/creationTimestamp", $"\"{createdAt}\"")
            .Set("Service/wiki/status/loadBalancer/ingress", ingress));

        foreach (var command in (string[])["warnings", "status", "explain shop/wiki"])
            Assert.Equal((command, exitCode), (command, (await RecordedCli.RunAsync(api, command)).ExitCode));
    }

    [Theory]
    [InlineData("{port: 80, targetPort: 8080}", "[{containerPort: 80}]", "do not declare targetPort 8080, only 80.")]
    [InlineData("{port: 80, targetPort: 8080}", "[]", "do not declare targetPort 8080.")]
    [InlineData("{name: web, port: 80, targetPort: htpp}", "[]", "No container port has the name in the targetPort")]
    [InlineData("{port: 80, targetPort: 8080}", "[{containerPort: 8080}]", null)]
    [InlineData("{port: 80, targetPort: 80}", "[]", null)]
    public async Task Undeclared_target_port_is_a_note_in_the_explanation(string port, string declared, string? note)
    {
        await using var api = await EverydayCluster.StartAsync(api => api.Set("Service/web/spec/ports", $"[{port}]")
            .Add("{kind: Pod, metadata: {name: web-1, namespace: shop, labels: {app: web}}}")
            .Set("Pod/web-1/spec/containers", $"[{{ports: {declared}}}]"));

        var run = await RecordedCli.RunAsync(api, "explain shop/web");

        Assert.Equal(ExitCode.Success, run.ExitCode);
        Assert.Equal(note is not null, run.Output.Contains(note ?? "Notes", StringComparison.Ordinal));
    }

    private static async Task<(int ExitCode, JsonArray Warnings)> CheckAsync(RecordedApiServer api)
    {
        var run = await RecordedCli.RunAsync(api, "check --no-connect -o json");
        Assert.True(run.Output.Length > 0, run.Error);
        return (run.ExitCode, JsonNode.Parse(run.Output)!["warnings"]?.AsArray() ?? []);
    }
}
