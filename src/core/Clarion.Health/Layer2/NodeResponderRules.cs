using Clarion.Api.Reports;
using Clarion.Health.Facts;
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
        foreach (var (node, entry) in holders)
        {
            if (!IsIntended(address, node, cluster))
                yield return DescribeLeftover(address, node, entry);
        }

        foreach (var conflict in address.Owners.SelectMany(owner => owner.Entry.Conflicts))
        {
            if (!Layer2Rules.IsNode(conflict, cluster) || Layer2Rules.IsSpread(address))
                continue;
            var node = cluster.NodesByMac[conflict.Mac].FirstOrDefault();
            var hasOwnFinding = node is not null && (holders.Any(holder => holder.Node.Name == node.Name)
                || IsOwner(address, node) || LacksStrictArp(node));
            if (!hasOwnFinding && !IsIntended(address, node, cluster))
                yield return DescribeResponder(address, node, conflict);
        }
    }

    /// <summary>Returns whether the IP is the owner's own address, or a floating IP that the node can serve.</summary>
    /// <param name="node">The node that replies, or null if it has no report.</param>
    private static bool IsIntended(AddressFacts address, ObservedNode? node, ObservedCluster cluster)
    {
        var isNamed = cluster.Configuration.NamesIndividually(address.Address);
        if (node is null)
            return isNamed;
        if (IsOwner(address, node))
            return isNamed || cluster.Configuration.FindHost(address.Address) is not null;
        return isNamed && !DropsTraffic(address, node);
    }

    /// <summary>Returns whether clients on the link can resolve the IP to a node that has no local endpoint.</summary>
    private static bool DropsTraffic(AddressFacts address, ObservedNode node) =>
        node.Network.Interfaces.Any(item => item.IsOnLink(address.Address))
        && address.Services.Any(service => service.IsLocal
            && service.GetEndpoints(address.Address.Family).All(endpoint => endpoint.NodeName != node.Name.Value));

    private static bool IsOwner(AddressFacts address, ObservedNode node) =>
        address.Owners.Any(owner => owner.Node.Name == node.Name);

    private static bool LacksStrictArp(ObservedNode node) =>
        node.Report?.Host.Problems.Any(problem => problem.Reason == nameof(HostProblem.StrictArpDisabled)) == true;

    private static HealthFinding DescribeLeftover(AddressFacts address, ObservedNode node, ReportedAddress entry)
    {
        var ip = address.Address;
        var (effect, consequence) = IsOwner(address, node)
            ? (DiagnosticEffect.None, "would keep replying for it after a handover")
            : (DiagnosticEffect.Degraded, $"replies for it in addition to the owner {address.Owners[0].Node.Name}");
        var requirement = DropsTraffic(address, node) ? " and use externalTrafficPolicy: Cluster" : "";
        var finding = Layer2HealthReason.AddressOnInterface.ToFinding(effect, CauseRank.Node,
            $"Node {node.Name} has {ip} on interface {entry.Interface}, so it {consequence}");
        var fix = $"If the address is left over, run \"ip address delete {ip}/{entry.Subnet.Length} dev "
            + $"{entry.Interface}\" on {node.Name}. Otherwise, list {ip}/{ip.BitCount} in the pool{requirement}.";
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
