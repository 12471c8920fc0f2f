using Clarion.Api.Reports;
using Clarion.Health.Facts;
using Clarion.Health.General;
using Clarion.Model.Hosts;
using Clarion.Neighbors.Interfaces;

namespace Clarion.Health.Layer2;

/// <summary>Finds the nodes that reply to ARP or NDP requests for an IP without being its owner.</summary>
internal sealed class NodeResponderRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckAddress(AddressFacts address, ObservedCluster cluster)
    {
        if (address.Owners.Count == 0)
            yield break;
        var holders = cluster.NodesByInterfaceAddress[address.Address];
        var isDeclared = cluster.Configuration.NamesIndividually(address.Address)
            || cluster.Configuration.FindHost(address.Address) is not null;
        var isFloating = isDeclared || holders.Any(holder => IsOwner(address, holder.Node));
        foreach (var (node, entry) in holders)
        {
            var isHarmful = IsHarmful(address, node, entry, isFloating, cluster);
            if (isHarmful || !isDeclared)
                yield return DescribeHolder(address, node, entry, isHarmful);
        }

        foreach (var conflict in address.Owners.SelectMany(owner => owner.Entry.Conflicts))
        {
            if (!Layer2Rules.IsNode(conflict, cluster) || Layer2Rules.IsSpread(address))
                continue;
            var node = cluster.NodesByMac[conflict.Mac].FirstOrDefault();
            var hasOwnFinding = node is not null && (holders.Any(holder => holder.Node.Name == node.Name)
                || IsOwner(address, node) || LacksStrictArp(node));
            var isIntended = isDeclared && (node is null || !DropsTraffic(address, node));
            if (!hasOwnFinding && !isIntended)
                yield return DescribeResponder(address, node, conflict);
        }
    }

    /// <summary>Returns whether an IP on a node's interface breaks connections or defeats failover.</summary>
    /// <param name="isFloating">Whether the IP appears to be configured on nodes on purpose.</param>
    private static bool IsHarmful(
        AddressFacts address, ObservedNode node, ReportedAddress entry, bool isFloating, ObservedCluster cluster)
    {
        if (IsOwner(address, node))
            return false;
        var isReplying = node.Network.Interfaces.Any(item => item.Name == entry.Interface && item.IsUsable)
            || address.Owners.SelectMany(owner => owner.Entry.Conflicts)
                .SelectMany(conflict => cluster.NodesByMac[conflict.Mac]).Any(other => other.Name == node.Name);
        if (isFloating)
            return isReplying && DropsTraffic(address, node);

        // By default, Linux replies to ARP for the addresses of all interfaces, including lo. NDP is per interface.
        var mayReply = isReplying || address.Address.Family == IpFamily.IPv4;
        return mayReply && (IsOnLink(address, node) || LacksLocalEndpoint(address, node));
    }

    /// <summary>Returns whether clients on the link can resolve the IP to a node that has no local endpoint.</summary>
    private static bool DropsTraffic(AddressFacts address, ObservedNode node) =>
        IsOnLink(address, node) && LacksLocalEndpoint(address, node);

    private static bool IsOnLink(AddressFacts address, ObservedNode node) =>
        node.Network.Interfaces.Any(item => item.IsOnLink(address.Address));

    private static bool LacksLocalEndpoint(AddressFacts address, ObservedNode node) =>
        address.Services.Any(service => service.IsLocal && !service.GetEndpoints(address.Address.Family)
            .Any(endpoint => endpoint.NodeName == node.Name.Value && EndpointRules.IsUsable(endpoint)));

    private static bool IsOwner(AddressFacts address, ObservedNode node) =>
        address.Owners.Any(owner => owner.Node.Name == node.Name);

    private static bool LacksStrictArp(ObservedNode node) =>
        node.Report?.Host.Problems.Any(problem => problem.Reason == nameof(HostProblem.StrictArpDisabled)) == true;

    private static HealthFinding DescribeHolder(
        AddressFacts address, ObservedNode node, ReportedAddress entry, bool isHarmful)
    {
        var ip = address.Address;
        var (effect, consequence) = isHarmful
            ? (DiagnosticEffect.Degraded, $"replies for it in addition to the owner {address.Owners[0].Node.Name}")
            : (DiagnosticEffect.None, "can receive that IP's traffic even while another node announces it");
        var alternative = isHarmful && LacksLocalEndpoint(address, node)
            ? "use externalTrafficPolicy: Cluster"
            : $"list {ip}/{ip.BitCount} in the pool";
        var finding = Layer2HealthReason.AddressOnInterface.ToFinding(effect, CauseRank.Node,
            $"Node {node.Name} has {ip} on interface {entry.Interface}, so it {consequence}");
        var fix = $"If the address is left over, run \"ip address delete {ip}/{entry.Subnet.Length} dev "
            + $"{entry.Interface}\" on {node.Name}. Otherwise, {alternative}.";
        return finding.WithFix(fix) with { Node = node.Name };
    }

    private static HealthFinding DescribeResponder(AddressFacts address, ObservedNode? node, Layer2Conflict conflict)
    {
        var name = node is null ? "Another cluster node" : $"Node {node.Name}";
        var start = $"{name} ({conflict.Mac} on {conflict.Interface}) also replies for";
        var finding = Layer2HealthReason.UnexpectedResponder.ToFinding(
            DiagnosticEffect.Degraded, CauseRank.Announcement, $"{start} {address.Address}");
        return finding.WithCause($"{start} the load balancer IP") with { Node = node?.Name };
    }
}
