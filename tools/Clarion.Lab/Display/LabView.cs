using Clarion.Lab.Clients;
using Clarion.Lab.Networks;
using Clarion.Lab.Nodes;

namespace Clarion.Lab.Display;

/// <summary>Formats the network diagram and the status of a running lab.</summary>
internal sealed class LabView(RunningLab lab)
{
    public static IReadOnlyList<string> GetNetworkDiagram(LabOptions options) =>
    [
        $"  remote client {LabAddresses.RemoteClient}, {LabAddresses.RemoteClient6}",
        "       |",
        $"     router {LabAddresses.Router}, {LabAddresses.Router6}",
        "       |",
        $"  -----+------ LAN 10.0.0.0{LabAddresses.LanPrefixSuffix}, fd00:10::{LabAddresses.Lan6PrefixSuffix} "
            + "-------------",
        "       |                     |                    |",
        $"  control {LabAddresses.Control}     n1 to {LabNetwork.GetNodeName(options.NodeCount)}             "
            + $"client {LabAddresses.Client}",
        "  API server,          each: speaker, web server, simulated kube-proxy",
        $"  controller           speaker.failoverTime: {LabOptions.FailoverTime} (the default is 3s)",
    ];

    /// <summary>
    /// Returns the status: one line for each node, then the Service and the client. During startup, returns only the
    /// current activity.
    /// </summary>
    public IReadOnlyList<string> GetStatusLines()
    {
        if (!lab.IsStarted)
            return [.. GetActivityLines()];
        return
        [
            .. lab.Cluster.Kubelets.Select(FormatNode),
            FormatService(),
            FormatClient(lab.Probe.View),
            FormatSummary(),
            .. GetActivityLines(),
            .. (lab.Failure ?? "").Split('\n', StringSplitOptions.RemoveEmptyEntries),
        ];
    }

    private IEnumerable<string> GetActivityLines() =>
        lab.Activity is { Length: > 0 } activity ? [$"  now: {activity} ..."] : [];

    private string FormatNode(Kubelet kubelet)
    {
        var node = kubelet.Node;
        var state = (node.Power, kubelet.Health.IsReady) switch
        {
            (NodePower.Off, _) => "powered off",
            (NodePower.Unplugged, _) => "unplugged",
            (_, false) => "not ready",
            _ when node.IsDrained => "drained",
            _ => "ready",
        };
        var speaker = kubelet.Health.IsSpeakerReady ? "ready" : "-";
        var application = kubelet.Health.IsApplicationReady ? "ready" : "-";
        var address = LabAddresses.Node(node.Number);
        return $"  {node.Name}  {address,-10} {state,-16}  speaker {speaker,-5}  web {application}";
    }

    private string FormatService()
    {
        var addresses = lab.Services.GetAddresses(RunningLab.FirstService);
        var owner = lab.OwnerMonitor.View;
        if (addresses.Count == 0)
            return "  Service web is waiting for an IP";
        var line = $"  Service web {string.Join(" and ", addresses)}: announced by {FormatNodeName(owner.ByArp)}";
        if (owner.OtherResponders.Length > 0)
            line += $" and {owner.OtherResponders}, but only one node should announce it";
        if (owner.ByStatus != owner.ByArp)
            line += $", ServiceL2Status reports {FormatNodeName(owner.ByStatus)}";
        return line;
    }

    private static string FormatClient(ClientView view) => view.TimeSinceLastResponse is not { } elapsed
        ? "  client: no response yet"
        : $"  client: last response {elapsed.TotalMilliseconds:0} ms ago from {view.Backend}, "
            + $"longest gap {view.LongestGap.TotalMilliseconds:0} ms, {view.ResponseCount} responses";

    private string FormatSummary()
    {
        var uptimeSeconds = (Instant.Now(lab.Time) - lab.StartedAt).TotalSeconds;
        return $"  Services: {lab.Services.Count}, running for {uptimeSeconds:0} s";
    }

    private static string FormatNodeName(string node) => node.Length == 0 ? "no node" : node;
}
