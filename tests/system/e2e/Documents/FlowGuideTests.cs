using System.Text.RegularExpressions;
using Clarion.Testing.Clusters;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Documents;

/// <summary>Follows the stable flows guides in layer 2 mode, with a Service that already has clients.</summary>
[NeedsLabCluster]
[SecondCluster]
public sealed class FlowGuideTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    private const string WaitForRolloutCommand = "kubectl rollout status -n metallb-system ds/speaker --timeout=110s";

    [Fact]
    public async Task Guides_enable_stable_flows_spread_an_IP_over_all_nodes_and_disable_spreading()
    {
        await using var streaming = await StreamingConnections.OpenAsync(Client, FirstAddress, 10, Cancellation);
        await RunGuideBlock("apply -k");
        await Clarion.WaitUntilReadyAsync(Cancellation);
        await WaitForOutput("6", StableFlowsSetup.CountTablesCommand);
        Assert.Equal(0, await streaming.CountBrokenAsync(Cancellation));

        await RunGuideBlock("spread=true");
        await WaitForOutput("1", "clarion explain web/page -v | grep -c 'Spread over.*n1.*n2.*n3'; :");
        await using var clients = await LanClients.CreateAsync(Cancellation);
        foreach (var address in new[] { FirstAddress, FirstAddressV6 })
            await Eventually.WaitUntilAsync(
                $"no node has more than half of the clients of {address}", TimeSpan.FromSeconds(15),
                token => clients.GetLargestShareAsync(address, token), share => share <= 6, Cancellation);
        Assert.Matches("\nclarion_flows_passed_packets_total [1-9]", await ScrapeSpeakers());

        await AssertRulesSurviveForcedSpeakerDeletion();
        await RunGuideBlock("spread-");
        await WaitForOutput("0", StableFlowsSetup.CountTablesCommand);
        await Eventually.WaitUntilAsync(
            "the owner receives the traffic of all clients again", TimeSpan.FromSeconds(60),
            token => clients.GetLargestShareAsync(FirstAddress, token), share => share == 12, Cancellation);
    }

    [Fact]
    public async Task Services_with_different_pods_see_the_client_IP_on_a_shared_IP()
    {
        const string Shared = "10.89.0.240";
        (string Name, string Node, int Port)[] services = [("dns", Node1, 53), ("mail", Node2, 25)];
        ExpectHeldAddresses();
        await RunGuideBlock("apply -k");
        foreach (var (name, node, port) in services)
        {
            await Apply($$"""
                apiVersion: v1
                kind: Pod
                metadata: {name: {{name}}, namespace: web, labels: {app: {{name}}, test: shared} }
                spec: {nodeName: {{node}}, containers: [{name: page, image: {{WebServerImage.Name}} }]}
                ---
                apiVersion: v1
                kind: Service
                metadata:
                  name: {{name}}
                  namespace: web
                  labels: {test: shared}
                  annotations: {metallb.io/allow-shared-ip: key, metallb.io/loadBalancerIPs: {{Shared}} }
                spec: {type: LoadBalancer, selector: {app: {{name}} }, ports: [{port: {{port}}, targetPort: 80}]}
                """);
            Assert.DoesNotContain(
                "10.89.0.100", await WaitForResponse(Client, $"{Shared}:{port}"), StringComparison.Ordinal);
        }

        await RunGuideBlock("service dns mail");

        // At least one of the pods is not on the node that announces the IP.
        foreach (var (name, _, port) in services)
        {
            foreach (var (host, address) in new[] { (Client, "10.89.0.100"), (RemoteClient, "192.168.50.2") })
            {
                await Eventually.WaitUntilAsync(
                    $"the pod {name} sees the client {address}", TimeSpan.FromSeconds(60),
                    _ => WaitForResponse(host, $"{Shared}:{port}"),
                    text => Regex.IsMatch(text, $@"Hostname: {name}\nRemoteAddr: (::ffff:)?{address}\n"), Cancellation);
            }
        }
    }

    protected override async Task CleanUpAsync()
    {
        await RunShell("kubectl delete -n web pods,services -l test=shared");
        await RunGuideBlock("spread-");
        await RunShell($"kubectl apply -f {Installation.Manifest} && {WaitForRolloutCommand}");
    }

    /// <summary>
    /// Asserts that force-deleting a speaker keeps its nftables table. A re-created table would have a new handle.
    /// </summary>
    private async Task AssertRulesSurviveForcedSpeakerDeletion()
    {
        var listTable = Cluster.Nodes[0].CreateCommand("sh", "-c", "nft --handle list table ip clarion | grep ^table");
        var tableBefore = await listTable.RunOrThrowAsync(Cancellation);
        var speaker = await Clarion.GetSpeakerAsync(Cluster.Nodes[0], Cancellation);
        await RunShell($"kubectl delete pod -n metallb-system {speaker.Name} --force");
        await Eventually.WaitUntilAsync(
            "the old speaker has exited", TimeSpan.FromSeconds(30),
            _ => Task.FromResult(LabCluster.GetProcessIds(speaker.ContainerId).Count == 0), Cancellation);
        await Clarion.WaitUntilReadyAsync(Cancellation);
        Assert.Equal(tableBefore, await listTable.RunOrThrowAsync(Cancellation));
    }

    private Task<string> ScrapeSpeakers() => Client.CreateCommand(
        "curl", "-sSk", "--retry", "10", "--retry-all-errors", "-H", "Authorization: Bearer admin-token",
        "https://10.89.0.1[1-3]:9120/metrics").RunOrThrowAsync(Cancellation);

    /// <summary>
    /// Runs the code block of a guide that contains a fragment. Exit code 1 from <c>clarion</c> is accepted, because
    /// <c>explain</c> returns it until every speaker has reported.
    /// </summary>
    private Task<string> RunGuideBlock(string fragment) => RunShell(
        "set -e; clarion() { command clarion \"$@\" || [ $? = 1 ]; }\n"
        + Guide.FindBlock(fragment, "guides/stable-flows.md")
            .Replace("service db", "service -n web page", StringComparison.Ordinal)
            .Replace("service dns", "service -n web dns", StringComparison.Ordinal)
            .Replace("default/db", "web/page", StringComparison.Ordinal));
}
