using Clarion.Testing.Clusters;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Failures;

/// <summary>Checks the Helm value <c>controller.removeDeadEndpoints</c> with a real power failure.</summary>
[NeedsLabCluster]
public sealed class DeadEndpointTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    private static readonly string PodOnEveryNode =
        $$"""
        apiVersion: apps/v1
        kind: DaemonSet
        metadata: {name: everywhere, namespace: web}
        spec:
          selector: {matchLabels: {app: page, kind: daemon} }
          template:
            metadata: {labels: {app: page, kind: daemon} }
            spec: {containers: [{name: page, image: {{WebServerImage.Name}} }]}
        """;

    [Fact]
    public async Task Standby_controller_removes_the_pods_of_the_leaders_node_while_the_Node_is_still_Ready()
    {
        RequestNewClusterAfterwards();
        await RunShell(
            "helm template clarion deploy/chart -n metallb-system --set controller.removeDeadEndpoints=true "
            + "-s templates/controller.yaml -s templates/dead-endpoints.yaml | kubectl apply -f -");
        await Apply(PodOnEveryNode);
        await RunShell("kubectl rollout status -n web ds/everywhere --timeout=90s");
        await WaitForOutput(
            "2", "kubectl logs -n metallb-system -l component=controller --tail=-1 | grep -c 'removal is active'; :",
            seconds: 90);
        var pods = await new Installation(Cluster) { ControllerCount = 2 }.WaitUntilReadyAsync(Cancellation);
        var controllers = pods.Where(pod => pod.Component == "controller").ToList();
        Assert.NotEqual(controllers[0].Node, controllers[1].Node);
        var holder = await Eventually.WaitUntilAsync(
            "one of the new controllers is the leader", TimeSpan.FromSeconds(30),
            _ => RunShell("kubectl get lease -n metallb-system clarion-controller -o jsonpath={.spec.holderIdentity}"),
            identity => controllers.Exists(pod => identity.StartsWith(pod.Name, StringComparison.Ordinal)),
            Cancellation);
        var leader = controllers.Single(pod => holder.StartsWith(pod.Name, StringComparison.Ordinal));

        await LabCluster.PowerOffAsync(Cluster.Nodes.Single(node => node.Name == leader.Node), Cancellation);

        await WaitForOutput(
            "false",
            "kubectl get endpointslice -n web -l kubernetes.io/service-name=page -o jsonpath="
            + $"'{{.items[*].endpoints[?(@.nodeName==\"{leader.Node}\")].conditions.ready}}' | xargs -n 1 | sort -u",
            seconds: 60);
        const string Ready = ".status.conditions[?(@.type==\"Ready\")]";
        Assert.Equal("True", await RunShell($"kubectl get node {leader.Node} -o jsonpath='{{{Ready}.status}}'"));
        Assert.Equal("NodeReportedDead", await RunShell(
            $"kubectl get pod -n web -l kind=daemon --field-selector spec.nodeName={leader.Node} "
            + $"-o jsonpath='{{.items[0]{Ready}.reason}}'"));
        await Eventually.WaitUntilAsync(
            "no new connection fails", TimeSpan.FromSeconds(60),
            token => CountConnectionsDuring(
                FirstAddress, () => Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, token)),
            connections => connections.Failed == 0, Cancellation);
    }
}
