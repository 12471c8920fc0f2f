using Clarion.Testing.Clusters;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.E2E.Setup;

/// <summary>
/// A test that finds Clarion installed, with one pool for the LAN, and a web page behind a Service of both families.
/// </summary>
public abstract class InstalledTest(ClusterFixture fixture) : ClusterTest(fixture)
{
    /// <summary>The pool of these tests.</summary>
    protected const string Pool =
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

    private static readonly string Page =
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

    /// <summary>A contributor's own cluster need not have IPv6.</summary>
    protected static string PageAddresses => OwnCluster.IsUnwired ? FirstAddress : $"{FirstAddress} {FirstAddressV6}";

    private static string FamilyPolicy => OwnCluster.IsUnwired ? "SingleStack" : "RequireDualStack";

    protected override bool UsesSharedObjects => true;

    protected virtual Task InstallAsync() => Clarion.InstallAsync(Cancellation);

    protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        await InstallAsync();
        await Apply($"{Pool}\n---\n{Page}");
        await Type("kubectl rollout status -n web deploy/page --timeout=90s");
        await SeesPage(Client, FirstAddress);
        if (!OwnCluster.IsUnwired)
            await SeesPage(Client, $"[{FirstAddressV6}]");
    }

    protected override async Task CleanUpAsync()
    {
        await base.CleanUpAsync();
        await Type("kubectl delete svc -n web --field-selector metadata.name!=page");
    }

    /// <summary>The addresses of a Service in namespace web, parted by spaces; empty when it has none.</summary>
    protected Task<string> AddressesOf(string service) =>
        Type($"kubectl get svc -n web {service} -o jsonpath='{{.status.loadBalancer.ingress[*].ip}}'");

    /// <summary>A mark that changes with every write to the Service of the page.</summary>
    protected Task<string> VersionOfPage() =>
        Type("kubectl get svc -n web page -o jsonpath={.metadata.resourceVersion}");

    /// <summary>Makes a Service of the page's pods.</summary>
    /// <param name="name">Its name in namespace web.</param>
    /// <param name="spec">Further fields of its spec, in YAML's flow style.</param>
    /// <param name="annotations">Its annotations, in YAML's flow style.</param>
    protected Task<string> CreateService(string name, string spec = "", string annotations = "") => Apply(
        $"""
        apiVersion: v1
        kind: Service
        metadata:
          name: {name}
          namespace: web
          annotations: {Flow(annotations)}
        spec: {Flow($"type: LoadBalancer, selector: {Flow("app: page")}, ports: [{Flow("port: 80")}], {spec}")}
        """);

    /// <summary>Waits until a Service has these addresses.</summary>
    protected Task<string> HasAddresses(string service, string addresses, double seconds = 10) => Eventually.HoldsAsync(
        $"Service {service} has {addresses}", TimeSpan.FromSeconds(seconds), _ => AddressesOf(service),
        shown => shown == addresses, Cancellation);

    /// <summary>Moves the pod of the page to a node, and waits until every kube-proxy leads there.</summary>
    protected async Task PutPageOn(LabHost node)
    {
        var patch = $$"""[{"op": "add", "path": "/spec/template/spec/nodeName", "value": "{{node.Name}}"}]""";
        // After an outage of the API server the kubelets and kube-proxies need a while to return.
        await Type("kubectl wait --for=condition=Ready nodes --all --timeout=120s");
        await Type($"kubectl patch -n web deploy/page --type=json -p '{patch}'");
        await Type("kubectl rollout status -n web deploy/page --timeout=120s");
        var clusterIP = await Type("kubectl get svc -n web page -o jsonpath={.spec.clusterIP}");
        var pods = await Type(
            $"kubectl get pods -n web -l app=page --field-selector spec.nodeName={node.Name} "
            + "-o jsonpath={.items[*].metadata.name}");
        var names = pods.Split(' ');
        await Eventually.HoldsAsync(
            $"the page has no endpoint but {pods}", TimeSpan.FromSeconds(60),
            _ => Type("kubectl get endpointslice -n web -l kubernetes.io/service-name=page "
                + "-o jsonpath={.items[*].endpoints[*].targetRef.name}"),
            endpoints => endpoints.Split(' ').All(names.Contains), Cancellation);
        foreach (var from in Cluster.Nodes)
        {
            await Eventually.HoldsAsync(
                $"the kube-proxy of {from.Name} leads to {pods} alone", TimeSpan.FromSeconds(150),
                token => LeadsThereAsync(from, token), Cancellation);
        }

        // One that still knows the old pod as well gets every other request right.
        async Task<bool> LeadsThereAsync(LabHost from, CancellationToken token)
        {
            for (var i = 0; i < 10; i++)
            {
                var page = (await from.CurlAsync($"http://{clusterIP}", 1, token)).Output;
                if (!names.Any(pod => page.StartsWith($"Hostname: {pod}\n", StringComparison.Ordinal)))
                    return false;
            }

            return true;
        }
    }

    private static string Flow(string fields) => "{" + fields + "}";
}
