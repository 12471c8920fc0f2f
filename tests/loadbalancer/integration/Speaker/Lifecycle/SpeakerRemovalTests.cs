using Clarion.Api.Meta;
using Clarion.Primitives;
using Clarion.Speaker.Lifecycle;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Speaker.Lifecycle;

/// <summary>Tests the stop reason of a deleted pod that belongs to a DaemonSet.</summary>
[NeedsApiServer]
public sealed class SpeakerRemovalTests(ApiServerFixture api)
{
    private const string DaemonSetJson =
        """
        {"metadata":{"name":"speaker"},"spec":{"selector":{"matchLabels":{"app":"test"}},"template":{
         "metadata":{"labels":{"app":"test"}},
         "spec":{"nodeSelector":{"edge":"yes"},"tolerations":[{"operator":"Exists"}],
                 "containers":[{"name":"speaker","image":"clarion"}]}}}}
        """;

    private const string PodJson =
        """
        {"metadata":{"name":"owned",
                     "ownerReferences":[{"apiVersion":"apps/v1","kind":"DaemonSet","name":"speaker","uid":"1"}]},
         "spec":{"nodeName":"a","containers":[{"name":"speaker","image":"clarion"}]}}
        """;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Speaker_leaves_unless_its_DaemonSet_exists_and_selects_the_node()
    {
        await using var cluster = await Cluster.StartAsync(await api.GetServerAsync(), Cancellation, "a");
        var daemonSets = $"/apis/apps/v1/namespaces/{cluster.Namespace}/daemonsets";
        var pods = $"/api/v1/namespaces/{cluster.Namespace}/pods";
        await cluster.SendAsync(HttpMethod.Post, daemonSets, DaemonSetJson);
        await cluster.SendAsync(HttpMethod.Post, pods, PodJson);
        await cluster.SendAsync(HttpMethod.Delete, $"{pods}/owned", null);
        Assert.Equal(StopReason.Leaving, await DetermineAsync(cluster));

        await cluster.LabelNodeAsync("a", "edge", "yes");
        Assert.Equal(StopReason.Restarting, await DetermineAsync(cluster));

        await cluster.SendAsync(HttpMethod.Delete, $"{daemonSets}/speaker", null);
        Assert.Equal(StopReason.Leaving, await DetermineAsync(cluster));
    }

    private static Task<StopReason> DetermineAsync(Cluster cluster)
    {
        // The lookup must not time out on a busy machine.
        var time = new FreezableTime();
        time.Freeze();
        return StopReasons.DetermineAsync(
            cluster.Client, new ObjectKey(cluster.Namespace, "owned"), new NodeName(cluster.GetNodeName("a")), time);
    }
}
