using System.Globalization;
using Clarion.Testing.Clusters;
using Clarion.Testing.Lan;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Failures;

/// <summary>Checks that layer 2 announcements continue while speaker pods are replaced.</summary>
public sealed class RollingRestartTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    /// <summary>
    /// Allows for the ARP requests that are still in a speaker's socket buffer when the speaker exits.
    /// </summary>
    private const int MaxLostArpRequests = 50;

    /// <summary>
    /// The number of ARP requests, 2 ms apart, that two nodes may both reply to. A replacement pod that starts during
    /// the handover also announces the IP until it receives the new owner's claim.
    /// </summary>
    private const int MaxConflicts = 100;

    [Fact]
    public async Task Rolling_restart_of_the_speakers_does_not_disrupt_traffic()
    {
        var node = await GetAnnouncer(FirstAddress);
        await using var streaming = await StreamingConnections.OpenAsync(Client, FirstAddress, 50, Cancellation);
        ConnectionResults connections = default;
        var replies = await CollectArpRepliesDuring(FirstAddress, async () =>
        {
            connections = await CountConnectionsDuring(FirstAddress, async () =>
            {
                await RunShell("kubectl rollout restart -n metallb-system ds/speaker");
                await RunShell("kubectl rollout status -n metallb-system ds/speaker --timeout=110s");
            });
        });

        Assert.Equal(0, connections.Refused + connections.Broken);
        Assert.InRange(ArpProbeReply.GetMaxConsecutiveLosses(replies), 0, MaxLostArpRequests);
        Assert.Equal(
            await node.GetMacAddressAsync(Cancellation),
            Assert.Single(replies.Select(reply => reply.Mac).Distinct()).ToString());
        Assert.Equal(0, await streaming.CountBrokenAsync(Cancellation));
    }

    [Fact]
    public async Task Rolling_restart_evicts_nothing_from_nodes_that_have_room_only_for_a_second_speaker()
    {
        try
        {
            foreach (var node in Cluster.Nodes)
                await RequestRemainingCpuTime(node);
            await RunShell("kubectl wait -n web --for=condition=Ready pod -l app=filler --timeout=90s");

            await RunShell("kubectl rollout restart -n metallb-system ds/speaker deploy/controller");
            await RunShell("kubectl rollout status -n metallb-system ds/speaker deploy/controller --timeout=110s");

            Assert.Empty(await RunShell("kubectl get events -n web --field-selector reason=Preempted -o name"));
            Assert.Equal(
                $"{Cluster.Nodes.Count}", await RunShell("kubectl get pods -n web -l app=filler -o name | wc -l"));
        }
        finally
        {
            await RunShell("kubectl delete pods -n web -l app=filler");
        }
    }

    [Fact]
    public async Task Nodes_keep_their_IPs_when_all_speakers_are_deleted_at_once()
    {
        const string ExclusionLabel = "node.kubernetes.io/exclude-from-external-load-balancers";
        var announcer = await GetAnnouncer(FirstAddress);
        var excludedNode = Cluster.Nodes.First(node => node != announcer);
        await RunShell($"kubectl label node {excludedNode.Name} {ExclusionLabel}=");
        // The excluded node gets none of these IPs. If the restart redistributed the IPs, that node would get some.
        string[] addresses = [.. Enumerable.Range(201, 6).Select(lastOctet => $"10.89.0.{lastOctet}")];
        foreach (var address in addresses)
            await CreateService($"s{address[^3..]}", "", $"metallb.io/loadBalancerIPs: {address}");
        await WaitForOutput("7", "kubectl get servicel2status -n metallb-system --no-headers | wc -l");
        await RunShell($"kubectl label node {excludedNode.Name} {ExclusionLabel}-");
        var announcersBefore = await GetAnnouncers(addresses);

        await RunShell("kubectl delete pod -n metallb-system -l component=speaker");
        await Clarion.WaitUntilReadyAsync(Cancellation);

        Assert.Equal(announcersBefore, await GetAnnouncers(addresses));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Deleted_speaker_hands_over_its_IPs_before_it_exits(bool isCordoned)
    {
        var node = await GetAnnouncer(FirstAddress);
        await MoveWebServerTo(Cluster.Nodes.First(candidate => candidate != node));
        var speaker = await Clarion.GetSpeakerAsync(node, Cancellation);
        if (isCordoned)
            await RunShell($"kubectl cordon {node.Name}");
        try
        {
            var replies = await CollectArpRepliesDuring(FirstAddress, async () =>
            {
                await RunShell($"kubectl delete pod -n metallb-system {speaker.Name} --wait=true");
                await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, Cancellation);
            });
            Assert.InRange(ArpProbeReply.GetMaxConsecutiveLosses(replies), 0, MaxLostArpRequests);
            Assert.InRange(ArpProbeReply.CountConflicts(replies), 0, MaxConflicts);
            Assert.NotEqual(node, await GetAnnouncer(FirstAddress));
        }
        finally
        {
            await RunShell($"kubectl uncordon {node.Name}");
        }

        await Clarion.WaitUntilReadyAsync(Cancellation);
    }

    private async Task RequestRemainingCpuTime(LabHost node)
    {
        const int SpeakerMillicores = 100;
        var cores = await RunShell($"kubectl get node {node.Name} -o jsonpath={{.status.allocatable.cpu}}");
        var requested = await RunShell($$"""kubectl describe node {{node.Name}} | awk '$1 == "cpu" {print $2}'""");
        var millicores = ParseMillicores(cores) - ParseMillicores(requested) - SpeakerMillicores;
        await Apply(
            $$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: filler-{{node.Name}}, namespace: web, labels: {app: filler} }
            spec:
              nodeName: {{node.Name}}
              terminationGracePeriodSeconds: 0
              containers:
              - name: filler
                image: {{WebServerImage.Name}}
                resources: {requests: {cpu: {{millicores}}m} }
            """);

        static int ParseMillicores(string quantity) =>
            int.Parse(quantity.TrimEnd('m'), CultureInfo.InvariantCulture) * (quantity.EndsWith('m') ? 1 : 1000);
    }

    private Task<LabHost[]> GetAnnouncers(IEnumerable<string> addresses) =>
        Task.WhenAll(addresses.Select(GetAnnouncer));
}
