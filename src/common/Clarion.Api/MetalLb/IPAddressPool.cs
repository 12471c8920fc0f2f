using System.Text.Json.Serialization;
using Clarion.Api.Meta;
using Clarion.Api.Schema;

namespace Clarion.Api.MetalLb;

/// <summary>IPAddressPool defines IP addresses that can be assigned to Services of type LoadBalancer.</summary>
[CustomResource("v1beta1", "IPAddressPool", "ipaddresspools")]
[PrinterColumn(1, "Auto Assign", "boolean", ".spec.autoAssign")]
[PrinterColumn(2, "Avoid Buggy IPs", "boolean", ".spec.avoidBuggyIPs")]
[PrinterColumn(3, "Addresses", "string", ".spec.addresses")]
public sealed record IPAddressPool : ApiObject
{
    /// <summary>The addresses in the pool and the Services that can use them.</summary>
    [Required]
    public IPAddressPoolSpec Spec { get; init => field = value ?? new(); } = new();

    /// <summary>The usage of the pool, as reported by the controller.</summary>
    public IPAddressPoolStatus? Status { get; init; }
}

/// <summary>The addresses in a pool and the Services that can use them.</summary>
public sealed record IPAddressPoolSpec
{
    /// <summary>
    /// The addresses in the pool, as CIDRs (192.0.2.0/24, 2001:db8::/64) or ranges (192.0.2.10-192.0.2.20). A pool can
    /// mix IPv4 and IPv6. Entries must not overlap each other or another pool.
    /// </summary>
    [Required]
    [Items(1, MaxAddresses, MaxItemLength = MaxAddressLength)]
    [Rule(1, "self.contains('-') || isCIDR(self)",
        "must be a prefix such as 192.0.2.0/24 or a range such as 192.0.2.10-192.0.2.20")]
    [Rule(2, "!self.contains('-') || " + HasTwoAddresses,
        "both ends of a range must be addresses, as in 192.0.2.10-192.0.2.20")]
    [Rule(3, "!self.matches('^[^:]*-.*:') && !self.matches(':.*-[^:]*$')",
        "both ends of a range must be IPv4, or both IPv6")]
    [Rule(4, "!self.contains('-') || self.contains(':') || !" + HasTwoAddresses + " || ["
        + RangeStart + ".split('.'), " + RangeEnd
        + ".split('.')].map(part, int(part[0]) * 16777216 + int(part[1]) * 65536"
        + " + int(part[2]) * 256 + int(part[3])).isSorted()",
        "the first address of a range must not be after its last")]
    public IReadOnlyList<string>? Addresses { get; init; }

    /// <summary>
    /// Whether addresses from this pool are assigned automatically to Services that request neither a pool nor a
    /// specific address. Defaults to true.
    /// </summary>
    [Default(true)]
    public bool? AutoAssign { get; init; }

    /// <summary>
    /// Prevents the assignment of IPv4 addresses that end in .0 or .255, because some old network equipment drops their
    /// traffic.
    /// </summary>
    [Default(false)]
    [JsonPropertyName("avoidBuggyIPs")]
    public bool? AvoidBuggyIPs { get; init; }

    /// <summary>Restricts the pool to specific namespaces and Services, and sets its priority.</summary>
    public ServiceAllocation? ServiceAllocation { get; init; }

    // These limits are explained in docs/decisions/0101-crds-and-manifests.md.
    private const int MaxAddresses = 10_000;
    private const int MaxAddressLength = 100;

    private const string RangeStart = "self.split('-')[0].trim()";
    private const string RangeEnd = "self.split('-')[1].trim()";
    private const string HasTwoAddresses =
        "(self.split('-').size() == 2 && isIP(" + RangeStart + ") && isIP(" + RangeEnd + "))";
}

/// <summary>Restricts a pool to specific namespaces and Services.</summary>
public sealed record ServiceAllocation
{
    /// <summary>
    /// The priority of the pool. If a Service can use several pools, the pool with the lowest number is tried first.
    /// Pools with priority 0 or no priority are tried last.
    /// </summary>
    public int? Priority { get; init; }

    /// <summary>
    /// The names of the namespaces whose Services can use the pool, in addition to those selected by
    /// namespaceSelectors.
    /// </summary>
    [Distinct]
    public IReadOnlyList<string>? Namespaces { get; init; }

    /// <summary>
    /// Label selectors for the namespaces whose Services can use the pool. A namespace is selected if it matches any
    /// selector.
    /// </summary>
    public IReadOnlyList<LabelSelector>? NamespaceSelectors { get; init; }

    /// <summary>
    /// Label selectors for the Services that can use the pool. A Service is selected if it matches any selector. If
    /// namespaces are also restricted, the Service must meet both restrictions.
    /// </summary>
    public IReadOnlyList<LabelSelector>? ServiceSelectors { get; init; }
}

/// <summary>The usage of a pool.</summary>
public sealed record IPAddressPoolStatus
{
    /// <summary>The number of IPv4 addresses assigned to Services. A shared address counts once.</summary>
    [JsonPropertyName("assignedIPv4")]
    public long AssignedIPv4 { get; init; }

    /// <summary>The number of IPv6 addresses assigned to Services. A shared address counts once.</summary>
    [JsonPropertyName("assignedIPv6")]
    public long AssignedIPv6 { get; init; }

    /// <summary>The number of available IPv4 addresses.</summary>
    [JsonPropertyName("availableIPv4")]
    public long AvailableIPv4 { get; init; }

    /// <summary>The number of available IPv6 addresses, capped at 9223372036854775807.</summary>
    [JsonPropertyName("availableIPv6")]
    public long AvailableIPv6 { get; init; }

    /// <summary>The number of Services that are waiting for a free address in the pool.</summary>
    public int PendingServices { get; init; }

    /// <summary>
    /// The conditions of the pool. Valid reports whether the pool passed validation. Exhausted reports whether all of
    /// its addresses are in use.
    /// </summary>
    [KeyedBy("type")]
    public IReadOnlyList<Condition>? Conditions { get; init; }
}
