using Clarion.Testing.Sources;
using Clarion.Tests.E2E.Documents;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Migration;

/// <summary>Follows the guide from ingress-nginx while a tunnel pod and a client on the LAN send requests.</summary>
[NeedsLabCluster]
public sealed class IngressNginxGuideTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    private const string Page = "guides/migrate-from-ingress-nginx.md";
    private const string OldAddress = "10.89.0.201";
    private const string OldService = "-n ingress-nginx service/ingress-nginx-controller";
    private const string GetIdentity = $"kubectl get {OldService} -o 'jsonpath={{.metadata.uid}} {{..ingress..ip}}'";
    private const string CountForeignEndpoints = "clarion warnings | grep -c 'also sends traffic' || true";
    private const string PodLog = "kubectl logs -n web tunnel";

    private static readonly string Files = Path.Combine(SourceTree.Root, "tests/system/e2e/Migration");

    private readonly string folder = Directory.CreateTempSubdirectory("clarion-migration-").FullName;

    /// <summary>The commands that print the output of each client.</summary>
    private string[] ClientLogs => [PodLog, LanLog];

    private string LanLog => $"cat {folder}/lan.log";

    [Theory]
    [InlineData("Cluster")]
    [InlineData("Local")]
    public async Task Cutover_rollback_upgrade_and_removal_fail_no_new_connection(string trafficPolicy)
    {
        await RunInFolder("helm install ingress-nginx ingress-nginx/ingress-nginx -n ingress-nginx --create-namespace "
            + $"--wait --set controller.service.externalTrafficPolicy={trafficPolicy}");
        await StartClients(OldAddress, "ingress-nginx-controller.ingress-nginx.svc.cluster.local.");
        var identity = await RunShell(GetIdentity);
        await RunBlock("helm get values");
        await RunBlock("--output-dir");
        await RunBlock("migration/values.yaml");
        await Verify(OldAddress);
        Assert.Empty(await RunShell($"head -n -1 {folder}/lan.log | sed /nginx/d"));

        await File.WriteAllTextAsync($"{folder}/cutover.yaml", Guide.FindBlock("resource-policy", Page), Cancellation);
        await RunBlock("-f cutover.yaml");
        await WaitForServer(isNginx: false);
        await RunBlock("--reset-values");
        await WaitForServer(isNginx: true);
        await RunBlock("-f cutover.yaml");
        await WaitForServer(isNginx: false);

        const string Upgrade =
            "helm upgrade ingress-nginx ingress-nginx/ingress-nginx -n ingress-nginx --reuse-values --wait";
        await RunInFolder($"{Upgrade} --server-side=false --set controller.podAnnotations.version=next");
        Assert.Equal("0", await RunShell(CountForeignEndpoints));
        await RunInFolder($"{Upgrade} --server-side=true --force-conflicts");
        await WaitForOutput("1", CountForeignEndpoints, seconds: 60);

        // With the earlier values, the next upgrade would restart nginx while it receives traffic.
        await RunBlock("helm get values");
        await RunBlock("-f cutover.yaml");
        await WaitForServer(isNginx: false);

        await RunBlock("helm uninstall");
        await WaitForOutput("", "kubectl get pods -n ingress-nginx -o name", seconds: 60);
        await WaitForServer(isNginx: false);
        await RunShell("clarion warnings && clarion explain ingress/web/shop && clarion migrate");
        Assert.Equal(OldAddress, await RunShell("kubectl get ingress -n web shop -o jsonpath={.status..ip}"));
        await AssertNoRequestFailed(ClientLogs);

        await RunInFolder("kubectl delete --cascade=foreground -f migration/resources.yaml");
        Assert.Equal(identity, await RunShell(GetIdentity));
    }

    [Fact]
    public async Task Controller_on_host_ports_moves_to_a_new_IP_or_keeps_that_of_its_node()
    {
        const string GetStatus = "kubectl get ingress -n web shop -o 'jsonpath={..loadBalancer.ingress[0].ip}'";
        await RunInFolder("helm install ingress-nginx ingress-nginx/ingress-nginx -n ingress-nginx --create-namespace "
            + "--wait --set controller.hostNetwork=true");
        var node = await RunShell("kubectl get pods -n ingress-nginx -o jsonpath={..status.hostIP}");
        await StartClients(node, node);
        await RunInFolder("clarion migrate --list-open >reviewed.txt || true\n"
            + "clarion migrate --reviewed reviewed.txt --output-dir migration");
        Assert.Contains("IPs of its nodes", await File.ReadAllTextAsync($"{folder}/reviewed.txt", Cancellation));
        await RunBlock("migration/values.yaml");
        var address = await Verify(node);

        await RunBlock("write-nginx-status-");
        await WaitForOutput(address, GetStatus, seconds: 60);

        await RunInFolder($"NODE_IPS={node}\n{Guide.FindBlock("externalIPs", Page)}".Replace(
            "{name: https, port: 443}", "{name: https, port: 443}, {name: tcp, port: 2222}", StringComparison.Ordinal));
        await WaitForServer(isNginx: false);
        await RunShell("helm uninstall ingress-nginx -n ingress-nginx --wait");
        await WaitForServer(isNginx: false);
        await WaitForOutput(node, GetStatus, seconds: 60);
        await RunShell("clarion warnings");
        // While only the other node's kube-proxy has the external IP, the reply to a pod can bypass that node.
        await AssertNoRequestFailed($"{PodLog} | sed '0,/000/{{/000/d}}'", LanLog);
    }

    protected override async Task InstallAsync()
    {
        RequestNewClusterAfterwards();
        await Clarion.UninstallAsync(Cancellation);
        await RunShell("helm install clarion deploy/chart -n metallb-system --create-namespace --wait");
        await RunShell($"{Files}/push-image");
        await RunInFolder(
            $"mkdir ingress-nginx; cp -r {Files}/chart ingress-nginx/ingress-nginx; cp -r {SourceTree.Root}/deploy .");
        await RunInFolder("helm get values clarion -n metallb-system -o yaml >values.yaml");
    }

    protected override async Task CleanUpAsync()
    {
        await RunInFolder("[ ! -f lan.pid ] || kill $(cat lan.pid)");
        Directory.Delete(folder, recursive: true);
    }

    private async Task StartClients(string address, string tunnelTarget)
    {
        await RunShell($"kubectl apply -n web -f {Files}/sites.yaml");
        await WaitForSite(address);
        await RunInFolder($"""
            kubectl run -n web tunnel --image registry.k8s.io/ingress-nginx/controller:v1.11.0 --command -- \
                sh -c "$(cat {Files}/send-requests.sh)" sh {tunnelTarget}
            kubectl wait -n web pod/tunnel --for=condition=Ready --timeout=90s
            nsenter --net={Client.NetworkNamespace} sh {Files}/send-requests.sh {address} >lan.log 2>&1 &
            echo $! >lan.pid
            """);
        await WaitForServer(isNginx: true);
    }

    private async Task AssertNoRequestFailed(params string[] logs)
    {
        foreach (var log in logs)
            Assert.Empty(await RunShell($"{log} | head -n -1 | sed '/^200 DENY 200 401 200 /d'"));
    }

    /// <returns>The IP of the new class.</returns>
    private async Task<string> Verify(string oldAddress)
    {
        const string Service = "-n clarion-gateway service/ingress-clarion-nginx";
        const string Address = "jsonpath={.status.loadBalancer.ingress[0].ip}";
        await RunShell($"kubectl wait {Service} --for='{Address}' --timeout=60s");
        var address = await RunShell($"kubectl get {Service} -o '{Address}'");
        await WaitForSite(address);
        await RunShell($"nsenter --net={Client.NetworkNamespace} clarion migrate verify {Files}/sites.yaml --yes "
            + $"--old {oldAddress} --new {address}");
        return address;
    }

    private Task<string> WaitForSite(string address) => Client.CreateCommand(
        "curl", "-fsS", "-m", "2", "--retry", "30", "--retry-delay", "1", "--retry-all-errors",
        "-H", "Host: shop.example", $"http://{address}").RunOrThrowAsync(Cancellation);

    /// <summary>Waits until one proxy has served the last 20 requests of each client.</summary>
    private async Task WaitForServer(bool isNginx)
    {
        foreach (var log in ClientLogs)
            await WaitForOutput(isNginx ? "20" : "0", $"{log} | tail -n 20 | grep -c nginx || true", seconds: 90);
    }

    private Task<string> RunBlock(string fragment) => RunInFolder(Guide.FindBlock(fragment, Page));

    private Task<string> RunInFolder(string commands) => RunShell($"set -e\ncd {folder}\nVERSION=1.0.0\n{commands}");
}
