using System.Globalization;
using Clarion.Api;
using Clarion.Api.Authorization;
using Clarion.Api.Core;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;
using Clarion.Vip;

namespace Clarion.Inspection.Findings;

/// <summary>
/// Queries the agents of <c>clarion vip</c> through the API server's pod proxy, and checks that the controller knows
/// their addresses. An instance reads once. It sends no request in a cluster without agents.
/// </summary>
internal sealed class VipReader(ClusterSession session, ClusterView cluster)
{
    private const string ControlPlaneLabel = "node-role.kubernetes.io/control-plane";

    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(3);

    private readonly List<Diagnostic> findings = [];
    private readonly List<string> notChecked = [];

    public async Task<VipView> ReadAsync(CancellationToken cancellationToken)
    {
        var agents = cluster.Snapshot.VipAgents;

        // The permission is optional, and most clusters have no agents, so only the summary mentions its absence.
        if (agents.Error is { Reason: not ApiErrorReason.Forbidden } error)
            notChecked.Add($"The API server's virtual IP, if any, was not checked: {error.Message}");
        if (agents.Items.Count > 0)
            FindNodesWithoutAgent();
        var results = await Task.WhenAll(agents.Items.Select(pod => QueryAsync(pod, cancellationToken)));
        var reports = new List<(Pod Pod, VipReport Report)>();
        foreach (var (pod, result) in agents.Items.Zip(results))
        {
            if (CheckAgent(pod, result) is { } report)
                reports.Add((pod, report));
        }

        var addresses = new List<ObservedVip>();
        foreach (var address in cluster.Snapshot.Vips)
        {
            var group = reports.FindAll(entry => VipPods.GetAddresses(entry.Pod).Contains(address));
            addresses.Add(new ObservedVip(address, CheckOwners(address, group)));
            var apiPort = group.Select(entry => entry.Report.ApiPort).FirstOrDefault(VipOptions.DefaultApiPort);
            FindDivertingServices(address, apiPort);
            await CheckReservationAsync(address, cancellationToken);
        }

        return new VipView(addresses, findings, notChecked);
    }

    /// <summary>Reports what the agents cannot know. It is a warning, because an agent may run under systemd.</summary>
    private void FindNodesWithoutAgent()
    {
        var nodes = cluster.Snapshot.Nodes.Items
            .Where(node => node.Metadata.Labels?.ContainsKey(ControlPlaneLabel) == true)
            .Select(node => node.Metadata.Name)
            .Where(name => cluster.Snapshot.VipAgents.Items.All(pod => pod.Spec.NodeName != name));
        findings.AddRange(nodes.Select(name => Finding.Create(
            DiagnosticSeverity.Warning, FindingReason.VipProblem, new ObjectId("Node", name),
            $"Control-plane node {name} has no clarion-vip pod, so the virtual IP cannot fail over to it")));
    }

    /// <summary>Reports the Services to which kube-proxy sends the API server's traffic (CVE-2020-8554).</summary>
    private void FindDivertingServices(IpAddress address, int apiPort) => findings.AddRange(
        from service in cluster.Snapshot.Services.Items.Concat(cluster.Snapshot.OtherServices.Items)
        where IpAddress.ParseDistinct(service.Spec.ExternalIPs ?? []).Contains(address)
        where service.Spec.Ports?.Any(port => port.Port == apiPort && port.Protocol is null or "TCP") == true
        select Finding.Create(
            DiagnosticSeverity.Error, FindingReason.VipDiverted,
            new ObjectId("Service", service.Metadata.Key.Namespace, service.Metadata.Name),
            $"The Service receives the traffic for port {apiPort} of the API server's virtual IP {address}"));

    private Task<ApiResult<VipReport>> QueryAsync(Pod pod, CancellationToken cancellationToken)
    {
        var option = ComponentContainer.GetOption(pod, "--status-port");
        var port = int.TryParse(option, CultureInfo.InvariantCulture, out var value) ? value : VipOptions.DefaultPort;
        return session.Client.GetFromPodAsync(
            (pod.Metadata.Key, port), VipReport.Path, ImmutableDictionary<string, string>.Empty,
            VipJson.Default.VipReport, QueryTimeout, cancellationToken);
    }

    /// <summary>Records the problems of an agent. Returns its report, or null if the query failed.</summary>
    private VipReport? CheckAgent(Pod pod, ApiResult<VipReport> result)
    {
        if (!VipPods.GetAddresses(pod).Any())
        {
            notChecked.Add($"The virtual IP of Pod {pod.Metadata.Key} is unknown. Put --address=IP in the args of its "
                + "first container, so that the controller reserves the address.");
        }

        if (new ComponentPod(pod).NotReadyReason is { } reason)
            AddFinding(FindingReason.VipProblem, pod, $"The agent on {pod.Spec.NodeName} is unavailable ({reason})");
        if (!result.TryGet(out var report, out var error))
        {
            notChecked.Add($"The virtual IP agent on {pod.Spec.NodeName} was not queried: {error.Message}");
            return null;
        }

        foreach (var problem in report.Problems)
        {
            var text = VipReasons.Catalog.All.FirstOrDefault(
                entry => entry.Code == problem.Reason, FindingReasons.Catalog[FindingReason.VipProblem]);
            findings.Add(new Diagnostic(text, problem.Message) { Subject = GetId(pod), Fix = problem.Fix });
        }

        return report;
    }

    private List<string>? CheckOwners(IpAddress address, List<(Pod Pod, VipReport Report)> reports)
    {
        if (reports.Count == 0)
        {
            notChecked.Add(
                $"The owner of virtual IP {address} was not checked. Run clarion vip status on a control-plane node.");
            return null;
        }

        var owners = reports.SelectMany(entry => entry.Report.Members).Where(member => member.IsOwner)
            .Select(member => member.Node).Distinct().Order(StringComparer.Ordinal).ToList();
        // Agents that cannot reach each other may each see one owner and no problem.
        if (owners.Count != 1)
            AddFinding(FindingReason.VipProblem, reports[0].Pod, $"Virtual IP {address} has {owners.Count} owners");
        return owners;
    }

    /// <summary>Reports a virtual IP that is in a pool, if the controller may not read the pods that have it.</summary>
    private async Task CheckReservationAsync(IpAddress address, CancellationToken cancellationToken)
    {
        var pool = cluster.Configuration.Pools.FirstOrDefault(candidate => candidate.Contains(address));
        var controller = cluster.Pods.FirstOrDefault(pod => !pod.IsSpeaker)?.Object;
        if (pool is null || controller is null || cluster.Snapshot.ConfiguredVips.Contains(address))
            return;
        var ns = controller.Metadata.Namespace;
        var request = new SubjectAccessReview
        {
            Spec = new SubjectAccessReviewSpec($"system:serviceaccount:{ns}:{controller.Spec.ServiceAccountName}")
            {
                Groups = ["system:authenticated", "system:serviceaccounts", $"system:serviceaccounts:{ns}"],
                ResourceAttributes = new ResourceAttributes(VipPods.Namespace, "list", "pods"),
            },
        };
        var result = await session.Client.CreateAsync(Kinds.SubjectAccessReview, request, cancellationToken);
        if (!result.TryGet(out var review, out var error))
        {
            notChecked.Add($"Whether the controller reserves virtual IP {address} was not checked: {error.Message}");
        }
        else if (review.Status?.Allowed != true)
        {
            AddFinding(FindingReason.VipNotReserved, controller,
                $"The controller cannot list the pods in {VipPods.Namespace}, so it may allocate the API server's "
                + $"virtual IP {address} from pool \"{pool.Name}\"");
        }
    }

    private static ObjectId GetId(Pod pod) => new("Pod", pod.Metadata.Key.Namespace, pod.Metadata.Name);

    private void AddFinding(FindingReason reason, Pod pod, string detail) =>
        findings.Add(Finding.Create(DiagnosticSeverity.Error, reason, GetId(pod), detail));
}
