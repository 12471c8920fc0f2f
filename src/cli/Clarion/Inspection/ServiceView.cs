using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Health;
using Clarion.Inputs;
using Clarion.Ipam.Reasons;
using Clarion.Model.Services;
using Clarion.Placement.Reasons;

namespace Clarion.Inspection;

/// <summary>A Service that Clarion manages, with its request, its status and its verdict.</summary>
/// <param name="Health">The verdict, which is derived from the speakers' reports.</param>
internal sealed record ServiceView(Service Object, ServiceRequest Request, ServiceHealth Health, ClusterView Cluster)
{
    public ServiceName Name => Request.Name;

    /// <summary>Why the controller has not satisfied the request, or null if it has recorded no failure.</summary>
    public Diagnostic? AllocationFailure => FindAllocationFailure(Object);

    /// <summary>The node that reports replying for the Service's IPs, or null if there is not exactly one.</summary>
    public NodeName? Owner => Layer2Owners is [var node] ? new NodeName(node) : null;

    /// <summary>The ServiceL2Status objects that speakers have written for the Service.</summary>
    public IReadOnlyList<ServiceL2Status> Statuses { get; init; } = [];

    /// <summary>The Service's EndpointSlices, or null if they could not be read.</summary>
    public IEnumerable<EndpointSlice>? Slices { get; init; }

    /// <summary>The endpoint counts, or null if the EndpointSlices could not be read.</summary>
    public EndpointCounts? Endpoints => Slices is null ? null : EndpointCounts.FromSlices(Slices);

    public bool HasAddress => !Request.AssignedAddresses.IsEmpty;

    /// <summary>Whether the application was stopped on purpose. Its IPs are down, but that is not a problem.</summary>
    public bool IsScaledToZero => Cluster.ServicePods.IsScaledToZero(Object.Metadata.Key);

    /// <summary>Whether any node reports announcing one of the Service's IPs.</summary>
    public bool IsAnnounced => Health.Addresses.Any(address => address.IsAnnounced);

    /// <summary>The nodes that report having sent a BGP route for one of the Service's IPs, sorted.</summary>
    public IReadOnlyList<string> BgpNodes => GetNodeNames(address => address.BgpNodes);

    /// <summary>The nodes that report replying to ARP or NDP requests for one of the Service's IPs, sorted.</summary>
    public IReadOnlyList<string> Layer2Owners => GetNodeNames(address => address.Layer2Nodes);

    /// <summary>The nodes that report announcing the Service with either protocol, sorted.</summary>
    public IReadOnlyList<string> Announcers => GetNodeNames(address => address.Layer2Nodes.Concat(address.BgpNodes));

    /// <summary>The AddressAllocated condition, or null until the controller has processed the Service.</summary>
    public Condition? Allocation => FindAllocation(Object);

    /// <summary>The time at which the AddressAllocated condition became true, or null if it is not true.</summary>
    public DateTimeOffset? AllocatedSince =>
        Allocation is { Status: ConditionTypes.True } condition ? condition.LastTransitionTime : null;

    /// <inheritdoc cref="AllocationFailure"/>
    public static Diagnostic? FindAllocationFailure(Service service)
    {
        if (FindAllocation(service) is not { Status: not ConditionTypes.True } condition)
            return null;

        // A newer controller may record a reason that this version does not know.
        var reason = AllocationReasons.Catalog.All.FirstOrDefault(entry => entry.Code == condition.Reason)
            ?? PlacementReasons.Catalog[PlacementReason.NoAddress];
        var hasAddress = service.Status.LoadBalancer.Ingress is { Count: > 0 };
        return Diagnostic.FromReportedText(reason, condition.Message) with
        {
            Subject = service.Metadata.Key.ToObjectId("Service"),
            Effect = hasAddress ? DiagnosticEffect.Rejected : DiagnosticEffect.Down,

            // The message names the IPs that the Service keeps, so it cannot be merged with others.
            Cause = hasAddress ? $"{reason.Sentence} {reason.Remedy}" : null,
        };
    }

    private static Condition? FindAllocation(Service service) =>
        service.Status.Conditions?.FirstOrDefault(condition => condition.Type == ConditionTypes.AddressAllocated);

    private string[] GetNodeNames(Func<AddressHealth, IEnumerable<NodeName>> select) =>
        [.. Health.Addresses.SelectMany(select).Distinct().Order().Select(node => node.Value)];
}

/// <summary>The endpoint counts of a Service.</summary>
/// <param name="Usable">The number of endpoints that can receive traffic.</param>
/// <param name="ByNode">The number of usable endpoints on each node, sorted by node name.</param>
internal sealed record EndpointCounts(int Usable, int Total, IReadOnlyList<KeyValuePair<string, int>> ByNode)
{
    /// <summary>
    /// Counts the endpoints of one IP family only, because a dual-stack pod appears in the slices of both families.
    /// </summary>
    public static EndpointCounts FromSlices(IEnumerable<EndpointSlice> slices)
    {
        var familyEndpoints = slices.GroupBy(slice => slice.AddressType, slice => slice.Endpoints ?? [])
            .Select(family => family.SelectMany(endpoints => endpoints).ToList())
            .MaxBy(family => family.Count) ?? [];
        var byNode = new SortedDictionary<string, int>(StringComparer.Ordinal);
        var usableCount = 0;
        foreach (var endpoint in familyEndpoints.Where(FactsReader.IsUsable))
        {
            usableCount++;
            if (endpoint.NodeName is { } node)
                byNode[node] = byNode.GetValueOrDefault(node) + 1;
        }

        return new EndpointCounts(usableCount, familyEndpoints.Count, [.. byNode]);
    }

    /// <summary>Formats the counts, for example as <c>2 of 3</c>.</summary>
    public override string ToString() => $"{Usable} of {Total}";
}
