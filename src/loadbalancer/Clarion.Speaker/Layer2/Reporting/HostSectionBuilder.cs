using Clarion.Announcing.Layer2;
using Clarion.Api.Reports;
using Clarion.Linux.Links;
using Clarion.Neighbors.Interfaces;

namespace Clarion.Speaker.Layer2.Reporting;

/// <summary>Builds the host section of the speaker's report.</summary>
public static class HostSectionBuilder
{
    /// <summary>The maximum number of interfaces in a report. A node may have one for each VLAN.</summary>
    private const int MaxInterfaces = 200;

    /// <summary>The maximum number of addresses, and of on-link prefixes, for one interface.</summary>
    private const int MaxAddresses = 64;

    /// <summary>
    /// The maximum number of gateways. Some CNI plugins add a route through every other node, so the gateways of the
    /// shortest prefixes are kept.
    /// </summary>
    private const int MaxGateways = 32;

    public static HostSection Build(HostNetwork network, AnnouncerView view, ImmutableArray<Diagnostic> findings)
    {
        var verdicts = view.UnusableInterfaces.ToDictionary(entry => entry.Name, entry => entry.Verdict);
        foreach (var name in view.Interfaces)
            verdicts[name] = InterfaceVerdict.Usable;
        var links = network.Links.Values
            .Where(link => verdicts.TryGetValue(link.Name, out var verdict)
                && IsReported(verdict, network.GetAddresses(link.Name).Any()))
            .OrderBy(link => link.Name, StringComparer.Ordinal)
            .ToList();
        return new HostSection
        {
            Interfaces =
                [.. links.Take(MaxInterfaces).Select(link => CreateInterface(network, link, verdicts[link.Name]))],
            OmittedInterfaces = Math.Max(0, links.Count - MaxInterfaces),
            Gateways = [.. FindGateways(network, links).Select(gateway => gateway.ToString())],
            Problems = [.. findings.Select(CreateProblem)],
        };
    }

    /// <summary>
    /// Returns whether an interface belongs in the report. The interfaces of pods are excluded by name or are bridge
    /// ports without an address, so starting a pod causes no write.
    /// </summary>
    private static bool IsReported(InterfaceVerdict verdict, bool hasAddress) => verdict switch
    {
        InterfaceVerdict.Excluded => false,
        InterfaceVerdict.Usable or InterfaceVerdict.Down or InterfaceVerdict.NotRunning => true,
        _ => hasAddress,
    };

    private static IEnumerable<IpAddress> FindGateways(HostNetwork network, List<Link> links) =>
        network.GetGateways(links.Select(link => link.Name)).Take(MaxGateways).Order();

    private static HostInterface CreateInterface(HostNetwork network, Link link, InterfaceVerdict verdict)
    {
        var addresses = network.GetAddresses(link.Name).Take(MaxAddresses).ToList();
        var impliedSubnets = addresses.Select(entry => Prefix.Create(entry.Address, entry.Subnet.Length));
        var otherPrefixes = network.GetSubnets(link.Name).Except(impliedSubnets).Take(MaxAddresses);
        return new HostInterface
        {
            Name = link.Name,
            Mac = link.Mac?.ToString(),
            MemberMacs = link.Kind == "bond" ? [.. FindMemberMacs(network, link)] : [],
            HasCarrier = link.Flags.HasFlag(LinkFlags.Running),
            UnusableReason = verdict == InterfaceVerdict.Usable ? null : verdict.ToString(),
            Addresses =
                [.. addresses.Select(entry => $"{entry.Address}/{entry.Subnet.Length}").Order(StringComparer.Ordinal)],
            OnLinkPrefixes = [.. otherPrefixes.Select(prefix => prefix.ToString()).Order(StringComparer.Ordinal)],
            Parent = link.Parent is { } parent ? network.Links.GetValueOrDefault(parent)?.Name : null,
            IsOverlay = link.IsOverlay,
        };
    }

    private static IEnumerable<string> FindMemberMacs(HostNetwork network, Link bond) => network.Links.Values
        .Where(member => member.Master == bond.Index && member.Mac != bond.Mac)
        .Select(member => member.Mac?.ToString())
        .OfType<string>()
        .Order(StringComparer.Ordinal);

    private static HostSettingProblem CreateProblem(Diagnostic finding) => new()
    {
        Reason = finding.Code,
        Interface = finding.Subject.IsEmpty ? null : finding.Subject.Name,
        Detail = finding.Detail ?? "",
    };
}
