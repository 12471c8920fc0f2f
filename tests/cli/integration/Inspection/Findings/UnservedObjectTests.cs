using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Inspection.Findings;

/// <summary>Tests the findings about valid Gateways, routes and Ingresses that serve no traffic.</summary>
public sealed class UnservedObjectTests
{
    [Theory]
    [InlineData("gateways", "GatewayClass", "clarion", "ClassNotFound", "Gateway/shop/front")]
    [InlineData("ingresses", "IngressClass", "clarion", "ClassNotFound", "Ingress/shop/www")]
    [InlineData("gateways", "Pod", "gateway-proxy-1", "GatewayPodsNotReady", "Gateway/shop/front")]
    [InlineData("ingresses", "Pod", "gateway-proxy-1", "GatewayPodsNotReady", "Ingress/shop/www")]
    public async Task Object_is_a_problem_without_its_class_or_the_proxies(
        string cluster, string removedKind, string removedName, string code, string subject)
    {
        await using var api = await RecordedApiServer.StartAsync(cluster);
        Assert.DoesNotContain($"{code} {subject}", await ListFindingsAsync(api));
        api.Remove(removedKind, removedName);
        Assert.Contains($"{code} {subject}", await ListFindingsAsync(api));
        Assert.Equal(ExitCode.ProblemFound, (await RecordedCli.RunAsync(api, $"explain {subject}")).ExitCode);
    }

    [Theory]
    [InlineData("clarion", null, "ClassNotFound", true)]
    [InlineData("internal", "198.18.0.1", "ClassNotFound", true)]
    [InlineData("nginx", "198.18.0.1", "IngressNotServed", true)]
    [InlineData("traefik", null, "ClassNotFound", false)]
    [InlineData("nginx", "203.0.113.200", null, false)]
    [InlineData("null", "203.0.113.200", null, false)]
    public async Task Ingress_that_another_controller_may_serve_is_not_a_problem(
        string className, string? address, string? code, bool isProblem)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Modify("IPAddressPool", "first", pool => pool["spec"]!["addresses"]!.AsArray().Add("198.18.0.1/32"));
        api.Add("{kind: IngressClass, metadata: {name: nginx}, spec: {controller: k8s.io/ingress-nginx}}");
        api.Add($$"""
            kind: Ingress
            metadata: {name: site, namespace: shop}
            spec: {ingressClassName: {{className}} }
            status: {loadBalancer: {ingress: [{{(address is null ? "" : $"{{ip: {address}}}")}}]} }
            """);
        var finding = (await ListFindingsAsync(api)).Find(item => item.EndsWith("/site", StringComparison.Ordinal));
        Assert.Equal(code, finding?.Split(' ')[0]);
        Assert.Equal(isProblem, (await RecordedCli.RunAsync(api, "warnings")).ExitCode == ExitCode.ProblemFound);
    }

    [Theory]
    [InlineData("nginx", "IngressNotServed", "ingress.nginx.enabled")]
    [InlineData("null", "ClassNotFound", "ingress.defaultClass")]
    public async Task Ingress_without_an_address_names_the_value_that_serves_it_again(
        string className, string code, string value)
    {
        await using var api = await RecordedApiServer.StartAsync("ingresses");
        api.Modify("IngressClass", "clarion", item => item["metadata"]!["annotations"] = new JsonObject());
        api.Add("{kind: IngressClass, metadata: {name: nginx}, spec: {controller: k8s.io/ingress-nginx}}");
        api.Add($$"""
            kind: Ingress
            metadata: {name: site, namespace: shop}
            spec: {ingressClassName: {{className}} }
            """);
        Assert.Contains($"{code} Ingress/shop/site", await ListFindingsAsync(api));
        Assert.Contains(value, (await RecordedCli.RunAsync(api, "warnings")).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("gateways", "gatewayclasses", "Gateways")]
    [InlineData("ingresses", "ingressclasses", "Ingresses")]
    public async Task Class_that_cannot_be_read_is_not_reported_as_missing(string cluster, string resource, string fact)
    {
        await using var api = await RecordedApiServer.StartAsync(cluster);
        Assert.DoesNotMatch("ClassNotFound", string.Concat(await ListFindingsAsync(api.Forbid(resource))));
        Assert.Matches($"{fact}: +not checked", (await RecordedCli.RunAsync(api, "status")).Output);
    }

    [Theory]
    [InlineData("gateways", "HTTPRoute/shop/www", "")]
    [InlineData("ingresses", "Ingress/shop/www", " (Ingress)")]
    public async Task Route_whose_requests_mostly_fail_is_a_problem(string cluster, string subject, string suffix)
    {
        await using var api = await RecordedApiServer.StartAsync(cluster);
        api.Modify("ProxyFailuresView", "n1", view => view["failingRoutes"] = JsonNode.Parse($$"""
            [{"route": "{{subject}}{{suffix}}", "failures": 15, "total": 16, "ageSeconds": 1,
              "cause": "ConnectTimeout", "detail": "Cannot connect."}]
            """));
        Assert.Contains($"RequestsFailing {subject}", await ListFindingsAsync(api));
        Assert.Contains(
            "15 of the last 16 requests through the proxy on n1 failed",
            (await RecordedCli.RunAsync(api, $"explain {subject}")).Output, StringComparison.Ordinal);

        var denied = await RecordedCli.RunAsync(api.Forbid("pods/proxy"), "warnings");
        Assert.Contains("Only the recorded status", denied.Output, StringComparison.Ordinal);
    }

    /// <param name="report">The YAML fields of a proxy's report about the route of the site.</param>
    [Theory]
    [InlineData("failures: 4, total: 4, cause: NoResponse", 4, "Down.*Protection +ok.*Pods +down")]
    [InlineData("failures: 16, total: 64, cause: UpstreamStatus", 1, "Degraded.*Pods +degraded")]
    [InlineData("failures: 9, total: 9, cause: UpstreamStatus", 0, "Degraded.*Pods +degraded")]
    [InlineData("failures: 9, total: 9, cause: InvalidResponse, reason: AuthFailed", 9, "Protection +down.*Pods +ok")]
    [InlineData("failures: 9, total: 9, cause: RedirectLoop", 9, "Rule +down.*Pods +ok")]
    [InlineData("failures: 9, total: 9, cause: InvalidPolicy, ageSeconds: 10", 9, "Protection +ok.*Pods +ok")]
    [InlineData("failures: 9, total: 9, cause: UpstreamStatus, site: other.example", 0, "Pods +ok")]
    public async Task State_of_a_site_follows_from_its_requests(string report, int consecutiveFailures, string pattern)
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Set("HTTPRoute/www/spec/hostnames", "[a.example]")
            .Set("HTTPRoute/www/spec/rules", "[{backendRefs: [{name: web, port: 80}]}]")
            .Set("ProxyFailuresView/n1/consecutiveFailures", $"{{a.example: {consecutiveFailures}}}")
            .Set("ProxyFailuresView/n1/failingRoutes", $"[{{route: HTTPRoute/shop/www, detail: Failed., {report}}}]");

        Assert.Matches($"(?s){pattern}", (await RecordedCli.RunAsync(api, "explain a.example")).Output);
    }

    [Theory]
    [InlineData("gateway-proxy", "controller-revision-hash: new", true)]
    [InlineData("gateway-controller", "pod-template-hash: new", true)]
    [InlineData("controller", "pod-template-hash: new", true)]
    [InlineData("speaker", "controller-revision-hash: new", true)]
    [InlineData("gateway-proxy", "other: label", false)]
    [InlineData("speaker", "other: label", false)]
    public async Task Crashing_pod_of_a_new_revision_is_a_stuck_rollout(string component, string label, bool isStuck)
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        foreach (var pod in new[] { "controller-5b", "speaker-1", "gateway-controller-7c", "gateway-proxy-1" })
            api.Set($"Pod/{pod}/metadata/creationTimestamp", "2025-12-01T00:00:00Z");
        api.Add($$"""
            kind: Pod
            metadata: {name: new, namespace: metallb-system, creationTimestamp: "2025-12-31T23:59:50Z",
              labels: {app: metallb, component: {{component}}, {{label}} } }
            spec: {nodeName: n1}
            status: {containerStatuses: [{lastState: {terminated: {exitCode: 2, message: Unknown option} } }]}
            """);

        var output = (await RecordedCli.RunAsync(api, "check --no-connect")).Output;

        Assert.Equal(isStuck, Regex.IsMatch(output, $"problem .*rollout of {component} is stuck.*Unknown option"));
    }

    [Theory]
    [InlineData("23:59", false)]
    [InlineData("23:55", true)]
    public async Task Waiting_speaker_is_a_stuck_rollout_only_if_no_other_has_become_Ready_recently(
        string otherReadyAt, bool isStuck)
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Set("Pod/speaker-1/metadata/creationTimestamp", "2025-12-01T00:00:00Z");
        foreach (var (node, status) in new[] { ("n1", "False"), ("n2", "True") })
        {
            api.Add($$"""
                kind: Pod
                metadata: {name: new-{{node}}, namespace: metallb-system, creationTimestamp: "2025-12-31T23:50:00Z",
                  labels: {app: metallb, component: speaker, controller-revision-hash: new} }
                spec: {nodeName: {{node}} }
                status:
                  conditions:
                  - {type: Ready, status: "{{status}}", lastTransitionTime: "2025-12-31T{{otherReadyAt}}:00Z"}
                """);
        }

        Assert.Equal(isStuck, (await ListFindingsAsync(api)).Contains("RolloutStuck Pod/metallb-system/new-n1"));
    }

    /// <param name="workload">The kind, name and fields of the object whose pod the API server has rejected.</param>
    /// <param name="podCreatedAt">The time of the running pod's creation. The rejection is at 23:58:00.</param>
    [Theory]
    [InlineData("speaker-1", "DaemonSet speaker status: {desiredNumberScheduled: 1}", "23:00", "is stuck.*quota")]
    [InlineData("gateway-proxy-1", "DaemonSet gateway-proxy status: {desiredNumberScheduled: 1}", "23:00", "is stuck")]
    [InlineData("controller-5b", "ReplicaSet controller-6c spec: {replicas: 1}", "23:00", "is stuck.*quota")]
    [InlineData("speaker-1", "DaemonSet speaker status: {desiredNumberScheduled: 2}", "23:59", "^$")]
    [InlineData("controller-5b", "ReplicaSet controller-6c spec: {replicas: 0}", "23:00", "^$")]
    [InlineData("speaker-1", "DaemonSet speaker status: {desiredNumberScheduled: 1, updatedNumberScheduled: 1}",
        "23:00", "^$")]
    [InlineData("speaker-1", "DaemonSet speaker isForbidden: true", "23:00", "was not checked.*forbidden")]
    public async Task Rejected_pod_is_a_stuck_rollout_until_a_rollback_or_a_newer_pod(
        string pod, string workload, string podCreatedAt, string pattern)
    {
        var parts = workload.Split(' ', 3);
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Add($"{{kind: {parts[0]}, metadata: {{name: {parts[1]}, namespace: metallb-system}}, {parts[2]}}}")
            .Set($"Pod/{pod}/metadata/creationTimestamp", $"2025-12-31T{podCreatedAt}:00Z")
            .Forbid(parts[2] == "isForbidden: true" ? ["daemonsets"] : []);
        EverydayMistakes.RejectPods(api, parts[1], "exceeded quota");
        api.Set($"Event/{parts[1]}.1/involvedObject/kind", parts[0]);

        var output = (await RecordedCli.RunAsync(api, "check --no-connect")).Output;

        Assert.Matches(pattern, Regex.Match(output, "The rollout of .*").Value);
    }

    [Fact]
    public async Task Route_with_a_missing_parent_is_a_problem_if_there_is_no_Gateway()
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        Assert.Contains("ParentNotFound HTTPRoute/bank/intruder", await ListFindingsAsync(api.Remove("Gateway")));
    }

    private static async Task<List<string>> ListFindingsAsync(RecordedApiServer api)
    {
        var run = await RecordedCli.RunAsync(api, "warnings -o json");
        return [.. JsonNode.Parse(run.Output)!["warnings"]!.AsArray().SelectMany(WarningJson.SummarizeAffected)];
    }
}
