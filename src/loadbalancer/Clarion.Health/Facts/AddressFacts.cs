using Clarion.Api.Reports;

namespace Clarion.Health.Facts;

/// <summary>The facts that the current reports contain about one load balancer IP.</summary>
/// <param name="Services">The Services that use the IP, sorted by name. There is at least one.</param>
/// <param name="Owners">The nodes that own the IP on layer 2, whether or not they reply, sorted by name.</param>
/// <param name="Routes">For each session, the most specific route that covers the IP, sorted by node.</param>
/// <param name="BgpNodes">The nodes that have sent these routes, sorted.</param>
public sealed record AddressFacts(
    IpAddress Address,
    IReadOnlyList<ObservedService> Services,
    IReadOnlyList<Layer2Owner> Owners,
    IReadOnlyList<SentRoute> Routes,
    ImmutableArray<NodeName> BgpNodes)
{
    /// <summary>The nodes that reply to ARP or NDP requests for the IP, sorted.</summary>
    public ImmutableArray<NodeName> Layer2Nodes { get; } =
        [.. Owners.Where(owner => owner.Entry.Interfaces.Count > 0).Select(owner => owner.Node.Name)];

    /// <summary>Whether an L2Advertisement selects one of the Services, or a node owns the IP.</summary>
    public bool UsesLayer2 => Owners.Count > 0 || Services.Any(service => !service.Eligibility.Layer2Rules.IsEmpty);

    /// <summary>Whether a BGPAdvertisement selects one of the Services, or a node has sent a route.</summary>
    public bool UsesBgp => Routes.Count > 0 || Services.Any(service => !service.Eligibility.BgpRules.IsEmpty);

    /// <summary>Whether the IP is so new that a speaker may announce it without having reported it.</summary>
    internal bool IsNew => Services.All(service => service.HasNewAddresses);

    /// <summary>Whether any node with a speaker may advertise the IP over BGP.</summary>
    internal bool CanBeAdvertised => Services.Any(service => service.Eligibility.HasBgpSpeaker());

    /// <summary>Returns whether a node announces the IP with either protocol.</summary>
    public bool IsAnnouncedBy(NodeName node) => Layer2Nodes.Contains(node) || BgpNodes.BinarySearch(node) >= 0;
}

/// <summary>A node that owns an IP on layer 2, with the entry for the IP in its report.</summary>
public sealed record Layer2Owner(ObservedNode Node, Layer2Address Entry);

/// <summary>A route that a node has sent over one session.</summary>
/// <param name="PrefixLength">The prefix length in bits. It is 32 or 128 for a host route.</param>
public sealed record SentRoute(ObservedNode Node, BgpSessionReport Session, BgpRouteGroup Attributes, int PrefixLength);
