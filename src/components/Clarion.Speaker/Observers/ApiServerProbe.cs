using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Clarion.Membership;
using Clarion.Speaker.Gossip;

namespace Clarion.Speaker.Observers;

/// <summary>
/// Tests whether an isolated node can still reach the API server, which then acts as the tiebreaker: a node that
/// Kubernetes marks NotReady loses its IPs. The watches cannot show this, because a watch on a dead connection stays
/// silent for a long time. No request is sent while the node reaches a peer or a gateway.
/// </summary>
internal sealed class ApiServerProbe(IGossip gossip, KubernetesClient client, NodeName self, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The error of the last request, or null if it succeeded or this node is not isolated.</summary>
    public string? Error
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var isIsolated = gossip.State.Phase == MembershipPhase.Isolated;
            Error = isIsolated ? await SendRequestAsync(cancellationToken) : null;
            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    private async Task<string?> SendRequestAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(RequestTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            var result = await client.GetAsync(Kinds.Node, new ObjectKey("", self.Value), linked.Token);
            return result.Error?.Message;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"The request for Node {self} timed out after {RequestTimeout.TotalSeconds}s";
        }
    }
}
