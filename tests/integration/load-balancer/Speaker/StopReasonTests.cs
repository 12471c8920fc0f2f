using Clarion.Api.Core;
using Clarion.Kubernetes.Client;
using Clarion.Speaker.Lifecycle;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Speaker;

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
            Metadata = new Api.Meta.ObjectMeta() { DeletionTimestamp = isDeleted ? DateTimeOffset.UnixEpoch : null },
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

    [Fact]
    public async Task Stop_reason_is_leaving_when_the_API_server_is_unreachable()
    {
        await using var client = KubernetesClient.Connect(
            new() { Server = new Uri("http://127.0.0.1:1") }, TimeProvider.System, NullLoggerFactory.Instance);
        foreach (var pod in new[] { "speaker-a", "" })
        {
            Assert.Equal(
                StopReason.Leaving,
                await StopReasons.DetermineAsync(client, new Api.Meta.ObjectKey("metallb-system", pod),
                    new Primitives.NodeName("n1"), TimeProvider.System));
        }
    }
}
