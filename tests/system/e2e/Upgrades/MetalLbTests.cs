using System.Security.Cryptography;
using System.Text;
using Clarion.Testing.Clusters;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Upgrades;

/// <summary>
/// Checks migration from MetalLB to Clarion and back. The script metallb.pl simulates the speakers of MetalLB.
/// </summary>
[SecondCluster]
public sealed class MetalLbTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    private const string Image = "quay.io/metallb/speaker:v0.16.2";

    /// <summary>
    /// How long to keep measuring after a rollout. MetalLB's speakers need a second or two to elect the next owner.
    /// </summary>
    private static readonly TimeSpan PostRolloutObservationPeriod = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The number of consecutive ARP requests that may go unanswered while MetalLB's speakers elect a new owner.
    /// </summary>
    private const int MaxLostArpRequests = 2_000;

    /// <summary>The nodes, sorted by MetalLB's rank for the test IP. The first node is the owner.</summary>
    private IReadOnlyList<LabHost> RankedNodes => [.. Cluster.Nodes.OrderBy(
        node => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{node.Name}#{FirstAddress}"))))];

    private IEnumerable<string> NodeArguments =>
        RankedNodes.Select(node => $"{node.Name}=10.89.0.{11 + Cluster.Nodes.ToList().IndexOf(node)}");

    private string MetalLbManifest =>
        $$$$"""
        apiVersion: apps/v1
        kind: DaemonSet
        metadata: {name: speaker, namespace: metallb-system, labels: {app: metallb, component: speaker}}
        spec:
          selector: {matchLabels: {app: metallb, component: speaker}}
          template:
            metadata: {labels: {app: metallb, component: speaker}}
            spec:
              hostNetwork: true
              terminationGracePeriodSeconds: 2
              containers:
                - name: speaker
                  image: {{{{Image}}}}
                  args: [{{{{FirstAddress}}}}, {{{{string.Join(", ", NodeArguments)}}}}]
                  env:
                    - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
                    - {name: INTERFACE, value: {{{{RankedNodes[0].Interface}}}} }
                  ports:
                    - {name: monitoring, containerPort: 7472}
                    - {name: memberlist-tcp, containerPort: 7946}
                    - {name: memberlist-udp, containerPort: 7946, protocol: UDP}
                  securityContext: {capabilities: {drop: [ALL], add: [NET_RAW]}}
        """;

    [Fact]
    public async Task Migration_to_and_from_MetalLB_replaces_speakers_node_by_node_while_new_connections_succeed()
    {
        await ScriptImage.PushAsync(Image, "Upgrades/metallb.pl", Cancellation);

        await ReplaceSpeakersUnderLoad("Clarion to MetalLB", () => Apply(MetalLbManifest));
        Assert.Equal(RankedNodes[0], await GetAnnouncer(FirstAddress));
        // MetalLB deletes the status objects that its speakers do not own, and versions before 0.14 write none.
        await RunShell("kubectl delete servicel2status -n metallb-system --all");

        var document = await File.ReadAllLinesAsync(
            Path.Combine(LabFolder.Repository, "docs/guides/migrate-from-metallb.md"), Cancellation);
        await ReplaceSpeakersUnderLoad(
            "MetalLB to Clarion", () => RunShell(document.Single(line => line.StartsWith("sed "))));
        await RunShell($"kubectl apply -f {Installation.Manifest}");
        await Clarion.WaitUntilReadyAsync(Cancellation);
        Assert.Equal(RankedNodes[0], await GetAnnouncer(FirstAddress));
        await WaitForResponse(Client, FirstAddress);
    }

    /// <summary>
    /// Replaces the speakers while 20 long-lived connections stream data and 20 new connections are opened per second.
    /// Asserts that the disruption stays within its limits.
    /// </summary>
    private async Task ReplaceSpeakersUnderLoad(string description, Func<Task> apply)
    {
        await using var streaming = await StreamingConnections.OpenAsync(Client, FirstAddress, 20, Cancellation);
        await using var curl = Client.CreateCommand(
            "curl", "-s", "-o", "/dev/null", "-w", "%{stderr}%{http_code}\n", "-H", "Connection: close",
            "--connect-timeout", "1", "--rate", "20/s", $"http://{FirstAddress}/?[1-9999]").Start();
        var replies = await CollectArpRepliesDuring(FirstAddress, async () =>
        {
            await apply();
            await RunShell("kubectl rollout status -n metallb-system ds/speaker --timeout=110s");
            await Task.Delay(PostRolloutObservationPeriod, TimeProvider.System, Cancellation);
        });
        curl.Kill();
        var codes = curl.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var failedCount = codes.Count(code => code != "200");
        var brokenCount = await streaming.CountBrokenAsync(Cancellation);
        var lostArpRequests = ArpProbeReply.GetMaxConsecutiveLosses(replies);
        var conflicts = ArpProbeReply.CountConflicts(replies);
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"{description}: {failedCount} of {codes.Length} new connections failed, "
            + $"{brokenCount} of 20 streaming connections broke, {lostArpRequests} consecutive ARP requests were lost, "
            + $"{conflicts} conflicts in {replies.Count} ARP replies");
        Assert.NotEmpty(codes);
        Assert.InRange(failedCount, 0, codes.Length / 20);
        Assert.InRange(lostArpRequests, 0, MaxLostArpRequests);
    }
}
