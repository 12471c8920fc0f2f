using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Clarion.Speaker.Lifecycle;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Speaker.Lifecycle;

public sealed class StopReasonTests
{
    [Theory]
    [InlineData(true, false, null, StopReason.Restarting)]
    [InlineData(true, false, "node-role.kubernetes.io/control-plane", StopReason.Restarting)]
    [InlineData(false, false, null, StopReason.Leaving)]
    [InlineData(true, true, null, StopReason.Leaving)]
    [InlineData(false, true, null, StopReason.Leaving)]
    [InlineData(true, false, "node.kubernetes.io/out-of-service", StopReason.Leaving)]
    [InlineData(true, false, "node.cloudprovider.kubernetes.io/shutdown", StopReason.Leaving)]
    [InlineData(true, false, "ToBeDeletedByClusterAutoscaler", StopReason.Leaving)]
    [InlineData(true, false, "karpenter.sh/disrupted", StopReason.Leaving)]
    [InlineData(true, false, "node.kubernetes.io/unreachable:NoExecute", StopReason.Restarting)]
    [InlineData(true, false, "repair:NoExecute", StopReason.Leaving)]
    public void Stop_reason_is_restarting_only_when_the_pod_is_deleted_and_the_node_stays(
        bool isDeleted, bool isCordoned, string? taint, StopReason expected)
    {
        var pod = new Pod
        {
            Metadata = new ObjectMeta() { DeletionTimestamp = isDeleted ? DateTimeOffset.UnixEpoch : null },
            Spec = new PodSpec
            {
                Tolerations = [new Toleration("node.kubernetes.io/unreachable", "Exists", Effect: "NoExecute")],
            },
        };
        var parts = taint?.Split(':');
        var node = new Node
        {
            Spec = new NodeSpec()
            {
                Unschedulable = isCordoned,
                Taints = parts is null
                    ? null
                    : [new Taint() { Key = parts[0], Effect = parts.ElementAtOrDefault(1) ?? "" }],
            },
        };
        Assert.Equal(expected, StopReasons.Determine(pod, node));
    }

    [Theory]
    [InlineData("{}", null, true)]
    [InlineData("{'nodeSelector':{'rack':'7'}}", null, true)]
    [InlineData("{'nodeSelector':{'rack':'7','edge':'yes'}}", null, false)]
    [InlineData("{'nodeName':'b'}", null, false)]
    [InlineData("{}", "dedicated", false)]
    [InlineData("{'tolerations':[{'operator':'Exists'}]}", "dedicated", true)]
    [InlineData("{}", "node.kubernetes.io/disk-pressure", true)]
    public void DaemonSet_replaces_a_pod_only_if_its_current_template_selects_and_tolerates_the_node(
        string template, string? taint, bool expected) =>
        Assert.Equal(expected, ReplacesPod(template, taint));

    [Theory]
    [InlineData("{'matchExpressions':[{'key':'rack','operator':'In','values':['7']}]}", true)]
    [InlineData("{'matchExpressions':[{'key':'rack','operator':'DoesNotExist'}]}", false)]
    [InlineData("{'matchExpressions':[{'key':'edge','operator':'NotIn','values':['no']}]}", true)]
    [InlineData("{'matchExpressions':[{'key':'rack','operator':'Lt','values':['10']}]}", true)]
    [InlineData("{'matchExpressions':[{'key':'rack','operator':'Gt','values':['7']}]}", false)]
    [InlineData("{'matchFields':[{'key':'metadata.name','operator':'NotIn','values':['a']}]}", false)]
    [InlineData("{}", false)]
    [InlineData("{},{'matchExpressions':[{'key':'rack','operator':'Exists'}]}", true)]
    public void DaemonSet_replaces_a_pod_only_if_a_term_of_its_node_affinity_matches(string terms, bool expected)
    {
        var template = "{'affinity':{'nodeAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':"
            + "{'nodeSelectorTerms':[" + terms + "]}}}}";
        Assert.Equal(expected, ReplacesPod(template, taint: null));
    }

    [Fact]
    public async Task Stop_reason_is_leaving_when_the_API_server_is_unreachable()
    {
        await using var client = KubernetesClient.Connect(
            new() { Server = new Uri("http://127.0.0.1:1") }, TimeProvider.System, NullLoggerFactory.Instance);
        foreach (var pod in new[] { "speaker-a", "" })
        {
            Assert.Equal(
                StopReason.Leaving,
                await StopReasons.DetermineAsync(client, new ObjectKey("metallb-system", pod),
                    new Primitives.NodeName("n1"), TimeProvider.System));
        }
    }

    private static bool ReplacesPod(string template, string? taint)
    {
        var json = "{'spec':{'template':{'spec':" + template + "}}}";
        var daemonSet = JsonSerializer.Deserialize(json.Replace('\'', '"'), Kinds.DaemonSet.Json)!;
        Toleration[] tolerations = [new("node.kubernetes.io/disk-pressure", "Exists"), new("dedicated", "Exists")];
        var node = new Node
        {
            Metadata = new ObjectMeta { Name = "a", Labels = new Dictionary<string, string> { ["rack"] = "7" } },
            Spec = new NodeSpec { Taints = taint is null ? [] : [new Taint { Key = taint, Effect = "NoSchedule" }] },
        };
        var pod = new Pod { Spec = new PodSpec(Tolerations: tolerations) };
        return DaemonSetScheduling.ReplacesPod(daemonSet, pod, node);
    }
}
