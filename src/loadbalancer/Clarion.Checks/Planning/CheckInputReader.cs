using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Reports;
using Clarion.Checks.Probes;
using Clarion.Health;
using Clarion.Health.Facts;
using Clarion.Health.Layer2;
using Clarion.Model.Peers;
using Clarion.Model.Services;
using Clarion.Primitives.Selectors;

namespace Clarion.Checks.Planning;

/// <summary>Converts the verdict and the speakers' reports into the inputs of <see cref="ProbePlanner"/>.</summary>
/// <param name="peerAddresses">The addresses that BGPPeers specify.</param>
public sealed class CheckInputReader(ClusterHealth health, IReadOnlySet<IpAddress> peerAddresses)
{
    /// <summary>The nodes that have a report, sorted by name. A stale report still identifies MAC addresses.</summary>
    public IReadOnlyList<CheckNode> Nodes { get; } =
    [
        .. health.Nodes.Values.Where(node => node.LastReport is not null).OrderBy(node => node.Name).Select(ReadNode),
    ];

    /// <summary>Returns the IP addresses in a Node's <c>status.addresses</c>.</summary>
    public static ImmutableArray<IpAddress> ReadNodeAddresses(Node node) =>
        IpAddress.ParseDistinct((node.Status.Addresses ?? []).Select(address => address.Address));

    /// <summary>Returns the addresses that BGPPeers specify, directly or through Node annotations.</summary>
    public static IReadOnlySet<IpAddress> ReadPeerAddresses(
        IReadOnlyList<PeerDefinition> peers, IEnumerable<Node> nodes)
    {
        var perNode = peers.Where(peer => peer.NodeSources.PeerAddress is not null).SelectMany(peer => nodes
            .Where(node => peer.SelectsNode(LabelSet.From(node.Metadata.Labels)))
            .Select(node => peer.ResolveForNode(LabelSet.From(node.Metadata.Annotations), out _)));
        return peers.Concat(perNode.OfType<PeerDefinition>()).Select(peer => peer.Address).ToHashSet();
    }

    /// <summary>Creates the target for one IP of a Service.</summary>
    /// <param name="endpoints">The usable endpoints of the IP's family, or null if they could not be read.</param>
    public CheckTarget ReadTarget(
        Service service, ServiceRequest request, IpAddress address, IEnumerable<Endpoint>? endpoints)
    {
        var verdict = health.Addresses[address];
        return new CheckTarget(request.Name, address)
        {
            Ports = request.Ports,
            Protocols = (service.Spec.Ports ?? []).Where(port => port.Protocol is null or "TCP")
                .DistinctBy(port => port.Port)
                .ToImmutableDictionary(port => port.Port, ApplicationRequest.IdentifyProtocol),
            SourceRanges = [.. ReadSourceRanges(service)],
            HasSessionAffinity = service.Spec.SessionAffinity == "ClientIP",
            EndpointNodes = endpoints?.Select(endpoint => endpoint.NodeName ?? "").ToList(),
            Owners = [.. verdict.Layer2Nodes.Select(node => ReadOwner(health.Nodes[node], address))],
            LeftoverNodes =
            [
                .. from finding in verdict.Findings
                   where finding is { Code: nameof(Layer2HealthReason.AddressOnInterface), Diagnostic.IsError: true }
                   select $"{finding.Node}",
            ],
            BgpAnnouncements = ReadBestRoutes(verdict),
        };
    }

    private static CheckNode ReadNode(ObservedNode node)
    {
        var host = node.LastReport!.Host;
        var gateways = IpAddress.ParseDistinct(host.Gateways);
        var interfaces = new List<CheckInterface>();
        foreach (var reported in host.Interfaces)
        {
            if (!reported.HasCarrier || !MacAddress.TryParse(reported.Mac, out var mac))
                continue;
            var link = new CheckInterface(reported.Name, mac, [.. ReadAddresses(reported)], Gateways: []);
            interfaces.Add(link with { Gateways = [.. gateways.Where(gateway => MayReach(link, gateway))] });
        }

        return new CheckNode(node.Name.Value, ReadNodeAddresses(node.Resource), [.. interfaces])
        {
            CanProbe = node.Report is not null,
            MemberMacs = [.. ReadMemberMacs(host)],
        };
    }

    private static IEnumerable<MacAddress> ReadMemberMacs(HostSection host)
    {
        foreach (var text in host.Interfaces.SelectMany(reported => reported.MemberMacs))
        {
            if (MacAddress.TryParse(text, out var mac))
                yield return mac;
        }
    }

    /// <summary>
    /// Returns whether a gateway may be behind an interface. The report does not name the interface of a link-local
    /// gateway, so every interface with an IPv6 address is a candidate. The speaker rejects a wrong choice.
    /// </summary>
    private static bool MayReach(CheckInterface link, IpAddress gateway) => link.IsOnLink(gateway)
        || (gateway.IsLinkLocal && link.Addresses.Any(local => local.Address.Family == IpFamily.IPv6));

    private static IEnumerable<SubnetAddress> ReadAddresses(HostInterface reported)
    {
        foreach (var cidr in reported.Addresses)
        {
            if (TryParseCidr(cidr, out var local))
                yield return local;
        }
    }

    private static IEnumerable<Prefix> ReadSourceRanges(Service service)
    {
        foreach (var cidr in service.Spec.LoadBalancerSourceRanges ?? [])
        {
            if (TryParseCidr(cidr.Trim(), out var range))
                yield return range.Subnet;
        }
    }

    private static bool TryParseCidr(string text, out SubnetAddress result)
    {
        result = default;
        if (!IpAddress.TryParse(text.Split('/')[0], out var address) || !Prefix.TryParse(text, out var subnet))
            return false;
        result = new SubnetAddress(address, subnet);
        return true;
    }

    private static ReplyingNode ReadOwner(ObservedNode node, IpAddress address)
    {
        var text = address.ToString();
        var entries = node.Report!.Layer2.Addresses.Where(entry => entry.Address == text);
        return new ReplyingNode(node.Name.Value, [.. entries.SelectMany(entry => entry.Interfaces)]);
    }

    /// <summary>Returns the prefix length of a report entry that covers an IP, and otherwise null.</summary>
    private static int? GetCoveringLength(string prefixEntry, IpAddress address)
    {
        var isCovering = PrefixList.TryParseEntry(prefixEntry, out var first, out var last)
            && first.Network.Family == address.Family && first.Network <= address && address <= last.Last;
        return isCovering ? first.Length : null;
    }

    /// <summary>Parses the address of a session, which is ADDRESS:PORT or [ADDRESS]:PORT.</summary>
    private static IpAddress? ParsePeer(string endpoint)
    {
        var host = endpoint[..Math.Max(0, endpoint.LastIndexOf(':'))].Trim('[', ']');
        return IpAddress.TryParse(host, out var address) ? address : null;
    }

    /// <summary>
    /// Returns the routes with the longest prefix. A node that sends only an aggregate receives no traffic for the IP,
    /// and drops it if the Service has <c>externalTrafficPolicy: Local</c>.
    /// </summary>
    private ImmutableArray<BgpAnnouncement> ReadBestRoutes(AddressHealth verdict)
    {
        var routesByLength =
            from node in verdict.BgpNodes
            from session in health.Nodes[node].Report!.Bgp.Sessions
            from routes in session.Routes
            let length = routes.Prefixes.Max(entry => GetCoveringLength(entry, verdict.Address))
            where length is not null
            group new BgpAnnouncement(
                node.Value,
                ParsePeer(session.Address) is { } peer && peerAddresses.Contains(peer) ? peer : null,
                IpAddress.TryParse(routes.NextHop, out var nextHop) ? nextHop : null) by length;
        return [.. routesByLength.MaxBy(routes => routes.Key)?.AsEnumerable() ?? []];
    }
}
