using Clarion.Api.Meta;
using Clarion.Api.Schema;

namespace Clarion.Api.MetalLb;

/// <summary>
/// L2Advertisement announces load balancer IPs on the local network. For each IP, one node replies to ARP and NDP
/// requests.
/// </summary>
[CustomResource("v1beta1", "L2Advertisement", "l2advertisements")]
[PrinterColumn(1, "IPAddressPools", "string", ".spec.ipAddressPools")]
[PrinterColumn(2, "IPAddressPool Selectors", "string", ".spec.ipAddressPoolSelectors")]
[PrinterColumn(3, "Interfaces", "string", ".spec.interfaces")]
[PrinterColumn(4, "Node Selectors", "string", ".spec.nodeSelectors", Priority = 10)]
public sealed record L2Advertisement : ApiObject
{
    /// <summary>
    /// The IPs to announce, and the nodes and interfaces to announce them from. An empty spec selects all of them.
    /// </summary>
    public L2AdvertisementSpec Spec { get; init => field = value ?? new(); } = new();

    /// <summary>The validation status of the advertisement.</summary>
    public ConfigurationStatus? Status { get; init; }
}

/// <summary>The IPs to announce, and the nodes and interfaces to announce them from.</summary>
public sealed record L2AdvertisementSpec
{
    /// <summary>
    /// The names of the pools whose IPs are announced. If neither this field nor ipAddressPoolSelectors is set, all
    /// pools are announced.
    /// </summary>
    [Distinct]
    public IReadOnlyList<string>? IpAddressPools { get; init; }

    /// <summary>
    /// Label selectors for pools to announce in addition to ipAddressPools. A pool is selected if it matches any
    /// selector.
    /// </summary>
    public IReadOnlyList<LabelSelector>? IpAddressPoolSelectors { get; init; }

    /// <summary>
    /// Label selectors for the nodes that are eligible to announce. A node is selected if it matches any selector.
    /// Defaults to all nodes.
    /// </summary>
    public IReadOnlyList<LabelSelector>? NodeSelectors { get; init; }

    /// <summary>The names of the interfaces to announce on. Defaults to all usable interfaces.</summary>
    public IReadOnlyList<string>? Interfaces { get; init; }

    /// <summary>
    /// Label selectors for the Services whose IPs are announced. A Service is selected if it matches any selector.
    /// Defaults to all Services.
    /// </summary>
    public IReadOnlyList<LabelSelector>? ServiceSelectors { get; init; }

    /// <summary>
    /// Weighted preferences among the eligible nodes. The node with the highest total weight is chosen.
    /// </summary>
    public IReadOnlyList<PreferredNodeSelector>? PreferredNodeSelectors { get; init; }
}

/// <summary>A weighted preference for the nodes that match a label selector.</summary>
public sealed record PreferredNodeSelector
{
    /// <summary>
    /// The weight of this preference, from 1 to 100. The weights of all preferences that match a node are added up.
    /// </summary>
    [Required]
    [Between(1, 100)]
    public int Weight { get; init; }

    /// <summary>The label selector for the preferred nodes. An empty selector matches every node.</summary>
    [Required]
    public LabelSelector Preference { get; init => field = value ?? new(); } = new();
}
