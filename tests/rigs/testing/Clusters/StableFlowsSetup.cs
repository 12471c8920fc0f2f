using Clarion.Testing.Routers;
using Clarion.Testing.Waiting;

namespace Clarion.Testing.Clusters;

/// <summary>
/// Sets up two Services that differ only in the stable flows annotation. Three nodes advertise both to a router, and
/// the pods run on n1 and n2.
/// </summary>
public sealed class StableFlowsSetup(LabCluster cluster, FrrRouter router, CancellationToken cancellation)
{
    public const string StableAddress = "192.168.20.1";
    public const string PlainAddress = "192.168.20.2";

    /// <summary>A shell command that prints the total number of Clarion's nftables tables on all nodes.</summary>
    public static readonly string CountTablesCommand =
        $"for n in 1 2 3; do ip netns exec {LabFolder.Prefix}n$n nft list tables; done | grep -c clarion; :";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(90);

    private static readonly string Manifests = string.Join("\n---\n",
        CreateMetalLbManifest("v1beta1", "BFDProfile", ""),
        CreateMetalLbManifest("v1beta1", "IPAddressPool", "addresses: [192.168.20.0/24], autoAssign: false"),
        CreateMetalLbManifest("v1beta1", "BGPAdvertisement", "ipAddressPools: [flows]"),
        CreateMetalLbManifest(
            "v1beta2", "BGPPeer", "myASN: 64500, peerASN: 64501, peerAddress: 10.89.0.1, bfdProfile: flows"),
        CreatePodManifest("n1"), CreatePodManifest("n2"), CreateServiceManifest("stable", StableAddress, "true"),
        CreateServiceManifest("plain", PlainAddress, "false"));

    /// <summary>Installs Clarion with the stable flows overlay and waits until both Services are reachable.</summary>
    public async Task SetUpAsync()
    {
        await ScriptImage.PushAsync("crowd", "Clusters/connections.pl", cancellation);
        await RollOutAsync("kubectl apply -k deploy/stable-flows");
        await cluster.ApplyAsync(Manifests, cancellation);
        await WaitUntilHealthyAsync();
    }

    /// <summary>Runs a command that replaces the speakers and waits until the new ones are ready.</summary>
    public async Task RollOutAsync(string command)
    {
        await cluster.RunShellAsync(command, cancellation);
        await cluster.RunShellAsync("kubectl rollout status -n metallb-system ds/speaker --timeout=110s", cancellation);
        await new Installation(cluster).WaitUntilReadyAsync(cancellation);
    }

    /// <summary>
    /// Deletes the test objects. The BGPPeer is deleted first, because the webhook rejects deleting a BFDProfile that
    /// is in use.
    /// </summary>
    public Task RemoveAsync() => cluster.RunShellAsync(
        "kubectl delete --ignore-not-found -n metallb-system bgppeer/flows && "
            + $"kubectl delete --ignore-not-found --force --grace-period=0 -f - <<'EOF'\n{Manifests}\nEOF",
        CancellationToken.None);

    public Task<StreamingConnections> OpenAsync(string address, int count) =>
        StreamingConnections.OpenAsync(cluster.RemoteClient, address, count, cancellation);

    /// <summary>Drains, undrains, powers off and boots node n3, and checks the connections after each step.</summary>
    /// <returns>The number of broken connections to each Service.</returns>
    public async Task<(int BrokenStable, int BrokenPlain)> DisruptAsync(int stableCount, int plainCount)
    {
        await using var stableConnections = await OpenAsync(StableAddress, stableCount);
        await using var plainConnections = await OpenAsync(PlainAddress, plainCount);
        // The first check makes the client send an ACK. A broken connection is detected only after that ACK, so count
        // twice.
        async Task<int> CountBrokenStableAsync()
        {
            await stableConnections.CountBrokenAsync(cancellation);
            return await stableConnections.CountBrokenAsync(cancellation);
        }

        foreach (var (command, nextHopCount) in new[] { ("drain", 2), ("undrain", 3) })
        {
            await cluster.RunShellAsync($"clarion {command} n3", cancellation);
            await WaitForNextHopsAsync(nextHopCount);
            await CountBrokenStableAsync();
        }

        await WhilePoweredOffAsync(cluster.Nodes[2], CountBrokenStableAsync);
        return (await CountBrokenStableAsync(), await plainConnections.CountBrokenAsync(cancellation));
    }

    /// <summary>
    /// Powers a node off, calls <c>count</c> once the router has removed the node's routes, and boots the node again.
    /// </summary>
    public async Task<int> WhilePoweredOffAsync(LabHost node, Func<Task<int>> count)
    {
        await WaitForOutputAsync("clarion bgp sessions -o yaml | grep -c 'bfd: Up'", "3");
        var speaker = await new Installation(cluster).GetSpeakerAsync(node, cancellation);
        try
        {
            await LabCluster.PowerOffAsync(node, cancellation);
            await WaitForNextHopsAsync(2);
            return await count();
        }
        finally
        {
            await LabCluster.BootAsync(node, CancellationToken.None);
            // Replace the pod, because the kubelet's restart backoff would otherwise grow with every crash.
            await RollOutAsync($"kubectl delete pod -n metallb-system {speaker.Name}");
            await cluster.RunShellAsync($"kubectl delete --ignore-not-found -n default pod/flows-{node.Name}",
                cancellation);
            await cluster.ApplyAsync(Manifests, cancellation);
            await WaitUntilHealthyAsync();
        }
    }

    private async Task WaitUntilHealthyAsync()
    {
        await WaitForNextHopsAsync(3);
        await WaitForOutputAsync(
            "kubectl get -n default svc/stable -o json", "Flows are stable and carried by n1, n2.");
        foreach (var node in cluster.Nodes)
            await Eventually.WaitUntilAsync(
                $"kube-proxy on {node.Name} forwards to the pods", WaitTimeout,
                async token => (await node.CurlAsync($"http://{PlainAddress}", 1, token)).Output.Length > 0,
                cancellation);
    }

    private async Task WaitForNextHopsAsync(int nextHopCount)
    {
        foreach (var address in new[] { StableAddress, PlainAddress })
            await Eventually.WaitUntilAsync(
                $"the router has {nextHopCount} next hops for {address}", WaitTimeout,
                token => router.GetNextHopsAsync(address, token),
                hops => hops.Count == nextHopCount, cancellation);
    }

    /// <summary>Waits until the output of a shell command contains the given text.</summary>
    public Task<string> WaitForOutputAsync(string line, string expected) => Eventually.WaitUntilAsync(
        $"the output of this command contains \"{expected}\": {line}", WaitTimeout,
        token => cluster.RunShellAsync($"{line} || true", token),
        output => output.Contains(expected, StringComparison.Ordinal), cancellation);

    private static string CreateMetalLbManifest(string version, string kind, string spec) => $$"""
        apiVersion: metallb.io/{{version}}
        kind: {{kind}}
        metadata: {name: flows, namespace: metallb-system}
        spec: { {{spec}} }
        """;

    private static string CreatePodManifest(string node) => $$"""
        apiVersion: v1
        kind: Pod
        metadata: {name: flows-{{node}}, namespace: default, labels: {app: flows} }
        spec: {nodeName: {{node}}, containers: [{name: page, image: crowd, resources: {requests: {cpu: 200m} } }]}
        """;

    private static string CreateServiceManifest(string name, string address, string isStable) => $$"""
        apiVersion: v1
        kind: Service
        metadata: {name: {{name}}, namespace: default, annotations: {clarion-lb.dev/stable-flows: "{{isStable}}"} }
        spec: {type: LoadBalancer, loadBalancerIP: {{address}}, selector: {app: flows}, ports: [{port: 80}]}
        """;
}
