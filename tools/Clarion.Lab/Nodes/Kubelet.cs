using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Clarion.Lab.Networks;
using Clarion.Lab.Objects;
using Clarion.Lab.Pages;

namespace Clarion.Lab.Nodes;

/// <summary>The health of a node and its two pods, as observed by its simulated kubelet.</summary>
internal sealed record NodeHealth(bool IsReady, bool IsSpeakerReady, bool IsApplicationReady)
{
    /// <summary>The health of a node that has not been probed yet or is unreachable.</summary>
    public static readonly NodeHealth Unknown = new(false, false, false);

    public bool IsFullyReady => IsReady && IsSpeakerReady && IsApplicationReady;
}

/// <summary>
/// Simulates the kubelet of a node. It publishes the Node object and the readiness of the node's two pods. An
/// unreachable node keeps its last status, as it would for 50 seconds in a real cluster. Its endpoints, however, are
/// removed after 300 ms. This ensures that the client measures the load balancer's failover time and not the endpoint
/// removal delay.
/// </summary>
/// <param name="control">The API server's machine, which sends the reachability probes.</param>
internal sealed class Kubelet(LabNode node, Machine control, ClusterApi api, TimeProvider time)
{
    /// <summary>The number of consecutive failed probes after which a node counts as unreachable.</summary>
    private const int MaxFailedProbes = 3;

    /// <summary>The timeout of a reachability probe, and the probe interval for a healthy node.</summary>
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The timeout of a readiness probe. It is longer than the reachability timeout, because a busy process responds
    /// more slowly than the kernel does.
    /// </summary>
    private static readonly TimeSpan ReadinessTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The probe and retry interval while the node is not fully ready.</summary>
    private static readonly TimeSpan FastProbeInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>
    /// The port of the reachability probe. Nothing listens on it, but a refused connection proves that the node is
    /// reachable.
    /// </summary>
    private const int KubeletPort = 10250;

    private const int HealthPort = 17472;

    private readonly Dictionary<string, (bool IsReady, DateTimeOffset Since)> conditions = [];
    private readonly DateTimeOffset startedAt = time.GetUtcNow();
    private NodeHealth health = NodeHealth.Unknown;

    /// <summary>The last health that was published.</summary>
    public NodeHealth Health => Volatile.Read(ref health);

    public LabNode Node => node;

    /// <param name="onHealthChanged">Called after <see cref="Health"/> has changed.</param>
    public async Task RunAsync(Action onHealthChanged, CancellationToken cancellationToken)
    {
        while (!await TryCreateAsync(cancellationToken))
            await Task.Delay(FastProbeInterval, time, cancellationToken);
        while (true)
        {
            var observed = await ProbeHealthAsync(cancellationToken);
            var isWritten = await PublishStatusAsync(observed, cancellationToken);
            if (isWritten && observed != Health)
            {
                Volatile.Write(ref health, observed);
                onHealthChanged();
            }

            await Task.Delay(
                observed.IsFullyReady && isWritten ? ProbeInterval : FastProbeInterval, time, cancellationToken);
        }
    }

    private async Task<bool> TryCreateAsync(CancellationToken cancellationToken)
    {
        var errors = await Task.WhenAll(
            api.EnsureCreatedAsync(LabKinds.Node, Manifests.Node(node.Number), cancellationToken),
            api.EnsureCreatedAsync(LabKinds.Pod, Manifests.SpeakerPod(node.Number), cancellationToken),
            api.EnsureCreatedAsync(LabKinds.Pod, Manifests.WebServerPod(node.Number), cancellationToken));
        return errors.All(error => error is null);
    }

    private async Task<NodeHealth> ProbeHealthAsync(CancellationToken cancellationToken)
    {
        var attempts = 1;
        while (!await IsReachableAsync(cancellationToken))
        {
            if (attempts == MaxFailedProbes)
                return NodeHealth.Unknown;
            attempts++;
        }

        // Like a real kubelet, probe the pods from inside the node. The results matter only while the node is
        // reachable.
        var responses = await Task.WhenAll(
            ProbePodAsync(HealthPort, "/readyz", cancellationToken),
            ProbePodAsync(WebServer.Port, "/", cancellationToken));
        return new NodeHealth(true, responses[0] is not null, responses[1] is not null);
    }

    private async Task<bool> IsReachableAsync(CancellationToken cancellationToken)
    {
        using var timeoutSource = new TimeoutSource(ProbeInterval, time, cancellationToken);
        try
        {
            var address = IPAddress.Parse(LabAddresses.Node(node.Number));
            using var connection = await LabHttpClient.ConnectAsync(
                control, new IPEndPoint(address, KubeletPort), "/", timeoutSource.Token);
            return true;
        }
        catch (SocketException exception)
        {
            return exception.SocketErrorCode == SocketError.ConnectionRefused;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    private Task<string?> ProbePodAsync(int port, string path, CancellationToken cancellationToken) =>
        LabHttpClient.TryGetAsync(
            node.Machine, new IPEndPoint(IPAddress.Loopback, port), path, ReadinessTimeout, cancellationToken);

    private async Task<bool> PublishStatusAsync(NodeHealth observed, CancellationToken cancellationToken)
    {
        // An unreachable node cannot update its status. Only its endpoints are removed.
        if (!observed.IsReady)
            return true;
        var number = node.Number;
        var name = node.Name;
        // A drained node is cordoned and excluded from load balancers.
        var (label, unschedulable) = node.IsDrained ? ("\"\"", "true") : ("null", "null");
        var schedulingPatch = $$$"""
            {"metadata":{"labels":{"{{{Api.Vocabulary.Labels.ExcludeFromLoadBalancers}}}":{{{label}}}}},
             "spec":{"unschedulable":{{{unschedulable}}}}}
            """;
        var patchResults = await Task.WhenAll(
            api.PatchIfChangedAsync(
                LabKinds.Node, new Api.Meta.ObjectKey("", name), schedulingPatch, null, cancellationToken),
            api.PatchIfChangedAsync(
                LabKinds.Node, new Api.Meta.ObjectKey("", name),
                Manifests.NodeStatus(number, GetReadyCondition(name, observed.IsReady)), "status",
                cancellationToken),
            api.PatchIfChangedAsync(
                LabKinds.Pod, new Api.Meta.ObjectKey(Manifests.ClarionNamespace, $"speaker-{name}"),
                CreatePodStatusJson(
                    "speaker", observed.IsSpeakerReady, LabAddresses.Node(number), node.SpeakerRestarts), "status",
                cancellationToken),
            api.PatchIfChangedAsync(
                LabKinds.Pod, new Api.Meta.ObjectKey(Manifests.ServiceNamespace, $"web-{name}"),
                CreatePodStatusJson("web", observed.IsApplicationReady, LabAddresses.Pod(number), 0), "status",
                cancellationToken));
        return patchResults.All(isWritten => isWritten);
    }

    private string CreatePodStatusJson(string pod, bool isReady, string address, int restarts) => $$$"""
        {"status":{"phase":"Running","startTime":"{{{FormatTimestamp(startedAt)}}}",
         "hostIP":"{{{LabAddresses.Node(node.Number)}}}","podIP":"{{{address}}}",
         "podIPs":[{"ip":"{{{address}}}"}],"conditions":[{{{GetReadyCondition(pod, isReady)}}}],
         "containerStatuses":[{"name":"clarion","image":"clarion-lab","imageID":"",
          "ready":{{{(isReady ? "true" : "false")}}},"started":true,"restartCount":{{{restarts}}},
          "state":{"running":{"startedAt":"{{{FormatTimestamp(startedAt)}}}"}} }]}}
        """;

    /// <summary>
    /// Returns the Ready condition of the node or a pod as JSON, with the time of its last transition.
    /// </summary>
    private string GetReadyCondition(string subject, bool isReady)
    {
        if (!conditions.TryGetValue(subject, out var condition) || condition.IsReady != isReady)
        {
            condition = (isReady, time.GetUtcNow());
            conditions[subject] = condition;
        }
        var (status, reason) = isReady ? ("True", "KubeletReady") : ("False", "NodeStatusUnknown");
        return $$$"""
            {"type":"Ready","status":"{{{status}}}","reason":"{{{reason}}}",
             "lastTransitionTime":"{{{FormatTimestamp(condition.Since)}}}"}
            """;
    }

    private static string FormatTimestamp(DateTimeOffset timestamp) =>
        timestamp.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
