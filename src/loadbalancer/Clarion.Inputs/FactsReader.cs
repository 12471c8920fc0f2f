using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Primitives.Selectors;

namespace Clarion.Inputs;

/// <summary>Converts Kubernetes objects to the facts that placement uses.</summary>
public static class FactsReader
{
    /// <summary>
    /// The kubelet sets a new pod's Ready condition to False shortly after the pod starts. Only a transition after this
    /// window shows that the pod has been ready. The pod's start time and the transition time both have one-second
    /// resolution.
    /// </summary>
    private static readonly TimeSpan InitialConditionWindow = TimeSpan.FromSeconds(2);

    /// <summary>Returns the facts about a Service, or null if Clarion has nothing to announce for it.</summary>
    /// <param name="request">The parsed Service.</param>
    /// <param name="loadBalancerClass">
    /// The class of the Services to manage. Empty selects Services without a class.
    /// </param>
    public static ServiceFacts? Read(Service service, ServiceRequest request, string loadBalancerClass)
    {
        if (!ServiceParser.IsManaged(service, loadBalancerClass)
            || !request.IsLoadBalancer || request.AssignedAddresses.IsEmpty)
            return null;
        return new ServiceFacts(request.Name, request.AssignedAddresses)
        {
            TrafficPolicy = service.Spec.ExternalTrafficPolicy == nameof(ExternalTrafficPolicy.Local)
                ? ExternalTrafficPolicy.Local : ExternalTrafficPolicy.Cluster,
            NewAddresses = NewAddresses.Read(service, request.AssignedAddresses),
            Labels = request.Labels,
            RecordedPool = request.RecordedPool,
            AllowsSharedIp = request is { SharingKey: not null, SharingScope: SharingScope.MetalLb },
            Weight = request.Weight,
        };
    }

    /// <summary>Returns the facts about an EndpointSlice, or null if it belongs to no Service.</summary>
    public static EndpointFacts? Read(EndpointSlice slice)
    {
        if (GetServiceName(slice) is not { } service)
            return null;
        var hasUsableEndpoint = false;
        var readyCounts = new SortedDictionary<NodeName, int>();
        foreach (var endpoint in (slice.Endpoints ?? []).Where(IsUsable))
        {
            hasUsableEndpoint = true;
            if (endpoint.NodeName is not { } name)
                continue;
            var node = new NodeName(name);
            readyCounts[node] =
                readyCounts.GetValueOrDefault(node) + (endpoint.Conditions?.Ready == false ? 0 : 1);
        }

        return new EndpointFacts(service, slice.Metadata.Name, hasUsableEndpoint, [.. readyCounts.Keys])
        {
            ReadyCounts = [.. readyCounts.Values],
            TerminatingListeners =
            [
                .. from endpoint in slice.Endpoints ?? []
                   where IsDraining(endpoint) && endpoint.NodeName is not null
                   from address in IpAddress.ParseDistinct(endpoint.Addresses?.Take(1) ?? [])
                   from port in slice.Ports ?? []
                   where port is { Protocol: null or "TCP", Port: > 0 and <= ushort.MaxValue }
                   select new EndpointListener(new NodeName(endpoint.NodeName!), address, port.Port!.Value),
            ],
        };
    }

    public static ServiceName? GetServiceName(EndpointSlice slice) =>
        slice.Metadata.Labels?.GetValueOrDefault(EndpointSlice.ServiceNameLabel) is { Length: > 0 } name
            ? new ServiceName(slice.Metadata.Namespace ?? "", name) : null;

    public static ServiceName? GetServiceName(IServiceStatus status) =>
        status.Metadata.Labels is { } labels
        && labels.TryGetValue(Labels.AnnouncedServiceNamespace, out var ns)
        && labels.TryGetValue(Labels.AnnouncedServiceName, out var name)
            ? new ServiceName(ns, name) : null;

    /// <summary>Returns the node that announces each address, according to the ServiceL2Status objects.</summary>
    /// <param name="inputs">The placement inputs. Only the Service updates are used.</param>
    /// <param name="statuses">The status objects that the speakers wrote.</param>
    public static PlacementInput.AnnouncersUpdated ReadAnnouncers(
        IEnumerable<PlacementInput> inputs, IEnumerable<ServiceL2Status> statuses)
    {
        var nodes = new Dictionary<ServiceName, NodeName>();
        foreach (var status in statuses)
        {
            if (status.Status?.Node is { } node && GetServiceName(status) is { } name)
                nodes.TryAdd(name, new NodeName(node));
        }

        var announcers = new Dictionary<IpAddress, NodeName>();
        foreach (var service in inputs.OfType<PlacementInput.ServiceUpdated>().Select(input => input.Service))
        {
            if (!nodes.TryGetValue(service.Name, out var node))
                continue;
            foreach (var address in service.Addresses)
                announcers[address] = node;
        }

        return new PlacementInput.AnnouncersUpdated(announcers.ToSnapshotDictionary());
    }

    /// <param name="options">The options that the speakers run with.</param>
    public static NodeFacts Read(Node node, EligibilityOptions options)
    {
        var labels = LabelSet.From(node.Metadata.Labels);
        return new NodeFacts(new NodeName(node.Metadata.Name))
        {
            Labels = labels,
            Annotations = LabelSet.From(Annotations.GetClarionAnnotations(node.Metadata)),
            IsReady = IsTrue(node.Status.Conditions, ConditionTypes.Ready),
            IsNetworkUnavailable = IsTrue(node.Status.Conditions, ConditionTypes.NetworkUnavailable),
            IsExcluded = !options.IgnoresExcludeLabel && labels.ContainsKey(Labels.ExcludeFromLoadBalancers),
            IsOutOfService = (node.Spec.Taints ?? []).Any(taint => taint.Key == Taint.OutOfService),
            IsCordoned = options.DrainsOnCordon && node.Spec.Unschedulable,
        };
    }

    /// <summary>Returns the facts about a speaker pod, or null if the pod has not been scheduled.</summary>
    public static SpeakerPodFacts? Read(Pod pod, DateTimeOffset now)
    {
        if (pod.Spec.NodeName is not { Length: > 0 } node)
            return null;
        var readyCondition = FindCondition(pod.Status.Conditions, ConditionTypes.Ready);
        return new SpeakerPodFacts(pod.Metadata.Name, new NodeName(node), readyCondition?.Status == ConditionTypes.True)
        {
            WasReady = (pod.Status.ContainerStatuses ?? []).Any(container => container.RestartCount > 0)
                || readyCondition?.LastTransitionTime > pod.Status.StartTime + InitialConditionWindow,
            TimeSinceTransition = now - readyCondition?.LastTransitionTime ?? TimeSpan.MaxValue,
        };
    }

    /// <summary>
    /// Returns whether an endpoint may receive traffic: it is ready, or it is terminating but still serving.
    /// </summary>
    public static bool IsUsable(Endpoint endpoint) =>
        endpoint.Conditions?.Ready != false || endpoint.Conditions?.Serving == true;

    /// <summary>Returns whether an endpoint is terminating but still serving.</summary>
    internal static bool IsDraining(Endpoint endpoint) => endpoint.Conditions is { Ready: false, Serving: true };

    private static bool IsTrue(IReadOnlyList<Condition>? conditions, string type) =>
        FindCondition(conditions, type)?.Status == ConditionTypes.True;

    private static Condition? FindCondition(IReadOnlyList<Condition>? conditions, string type) =>
        conditions?.FirstOrDefault(condition => condition.Type == type);
}
