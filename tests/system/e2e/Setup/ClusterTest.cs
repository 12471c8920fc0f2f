using Clarion.Primitives;
using Clarion.Testing.Clusters;
using Clarion.Testing.Lan;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.E2E.Setup;

/// <summary>
/// The base class of tests that use the cluster. Each test prepares the state that it needs and removes what it
/// created. A failed test saves the cluster's objects and logs, and the next test gets a new cluster.
/// </summary>
public abstract class ClusterTest(ClusterFixture fixture) : IAsyncLifetime
{
    /// <summary>The first IPv4 address that the test pools allocate.</summary>
    protected const string FirstAddress = "10.89.0.200";

    /// <summary>The first IPv6 address that the test pools allocate.</summary>
    protected const string FirstAddressV6 = "fd89::200";

    protected LabCluster Cluster => fixture.Cluster;

    protected Installation Clarion => new(Cluster);

    /// <summary>A client on the same LAN as the nodes.</summary>
    protected LabHost Client => Cluster.Client;

    /// <summary>A client that reaches the nodes through a router.</summary>
    protected LabHost RemoteClient => Cluster.RemoteClient;

    /// <summary>The name of the node at 10.89.0.11.</summary>
    protected string Node1 => Cluster.Nodes[0].Name;

    /// <summary>The name of the node at 10.89.0.12.</summary>
    protected string Node2 => Cluster.Nodes[1].Name;

    /// <summary>The name of the node at 10.89.0.13.</summary>
    protected string Node3 => Cluster.Nodes[2].Name;

    protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>
    /// Whether the test uses the pool and the Service that <see cref="InstalledClusterTest"/> creates.
    /// </summary>
    protected virtual bool UsesSharedObjects => false;

    /// <summary>The mode of kube-proxy that the test needs.</summary>
    protected virtual string ProxyMode => ClusterFixture.DefaultProxyMode;

    private static string TestName => TestContext.Current.TestMethod!.MethodName;

    public async ValueTask InitializeAsync()
    {
        await Console.Error.WriteLineAsync($"  {TimeProvider.System.GetLocalNow():HH:mm:ss}  {TestName}");
        await fixture.PrepareAsync(ProxyMode, Cancellation);
        await RunWithDiagnosticsAsync(async () =>
        {
            if (fixture.HasSharedObjects && !UsesSharedObjects)
                await RemoveSharedObjectsAsync();
            if (fixture.MayHaveHeldAddresses || !UsesSharedObjects)
                await EndAddressHoldsAsync();
            fixture.MayHaveHeldAddresses = !UsesSharedObjects;
            fixture.HasSharedObjects = UsesSharedObjects;
            await PrepareAsync();
        });
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        if (TestContext.Current.TestState?.Result == TestResult.Failed)
            await SaveDiagnosticsAsync();
        await RunWithDiagnosticsAsync(CleanUpAsync);
    }

    /// <summary>Creates the cluster state that the test starts from.</summary>
    protected virtual Task PrepareAsync() => Task.CompletedTask;

    /// <summary>Removes the objects that would affect the next test.</summary>
    protected virtual Task CleanUpAsync() => Task.CompletedTask;

    /// <summary>
    /// Runs a shell command as the cluster administrator and returns its output. Throws if the command fails.
    /// </summary>
    protected Task<string> RunShell(string command) => Cluster.RunShellAsync(command, Cancellation);

    /// <summary>
    /// Applies objects. OpenAPI patching is disabled because kubectl's built-in patch strategies use less CPU time.
    /// </summary>
    protected Task<string> Apply(string yaml) =>
        RunShell($"kubectl apply --openapi-patch=false -f - <<'EOF'\n{yaml}\nEOF");

    /// <summary>Repeats a shell command until it prints exactly the expected output.</summary>
    protected Task<string> WaitForOutput(string expected, string command, double seconds = 15) =>
        Eventually.WaitUntilAsync(
            $"{command}\nprints: {expected}", TimeSpan.FromSeconds(seconds), _ => RunShell(command),
            output => output == expected, Cancellation);

    /// <summary>
    /// Waits until a host gets a response from the test web server at an address, and returns the body.
    /// </summary>
    protected static Task<string> WaitForResponse(LabHost host, string address) => Eventually.WaitUntilAsync(
        $"{host.Name} gets a response from http://{address}", TimeSpan.FromSeconds(15),
        async token => (await host.CurlAsync($"http://{address}", 1, token)).Output,
        body => body.StartsWith("Hostname: ", StringComparison.Ordinal), Cancellation);

    /// <summary>Asserts that one of three connection attempts succeeds. The response itself may be slow.</summary>
    protected static async Task AssertReachable(LabHost host, string address)
    {
        var curl = host.CreateCommand(
            "curl", "-sSg", "--connect-timeout", "1", "--retry", "2", "--retry-delay", "1", "--retry-all-errors",
            $"http://{address}");
        Assert.StartsWith("Hostname: ", await curl.RunOrThrowAsync(Cancellation), StringComparison.Ordinal);
    }

    /// <summary>
    /// Waits until no host on the LAN replies to ARP or NDP for an address. Does nothing if the tests are not connected
    /// to the LAN of the nodes.
    /// </summary>
    protected Task WaitUntilUnannounced(string address)
    {
        if (ExternalCluster.IsOffTestNetwork)
            return Task.CompletedTask;
        return Eventually.WaitUntilAsync(
            $"no host announces {address}", TimeSpan.FromSeconds(15),
            async token => string.Join(' ', await Client.ResolveAsync(address, token)), string.IsNullOrEmpty,
            Cancellation);
    }

    /// <summary>Sends an ARP request for an address every 2 ms while an action runs, and returns the replies.</summary>
    protected async Task<IReadOnlyList<ArpProbeReply>> CollectArpRepliesDuring(string address, Func<Task> action)
    {
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var prober = await ArpProber.CreateAsync(Client, Cancellation);
        var repliesTask = prober.CollectRepliesAsync(IpAddress.ParseOrThrow(address), stopSource.Token);
        await action();
        await stopSource.CancelAsync();
        return await repliesTask;
    }

    /// <summary>Opens a new connection from the LAN every 10 ms while an action runs, and counts the results.</summary>
    protected async Task<ConnectionResults> CountConnectionsDuring(string address, Func<Task> action)
    {
        await using var connections = ConnectionGenerator.Start(Client, address);
        await action();
        return await connections.StopAsync();
    }

    /// <summary>
    /// Returns the node that replies to ARP or NDP for an address. Fails unless exactly one host replies.
    /// </summary>
    protected async Task<LabHost> GetAnnouncer(string address)
    {
        var macAddresses = await Client.ResolveAsync(address, Cancellation);
        var macAddress = Assert.Single(macAddresses);
        var node = await Cluster.FindNodeByMacAsync(macAddress, Cancellation);
        Assert.True(node is not null, $"{address} resolves to {macAddress}, which is not the MAC address of a node.");
        return node;
    }

    /// <summary>
    /// Waits until the speakers have saved the current cluster state. They save it at most every ten seconds. A speaker
    /// that restarts during an API server outage has only the saved state.
    /// </summary>
    protected async Task WaitForCurrentSnapshots(IEnumerable<PodSummary> speakers)
    {
        var marker = $"snapshot-{TimeProvider.System.GetTimestamp()}";
        await RunShell($"kubectl label node {Node1} test-marker={marker} --overwrite");
        foreach (var speaker in speakers)
        {
            var file = $"/proc/{LabCluster.GetProcessIds(speaker.ContainerId)[0]}/root/run/clarion/snapshot";
            await WaitForOutput("1", $"zcat {file} | grep -c {marker}", seconds: 30);
        }
    }

    /// <summary>Gives the next test a new cluster, because this test makes changes that cannot be undone.</summary>
    protected void RequestNewClusterAfterwards() => fixture.RequestReplacement();

    /// <summary>Records that this test may release an IP, which the controller then holds for five minutes.</summary>
    protected void ExpectHeldAddresses() => fixture.MayHaveHeldAddresses = true;

    /// <summary>Restarts the controller, if there is one, so that a test can predict the IPs of its Services.</summary>
    private Task<string> EndAddressHoldsAsync() => RunShell(
        """
        set -e
        pods="-n metallb-system -l app=metallb,component=controller"
        if [ -n "$(kubectl get pods $pods -o name)" ] && kubectl get -n metallb-system deploy/controller; then
          kubectl delete pods $pods
          kubectl rollout status -n metallb-system deploy/controller --timeout=90s
        fi
        """);

    private Task<string> RemoveSharedObjectsAsync() => RunShell(
        """
        set -e
        kubectl delete -n web deploy,svc --all --cascade=foreground
        kubectl delete --ignore-not-found -n metallb-system l2advertisement/lan ipaddresspool/lan
        """);

    private async Task RunWithDiagnosticsAsync(Func<Task> step)
    {
        try
        {
            await step();
        }
        catch
        {
            await SaveDiagnosticsAsync();
            throw;
        }
    }

    private async Task SaveDiagnosticsAsync()
    {
        fixture.RequestReplacement();
        var name = $"{TestName}-{TimeProvider.System.GetUtcNow():yyyyMMdd-HHmmss}";
        var folder = Path.Combine(SourceTree.Root, "artifacts", "test", "diagnostics", name);
        await Clarion.SaveDiagnosticsAsync(folder, CancellationToken.None);
        var summary = await Clarion.GetDiagnosticsAsync(CancellationToken.None);
        TestContext.Current.TestOutputHelper?.WriteLine($"The cluster's objects and logs are in {folder}.\n{summary}");
    }
}
