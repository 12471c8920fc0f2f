using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Testing.Clusters;
using Clarion.Testing.Lan;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Documents;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Gateways;

/// <summary>Runs the commands and manifests of the Gateway guides and checks the documented results.</summary>
public sealed class GatewayGuideTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    private const int RequestCount = 10_000;
    private const int ClientCount = 10;

    private readonly string certificateFolder = Directory.CreateTempSubdirectory("clarion-certificate-").FullName;

    private Installation GatewayComponents => new(Cluster, "clarion-gateway");

    protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        await RunShell(GatewayApiCrds.InstallCommand);
        await RunShell("kubectl create namespace company-a");
        await RunShell("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=company-a "
            + "-addext subjectAltName=DNS:*.company-a.example "
            + $"-keyout {certificateFolder}/tls.key -out {certificateFolder}/tls.crt");
        foreach (var version in new[] { "v1", "v2" })
        {
            await RunShell($"kubectl create deployment {version} -n company-a --image={WebServerImage.Name}");
            await RunShell($"kubectl expose deployment {version} -n company-a --port 80");
        }
    }

    protected override async Task CleanUpAsync()
    {
        await RunShell("kubectl delete --ignore-not-found namespace/company-a namespace/company-b; "
            + GatewayRemoval.Commands
            + GatewayApiCrds.DeleteCommand);
        ExpectHeldAddresses();
        Directory.Delete(certificateFolder, recursive: true);
        await base.CleanUpAsync();
    }

    [Trait("level", "full")]
    [Fact]
    public async Task Each_tenant_gets_a_separate_Gateway_IP_with_isolated_routes_and_weighted_backends()
    {
        await RunShell("kubectl apply -f deploy/manifests/clarion-gateway.yaml");
        var blocks = Guide.ReadBlocks("guides/gateway.md").Where(block => block.Language is "yaml" or "sh");
        foreach (var (language, text) in blocks)
        {
            if (language == "yaml")
                await Apply(text);
            else if (text.Contains("reason", StringComparison.Ordinal))
                await WaitForOutput("NotAllowedByListeners", text.Trim());
            else
                await RunShell(text.Replace("=tls.", $"={certificateFolder}/tls.", StringComparison.Ordinal));
        }

        await RunShell("kubectl rollout status -n company-a deploy/v1 deploy/v2 --timeout=90s");
        await RunShell("kubectl rollout status -n clarion-gateway daemonset/gateway-proxy --timeout=90s");
        var addressA = await WaitForGatewayAddress("company-a");
        var addressB = await WaitForGatewayAddress("company-b");
        Assert.NotEqual(addressA, addressB);
        await WaitForStatus(200, "www.company-a.example", addressA);
        await WaitForStatus(404, "www.company-a.example", addressB);
        await WaitForStatus(404, "www.company-b.example", addressA);
        await WaitForStatus(200, "www.company-a.example", addressA, "https");
        await RunShell("clarion gateway routes www.company-a.example/");

        // The split is random. Both ranges allow five standard deviations in each direction.
        Assert.InRange(await CountV1Responses(addressA), 4_750, 5_250);
        await RunShell("kubectl patch httproute -n company-a www --type json -p '["
            + "{\"op\": \"replace\", \"path\": \"/spec/rules/0/backendRefs/0/weight\", \"value\": 90}, "
            + "{\"op\": \"replace\", \"path\": \"/spec/rules/0/backendRefs/1/weight\", \"value\": 10}]'");
        await Eventually.WaitUntilAsync(
            "9 of 10 requests go to v1", TimeSpan.FromSeconds(30), _ => CountV1Responses(addressA),
            count => count is > 8_850 and < 9_150, Cancellation);

        await RestartUnderLoad(addressA);
        // Only the test cluster can power off a node.
        if (!ExternalCluster.IsUsed)
            await PowerOffLeaderNode(addressA);
        await AssertProxiesServeWithoutController(addressA);
    }

    /// <summary>
    /// Powers off the leader's node. Asserts that the other controller marks that node's proxy as not ready, and that
    /// the remaining proxies receive the addresses of new backend pods.
    /// </summary>
    private async Task PowerOffLeaderNode(string address)
    {
        const string GetLeaderCommand =
            "kubectl get lease -n clarion-gateway clarion-gateway -o jsonpath={.spec.holderIdentity}";
        await RunShell("kubectl rollout status -n clarion-gateway deploy/gateway-controller --timeout=60s");
        var leaderName = await RunShell(GetLeaderCommand);
        var pods = await GatewayComponents.GetPodsAsync(Cancellation);
        var leader = pods.Single(pod => pod.Name == leaderName);
        var standby = Assert.Single(pods, pod => pod.Component == "gateway-controller" && pod.Name != leaderName);
        Assert.NotEqual(leader.Node, standby.Node);
        var node = Cluster.Nodes.Single(candidate => candidate.Name == leader.Node);
        var speaker = await Clarion.GetSpeakerAsync(node, Cancellation);
        var proxy = pods.Single(pod => pod.Node == node.Name && pod.Component == "gateway-proxy");
        await LabCluster.PowerOffAsync(node, Cancellation);
        try
        {
            await WaitForOutput(standby.Name, GetLeaderCommand, seconds: 90);
            await WaitForOutput(
                "false",
                "kubectl get endpointslice -n company-a front-e179dbd8-v4 "
                + $"-o 'jsonpath={{.endpoints[?(@.nodeName==\"{node.Name}\")].conditions.ready}}'",
                seconds: 90);
            await RunShell("kubectl rollout restart -n company-a deploy/v1 deploy/v2 "
                + "&& kubectl rollout status -n company-a deploy/v1 deploy/v2 --timeout=50s");
            await WaitUntilAllProxiesUseNewPods(node);
            await WaitForStatus(200, "www.company-a.example", address);
        }
        finally
        {
            await LabCluster.BootAsync(node, CancellationToken.None);
        }

        await Clarion.WaitForRestartAsync(speaker, timeoutSeconds: 90, Cancellation);
        await GatewayComponents.WaitForRestartAsync(proxy, timeoutSeconds: 90, Cancellation);
    }

    /// <summary>Waits until 20 new connections in a row to the cluster IP are all served by restarted pods.</summary>
    private async Task WaitUntilAllProxiesUseNewPods(LabHost deadNode)
    {
        var clusterIP = await RunShell("kubectl get service -n company-a "
            + "-l gateway.networking.k8s.io/gateway-name=front -o 'jsonpath={.items[0].spec.clusterIP}'");
        var newPods = await RunShell("kubectl get pod -n company-a -o custom-columns=:.metadata.name,:.metadata."
            + "annotations | awk '/restartedAt/ {print \"Hostname: \" $1}'");
        var curl = Cluster.Nodes.First(node => node != deadNode).CreateCommand(
            "curl", "-sf", "--fail-early", "-m", "2", "-H", "Connection: close", "--connect-to", $"::{clusterIP}:",
            "http://www.company-a.example/[1-20]");
        await Eventually.WaitUntilAsync(
            "all remaining proxies route to the new pods", TimeSpan.FromSeconds(90),
            async token => (await curl.RunAsync(token)).Output,
            responses => responses.Split('\n').Count(newPods.Split('\n').Contains) == 20, Cancellation);
    }

    /// <summary>Replaces all proxies while some clients reuse their connections and others open new ones.</summary>
    /// <remarks>
    /// The clients use HTTP/1.1, because curl 7.88 does not repeat an HTTP/2 request that crosses a GOAWAY frame
    /// (https://github.com/curl/curl/pull/12054). The proxy's DrainTests cover HTTP/2.
    /// </remarks>
    private async Task RestartUnderLoad(string address)
    {
        var restart = RunShell("old=$(kubectl get pod -n clarion-gateway -l component=gateway-proxy -o name) "
            + "&& kubectl rollout restart -n clarion-gateway daemonset/gateway-proxy "
            + "&& kubectl rollout status -n clarion-gateway daemonset/gateway-proxy "
            + "&& until [ -z \"$(kubectl get -n clarion-gateway --ignore-not-found $old)\" ]; do sleep 1; done");
        await Task.WhenAll(restart, SendRequests("http", "keep-alive"), SendRequests("http", "close"),
            SendRequests("https", "keep-alive"));

        async Task SendRequests(string scheme, string connection)
        {
            while (!restart.IsCompleted)
            {
                await Client.CreateCommand(
                    "curl", "-sSf", "--http1.1", "--fail-early", "-m", "10", "--rate", "50/s", "-o", "/dev/null",
                    "-H", $"Connection: {connection}", "--cacert", $"{certificateFolder}/tls.crt",
                    "--connect-to", $"::{address}:", $"{scheme}://www.company-a.example/[1-200]")
                    .RunOrThrowAsync(Cancellation);
            }
        }
    }

    /// <summary>
    /// Asserts that the proxies have no service account token and keep serving without a controller, even after they
    /// restart.
    /// </summary>
    private async Task AssertProxiesServeWithoutController(string address)
    {
        await RunShell("kubectl scale -n clarion-gateway deploy/gateway-controller --replicas=0");
        await RunShell(
            "kubectl wait --for=delete pod -n clarion-gateway -l component=gateway-controller --timeout=60s");
        var proxies = (await GatewayComponents.GetPodsAsync(Cancellation))
            .Where(pod => pod.Component == "gateway-proxy").ToList();
        foreach (var pod in proxies)
        {
            Assert.Equal("credentials snapshot request-bodies", await RunShell(
                $"kubectl get pod -n clarion-gateway {pod.Name} -o jsonpath={{.spec.volumes[*].name}}"));
            await LabCluster.KillContainerAsync(pod.ContainerId, Cancellation);
        }

        foreach (var pod in proxies)
            await GatewayComponents.WaitForRestartAsync(pod, timeoutSeconds: 60, Cancellation);
        await WaitForStatus(200, "www.company-a.example", address);
    }

    private Task<string> WaitForGatewayAddress(string company) => Eventually.WaitUntilAsync(
        $"the Gateway of {company} has an address", TimeSpan.FromSeconds(60),
        _ => RunShell($"kubectl get gateway -n {company} front -o jsonpath='{{.status.addresses[0].value}}'"),
        address => address.Length > 0, Cancellation);

    private Task<string> WaitForStatus(int status, string host, string address, string scheme = "http") =>
        Eventually.WaitUntilAsync(
            $"{address} returns {status} for {scheme}://{host}", TimeSpan.FromSeconds(30),
            async token => (await Client.CreateCommand(
                "curl", "-sS", "-m", "2", "-o", "/dev/null", "-w", "%{http_code}",
                "--cacert", $"{certificateFolder}/tls.crt", "--connect-to", $"::{address}:", $"{scheme}://{host}/")
                .RunAsync(token)).Output,
            code => code == $"{status}", Cancellation);

    /// <summary>Sends <see cref="RequestCount"/> requests and returns how many of them backend v1 served.</summary>
    private async Task<int> CountV1Responses(string address)
    {
        var sockets = await NamespaceThread.RunAsync(Client, () => Enumerable.Range(0, ClientCount)
            .Select(_ => ClientSockets.Create(AddressFamily.InterNetwork)).ToArray());
        return (await Task.WhenAll(sockets.Select(socket => CountV1Responses(socket, IPAddress.Parse(address))))).Sum();
    }

    private static async Task<int> CountV1Responses(Socket socket, IPAddress address)
    {
        using (socket)
        {
            await socket.ConnectAsync(address, 80, Cancellation);
            await using var stream = new NetworkStream(socket);
            var request = Encoding.ASCII.GetBytes("GET / HTTP/1.1\r\nHost: www.company-a.example\r\n\r\n");
            var buffer = new byte[4_096];
            var count = 0;
            for (var i = 0; i < RequestCount / ClientCount; i++)
            {
                await stream.WriteAsync(request, Cancellation);
                var text = "";
                for (var length = 0; !text.EndsWith("GET / HTTP/1.1\n", StringComparison.Ordinal);)
                {
                    length += await stream.ReadAtLeastAsync(buffer.AsMemory(length), 1, true, Cancellation);
                    text = Encoding.ASCII.GetString(buffer, 0, length);
                    Assert.StartsWith("HTTP/1.1 200", text, StringComparison.Ordinal);
                }

                count += text.Contains("Hostname: v1-", StringComparison.Ordinal) ? 1 : 0;
            }

            return count;
        }
    }
}
