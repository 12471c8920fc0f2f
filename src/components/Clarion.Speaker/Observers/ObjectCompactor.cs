using System.Diagnostics.CodeAnalysis;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;

namespace Clarion.Speaker.Observers;

/// <summary>
/// Shrinks objects for a speaker's caches. It drops the fields that a speaker never reads, and shares equal values
/// among objects. For example, all ready endpoints on a node become one instance. One informer owns each compactor.
/// </summary>
internal sealed class ObjectCompactor
{
    /// <summary>The number of remembered values. At this limit, all are forgotten and sharing starts again.</summary>
    private const int MaxValues = 30_000;

    private readonly HashSet<object> values = [];

    /// <summary>Whether EndpointSlices keep their addresses and ports, which only stable flows need.</summary>
    public bool KeepsPodAddresses { get; init; }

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
            Selector = null,
        },
        Status = service.Status with { Conditions = Compact(service.Status.Conditions) },
    };

    public EndpointSlice Compact(EndpointSlice slice)
    {
        if (slice.Metadata.Key == EndpointSlice.ApiServerSliceKey)
            return slice;
        var labels = slice.Metadata.Labels?.Where(label => label.Key == EndpointSlice.ServiceNameLabel).ToDictionary();
        return new EndpointSlice
        {
            Metadata = Compact(slice.Metadata with { Labels = labels, Annotations = null, OwnerReferences = null }),
            AddressType = Share(slice.AddressType),
            Ports = KeepsPodAddresses ? ShareAll(slice.Ports) : null,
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

    private Endpoint Compact(Endpoint endpoint)
    {
        var shared = Share(new Endpoint(endpoint.NodeName, Conditions: endpoint.Conditions));
        return KeepsPodAddresses ? shared with { Addresses = endpoint.Addresses } : shared;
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
