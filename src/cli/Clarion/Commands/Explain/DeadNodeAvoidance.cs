using Clarion.Api.Core;
using Clarion.Api.Reports;
using Clarion.Flows.Detours;
using Clarion.Inputs.Flows;

namespace Clarion.Commands.Explain;

/// <summary>Describes whether a Service's new connections avoid the pods of a dead node.</summary>
internal static class DeadNodeAvoidance
{
    private const string Label = "Dead nodes";
    private const string Key = "deadNodeAvoidance";

    /// <summary>Returns the fact for the traffic summary, or none if no speaker reports the feature.</summary>
    /// <param name="reports">The current reports of the speakers.</param>
    public static IEnumerable<Fact> CreateFacts(Service service, IReadOnlyList<SpeakerReport> reports)
    {
        if (reports.All(report => report.DeadNodeAvoidance is null))
            return [];
        if (DetourServices.FindExemption(service) is { } exemption)
            return [new Fact(Label, Key, new Cell($"Avoidance does not apply with {exemption}", "Exempt"))];
        if (DescribeUnsupportedNodes(service, reports, _ => true).ToList() is [_, ..] unsupported)
            return [new Fact(Label, Key, new Cell(string.Join(" ", unsupported), "Unavailable"))];

        var avoided = reports.SelectMany(report => report.DeadNodeAvoidance!.AvoidedNodes).Distinct().Order().ToList();
        var suffix = avoided.Count == 0 ? "" : $", at present those on {Cell.FormatList(avoided)}";
        return [new Fact(Label, Key, new Cell($"New connections avoid their pods{suffix}", "Available"))];
    }

    /// <summary>Returns a note about the nodes that lack only the permission or a kernel module.</summary>
    public static IEnumerable<string> GetNotes(Service service, IReadOnlyList<SpeakerReport> reports) =>
        DetourServices.FindExemption(service) is null
            ? DescribeUnsupportedNodes(service, reports, state =>
                state is nameof(DetourSupport.NoPermission) or nameof(DetourSupport.KernelUnsupported))
            : [];

    /// <summary>Returns one sentence for each cause.</summary>
    private static IEnumerable<string> DescribeUnsupportedNodes(
        Service service, IEnumerable<SpeakerReport> reports, Func<string?, bool> includesState) =>
        from report in reports
        let section = report.DeadNodeAvoidance
        let missingFamily = service.Spec.IpFamilies?.Except(section?.Families ?? []).FirstOrDefault()
        let isAvailable = section?.State == nameof(DetourSupport.Available) && missingFamily is null
        where !isAvailable && includesState(section?.State)
        orderby report.Metadata.Name
        group report.Metadata.Name by DescribeCause(section, missingFamily) into nodes
        select $"Dead node avoidance is off on {Cell.FormatList([.. nodes])}, because {nodes.Key}.";

    private static string DescribeCause(DeadNodeAvoidanceSection? section, string? missingFamily)
    {
        var detail = section?.Detail is { Length: > 0 } text ? $" ({text})" : "";
        return section?.State switch
        {
            null => "the speaker does not report it",
            nameof(DetourSupport.Available) when detail is "" => $"kube-proxy has no {missingFamily} rules",
            nameof(DetourSupport.Available) => $"the kernel rejects the {missingFamily} rules{detail}",
            nameof(DetourSupport.Disabled) => "the speaker runs with --avoid-dead-nodes=false",
            nameof(DetourSupport.NoPermission) => $"the speaker has no permission to use nftables{detail}",
            nameof(DetourSupport.KernelUnsupported) => $"the kernel rejects the nftables rules{detail}",
            nameof(DetourSupport.Ipvs) => "IPVS serves the Services",
            nameof(DetourSupport.NoKubeProxy) => $"kube-proxy does not serve the Services{detail}",
            var state => $"the speaker reports {state}{detail}",
        };
    }
}
