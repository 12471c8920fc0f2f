using Clarion.Flows.Linux;
using Clarion.Flows.Planning;
using Clarion.Flows.Rules;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Linux.Routes;

namespace Clarion.Speaker.Flows;

/// <summary>The result of checking whether this node supports stable flows.</summary>
/// <param name="LocalSubnets">
/// The interfaces and subnets of the node's InternalIPs, where packets from other nodes arrive.
/// </param>
/// <param name="Uplinks">Those interfaces, and the existing interfaces from <c>--flow-interfaces</c>.</param>
internal sealed record NodeCheck(
    NodeFlowReport Report, IReadOnlyList<InterfaceSubnet> LocalSubnets, IReadOnlyList<FlowLink> Uplinks)
{
    public const string CiliumInterface = "cilium_host";

    private const string TcpLooseSysctlPath = "/proc/sys/net/netfilter/nf_conntrack_tcp_loose";

    /// <summary>The data planes that can bypass nftables, each with an interface that only it creates.</summary>
    private static readonly (string Interface, string Name)[] ForeignDataPlanes =
    [
        (CiliumInterface, "Cilium"),
        ("bpfin.cali", "Calico eBPF"),
        ("ovn-k8s-mp0", "OVN-Kubernetes"),
    ];

    /// <summary>The interfaces to which kube-proxy in IPVS mode and kube-router assign the Services' IPs.</summary>
    private static readonly string[] IpvsInterfaces = ["kube-ipvs0", "kube-dummy-if"];

    /// <summary>Checks the kernel, its settings, the data plane and the firewall.</summary>
    /// <param name="addresses">The node's InternalIP addresses.</param>
    /// <param name="clientInterfaces">The value of <c>--flow-interfaces</c>.</param>
    public static NodeCheck Run(IReadOnlyList<IpAddress> addresses, params IReadOnlyList<string> clientInterfaces)
    {
        var allSubnets = KernelAddressTable.Read();
        var localSubnets = addresses
            .Join(allSubnets, address => address, subnet => subnet.Address, (_, subnet) => subnet).ToList();
        var uplinks = localSubnets.Select(subnet => subnet.Interface).Union(clientInterfaces)
            .Select(FlowLink.Find).OfType<FlowLink>().ToList();
        var check = new NodeCheck(new NodeFlowReport(FlowReason.Stable), localSubnets, uplinks);
        var problem = FindKernelProblem()
            ?? FindConntrackProblem()
            ?? FindDataPlaneProblem(allSubnets)
            ?? check.FindInterfaceProblem(addresses, clientInterfaces)
            ?? check.FindFilterProblem();
        return check with { Report = problem ?? check.Report };
    }

    /// <summary>Returns whether a local subnet has changed or an unsupported data plane has appeared.</summary>
    public bool HasNetworkChanged()
    {
        var allSubnets = KernelAddressTable.Read();
        return !allSubnets.IsEmpty
            && (!LocalSubnets.All(allSubnets.Contains) || FindDataPlaneProblem(allSubnets) is not null);
    }

    /// <summary>Describes the node's network in one IP family, or returns <c>null</c> if it has no address.</summary>
    /// <param name="peers">The addresses of all nodes.</param>
    public NodeFlowNetwork? CreateNetwork(NodeName node, IpFamily family, IEnumerable<IpAddress> peers)
    {
        if (LocalSubnets.Where(subnet => subnet.Address.Family == family).ToList() is not [var subnet, ..])
            return null;

        var link = Uplinks.First(uplink => uplink.Name == subnet.Interface);
        var physicalUplinks = Uplinks.Where(uplink => uplink.Index != ProbeRules.Loopback).DefaultIfEmpty(link);
        return new NodeFlowNetwork(
            node, subnet.Address, subnet.Subnet, [.. peers.Where(peer => peer.Family == family)],
            [.. Uplinks.Select(uplink => uplink.Index)])
        {
            IsEthernet = subnet.Mac is not null,
            Mtu = link.Mtu,
            ClientMtu = physicalUplinks.Max(uplink => uplink.Mtu),
            Bridge = link.IsBridge && subnet.Mac is { } mac ? new Bridge(link.Index, mac) : null,
        };
    }

    /// <summary>Returns why the speaker cannot use nftables, or <c>null</c> if it can.</summary>
    public static NodeFlowReport? FindKernelProblem()
    {
        var errno = NfTables.Probe();
        if (errno == Errno.EACCES || (errno == Errno.EPERM && !NfTables.CanOpenSocket()))
            return new NodeFlowReport(FlowReason.NetfilterDenied, $"{errno}");
        if (errno == Errno.EPERM)
            return new NodeFlowReport(FlowReason.NotEnabled, "the NET_ADMIN capability");
        return errno == Errno.None
            ? null
            : new NodeFlowReport(FlowReason.RulesRejected, $"nftables is unavailable: {errno}");
    }

    private static NodeFlowReport? FindConntrackProblem()
    {
        // The file does not exist until the first rule loads the conntrack module.
        var isStrict = File.Exists(TcpLooseSysctlPath) && File.ReadAllText(TcpLooseSysctlPath).Trim() == "0";
        return isStrict ? new NodeFlowReport(FlowReason.StrictConntrack) : null;
    }

    /// <summary>Finds a data plane that can intercept the packets for Services, or returns <c>null</c>.</summary>
    public static NodeFlowReport? FindDataPlaneProblem(ImmutableArray<InterfaceSubnet> allSubnets)
    {
        foreach (var (interfaceName, name) in ForeignDataPlanes)
        {
            if (InterfaceIndexes.Find(interfaceName) is not null)
                return new NodeFlowReport(FlowReason.ForeignDataPlane, name);
        }

        return FindIpvs(allSubnets);
    }

    /// <summary>Finds the interface of IPVS, or returns <c>null</c> if the node serves no Service with IPVS.</summary>
    public static NodeFlowReport? FindIpvs(ImmutableArray<InterfaceSubnet> allSubnets)
    {
        // IPVS also balances packets that the node sends, so it would capture the copies for other nodes. An interface
        // without Service IPs is only left over from a migration.
        var ipvsInterface = Array.Find(
            IpvsInterfaces, name => allSubnets.Any(subnet => subnet.Interface == name && !subnet.Address.IsLinkLocal));
        return ipvsInterface is null ? null : new NodeFlowReport(FlowReason.IpvsDataPlane, ipvsInterface);
    }

    private NodeFlowReport? FindInterfaceProblem(
        IReadOnlyList<IpAddress> addresses, IReadOnlyList<string> clientInterfaces)
    {
        var hasAllFamilies =
            addresses.All(address => LocalSubnets.Any(local => local.Address.Family == address.Family));
        if (LocalSubnets.Count == 0 || !hasAllFamilies || !LocalSubnets.All(subnet => HasUplink(subnet.Interface)))
            return new NodeFlowReport(FlowReason.NoNodeAddress);
        if (clientInterfaces.Count > 0 && !clientInterfaces.Any(HasUplink))
            return new NodeFlowReport(FlowReason.NoClientInterface, string.Join(", ", clientInterfaces));

        return Uplinks.FirstOrDefault(uplink => uplink.IsInVrf) is { } link
            ? new NodeFlowReport(FlowReason.InterfaceInVrf, link.Name)
            : null;
    }

    private NodeFlowReport? FindFilterProblem()
    {
        // Without a tunnel, the packets of all clients arrive from other nodes on the interface of the InternalIP, even
        // if the route to those clients uses another uplink.
        var hasOtherUplinks = Uplinks.Any(uplink => LocalSubnets.All(subnet => subnet.Interface != uplink.Name));
        foreach (var subnet in LocalSubnets.Where(subnet => subnet is { Mac: not null, Address.Family: IpFamily.IPv4 }))
        {
            var isStrict = InterfaceSetting.GetEffectiveValue(subnet.Interface, "rp_filter") == 1;
            if (isStrict && (hasOtherUplinks || ReversePath.DropsRemoteClients(subnet.Interface)))
                return new NodeFlowReport(FlowReason.StrictReversePath, subnet.Interface);
        }

        return NfTables.FindDroppingOutputChain() is { } chain
            ? new NodeFlowReport(FlowReason.FirewallDropsByDefault, chain)
            : null;
    }

    private bool HasUplink(string name) => Uplinks.Any(uplink => uplink.Name == name);
}
