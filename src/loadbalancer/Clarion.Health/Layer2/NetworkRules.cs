using Clarion.Health.Facts;
using Clarion.Model.Advertisements;
using Clarion.Neighbors.Interfaces;

namespace Clarion.Health.Layer2;

/// <summary>
/// Checks whether the owner of an IP is attached to the IP's network, and whether its kernel accepts the traffic that
/// arrives there.
/// </summary>
internal sealed class NetworkRules : HealthRules
{
    /// <summary>Reports the settings that affect a whole node, if the cluster uses layer 2 mode.</summary>
    public override IEnumerable<HealthFinding> CheckCluster(ObservedCluster cluster) =>
        from entry in cluster.Reporting
        where !cluster.Configuration.L2Rules.IsEmpty
        from setting in entry.Report.Host.Problems
        let problem = ParseProblem(setting.Reason)
        where setting.Interface is null && problem is not null
        select DescribeNodeProblem(entry.Node.Name, problem.Value, setting.Detail, cluster);

    public override IEnumerable<HealthFinding> CheckAddress(AddressFacts address, ObservedCluster cluster)
    {
        if (address.Owners.Count == 0)
            return CheckListedInterfaces(address, cluster);
        return
            from owner in address.Owners
            where owner.Entry.Interfaces.Count > 0 && owner.Node.Network.IsKnown
            where !Layer2Rules.IsBlockedOnSubnet(address, owner)
            from finding in CheckOwner(address, owner, cluster)
            select finding with { Node = owner.Node.Name };
    }

    /// <summary>Returns null for an unknown problem, which a newer speaker may report.</summary>
    private static HostProblem? ParseProblem(string code) =>
        Enum.TryParse<HostProblem>(code, out var problem) && Enum.IsDefined(problem) ? problem : null;

    private static HealthFinding DescribeNodeProblem(
        NodeName node, HostProblem problem, string detail, ObservedCluster cluster)
    {
        var finding = DescribeSetting(DiagnosticEffect.None, node, problem, detail) with { Node = node };
        if (problem != HostProblem.StrictArpDisabled || cluster.Nodes.Length == 1)
            return finding;

        // The node attracts traffic for IPs that it does not own, and nothing moves that traffic when the node fails.
        return finding with
        {
            Effect = DiagnosticEffect.Degraded,
            Affects = address => address.UsesLayer2 && address.Address.Family == IpFamily.IPv4,
        };
    }

    /// <summary>Describes a wrong setting. The same setting and value on several nodes is one cause.</summary>
    internal static HealthFinding DescribeSetting(
        DiagnosticEffect effect, NodeName node, HostProblem problem, string detail) =>
        HealthFinding.Create(effect, CauseRank.Node, HostProblems.Catalog[problem], $"Node {node}: {detail}")
            .WithCause(detail, node);

    /// <summary>Routed clients still reach an IP that is also advertised over BGP.</summary>
    private static DiagnosticEffect GetOutageEffect(AddressFacts address) =>
        address.BgpNodes.IsEmpty ? DiagnosticEffect.Down : DiagnosticEffect.Degraded;

    private static ImmutableArray<string> GetListedInterfaces(
        AddressFacts address, NodeName node, ObservedCluster cluster) => L2Rule.GetInterfaces(
            [.. address.Services.SelectMany(service => service.Eligibility.Layer2Rules)],
            cluster.State.Nodes[node].Labels);

    /// <summary>Names the state of each listed interface if no selected node can use any of them.</summary>
    private static IEnumerable<HealthFinding> CheckListedInterfaces(AddressFacts address, ObservedCluster cluster)
    {
        if (!address.Services.All(service => service.Eligibility.LacksListedInterface))
            yield break;
        var states =
            from entry in cluster.Reporting
            from name in GetListedInterfaces(address, entry.Node.Name, cluster)
            let item = entry.Node.Network.Interfaces.FirstOrDefault(item => item.Name == name)
            where item?.IsUsable != true
            select $"{name} on node {entry.Node.Name} ({item?.UnusableReason ?? nameof(InterfaceVerdict.Missing)})";
        var list = NameList.Format(states);
        var finding = Layer2HealthReason.InterfaceUnusable.ToFinding(GetOutageEffect(address), CauseRank.Configuration,
            $"No eligible node can announce {address.Address} on a listed interface: {list}");
        var cause = $"No eligible node can announce on a listed interface: {list}";
        var usable = cluster.Reporting.SelectMany(entry => entry.Node.Network.Interfaces)
            .Where(item => item.IsUsable && !item.IsOverlay).Select(item => item.Name)
            .Distinct().Order(StringComparer.Ordinal).ToList();
        var fix = usable.Count == 0
            ? null
            : $"Set spec.interfaces to an interface that the nodes have ({NameList.Format(usable)}), or bring a listed "
                + "interface up.";
        var origin = Layer2Rules.FindAdvertisement(address, rule => !rule.Interfaces.IsEmpty);
        yield return finding.WithCause(cause, origin).WithFix(fix) with { IsBlocking = true };
    }

    private static IEnumerable<HealthFinding> CheckOwner(
        AddressFacts address, Layer2Owner owner, ObservedCluster cluster)
    {
        var replying = owner.Node.Network.Interfaces.Where(item => owner.Entry.Interfaces.Contains(item.Name)).ToList();
        var onLink = replying.FindAll(item => item.IsOnLink(address.Address));
        if (onLink.Count > 0)
            return CheckSettings(address, owner.Node, onLink, cluster);

        // No interface is in the subnet, so the traffic arrives on one without an address or comes from a router.
        var listed = GetListedInterfaces(address, owner.Node.Name, cluster);
        var uplinks = replying.FindAll(item => item.MayFaceClients(address.Address, listed));
        var hasAddressless = uplinks.Exists(item => item.MayServeWithoutAddress(address.Address, listed));
        return
        [
            DescribeMissingSubnet(address, owner.Node, listed, hasAddressless, cluster),
            .. CheckSettings(address, owner.Node, FindCarriers(uplinks, address.Address, listed), cluster),
        ];
    }

    /// <summary>
    /// Returns the interfaces that carry the traffic for an IP outside the node's subnets. Without an address, only a
    /// VLAN or a listed interface is known to face clients. Any other is a spare NIC, to which no router sends traffic.
    /// </summary>
    private static List<ReportedInterface> FindCarriers(
        List<ReportedInterface> uplinks, IpAddress address, ImmutableArray<string> listed)
    {
        List<ReportedInterface>[] mostLikelyFirst =
        [
            uplinks.FindAll(
                item => item.MayServeWithoutAddress(address, listed) && (item.HasParent || listed.Contains(item.Name))),
            uplinks.FindAll(item => item.Families.Contains(address.Family)),
            uplinks.FindAll(item => !item.Families.IsEmpty),
        ];
        return Array.Find(mostLikelyFirst, interfaces => interfaces.Count > 0) ?? uplinks;
    }

    private static HealthFinding DescribeMissingSubnet(
        AddressFacts address,
        ObservedNode owner,
        ImmutableArray<string> listed,
        bool hasAddresslessInterface,
        ObservedCluster cluster)
    {
        var ip = address.Address;
        if (owner.Network.Interfaces.FirstOrDefault(item => item.IsDown && item.IsOnLink(ip)) is { } down)
        {
            return Layer2HealthReason.SubnetInterfaceDown.ToFinding(
                hasAddresslessInterface ? DiagnosticEffect.Degraded : GetOutageEffect(address), CauseRank.Node,
                $"Node {owner.Name} announces {ip}, but its interface {down.Name} in that subnet has no carrier")
                .WithCause($"Interface {down.Name} in the subnet of the announced IPs has no carrier", owner.Name);
        }

        if (cluster.NodesBySubnet.FirstOrDefault(nodes => nodes.Key.Contains(ip)) is not { } subnet)
        {
            if (owner.Network.LostSubnets.Where(item => item.Contains(ip)).ToList() is [var lost, ..])
            {
                return Layer2HealthReason.NoNodeOnSubnet.ToFinding(DiagnosticEffect.Degraded, CauseRank.Node,
                    $"Node {owner.Name} announces {ip}, but has lost its address in subnet {lost}")
                    .WithCause($"The announcing node has lost its address in subnet {lost}", owner.Name)
                    .WithFix("Restore the address.");
            }

            // A route that was sent to a BGP peer explains how clients reach an IP outside the subnets.
            var layoutEffect = address.BgpNodes.IsEmpty ? DiagnosticEffect.Unverified : DiagnosticEffect.None;
            var finding = Layer2HealthReason.NoNodeOnSubnet.ToFinding(layoutEffect, CauseRank.Configuration,
                $"No node has an interface in a subnet that contains {ip}");
            return cluster.Configuration.Pools.FirstOrDefault(item => item.Contains(ip)) is { } pool
                ? finding.WithCause(
                    $"No node has an interface in the subnet of pool \"{pool.Name}\"",
                    new ObjectId("IPAddressPool", pool.Name.Value))
                : finding;
        }

        // Listing an interface without an address states that it is on the IP's network.
        var isAttached = (hasAddresslessInterface && !listed.IsEmpty) || SeemsAttached(owner, listed, subnet, cluster);
        var effect = isAttached ? DiagnosticEffect.None : DiagnosticEffect.Degraded;
        var interfaces = listed.IsEmpty ? "no interface" : $"no listed interface ({NameList.Format(listed)})";
        var problem = $"has {interfaces} in subnet {subnet.Key}, which is configured on "
            + NameList.FormatNodes([.. subnet.Distinct()]);
        return Layer2HealthReason.OwnerNotOnSubnet
            .ToFinding(effect, CauseRank.Node, $"Node {owner.Name} announces {ip}, but {problem}")
            .WithCause($"The announcing node {problem}", owner.Name);
    }

    /// <summary>
    /// Returns whether a node has a /32 or /128 address in a subnet, or an interface without any address. The latter
    /// does not count after a failure of the nodes in the subnet, because the node is then only the last resort.
    /// </summary>
    private static bool SeemsAttached(
        ObservedNode owner, ImmutableArray<string> listed, IGrouping<Prefix, NodeName> subnet, ObservedCluster cluster)
    {
        var selected = owner.Network.Interfaces
            .Where(item => item.IsUsable && (listed.IsEmpty || listed.Contains(item.Name))).ToList();
        if (selected.Exists(item => item.HostPrefixes.Any(host => subnet.Key.Contains(host.Network))))
            return true;
        return selected.Exists(item => item.Families.IsEmpty && item.MayFaceClients(subnet.Key.Network, listed))
            && subnet.Select(name => cluster.NodesByName[name]).Any(node => node.Report is not null
                && node.Network.Interfaces.Any(item => item.IsUsable && item.Subnets.Contains(subnet.Key)));
    }

    /// <summary>
    /// Reports the settings of the interfaces that receive an IP's traffic. The IP is never Down for this reason,
    /// because eBPF data planes and pods in the host network bypass some of the settings.
    /// </summary>
    private static IEnumerable<HealthFinding> CheckSettings(
        AddressFacts address, ObservedNode owner, List<ReportedInterface> interfaces, ObservedCluster cluster)
    {
        foreach (var setting in owner.Report!.Host.Problems)
        {
            if (interfaces.Find(item => item.Name == setting.Interface) is not { } affected
                || ParseProblem(setting.Reason) is not { } problem)
                continue;
            var isIpv6Problem = problem is HostProblem.Ipv6Disabled or HostProblem.Ipv6ForwardingDisabled;
            if (isIpv6Problem != (address.Address.Family == IpFamily.IPv6))
                continue;

            // Clients in the interface's own subnet pass the reverse path check.
            var hasOnlyLocalClients = problem is HostProblem.ReversePathStrict or HostProblem.ReversePathWithoutAddress
                && affected.IsOnLink(address.Address)
                && !RemoteClients.AreExpected(address, affected, cluster);
            // Strict filtering on a secondary interface matters only if the router sends the traffic there.
            var mayBeUnused = problem == HostProblem.ReversePathStrict
                && !interfaces.TrueForAll(item => HasStrictFilter(owner, item));
            var effect = hasOnlyLocalClients || mayBeUnused ? DiagnosticEffect.None : DiagnosticEffect.Degraded;
            yield return DescribeSetting(effect, owner.Name, problem, setting.Detail);
        }
    }

    private static bool HasStrictFilter(ObservedNode node, ReportedInterface item) => node.Report!.Host.Problems.Any(
        setting => setting.Interface == item.Name && setting.Reason == nameof(HostProblem.ReversePathStrict));
}
