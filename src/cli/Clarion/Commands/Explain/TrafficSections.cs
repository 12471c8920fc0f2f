using System.Text.Json.Nodes;
using Clarion.Api.Core;
using Clarion.Api.Reports;
using Clarion.Inspection.Findings;
using Clarion.Model.Services;
using Clarion.Neighbors.Interfaces;

namespace Clarion.Commands.Explain;

/// <summary>Builds the report sections that show whether a node can forward incoming traffic to an endpoint.</summary>
internal static class TrafficSections
{
    public static FactsSection CreateSummary(
        ServiceView service, KubeProxyInstallation proxy, IReadOnlyList<SpeakerReport> reports) => new("traffic",
    [
        new Fact("Endpoints", "endpoints", CreateEndpointsCell(service)),
        new Fact("Policy", "externalTrafficPolicy", CreatePolicyCell(service)),
        new Fact("kube-proxy", "kubeProxy", CreateKubeProxyCell(service, proxy)),
        .. DeadNodeAvoidance.CreateFacts(service.Object, reports),
    ])
    {
        Title = "Traffic",
    };

    /// <summary>
    /// Returns hints from kube-proxy's pods and ConfigMap. They are notices, because only the health verdict decides
    /// whether a Service has a problem.
    /// </summary>
    public static IEnumerable<Diagnostic> GetNotices(ServiceView service, KubeProxyInstallation proxy)
    {
        var strictArpDisabled = HostProblems.Catalog[HostProblem.StrictArpDisabled];
        var isReported = service.Health.Findings.Any(finding => finding.Code == strictArpDisabled.Code);
        if (proxy.HasStrictArp == false && !isReported)
        {
            yield return Finding.Create(
                DiagnosticSeverity.Warning, new ObjectId("ConfigMap", "kube-proxy"), strictArpDisabled, null);
        }
        foreach (var node in service.Announcers.Where(node => proxy.ReadyNodes?.Contains(node) == false))
        {
            yield return Finding.Create(
                DiagnosticSeverity.Warning, FindingReason.KubeProxyUnhealthy, new ObjectId("Node", node), null);
        }
    }

    public static TableSection CreateEventsTable(ClusterView cluster, ServiceContext context) => new(
        "events",
        [new Column("LAST SEEN", "lastSeen"), new Column("TYPE", "type"), new Column("REASON", "reason"),
            new Column("MESSAGE", "message")],
        [.. context.Events.Select(item => CreateEventRow(cluster, item))])
    {
        Title = "Events",
        IdentityColumnCount = 4,
    };

    private static Cell[] CreateEventRow(ClusterView cluster, Event item) =>
    [
        Cell.FromAge(item.LastTimestamp ?? item.FirstTimestamp, cluster.Snapshot.Timestamp),
        ((Cell)item.Type).WithTone(item.Type == "Warning" ? Tone.Warning : Tone.Plain), item.Reason, item.Message,
    ];

    public static Cell CreateEndpointsCell(ServiceView service)
    {
        if (service.Endpoints is not { } counts)
            return new Cell("unknown", null);
        var distribution = Cell.FormatList([.. counts.ByNode.Select(node => $"{node.Value} on {node.Key}")]);
        var byNode = counts.ByNode.Select(node => KeyValuePair.Create(node.Key, (JsonNode?)node.Value));
        return new Cell($"{counts} ready{(distribution.Length == 0 ? "" : $": {distribution}")}", new JsonObject
        {
            ["usable"] = counts.Usable, ["total"] = counts.Total, ["byNode"] = new JsonObject(byNode),
        })
        {
            Tone = counts.Usable == 0 ? Tone.Bad : Tone.Good,
        };
    }

    private static Cell CreatePolicyCell(ServiceView service) =>
        service.Object.Spec.ExternalTrafficPolicy == nameof(ExternalTrafficPolicy.Local)
            ? new Cell("Local: only nodes with a ready endpoint announce, and traffic stays on the node", "Local")
            : new Cell("Cluster: the announcing node forwards traffic to any endpoint", "Cluster");

    private static Cell CreateKubeProxyCell(ServiceView service, KubeProxyInstallation proxy)
    {
        if (proxy.ReadyNodes is not { } nodes)
            return new Cell("not checked", null);
        var mode = proxy.Mode is { } modeName ? $", mode {modeName}" : "";
        var strictArpText = proxy.HasStrictArp switch { true => " with strictARP", false => " without strictARP", _ =>
            "" };
        var value = new JsonObject
        {
            ["mode"] = proxy.Mode, ["strictArp"] = proxy.HasStrictArp, ["readyNodes"] = nodes.Count,
        };
        if (service.Owner is not { } owner)
            return new Cell($"Ready on {Cell.FormatCount(nodes.Count, "node")}{mode}{strictArpText}", value);
        var isReady = nodes.Contains(owner.Value);
        value["readyOnOwner"] = isReady;
        return new Cell($"{(isReady ? "Ready" : "not Ready")} on {owner}{mode}{strictArpText}", value)
        {
            Tone = isReady && proxy.HasStrictArp != false ? Tone.Good : Tone.Bad,
        };
    }
}
