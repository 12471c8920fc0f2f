using Clarion.Health.Facts;
using Clarion.Health.Flows;
using Clarion.Model.Services;
using Clarion.Placement.Reasons;

namespace Clarion.Health;

/// <summary>The result of <see cref="HealthEvaluator.Evaluate"/>.</summary>
/// <param name="Addresses">The verdict for each assigned load balancer IP.</param>
/// <param name="Services">The verdict for each managed LoadBalancer Service, including those without an IP.</param>
/// <param name="Nodes">What is known about each node.</param>
/// <param name="ClusterFindings">The findings about nodes, peers and the configuration, root cause first.</param>
/// <param name="Unchecked">One sentence for each check that could not be made.</param>
public sealed record ClusterHealth(
    IReadOnlyDictionary<IpAddress, AddressHealth> Addresses,
    IReadOnlyDictionary<ServiceName, ServiceHealth> Services,
    IReadOnlyDictionary<NodeName, ObservedNode> Nodes,
    ImmutableArray<HealthFinding> ClusterFindings,
    ImmutableArray<string> Unchecked)
{
    /// <summary>Returns every finding of the cluster, the Services and the IPs once, root cause first.</summary>
    public ImmutableArray<HealthFinding> GetAllFindings() => HealthEvaluator.Sort(
        ClusterFindings.Concat(Services.Values.OrderBy(service => service.Name).SelectMany(service => service.Findings))
            .Distinct());
}

/// <summary>The verdict for one load balancer IP.</summary>
/// <param name="Findings">The findings, root cause first. The first one explains any state but Announced.</param>
/// <param name="Services">The Services that use the IP, sorted.</param>
/// <param name="Layer2Nodes">The nodes that report replying to ARP or NDP requests for the IP, sorted.</param>
/// <param name="BgpNodes">The nodes that report having sent a route for the IP to a peer, sorted.</param>
public sealed record AddressHealth(
    IpAddress Address,
    HealthState State,
    ImmutableArray<HealthFinding> Findings,
    ImmutableArray<ServiceName> Services,
    ImmutableArray<NodeName> Layer2Nodes,
    ImmutableArray<NodeName> BgpNodes)
{
    /// <summary>Whether any node reports announcing the IP with either protocol.</summary>
    public bool IsAnnounced => !Layer2Nodes.IsEmpty || !BgpNodes.IsEmpty;

    /// <summary>Whether a node has taken the IP into service, and no host outside the cluster blocks it.</summary>
    public bool IsInService { get; init; }

    /// <summary>
    /// Returns the finding to alert on, or null if the IP is Announced. Alerts ignore a Service without endpoints, so
    /// on a shared IP that finding must not hide a problem of the other Services.
    /// </summary>
    public HealthFinding? FindAlertCause()
    {
        if (State == HealthState.Announced)
            return null;
        var withoutEndpoints = Findings.Where(finding => finding.Code == nameof(PlacementReason.NoEndpoints))
            .Select(finding => finding.Service).ToHashSet();
        if (withoutEndpoints.Count == Services.Length)
            return Findings[0];
        var cause = Findings.FirstOrDefault(
            finding => finding.Effect >= DiagnosticEffect.Unknown && !withoutEndpoints.Contains(finding.Service));
        return cause ?? Findings[0];
    }
}

/// <summary>The verdicts of a Service's IPs, without the findings about other Services that share them.</summary>
/// <param name="State">Down if every IP is down for this Service or there is no IP. Otherwise, the worst state.</param>
/// <param name="Findings">The findings, root cause first.</param>
/// <param name="Addresses">The verdicts of the IPs, in the order of the Service's status.</param>
public sealed record ServiceHealth(
    ServiceName Name,
    HealthState State,
    ImmutableArray<HealthFinding> Findings,
    ImmutableArray<AddressHealth> Addresses)
{
    /// <summary>The state of stable flows, or null if the Service does not request them or has no IP.</summary>
    public FlowHealth? Flows { get; init; }
}

/// <summary>The health of an IP or a Service, from the best to the worst. The names are metric label values.</summary>
public enum HealthState
{
    /// <summary>A node announces the IP, and no rule has found a problem.</summary>
    Announced,

    /// <summary>A node announces the IP in a layout that may be a mistake and is not acknowledged.</summary>
    Unverified,

    /// <summary>No problem is known, but a fact is missing that is needed to decide whether the IP works.</summary>
    Unknown,

    /// <summary>Some traffic may fail, or a configured protection is not in effect.</summary>
    Degraded,

    /// <summary>No traffic can reach an endpoint.</summary>
    Down,
}
