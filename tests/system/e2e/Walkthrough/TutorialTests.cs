using System.Text.RegularExpressions;
using Clarion.Testing.Clusters;
using Clarion.Testing.Waiting;
using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Walkthrough;

/// <summary>Follows a MetalLB tutorial without changes, on a cluster that has no load balancer installed.</summary>
[SecondCluster]
public sealed partial class TutorialTests(ClusterFixture fixture) : ClusterTest(fixture)
{
    private const string ApplyConfigMapCommand =
        """
        kubectl apply -f - <<'EOF'
        apiVersion: v1
        kind: ConfigMap
        metadata:
          namespace: metallb-system
          name: config
        data:
          config: |
            address-pools:
            - name: metallb-ip-space
              protocol: layer2
              addresses:
              - 10.89.0.200-10.89.0.250
        EOF
        """;

    private const string ApplyPoolAndAdvertisementCommand =
        """
        kubectl apply -f - <<'EOF'
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata:
          name: metallb-ip-space
          namespace: metallb-system
        spec:
          addresses:
          - 10.89.0.200-10.89.0.250
        ---
        apiVersion: metallb.io/v1beta1
        kind: L2Advertisement
        metadata:
          name: metallb-ip-space
          namespace: metallb-system
        spec:
          ipAddressPools:
          - metallb-ip-space
        EOF
        """;

    [Trait("level", "full")]
    [Fact]
    public Task MetalLB_tutorial_works_unchanged_with_a_ConfigMap() => FollowTutorialAsync(ApplyConfigMapCommand);

    [Trait("level", "full")]
    [Fact]
    public Task MetalLB_tutorial_works_with_an_IPAddressPool_and_an_L2Advertisement() =>
        FollowTutorialAsync(ApplyPoolAndAdvertisementCommand);

    protected override Task CleanUpAsync() => RunShell(
        "kubectl delete -n metallb-system --ignore-not-found configmap/config secret/memberlist "
        + "ipaddresspool/metallb-ip-space l2advertisement/metallb-ip-space");

    private async Task FollowTutorialAsync(string configureCommand)
    {
        await Clarion.UninstallAsync(Cancellation);
        await Install();
        await RunShell(configureCommand);
        await WaitForReadyPods();
        await ExposeWebServer();
        await AssertServiceIsReachable();
        await AssertDeletionReleasesAddress();
    }

    private async Task Install()
    {
        await RunShell("kubectl apply -f deploy/manifests/namespace.yaml");
        await RunShell("kubectl apply -f deploy/manifests/clarion.yaml");
        await RunShell("kubectl create secret generic -n metallb-system memberlist "
            + "--from-literal=secretkey=\"$(openssl rand -base64 128)\"");
    }

    private Task<List<string>> WaitForReadyPods() => Eventually.WaitUntilAsync(
        "one controller and three speakers are Running and Ready", TimeSpan.FromSeconds(60),
        async _ => (await RunShell("kubectl get pod -n metallb-system")).Split('\n').Skip(1).Order().ToList(),
        pods => pods.Count == 4
            && ReadyController().IsMatch(pods[0])
            && pods.Skip(1).All(pod => ReadySpeaker().IsMatch(pod)), Cancellation);

    private async Task ExposeWebServer()
    {
        await RunShell("kubectl create ns test-loadbalancer");
        await RunShell($"kubectl create deploy desoapp --image={WebServerImage.Name} -n test-loadbalancer");
        await RunShell("kubectl expose deploy desoapp -n test-loadbalancer --type=LoadBalancer --port=80");
    }

    private async Task AssertServiceIsReachable()
    {
        await Eventually.WaitUntilAsync(
            "the Service has EXTERNAL-IP 10.89.0.200", TimeSpan.FromSeconds(10),
            _ => RunShell("kubectl get svc -n test-loadbalancer"),
            table => ExternalAddress().IsMatch(table), Cancellation);
        Assert.StartsWith("Hostname: desoapp-", await WaitForResponse(Client, FirstAddress), StringComparison.Ordinal);
        Assert.StartsWith(
            "Hostname: desoapp-", await WaitForResponse(RemoteClient, FirstAddress), StringComparison.Ordinal);

        var node = await GetAnnouncerFromEvents();
        Assert.Equal(
            await node.GetMacAddressAsync(Cancellation), await Client.GetNeighborMacAsync(FirstAddress, Cancellation));
        Assert.Equal(node, await GetAnnouncer(FirstAddress));
    }

    private async Task<LabHost> GetAnnouncerFromEvents()
    {
        var message = await Eventually.WaitUntilAsync(
            "an Event names the announcing node", TimeSpan.FromSeconds(10),
            _ => RunShell("kubectl get events -n test-loadbalancer --field-selector reason=nodeAssigned "
                + "-o jsonpath='{.items[*].message}'"),
            message => AnnouncementMessage().IsMatch(message), Cancellation);
        return new LabHost(AnnouncementMessage().Match(message).Groups[1].Value);
    }

    private async Task AssertDeletionReleasesAddress()
    {
        await RunShell("kubectl delete ns test-loadbalancer");
        await WaitUntilUnannounced(FirstAddress);

        // The released IP is held for the deleted Service, so another Service gets it only by request.
        await RunShell("kubectl create service loadbalancer next -n default --tcp=80");
        await RunShell($"kubectl annotate service next -n default metallb.io/loadBalancerIPs={FirstAddress}");
        await WaitForOutput(
            FirstAddress, "kubectl get svc next -n default -o jsonpath={.status.loadBalancer.ingress[*].ip}");
        await RunShell("kubectl delete service next -n default");
    }

    [GeneratedRegex(@"^controller-\S+ +1/1 +Running +0 ")]
    private static partial Regex ReadyController();

    [GeneratedRegex(@"^speaker-\S+ +1/1 +Running +0 ")]
    private static partial Regex ReadySpeaker();

    [GeneratedRegex(@"^desoapp +LoadBalancer +\S+ +10\.89\.0\.200 +80:\d+/TCP ", RegexOptions.Multiline)]
    private static partial Regex ExternalAddress();

    [GeneratedRegex("^announcing from node \"(.+)\" with protocol \"layer2\"$")]
    private static partial Regex AnnouncementMessage();
}
