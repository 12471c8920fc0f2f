using Clarion.Testing.Clusters;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Faults;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Failures;

/// <summary>Checks that, with default values, new connections avoid the pods of a node that has lost power.</summary>
public abstract class DeadNodeAvoidanceTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    private const string Image = "udp-echo";
    private const string Address = "10.89.0.230";
    private const string AddressV6 = "fd89::230";
    private const int Attempts = 40;

    /// <summary>The source ranges contain the LAN's client, but not the remote client.</summary>
    private const string Manifests =
        $$"""
        apiVersion: apps/v1
        kind: DaemonSet
        metadata: {name: echo, namespace: web}
        spec:
          selector: {matchLabels: {app: echo} }
          template:
            metadata: {labels: {app: echo} }
            spec: {containers: [{name: echo, image: {{Image}} }]}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: echo, namespace: web, annotations: {metallb.io/loadBalancerIPs: "{{Address}},{{AddressV6}}"} }
        spec:
          type: LoadBalancer
          ipFamilyPolicy: RequireDualStack
          selector: {app: echo}
          loadBalancerSourceRanges: [10.89.0.100/32, "fd89::100/128"]
          ports: [{name: tcp, port: 81, targetPort: 80}, {name: udp, port: 82, targetPort: 80, protocol: UDP}]
        """;

    /// <summary>Prints how many concurrent attempts succeed, for TCP and UDP to each address.</summary>
    private static readonly string Probe =
        $"""
        import concurrent.futures, socket
        def attempt(address, kind):
            with socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind) as client:
                client.settimeout(2)
                try:
                    client.connect((address, 81 if kind == socket.SOCK_STREAM else 82))
                    return kind == socket.SOCK_STREAM or (client.send(b"x") and client.recv(9) == b"1")
                except OSError:
                    return False
        with concurrent.futures.ThreadPoolExecutor({4 * Attempts}) as pool:
            groups = [[pool.submit(attempt, address, kind) for _ in range({Attempts})]
                      for address in ["{Address}", "{AddressV6}"] for kind in [socket.SOCK_STREAM, socket.SOCK_DGRAM]]
        print(*(sum(future.result() for future in group) for group in groups))
        """;

    protected override async Task PrepareAsync()
    {
        RequestNewClusterAfterwards();
        await base.PrepareAsync();
        await ScriptImage.PushAsync(
            Image, Path.Combine(LabFolder.Repository, FaultyService.ScriptFolder, "udp-echo.pl"), Cancellation);
        await Apply(Manifests);
        await RunShell("kubectl rollout status -n web ds/echo --timeout=90s");
        await WaitForOutput(
            "Available Available Available",
            "kubectl get speakerreports -n metallb-system -o jsonpath={.items[*].deadNodeAvoidance.state}", 60);
        await WaitUntilAllAttemptsSucceed();
    }

    /// <summary>Without the API server, kube-proxy keeps the dead pod, so only the speakers can avoid it.</summary>
    [Fact]
    public async Task Rules_avoid_the_dead_owner_until_it_returns_while_the_API_server_is_down()
    {
        await AssertNoTables(Cluster.Nodes);
        await Cluster.ApiServer.StopAsync(Cancellation);
        try
        {
            var firstOwner = await GetAnnouncer(Address);
            await LabCluster.PowerOffAsync(firstOwner, Cancellation);
            await WaitUntilAllAttemptsSucceed();
            Assert.Equal("0 0 0 0", await CountSuccesses(RemoteClient));

            // The node's kernel replies again, although its pods cannot start without the API server.
            await LabCluster.BootAsync(firstOwner, Cancellation);
            await AssertNoTables(Cluster.Nodes.Where(node => node != firstOwner));
        }
        finally
        {
            await Cluster.ApiServer.StartAsync(CancellationToken.None);
        }
    }

    [Fact]
    public async Task Rules_avoid_a_node_that_owns_no_IP_until_Kubernetes_removes_its_endpoints()
    {
        // The endpoints of such a Service stay ready on a NotReady node.
        await RunShell("""kubectl patch -n web svc/echo -p '{"spec": {"publishNotReadyAddresses": true}}'""");
        var owner = await GetAnnouncer(Address);
        var victim = Cluster.Nodes.First(node => node != owner);

        await LabCluster.PowerOffAsync(victim, Cancellation);

        await WaitUntilAllAttemptsSucceed();
        Assert.Equal("0 0 0 0", await CountSuccesses(RemoteClient));
        await WaitForOutput(
            "1", $"clarion explain web/echo --verbose | grep -c 'Dead nodes.*avoid.*{victim.Name}'; :", seconds: 60);
        await RunShell("""kubectl patch -n web svc/echo -p '{"spec": {"publishNotReadyAddresses": false}}'""");
        await AssertNoTables([owner]);
        await WaitUntilAllAttemptsSucceed();
    }

    private static async Task AssertNoTables(IEnumerable<LabHost> nodes)
    {
        foreach (var node in nodes)
        {
            await Eventually.WaitUntilAsync(
                $"{node.Name} has no table of Clarion", TimeSpan.FromSeconds(90),
                node.CreateCommand("nft", "list", "tables").RunOrThrowAsync,
                tables => !tables.Contains("clarion", StringComparison.Ordinal), Cancellation);
        }
    }

    private Task<string> WaitUntilAllAttemptsSucceed() => Eventually.WaitUntilAsync(
        "every new connection succeeds", TimeSpan.FromSeconds(30), _ => CountSuccesses(Client),
        counts => counts == $"{Attempts} {Attempts} {Attempts} {Attempts}", Cancellation);

    private static async Task<string> CountSuccesses(LabHost client) =>
        (await client.CreateCommand("python3", "-c", Probe).RunOrThrowAsync(Cancellation)).Trim();

    [NeedsLabCluster]
    public sealed class WithNftables(ClusterFixture fixture) : DeadNodeAvoidanceTests(fixture);

    [NeedsLabCluster]
    [SecondCluster]
    public sealed class WithIptables(ClusterFixture fixture) : DeadNodeAvoidanceTests(fixture)
    {
        protected override string ProxyMode => "iptables";
    }
}
