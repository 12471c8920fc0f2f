using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller.DeadEndpoints;

/// <summary>Tests dead endpoint removal against a dedicated API server, because one test adds a CRD.</summary>
[NeedsApiServer]
public sealed class DeadEndpointTests(ControllerApiServerFixture api) : IClassFixture<ControllerApiServerFixture>
{
    private const string LoadBalancer = "LoadBalancer";

    private const string HttpRouteCrd = """
        {"metadata": {"name": "httproutes.gateway.networking.k8s.io",
           "annotations": {"api-approved.kubernetes.io": "unapproved"}},
         "spec": {"group": "gateway.networking.k8s.io", "scope": "Namespaced",
           "names": {"kind": "HTTPRoute", "plural": "httproutes"},
           "versions": [{"name": "v1", "served": true, "storage": true,
             "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}
        """;

    [Fact]
    public async Task Two_replicas_mark_each_pod_once_and_spare_last_endpoints_and_unrelated_pods()
    {
        await using var cluster = await DeadEndpointCluster.CreateAsync(api);
        await cluster.CreateServiceWithPodsAsync("web", LoadBalancer, 1, 2, 3);
        await cluster.CreateServiceWithPodsAsync("single", LoadBalancer, 1);
        await cluster.CreateServiceWithPodsAsync("internal", "ClusterIP", 1, 2);
        await cluster.StartControllerAsync();
        await cluster.StartControllerAsync();

        await cluster.ReportGoneAsync(1);

        await cluster.WaitForEventAsync("web-1", "NodeReportedDead");
        await cluster.WaitForEventAsync("single-1", "LastReadyEndpoint");
        await cluster.WaitForEventAsync(cluster.GetNodeName(1), "NodeReportedDead");
        await cluster.WaitForLogAsync("web-1 is already not ready");
        Assert.Equal("web-1", await cluster.GetMarkedPodsAsync());
        Assert.Equal(1, cluster.CountLogs("Marked pod"));
        Assert.Contains(
            (await cluster.GetPodAsync("web-1")).Status.Conditions!,
            condition => condition is { Type: "ContainersReady", Status: "True" });
    }

    [Fact]
    public async Task Pod_that_the_kubelet_restores_stays_ready_and_the_Lease_ends_the_incident()
    {
        await using var cluster = await DeadEndpointCluster.CreateAsync(api);
        await cluster.CreateServiceWithPodsAsync("web", LoadBalancer, 1, 2);
        await cluster.StartControllerAsync();
        await cluster.ReportGoneAsync(1);
        await cluster.WaitForMarkedPodsAsync("web-1");

        await cluster.SetReadyAsync("web-1", isReady: true);
        await Eventually.WaitUntilAsync("the controller notices a renewal", TimeSpan.FromSeconds(60), async _ =>
        {
            await cluster.RenewLeaseAsync(1);
            return cluster.CountLogs("NodeLeaseRenewed") > 0;
        }, TestContext.Current.CancellationToken);

        Assert.Equal("", await cluster.GetMarkedPodsAsync());
    }

    [Fact]
    public async Task Controller_that_starts_during_an_incident_acts_after_a_missed_renewal()
    {
        await using var cluster = await DeadEndpointCluster.CreateAsync(api);
        await cluster.CreateServiceWithPodsAsync("web", LoadBalancer, 1, 2, 3);
        await cluster.ReportGoneAsync(1);
        // Without a dead kernel, this is no second dead node, which would stop the removal.
        await cluster.ReportGoneAsync(2, isKernelDead: false);
        await cluster.RenewLeaseAsync(1, durationSeconds: 4);

        await cluster.StartControllerAsync();

        await cluster.WaitForMarkedPodsAsync("web-1");
    }

    [Fact]
    public async Task Outdated_or_forged_EndpointSlices_mark_no_pod()
    {
        await using var cluster = await DeadEndpointCluster.CreateAsync(api);
        var survivor = await cluster.CreatePodAsync("survivor", 3);
        var moved = await cluster.CreatePodAsync("moved", 2);
        var recreated = await cluster.CreatePodAsync("recreated", 1);
        await cluster.CreateServiceAsync(
            "wrong", LoadBalancer, survivor,
            moved with { Spec = recreated.Spec },
            recreated with { Metadata = recreated.Metadata with { Uid = "earlier" } });
        await cluster.CreateServiceWithPodsAsync("lagging", LoadBalancer, 1, 2);
        await cluster.SetReadyAsync("lagging-2", isReady: false);
        await cluster.StartControllerAsync();

        await cluster.ReportGoneAsync(1);

        await cluster.WaitForLogAsync("moved on dead node");
        await cluster.WaitForLogAsync("recreated is already not ready or no longer exists");
        await cluster.WaitForEventAsync("lagging-1", "LastReadyEndpoint");
        Assert.Equal("", await cluster.GetMarkedPodsAsync());
    }

    [Fact]
    public async Task Request_on_a_stalled_connection_times_out_and_is_retried()
    {
        await using var cluster = await DeadEndpointCluster.CreateAsync(api);
        await cluster.CreateServiceWithPodsAsync("web", LoadBalancer, 1, 2);
        using var handler = new RequestHoldingHandler(cluster.Server, "pods/web-1/status");
        await cluster.StartControllerAsync(handler.CreateClient());

        await cluster.ReportGoneAsync(1);
        await cluster.WaitForLogAsync("Cannot mark pod");
        handler.Release();

        await cluster.WaitForMarkedPodsAsync("web-1");
    }

    [Fact]
    public async Task Gateway_proxies_and_route_backends_are_marked()
    {
        await using var cluster = await DeadEndpointCluster.CreateAsync(api);
        await cluster.PostAsync("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", HttpRouteCrd);
        await cluster.CreatePodAsync("proxy-1", 1, component: "gateway-proxy");
        await cluster.CreatePodAsync("proxy-2", 2, component: "gateway-proxy");
        await cluster.CreateServiceWithPodsAsync("backend", "ClusterIP", 1, 2);
        const string Route = """
            {"apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute", "metadata": {"name": "site"},
             "spec": {"rules": [{"backendRefs": [{"name": "backend", "port": 80}]}]},
             "status": {"parents": [{"parentRef": {"name": "front"}, "controllerName": "clarion-lb.dev/gateway",
               "conditions": [{"type": "Accepted", "status": "True"}]}]}}
            """;
        await cluster.PostAsync($"/apis/gateway.networking.k8s.io/v1/namespaces/{cluster.Namespace}/httproutes", Route);
        await cluster.StartControllerAsync();

        await cluster.ReportGoneAsync(1);

        await cluster.WaitForMarkedPodsAsync("backend-1 proxy-1");
    }
}
