using System.Diagnostics.CodeAnalysis;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Reports;
using Clarion.Api.Vocabulary;

namespace Clarion.Inputs;

/// <summary>
/// Shrinks objects for a component's caches. It drops the fields that are never read, and shares equal values
/// among objects. For example, all ready endpoints on a node become one instance. One informer owns each compactor.
/// </summary>
public sealed class ObjectCompactor
{
    /// <summary>The number of remembered values. At this limit, all are forgotten and sharing starts again.</summary>
    private const int MaxValues = 30_000;

    private readonly HashSet<object> values = [];

    /// <summary>Whether all endpoints keep their addresses, ports and hints, which only nftables rules need.</summary>
    public bool KeepsPodAddresses { get; init; }

    /// <summary>Whether endpoints keep the reference to their pod, which only dead endpoint removal needs.</summary>
    public bool KeepsPodReferences { get; init; }

    /// <summary>Whether Services keep their selector and complete conditions, as the controller requires.</summary>
    public bool KeepsServiceDetails { get; init; }

    public Service Compact(Service service) => service with
    {
        Metadata = Compact(service.Metadata),
        Spec = service.Spec with
        {
            Type = Share(service.Spec.Type),
            IpFamilies = ShareAll(service.Spec.IpFamilies),
            IpFamilyPolicy = Share(service.Spec.IpFamilyPolicy),
            ExternalTrafficPolicy = Share(service.Spec.ExternalTrafficPolicy),
            SessionAffinity = Share(service.Spec.SessionAffinity),
            Ports = ShareAll(service.Spec.Ports),
            Selector = KeepsServiceDetails ? service.Spec.Selector : null,
        },
        Status = service.Status with
        {
            Conditions = KeepsServiceDetails
                ? service.Status.Conditions?.Select(ShareCodes).ToArray()
                : Compact(service.Status.Conditions),
        },
    };

    public EndpointSlice Compact(EndpointSlice slice)
    {
        if (slice.Metadata.Key == EndpointSlice.ApiServerSliceKey)
            return slice;
        var labels = slice.Metadata.Labels
            ?.Where(label => label.Key is EndpointSlice.ServiceNameLabel or Service.ProxyNameLabel).ToDictionary();
        var hasDrainingEndpoint = slice.Endpoints?.Any(FactsReader.IsDraining) == true;
        return new EndpointSlice
        {
            Metadata = Compact(slice.Metadata with { Labels = labels, Annotations = null, OwnerReferences = null }),
            AddressType = Share(slice.AddressType),
            Ports = KeepsPodAddresses || hasDrainingEndpoint ? ShareAll(slice.Ports) : null,
            Endpoints = slice.Endpoints?.Select(Compact).ToArray(),
        };
    }

    public Node Compact(Node node) => node with
    {
        Metadata = Compact(node.Metadata),
        Status = node.Status with { Conditions = Compact(node.Status.Conditions) },
    };

    public Pod Compact(Pod pod) => pod with
    {
        Metadata = Compact(pod.Metadata),
        Spec = pod.Spec with
        {
            Containers = ShareAll(pod.Spec.Containers?.Select(item => item with { Args = ShareAll(item.Args) })),
            Tolerations = ShareAll(pod.Spec.Tolerations),
        },
        Status = pod.Status with
        {
            Conditions = pod.Status.Conditions?.Where(condition => condition.Type == ConditionTypes.Ready).ToArray(),
        },
    };

    public ServiceL2Status Compact(ServiceL2Status status) => status with { Metadata = Compact(status.Metadata) };

    public ServiceBgpStatus Compact(ServiceBgpStatus status) => status with { Metadata = Compact(status.Metadata) };

    public SpeakerReport Compact(SpeakerReport report) => report with
    {
        Metadata = Compact(report.Metadata with { Labels = null, OwnerReferences = null }),
        Host = report.Host with { Gateways = ShareAll(report.Host.Gateways)! },
        Layer2 = report.Layer2 with
        {
            Addresses =
                [.. report.Layer2.Addresses.Select(item => item with { Interfaces = ShareAll(item.Interfaces)! })],
        },
        Membership = report.Membership with
        {
            Peers = [.. report.Membership.Peers.Select(peer => Share(peer))],
            ServedInterfaces = ShareAll(report.Membership.ServedInterfaces)!,
        },
    };

    private Condition ShareCodes(Condition condition) => condition with
    {
        Type = Share(condition.Type),
        Status = Share(condition.Status),
        Reason = Share(condition.Reason),
    };

    private Endpoint Compact(Endpoint endpoint)
    {
        var shared = Share(new Endpoint(endpoint.NodeName, Conditions: endpoint.Conditions));
        if (KeepsPodReferences && endpoint.TargetRef is { } pod)
            shared = shared with { TargetRef = pod with { Kind = Share(pod.Kind), Namespace = Share(pod.Namespace) } };
        if (KeepsPodAddresses && endpoint.Hints is { } hints)
        {
            var sharedHints = Share(new EndpointHints(ShareAll(hints.ForZones), ShareAll(hints.ForNodes)));
            shared = shared with { Hints = sharedHints };
        }

        if (!KeepsPodAddresses && !FactsReader.IsDraining(endpoint))
            return shared;

        // A list for exactly one element needs a quarter of the memory of the deserializer's list.
        return shared with { Addresses = endpoint.Addresses is [var address] ? [address] : endpoint.Addresses };
    }

    private ObjectMeta Compact(ObjectMeta metadata) => metadata with
    {
        Namespace = Share(metadata.Namespace),
        GenerateName = null,
        IngressManager = Share(metadata.IngressManager),
        Labels = metadata.Labels?.ToDictionary(entry => Share(entry.Key), entry => Share(entry.Value)),
        Annotations = metadata.Annotations?.ToDictionary(entry => Share(entry.Key), entry => Share(entry.Value)),
        OwnerReferences = ShareAll(metadata.OwnerReferences),
    };

    private IReadOnlyList<Condition>? Compact(IReadOnlyList<Condition>? conditions) => ShareAll(
        conditions?.Select(item => new Condition { Type = item.Type, Status = item.Status, Reason = item.Reason }));

    private IReadOnlyList<T>? ShareAll<T>(IEnumerable<T>? items)
        where T : class
    {
        if (items is null)
            return null;
        ValueArray<T> list = [.. items];
        return Share<IReadOnlyList<T>>(list);
    }

    [return: NotNullIfNotNull(nameof(value))]
    private T? Share<T>(T? value)
        where T : class
    {
        if (value is null)
            return null;
        if (values.TryGetValue(value, out var existing))
            return (T)existing;
        if (values.Count == MaxValues)
            values.Clear();
        values.Add(value);
        return value;
    }
}
