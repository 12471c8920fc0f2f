using System.Net;
using System.Text.Json.Nodes;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Health;
using Clarion.Migration.Sources.Proxies;

namespace Clarion.Inspection.Findings;

/// <summary>The network policies that keep the proxies from a pod.</summary>
/// <param name="Cause">A sentence that names the policies.</param>
/// <param name="Fix">A sentence with what the policies must allow.</param>
internal sealed record PolicyBarrier(string Cause, string Fix);

/// <summary>Searches the network policies for the reason why a pod does not reply to the proxies.</summary>
internal sealed class SilentPods(
    ClusterSession session, ClusterSnapshot snapshot, GatewayView view, CancellationToken cancellationToken)
{
    /// <summary>The fix if no policy is known to be at fault.</summary>
    public const string Fix =
        "Check that the pods' nodes are up, and that no network policy or firewall drops the proxies' packets.";

    /// <summary>Returns whether a <see cref="FailureCause"/> shows that no SYN has reached the pod's port.</summary>
    public static bool IsSilence(string? cause) => cause is FailureCause.ConnectTimeout or FailureCause.Unreachable;

    /// <summary>Adds the policies to the findings about failing requests, if the latest failure was silence.</summary>
    /// <returns>The findings, and a sentence for each resource that could not be read.</returns>
    public async Task<(Diagnostic[] Findings, List<string> Gaps)> AddBarrierAsync(
        IReadOnlyList<Diagnostic> findings, IEnumerable<BackendId> backends)
    {
        if (view.Failures.Failures is not [var latest, ..] || !IsSilence(latest.Cause) || !findings.Any(IsFailing))
            return ([.. findings], []);
        var (barrier, gaps) = await FindBarrierAsync(latest.Endpoint, backends);
        return ([.. findings.Select(AddBarrier)], gaps);

        static bool IsFailing(Diagnostic finding) =>
            finding is { Code: nameof(FindingReason.RequestsFailing), Fix: Fix };

        Diagnostic AddBarrier(Diagnostic finding) => barrier is null || !IsFailing(finding)
            ? finding
            : finding with { Detail = $"{finding.Message} {barrier.Cause}", Fix = barrier.Fix };
    }

    /// <param name="endpoint">The IP and the port to which a proxy has failed to connect.</param>
    /// <param name="backends">The backends to which the endpoint can belong.</param>
    /// <returns>The barrier or null, and a sentence for each resource that could not be read.</returns>
    public async Task<(PolicyBarrier? Barrier, List<string> Gaps)> FindBarrierAsync(
        string? endpoint, IEnumerable<BackendId> backends)
    {
        if (!IPEndPoint.TryParse(endpoint ?? "", out var address) || FindPod(address, backends) is not { } pod
            || view.Pods?.FirstOrDefault(item => item.Component == "gateway-proxy")?.Object.Metadata is not { } proxy)
            return (null, []);

        var proxyNamespace = proxy.Key.Namespace;
        var lists = await Task.WhenAll(PodIsolation.GetResources(pod, proxyNamespace)
            .Select(resource => SourceLister.ListAsync(session, resource, cancellationToken)));
        var gaps = lists.Where(list => list.Error is not null).Select(list =>
            $"Not all network policies of pod {pod} were checked. {CommandOutcome.ToSentence(list.Error!.Message)}");
        var labels = new JsonObject(
            proxy.Labels?.Select(label => KeyValuePair.Create(label.Key, (JsonNode?)label.Value)) ?? []);
        var policies = PodIsolation.FindBlockingPolicies(
            [.. lists.SelectMany(list => list.Objects)], address.Port, proxyNamespace, labels);
        if (policies.Count == 0)
            return (null, [.. gaps.Distinct()]);

        var names = NameList.Format([.. policies.Select(policy => policy.Title)]);
        var verbs = policies.Count == 1 ? $"selects pod {pod} and does" : $"select pod {pod} and do";
        var barrier = new PolicyBarrier(
            $"The likely cause is {names}, which {verbs} not admit the proxies.",
            $"Allow ingress to TCP port {address.Port} from the pods with the labels app=metallb and "
                + $"component=gateway-proxy in namespace {proxyNamespace}.");
        return (barrier, [.. gaps.Distinct()]);
    }

    /// <summary>Any tenant can write an EndpointSlice, so only the namespaces of the backends are searched.</summary>
    private ObjectKey? FindPod(IPEndPoint endpoint, IEnumerable<BackendId> backends) => backends
        .Select(backend => snapshot.FindPod($"{endpoint.Address}", backend.Service.Namespace ?? ""))
        .FirstOrDefault(pod => pod is not null);
}
