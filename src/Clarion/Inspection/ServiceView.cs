using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Inputs;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;
using Clarion.Model.Services;
using Clarion.Placement.Layer2;

namespace Clarion.Inspection;

/// <summary>One Service of ours: what it asks for, what it has, and what the roles say about it.</summary>
internal sealed record ServiceView(Service Object, ServiceRequest Request)
{
    public ServiceName Name => Request.Name;

    /// <summary>What the controller would say now; null where that cannot be worked out.</summary>
    public AllocationOutcome? Outcome { get; init; }

    /// <summary>What the speakers would say now; null without an address, or where it cannot be worked out.</summary>
    public ServicePlacement? Placement { get; init; }

    /// <summary>What speakers have said that they announce.</summary>
    public IReadOnlyList<ServiceL2Status> Statuses { get; init; } = [];

    /// <summary>Null where they could not be read.</summary>
    public IEnumerable<EndpointSlice>? Slices { get; init; }

    /// <summary>Where its traffic could go; null where that could not be read.</summary>
    public EndpointTally? Endpoints => Slices is null ? null : EndpointTally.Of(Slices);

    public bool HasAddress => !Request.HeldAddresses.IsEmpty;

    /// <summary>The nodes that should announce it by BGP, sorted.</summary>
    public IReadOnlyList<string> Routers { get; init; } = [];

    /// <summary>The nodes that announce it, by whatever protocol, sorted.</summary>
    public IReadOnlyList<string> Announcers => Routers.Count == 0 ? Owners
        : [.. Owners.Union(Routers).Order(StringComparer.Ordinal)];

    /// <summary>
    /// The nodes that say that they answer for it, sorted: of thousands of Services nearly always one.
    /// </summary>
    public IReadOnlyList<string> Owners => Statuses is [{ Status.Node: { } only }] ? [only] :
        [.. Statuses.Select(status => status.Status?.Node).OfType<string>().Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Since when it has all that it asks for, as the controller wrote it; null where it did not.</summary>
    public DateTimeOffset? AllocatedSince => Object.Status.Conditions?.FirstOrDefault(
        condition => condition is { Type: ConditionTypes.AddressAllocated, Status: ConditionTypes.True })
        ?.LastTransitionTime;

    /// <summary>Whether its status shows what the controller would write.</summary>
    public bool IsWritten => Outcome is not { Addresses: var given } || Request.HeldAddresses switch
    {
        [] => given.Count == 0,
        [var only] => given.Count == 1 && given.First == only,
        [var first, var second] => given.Count == 2 && (given.First, given.Second) == (first, second),
        _ => false,
    };

    /// <summary>Whether it asks for something that it cannot have.</summary>
    public bool IsWaiting => Outcome is { } outcome && outcome.Reason != AllocationReason.Allocated;
}

/// <summary>Where the traffic of a Service could go.</summary>
/// <param name="Usable">Endpoints that take traffic.</param>
/// <param name="ByNode">How many of those that take traffic each node has, by name.</param>
internal sealed record EndpointTally(int Usable, int Total, IReadOnlyList<KeyValuePair<string, int>> ByNode)
{
    /// <summary>Counts pods, each of which is in the slices of every family that the Service has.</summary>
    public static EndpointTally Of(IEnumerable<EndpointSlice> slices)
    {
        var all = slices.GroupBy(slice => slice.AddressType, slice => slice.Endpoints ?? [])
            .Select(family => family.SelectMany(endpoints => endpoints).ToList())
            .MaxBy(family => family.Count) ?? [];
        var byNode = new SortedDictionary<string, int>(StringComparer.Ordinal);
        var usable = 0;
        foreach (var endpoint in all.Where(FactsReader.IsUsable))
        {
            usable++;
            if (endpoint.NodeName is { } node)
                byNode[node] = byNode.GetValueOrDefault(node) + 1;
        }

        return new(usable, all.Count, [.. byNode]);
    }

    /// <summary>For example <c>2 of 3</c>.</summary>
    public override string ToString() => $"{Usable} of {Total}";
}
