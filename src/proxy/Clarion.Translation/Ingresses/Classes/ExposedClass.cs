using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Distribution;
using Clarion.Translation.Backends;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Classes;

/// <summary>The ports and addresses of an IngressClass. They do not affect how its Ingresses are translated.</summary>
internal sealed class ExposedClass
{
    private readonly IngressClassService service;
    private readonly List<Diagnostic> errors;
    private readonly List<RelayedPort> relayedPorts;

    public ExposedClass(IngressClassState state, TrackedObjects objects, BackendResolver resolver)
    {
        service = state.Service;
        var ranges = new PortSourceRanges(state);
        relayedPorts = [.. service.FurtherPorts.Select(port => new RelayedPort(port, state, ranges, resolver))];
        errors = [.. state.Errors, .. FindUnlistedPorts(), .. ranges.Warnings];
        errors.AddRange(relayedPorts.Select(port => port.Error).OfType<Diagnostic>());
        var proxyPorts = new SortedDictionary<int, int>();
        foreach (var port in service.PortRequest.Ports.Distinct())
        {
            if (objects.FindProxyPort(service.PortOwner, port) is { } proxyPort)
                proxyPorts.Add(port, proxyPort);
            else
                errors.Add(RoutingReason.NoResources.ToDiagnostic($"No proxy port is available for port {port}."));
        }

        errors.AddRange(service.Existing
            .SelectMany(existing => existing.FindProblems(objects.GetEndpointSlices(existing.Key)))
            .Select(problem => problem.AtAnnotation(IngressClassAnnotations.ExistingServices)));
        var own = FindOwnService(objects);
        var allowedSources = FindAllowedSources();
        errors.AddRange(ClassSourceRanges.FindIgnored(service, isEnforcedByProxies: allowedSources is not null));
        var inUse = service.Existing.Where(existing => existing.IsServed).Select(existing => existing.Service);
        IReadOnlyList<string> serviceAddresses =
            [.. inUse.Prepend(own).SelectMany(ExternalNames.GetGatewayAddresses)];
        var addresses = GetPublishedAddresses(service.IsCutOver ? service.Existing[0].Service : own);
        var problems = RoutingDiagnostics.ForObject(Kinds.IngressClass.Kind, service.Class.Metadata.Key, errors);
        Result = new IngressClassResult(service, addresses, proxyPorts, problems);
        var hidesClientIP = inUse.Prepend(own ?? service.BuildService())
            .Any(entry => entry?.Spec.ExternalTrafficPolicy == "Cluster");
        var relays = relayedPorts.Where(port => proxyPorts.ContainsKey(port.Number))
            .Select(port => port.ToSnapshot(proxyPorts[port.Number]));
        var ports = IngressClassService.WebPorts.Where(port => proxyPorts.ContainsKey(port.Number))
            .Select(port => state.CreatePort(port.Number, proxyPorts[port.Number])).Concat(relays)
            .Select(port => port with { Addresses = serviceAddresses, HidesClientIP = hidesClientIP })
            .Select(port => port with { AllowedSources = allowedSources })
            .Select(port => resolver.ControlPlane.AddTrust(port, objects.Tenancy));
        Part = new SnapshotPart(new PartKey(PartKind.Gateway, state.Gateway), [.. ports]);
    }

    public IngressClassResult Result { get; }

    public SnapshotPart Part { get; }

    /// <summary>The backends of the TCP and UDP ports.</summary>
    public IEnumerable<Backend> Backends => relayedPorts.Select(port => port.Backend).OfType<Backend>();

    /// <summary>The policies of those ports.</summary>
    public IEnumerable<PolicyPart> PolicyParts =>
        relayedPorts.SelectMany(port => port.Policies).DistinctBy(policy => policy.Name);

    private string Name => service.Class.Metadata.Name;

    /// <summary>Returns the IPs that ingress-nginx publishes for a Service, so that both write the same.</summary>
    private static List<string> GetPublishedAddresses(Service? service) => service?.Spec switch
    {
        { Type: "NodePort", ExternalIPs: { Count: > 0 } externalIPs } => [.. externalIPs],
        { Type: "ClusterIP" or "NodePort", ClusterIP: { } clusterIP } => [clusterIP],
        _ =>
        [
            .. (service?.Status.LoadBalancer.Ingress ?? []).Select(entry => entry.Ip).OfType<string>()
                .Union(service?.Spec.ExternalIPs ?? []),
        ],
    };

    /// <summary>Clarion never changes an existing Service, so only the operator can add a port to it.</summary>
    private IEnumerable<Diagnostic> FindUnlistedPorts() =>
        from port in service.FurtherPorts
        where service.Existing is [{ Service: not null }, ..] && !service.Existing.Any(entry => entry.Lists(port))
        select RoutingReason.SettingIgnored.ToDiagnostic(
            $"Port {port.Name} is not published, because Service {service.Existing[0].Key} does not have it.",
            "Add the port to that Service.").AtAnnotation(IngressClassAnnotations.Ports);

    /// <summary>Returns the source ranges that the proxies enforce, because an existing Service does not.</summary>
    private IReadOnlyList<Prefix>? FindAllowedSources()
    {
        var open = service.Existing
            .Where(entry => entry is { IsServed: true, Service.Spec.LoadBalancerSourceRanges: null or [] }).ToList();
        if (service.SourceRanges is null || open.Count == 0)
            return null;
        if (open.Find(entry => entry.Service!.Spec.ExternalTrafficPolicy == "Cluster") is not { } hiding)
            return service.SourceRanges;
        errors.Add(ClassSourceRanges.DescribeHiddenClients(hiding));
        return [];
    }

    private Service? FindOwnService(TrackedObjects objects)
    {
        var existing = objects.FindService(service.Key);
        var keys = service.Existing.Where(entry => entry.IsServed).Select(entry => entry.Key).Append(service.Key);
        errors.AddRange(keys.Select(objects.FindServiceWriteError).OfType<string>()
            .Select(apiError => RoutingReason.WriteRejected.ToDiagnostic(apiError)));
        if (existing is null)
            return null;
        if (GatewayService.IsOwnedBy(service.StandIn, existing.Metadata))
        {
            if (!service.NamesExistingServices)
                CheckLoadBalancerClass(existing, objects.DefaultLoadBalancerClass);
            return existing;
        }

        errors.Add(RoutingReason.AddressNotAssigned.ToDiagnostic(
            $"IngressClass {Name} cannot get an address because another Service {service.Key} already exists.",
            "Delete that Service."));
        return null;
    }

    /// <summary>As for Gateways, any class is accepted if none is requested, because a webhook can set one.</summary>
    private void CheckLoadBalancerClass(Service existing, string? requested)
    {
        if (requested is null || existing.Spec.Type != "LoadBalancer" || existing.Spec.LoadBalancerClass == requested)
            return;
        errors.Add(RoutingReason.SettingIgnored.ToDiagnostic(
            $"The default loadBalancerClass {UserText.Quote(requested)} has no effect, because the class of the "
                + $"existing Service {service.Key} cannot be changed.",
            $"Delete the Service so that it is created again, which can change the IP of IngressClass {Name}."));
    }
}
