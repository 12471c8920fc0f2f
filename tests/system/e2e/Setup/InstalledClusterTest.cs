using Clarion.Testing.Clusters;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.E2E.Setup;

/// <summary>
/// The base class of tests that start with Clarion installed, one layer 2 pool, and a web server behind the dual-stack
/// Service web/page.
/// </summary>
public abstract class InstalledClusterTest(ClusterFixture fixture) : ClusterTest(fixture)
{
    /// <summary>The IPAddressPool and L2Advertisement that the tests share.</summary>
    protected const string PoolManifest =
        """
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: lan, namespace: metallb-system}
        spec: {addresses: [10.89.0.200-10.89.0.250, "fd89::200-fd89::2ff"]}
        ---
        apiVersion: metallb.io/v1beta1
        kind: L2Advertisement
        metadata: {name: lan, namespace: metallb-system}
        """;

    private static readonly string WebServerManifest =
        $$"""
        apiVersion: v1
        kind: Namespace
        metadata: {name: web}
        ---
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: page, namespace: web}
        spec:
          selector: {matchLabels: {app: page} }
          template:
            metadata: {labels: {app: page} }
            spec:
              containers:
              - {name: page, image: {{WebServerImage.Name}}, resources: {requests: {cpu: 100m} } }
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: page, namespace: web}
        spec: {type: LoadBalancer, ipFamilyPolicy: {{FamilyPolicy}}, selector: {app: page}, ports: [{port: 80}]}
        """;

    /// <summary>The expected load balancer IPs of web/page. An external cluster may not support IPv6.</summary>
    protected static string WebServerAddresses =>
        ExternalCluster.IsOffTestNetwork ? FirstAddress : $"{FirstAddress} {FirstAddressV6}";

    private static string FamilyPolicy => ExternalCluster.IsOffTestNetwork ? "SingleStack" : "RequireDualStack";

    protected override bool UsesSharedObjects => true;

    protected virtual Task InstallAsync() => Clarion.InstallAsync(Cancellation);

    protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        await InstallAsync();
        await Apply($"{PoolManifest}\n---\n{WebServerManifest}");
        await RunShell("kubectl rollout status -n web deploy/page --timeout=90s");
        await WaitForResponse(Client, FirstAddress);
        if (!ExternalCluster.IsOffTestNetwork)
            await WaitForResponse(Client, $"[{FirstAddressV6}]");
    }

    protected override async Task CleanUpAsync()
    {
        await base.CleanUpAsync();
        var deleted = await RunShell("kubectl delete svc -n web --field-selector metadata.name!=page");
        if (deleted.Contains("deleted", StringComparison.Ordinal))
            ExpectHeldAddresses();
    }

    /// <summary>
    /// Returns the load balancer IPs of a Service in the namespace web, separated by spaces. The result is empty if the
    /// Service has none.
    /// </summary>
    protected Task<string> GetAddresses(string service) =>
        RunShell($"kubectl get svc -n web {service} -o jsonpath='{{.status.loadBalancer.ingress[*].ip}}'");

    /// <summary>
    /// Returns the resourceVersion of the Service web/page, which changes with every write, once its IP is in service.
    /// </summary>
    protected async Task<string> GetWebServiceResourceVersion()
    {
        const string Query = "kubectl get svc -n web page -o jsonpath=";
        await WaitForOutput("", Query + "'{.status.conditions[?(@.type==\"clarion-lb.dev/AddressInService\")]}'", 30);
        return await RunShell(Query + "{.metadata.resourceVersion}");
    }

    /// <summary>Creates a LoadBalancer Service that selects the pods of the web server.</summary>
    /// <param name="name">The name of the Service in the namespace web.</param>
    /// <param name="spec">Additional fields of the spec, in YAML flow style.</param>
    /// <param name="annotations">The annotations, in YAML flow style.</param>
    protected Task<string> CreateService(string name, string spec = "", string annotations = "") => Apply(
        $"""
        apiVersion: v1
        kind: Service
        metadata:
          name: {name}
          namespace: web
          annotations: {ToFlowMapping(annotations)}
        spec: {ToFlowMapping($"type: LoadBalancer, selector: {ToFlowMapping("app: page")}, ports: "
            + $"[{ToFlowMapping("port: 80")}], {spec}")}
        """);

    /// <summary>Waits until a Service has exactly these load balancer IPs, separated by spaces.</summary>
    protected Task<string> WaitForAddresses(string service, string addresses, double seconds = 10) =>
        Eventually.WaitUntilAsync(
            $"Service {service} has {addresses}", TimeSpan.FromSeconds(seconds), _ => GetAddresses(service),
            actual => actual == addresses, Cancellation);

    /// <summary>
    /// Moves the pod of the web server to a node, and waits until every kube-proxy forwards only to the new pod.
    /// </summary>
    protected async Task MoveWebServerTo(LabHost node)
    {
        var patch = $$"""[{"op": "add", "path": "/spec/template/spec/nodeName", "value": "{{node.Name}}"}]""";
        // After an API server outage, the kubelets and kube-proxies need some time to reconnect.
        await RunShell("kubectl wait --for=condition=Ready nodes --all --timeout=120s");
        await RunShell($"kubectl patch -n web deploy/page --type=json -p '{patch}'");
        await RunShell("kubectl rollout status -n web deploy/page --timeout=120s");
        var clusterIP = await RunShell("kubectl get svc -n web page -o jsonpath={.spec.clusterIP}");
        var pods = await RunShell(
            $"kubectl get pods -n web -l app=page --field-selector spec.nodeName={node.Name} "
            + "-o jsonpath={.items[*].metadata.name}");
        var names = pods.Split(' ');
        await Eventually.WaitUntilAsync(
            $"the only endpoints of web/page are {pods}", TimeSpan.FromSeconds(60),
            _ => RunShell("kubectl get endpointslice -n web -l kubernetes.io/service-name=page "
                + "-o jsonpath={.items[*].endpoints[*].targetRef.name}"),
            endpoints => endpoints.Split(' ').All(names.Contains), Cancellation);
        foreach (var sourceNode in Cluster.Nodes)
        {
            await Eventually.WaitUntilAsync(
                $"kube-proxy on {sourceNode.Name} forwards only to {pods}", TimeSpan.FromSeconds(150),
                token => ForwardsOnlyToNewPodsAsync(sourceNode, token), Cancellation);
        }

        // One request is not enough, because a kube-proxy that still has the old endpoint already sends half of the
        // requests to the new pod.
        async Task<bool> ForwardsOnlyToNewPodsAsync(LabHost sourceNode, CancellationToken token)
        {
            for (var i = 0; i < 10; i++)
            {
                var body = (await sourceNode.CurlAsync($"http://{clusterIP}", 1, token)).Output;
                if (!names.Any(pod => body.StartsWith($"Hostname: {pod}\n", StringComparison.Ordinal)))
                    return false;
            }

            return true;
        }
    }

    private static string ToFlowMapping(string fields) => "{" + fields + "}";
}
