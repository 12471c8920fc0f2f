using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Vocabulary;
using Clarion.Flows.Planning;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Services;

namespace Clarion.Inputs.Flows;

/// <summary>Converts Services and their EndpointSlices to inputs for stable flow planning.</summary>
public static class FlowServices
{
    /// <summary>
    /// Returns whether a Service has the stable flows or spread annotation with any value other than <c>false</c>.
    /// </summary>
    public static bool IsOptedIn(Service? service) => service is not null
        && (ReadBooleanAnnotation(service, Annotations.StableFlows) != false
            || ReadBooleanAnnotation(service, Annotations.Spread) != false);

    /// <summary>Subscribes to the changes that affect the result of <see cref="Read"/>.</summary>
    public static void Watch(ChangeDetector changes, Informer<Service> services, Informer<EndpointSlice> slices)
    {
        bool IsRelevant(EndpointSlice? slice) => slice is not null && FactsReader.GetServiceName(slice) is { } name
            && services.Store.TryGet(new Api.Meta.ObjectKey(name.Namespace, name.Name), out var service)
            && IsOptedIn(service);
        changes.Watch(services, change => IsOptedIn(change.Before) || IsOptedIn(change.After));
        changes.Watch(slices, change => IsRelevant(change.Before) || IsRelevant(change.After));
    }

    /// <summary>Returns the managed Services that have opted in and have a load balancer IP, oldest first.</summary>
    public static IReadOnlyList<FlowService> Read(
        IEnumerable<Service> services, IEnumerable<EndpointSlice> slices, string loadBalancerClass)
    {
        var optedIn = services.Where(IsOptedIn).OrderBy(service => service.Metadata.CreationTimestamp)
            .ThenBy(service => $"{service.Metadata.Namespace}/{service.Metadata.Name}", StringComparer.Ordinal)
            .ToList();
        var slicesByService = (optedIn.Count == 0 ? [] : slices).ToLookup(FactsReader.GetServiceName);
        var result = new List<FlowService>();
        foreach (var service in optedIn)
        {
            var request = ServiceParser.Parse(service);
            if (CiliumAddresses.HasUnadopted(request)
                || FactsReader.Read(service, request, loadBalancerClass) is not { } facts)
                continue;
            var ports = facts.Addresses.SelectMany(
                _ => service.Spec.Ports ?? [],
                (address, port) => CreateFlowPort(address, port, slicesByService[facts.Name]));
            result.Add(new FlowService(facts.Name.Namespace, facts.Name.Name, [.. ports])
            {
                ValidationError = Validate(service, request.SharingKey is not null, olderCount: result.Count),
                HasLocalTrafficPolicy = facts.TrafficPolicy == ExternalTrafficPolicy.Local,
                HasClientIpAffinity = service.Spec.SessionAffinity == "ClientIP",
                IsSpread = ReadBooleanAnnotation(service, Annotations.Spread) == true,
                SourceRanges = ReadSourceRanges(service),
            });
        }

        return result;
    }

    /// <summary>
    /// Returns the valid entries of <c>loadBalancerSourceRanges</c>, or null if the field is empty. Like kube-proxy, it
    /// ignores <see cref="Service.SourceRangesAnnotation"/>.
    /// </summary>
    internal static List<Prefix>? ReadSourceRanges(Service service)
    {
        if (service.Spec.LoadBalancerSourceRanges is not [_, ..] cidrs)
            return null;
        var prefixes = new List<Prefix>();
        foreach (var text in cidrs)
        {
            if (Prefix.TryParse(text.Trim(), out var prefix))
                prefixes.Add(prefix);
        }

        return prefixes;
    }

    private static FlowProblem? Validate(Service service, bool allowsSharedIp, int olderCount)
    {
        if (olderCount >= FlowPlan.MaxServices)
        {
            return FlowProblem.ForService(FlowReason.ServiceUnsupported,
                $"Stable flows are limited to {FlowPlan.MaxServices} Services, and older Services take precedence",
                $"Remove the {Annotations.StableFlows} annotation from Services that do not need it.");
        }

        if (DescribeInvalidValue(service) is { } detail)
            return FlowProblem.ForService(FlowReason.InvalidAnnotation, detail);
        if (ReadBooleanAnnotation(service, Annotations.StableFlows) == false)
        {
            return FlowProblem.ForService(FlowReason.InvalidAnnotation,
                $"Annotation {Annotations.Spread} requires stable flows",
                $"Add the annotation {Annotations.StableFlows}: \"true\".");
        }

        if (allowsSharedIp && ReadBooleanAnnotation(service, Annotations.Spread) == true)
        {
            return FlowProblem.ForService(FlowReason.InvalidAnnotation,
                "A load balancer IP that can be shared with other Services cannot be spread across nodes",
                $"Remove either {Annotations.Spread} or the annotation that allows sharing: "
                + "metallb.io/allow-shared-ip, lbipam.cilium.io/sharing-key or kube-vip.io/loadbalancerIPs.");
        }

        return (service.Spec.Ports ?? []).Any(port => port.Protocol == "SCTP")
            ? FlowProblem.ForService(FlowReason.ServiceUnsupported,
                "The Service has an SCTP port, but stable flows support only TCP and UDP",
                "Move the SCTP ports to a separate Service.")
            : null;
    }

    /// <summary>Names the first annotation that is neither true nor false, or returns null.</summary>
    private static string? DescribeInvalidValue(Service service)
    {
        // An annotation value can be longer than a condition's message allows.
        const int MaxQuotedLength = 63;
        foreach (var name in (string[])[Annotations.StableFlows, Annotations.Spread])
        {
            if (ReadBooleanAnnotation(service, name) is not null)
                continue;
            var value = service.Metadata.Annotations![name];
            return $"Invalid value \"{value[..Math.Min(value.Length, MaxQuotedLength)]}\" in annotation {name}.";
        }

        return null;
    }

    private static FlowPort CreateFlowPort(IpAddress address, ServicePort port, IEnumerable<EndpointSlice> slices)
    {
        var protocol = port.Protocol == "UDP" ? IpProtocol.Udp : IpProtocol.Tcp;
        var endpoints = slices
            .Where(slice => slice.AddressType == $"{address.Family}")
            .SelectMany(slice => GetEndpoints(slice, port));
        return new FlowPort(address, protocol, (ushort)port.Port, [.. endpoints]);
    }

    private static IEnumerable<FlowEndpoint> GetEndpoints(EndpointSlice slice, ServicePort port)
    {
        // In the controller, most slices have no ports or addresses, because it needs only the nodes of the endpoints.
        // The target port is then 0.
        var targetPort = slice.Ports?.FirstOrDefault(slicePort => (slicePort.Name ?? "") == (port.Name ?? ""))?.Port
            ?? 0;
        if (targetPort == 0 && slice.Ports is not null)
            return [];
        return (slice.Endpoints ?? [])
            .Where(endpoint => endpoint.NodeName is not null)
            .Select(endpoint => new FlowEndpoint(
                new NodeName(endpoint.NodeName!),
                targetPort > 0 && endpoint.Addresses is [var first, ..] && IpAddress.TryParse(first, out var address)
                    ? address
                    : null,
                (ushort)targetPort,
                endpoint.Conditions?.Ready != false));
    }

    /// <summary>Reads a Boolean annotation. Returns false if it is absent and null if its value is invalid.</summary>
    private static bool? ReadBooleanAnnotation(Service service, string annotation) =>
        service.Metadata.Annotations?.GetValueOrDefault(annotation) switch
        {
            "true" => true,
            "false" or null => false,
            _ => null,
        };
}
