using Clarion.Api.Reports;
using Clarion.Health.Facts;
using Clarion.Membership.Interfaces;
using Clarion.Model.Advertisements;
using Clarion.Model.Services;
using Clarion.Neighbors.Interfaces;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;

namespace Clarion.Health.Layer2;

/// <summary>The parsed interfaces from the host section of a SpeakerReport.</summary>
public sealed class ReportedNetwork
{
    private readonly bool isComplete;

    public ReportedNetwork(HostSection host)
    {
        ArgumentNullException.ThrowIfNull(host);
        var parents = host.Interfaces.Select(item => item.Parent).ToHashSet();
        Interfaces = [.. host.Interfaces.Select(item => Parse(item, parents.Contains(item.Name)))];
        LostSubnets = [.. ParsePrefixes(host.LostSubnets)];
        isComplete = host.OmittedInterfaces == 0;
    }

    /// <summary>Whether the report lists all interfaces of a node that can announce.</summary>
    internal bool IsKnown => isComplete && Interfaces.Any(item => item.IsUsable);

    internal ImmutableArray<ReportedInterface> Interfaces { get; }

    /// <inheritdoc cref="HostSection.LostSubnets"/>
    internal ImmutableArray<Prefix> LostSubnets { get; }

    /// <summary>Returns the placement input that the speakers derive from gossip for the same nodes.</summary>
    public static PlacementInput.InterfacesUpdated ToPlacementInput(IEnumerable<SpeakerReport> reports)
    {
        ArgumentNullException.ThrowIfNull(reports);
        var nodes = ImmutableDictionary.CreateBuilder<NodeName, NodeInterfaces>();
        foreach (var report in reports)
        {
            var network = new ReportedNetwork(report.Host);
            if (!network.IsKnown)
                continue;
            var usable = network.Interfaces.Where(item => item.IsUsable);
            if (!Enum.TryParse<KubeProxyStatus>(report.Speaker.KubeProxy, out var kubeProxy))
                kubeProxy = KubeProxyStatus.Unknown;
            nodes[new NodeName(report.Metadata.Name)] =
                new NodeInterfaces(usable.Select(item => new UsableInterface(item.Name, item.Subnets)), kubeProxy);
        }

        return new PlacementInput.InterfacesUpdated(nodes.ToImmutable());
    }

    /// <summary>
    /// Returns the subnet that an IP would leave if it moved to a node that has neither an interface in that subnet nor
    /// a selected interface without an address. Returns null if the move is safe or a report is missing.
    /// </summary>
    /// <param name="cluster">The snapshot before the move.</param>
    /// <param name="service">A Service in the snapshot that uses the IP.</param>
    /// <param name="address">The IP.</param>
    /// <param name="source">The node that announces the IP.</param>
    /// <param name="target">The node that would take over.</param>
    public static Prefix? FindLostSubnet(
        ClusterState cluster, ServiceName service, IpAddress address, ObservedNode source, ObservedNode target)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(source);
        ArgumentNullException.ThrowIfNull(target);
        if (target.Report is null || !target.Network.IsKnown)
            return null;

        var rules = new ServiceEligibility(cluster, service, new(() => new NodeClasses(cluster))).Layer2Rules;
        var listed = L2Rule.GetInterfaces(rules, cluster.Nodes[target.Name].Labels);
        var selected = target.Network.Interfaces
            .Where(item => item.IsUsable && (listed.IsEmpty || listed.Contains(item.Name)));
        var servedSubnets = source.Network.Interfaces
            .Where(item => item.IsUsable && item.IsOnLink(address))
            .SelectMany(item => item.Subnets)
            .ToList();
        if (servedSubnets.Count == 0 || selected.Any(MayServe))
            return null;
        return servedSubnets.First(subnet => subnet.Contains(address));

        bool MayServe(ReportedInterface item)
        {
            // The subnets of the other IP family show whether the interface is on the same network as the source.
            var isOnOtherNetwork = !item.Families.IsEmpty && !item.Subnets.Any(servedSubnets.Contains);
            return item.IsOnLink(address)
                || (item.MayServeWithoutAddress(address, listed) && (!isOnOtherNetwork || listed.Contains(item.Name)));
        }
    }

    private static ReportedInterface Parse(HostInterface item, bool isParent)
    {
        var addresses = ParsePrefixes(item.Addresses).ToList();
        var subnets = addresses.Concat(ParsePrefixes(item.OnLinkPrefixes))
            .Where(subnet => subnet.Length < subnet.Network.BitCount);
        return new ReportedInterface(item.Name, item.UnusableReason, [.. subnets])
        {
            Families = [.. addresses.Select(address => address.Network.Family).Distinct()],
            HostPrefixes = [.. addresses.Where(address => address.Length == address.Network.BitCount)],
            IsParent = isParent,
            HasParent = item.Parent is not null,
            IsOverlay = item.IsOverlay,
        };
    }

    private static IEnumerable<Prefix> ParsePrefixes(IEnumerable<string> texts)
    {
        foreach (var text in texts)
        {
            if (Prefix.TryParse(text, out var prefix))
                yield return prefix;
        }
    }
}

/// <summary>An interface from a SpeakerReport.</summary>
/// <param name="UnusableReason">The reason code, or null if the speaker can announce on the interface.</param>
/// <param name="Subnets">The on-link prefixes, without host routes.</param>
internal sealed record ReportedInterface(string Name, string? UnusableReason, ImmutableArray<Prefix> Subnets)
{
    /// <summary>The IP families in which the interface has an address.</summary>
    public ImmutableArray<IpFamily> Families { get; init; } = [];

    /// <summary>The /32 and /128 addresses, which do not show the size of their network.</summary>
    public ImmutableArray<Prefix> HostPrefixes { get; init; } = [];

    /// <summary>Whether VLANs or macvlans are stacked on the interface.</summary>
    public bool IsParent { get; init; }

    /// <summary>Whether the interface is stacked on another one, as a VLAN is.</summary>
    public bool HasParent { get; init; }

    /// <summary>Whether the interface is a VXLAN or Geneve device.</summary>
    public bool IsOverlay { get; init; }

    public bool IsUsable => UnusableReason is null;

    /// <summary>Whether the interface would be usable if it were up and had a carrier.</summary>
    public bool IsDown => UnusableReason is nameof(InterfaceVerdict.Down) or nameof(InterfaceVerdict.NotRunning);

    public bool IsOnLink(IpAddress address) => Subnets.Any(subnet => subnet.Contains(address));

    /// <summary>
    /// Returns whether clients may reach an IP through the interface. The overlay of a CNI plugin and a VLAN trunk
    /// without an address are usable but face no clients, so they count only if an L2Advertisement lists them.
    /// </summary>
    public bool MayFaceClients(IpAddress address, ImmutableArray<string> listedInterfaces)
    {
        var isTrunk = IsParent && !Families.Contains(address.Family);
        return listedInterfaces.Contains(Name) || (!IsOverlay && !isTrunk);
    }

    /// <summary>Returns whether the interface has no address in the IP's family but may be on its network.</summary>
    public bool MayServeWithoutAddress(IpAddress address, ImmutableArray<string> listedInterfaces) =>
        !Families.Contains(address.Family) && MayFaceClients(address, listedInterfaces);
}
