using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Client;
using Clarion.Translation.Exposure;
using Clarion.Translation.Results;

namespace Clarion.GatewayController;

/// <summary>Computes the writes that expose each Gateway to clients through a Service and its EndpointSlices.</summary>
internal sealed class ExposureReconciler(KubernetesClient client, GatewayInformers informers)
{
    /// <summary>
    /// The inputs of each Gateway that needed no writes in the last pass. Such a Gateway is skipped until an input
    /// changes.
    /// </summary>
    private readonly ConditionalWeakTable<Api.Gateways.Gateway, object?[]> upToDateInputs = [];

    public IEnumerable<ApiWrite> GetWrites(TranslationResult desired, ProxyEndpointSlices slices) =>
        desired.Gateways.Keys.SelectMany(key => GetGatewayWrites(key, desired, slices))
            .Concat(informers.Gateways.Store.Objects.Where(BelongsToOtherController).SelectMany(GetCleanupWrites));

    private List<ApiWrite> GetGatewayWrites(ObjectKey key, TranslationResult desired, ProxyEndpointSlices slices)
    {
        if (!informers.Gateways.Store.TryGet(key, out var gateway))
            return [];
        var ports = desired.Ports[key];
        var proxies = informers.Proxies.Store;
        var serviceKey = GatewayService.FindKey(gateway, FindService);
        var existing = GetOwnedSlices(gateway, serviceKey);
        var service = FindService(serviceKey);
        var settings = desired.ServiceSettings[key];
        object?[] inputs =
        [
            service, proxies, .. existing, .. ports.Select(port => (port, desired.FindProxyPort(key, port.Number))),
            settings.ExternalTrafficPolicy, settings.LoadBalancerClass, .. settings.SourceRanges ?? [],
        ];
        if (upToDateInputs.TryGetValue(gateway, out var lastInputs) && lastInputs.SequenceEqual(inputs))
            return [];

        // A Gateway that exceeds a limit has no ports. An existing Service is kept, so that the Gateway keeps its IP.
        if (ports.IsEmpty)
            return [.. existing.Select(slice => ApiWrite.Delete(client, Kinds.EndpointSlice, slice))];
        List<ApiWrite> writes =
            [.. GetServiceWrites(gateway, GatewayService.Build(gateway, ports, serviceKey.Name, settings))];
        if (service is not null && GatewayService.FindUnsavedAddressRecord(gateway, service) is { } record)
            writes.Add(CreateRecordWrite(Kinds.Gateway, gateway, record));
        // Never add slices to a Service that the Gateway does not own: they would send its traffic to the proxies.
        if (service is not null && GatewayService.IsOwnedBy(gateway, service.Metadata))
        {
            var desiredSlices = slices.Build(
                gateway, serviceKey, ports, [.. proxies.Objects], port => desired.FindProxyPort(key, port), existing)
                .ToList();
            writes.AddRange(desiredSlices.SelectMany(slice => GetSliceWrites(gateway, slice)));
            writes.AddRange(
                existing.ExceptBy(desiredSlices.Select(slice => slice.Metadata.Name), slice => slice.Metadata.Name)
                .Select(slice => ApiWrite.Delete(client, Kinds.EndpointSlice, slice)));
        }

        if (writes.Count == 0)
            upToDateInputs.AddOrUpdate(gateway, inputs);
        return writes;
    }

    private Service? FindService(ObjectKey key) => informers.Services.Store.TryGet(key, out var found) ? found : null;

    /// <summary>Creates the write that copies the address record of a Service to the Service's owner.</summary>
    public ApiWrite CreateRecordWrite<T>(ObjectKind<T> kind, T owner, string record)
        where T : class, IObject
    {
        var metadata = new JsonObject { ["annotations"] = new JsonObject { [Annotations.AddressRecord] = record } };
        return ApiWrite.Patch(client, kind, owner, Patch.Merge(new JsonObject { ["metadata"] = metadata }));
    }

    /// <summary>Returns the existing EndpointSlices that were created for a Gateway.</summary>
    private List<EndpointSlice> GetOwnedSlices(Api.Gateways.Gateway gateway, ObjectKey service) =>
    [
        .. informers.EndpointSlices.Store.Find(GatewayInformers.ServiceIndex, service.ToString())
            .Where(
                slice => ProxyEndpointSlices.IsProxySlice(slice) && GatewayService.IsOwnedBy(gateway, slice.Metadata)),
    ];

    /// <summary>
    /// Returns whether a Gateway's class belongs to another controller. A missing class does not count, because it may
    /// be recreated soon.
    /// </summary>
    private bool BelongsToOtherController(Api.Gateways.Gateway gateway) =>
        informers.Classes.Store.TryGet(new ObjectKey("", gateway.Spec.GatewayClassName), out var gatewayClass)
        && gatewayClass.Spec.ControllerName != ControllerNames.Gateway;

    /// <summary>
    /// Deletes the Service and slices of a Gateway that moved to another controller's class, so that its traffic no
    /// longer reaches the proxies.
    /// </summary>
    private IEnumerable<ApiWrite> GetCleanupWrites(Api.Gateways.Gateway gateway)
    {
        var serviceKey = GatewayService.FindKey(gateway, FindService);
        var slices = GetOwnedSlices(gateway, serviceKey);
        // If Clarion has no slices for the Gateway, the other controller may have created the Service, so keep it.
        if (slices.Count > 0 && FindService(serviceKey) is { } service
            && GatewayService.IsOwnedBy(gateway, service.Metadata))
            yield return ApiWrite.Delete(client, Kinds.Service, service);
        foreach (var slice in slices)
            yield return ApiWrite.Delete(client, Kinds.EndpointSlice, slice);
    }

    public IEnumerable<ApiWrite> GetServiceWrites(Api.Gateways.Gateway gateway, Service desired)
    {
        if (!informers.Services.Store.TryGet(desired.Metadata.Key, out var existing))
        {
            yield return ApiWrite.Create(client, Kinds.Service, GatewayService.RestoreAddressRecord(gateway, desired));
        }
        else if (GatewayService.IsOwnedBy(gateway, existing.Metadata) && MustBeRecreated(existing, desired.Spec))
        {
            if (existing.Metadata.DeletionTimestamp is null)
                yield return ApiWrite.Delete(client, Kinds.Service, existing);
        }
        else if (GatewayService.IsOwnedBy(gateway, existing.Metadata) && !IsUpToDate(existing, desired))
        {
            var desiredJson = JsonSerializer.SerializeToNode(desired, ApiJson.Default.Service)!;
            var spec = desiredJson["spec"]!.DeepClone();
            // Keep the existing order of a dual-stack Service's families.
            if (desired.Spec.IpFamilies?.Count > 1)
                spec.AsObject().Remove("ipFamilies");
            // The class of a LoadBalancer Service is immutable.
            if (existing.Spec.Type == "LoadBalancer")
                spec.AsObject().Remove("loadBalancerClass");
            // In a merge patch, null removes a value that is no longer requested.
            spec["loadBalancerIP"] = desired.Spec.LoadBalancerIP;
            spec.AsObject().TryAdd("loadBalancerSourceRanges", null);
            var annotations = desiredJson["metadata"]!["annotations"]?.DeepClone().AsObject() ?? [];
            foreach (var annotationKey in GatewayService.GetCopiedAnnotationKeys(existing)
                .Append(Annotations.LoadBalancerIPs.Name).Append(Annotations.GatewayAnnotations))
                annotations.TryAdd(annotationKey, null);
            yield return ApiWrite.Patch(client, Kinds.Service, existing, Patch.Merge(new JsonObject
            {
                ["metadata"] = new JsonObject
                {
                    ["labels"] = desiredJson["metadata"]!["labels"]!.DeepClone(),
                    ["annotations"] = annotations,
                },
                ["spec"] = spec,
            }));
        }
    }

    public IEnumerable<ApiWrite> GetSliceWrites(Api.Gateways.Gateway gateway, EndpointSlice desired)
    {
        if (!informers.EndpointSlices.Store.TryGet(desired.Metadata.Key, out var existing))
        {
            yield return ApiWrite.Create(client, Kinds.EndpointSlice, desired);
        }
        else if (GatewayService.IsOwnedBy(gateway, existing.Metadata)
            && SerializeManagedFields(existing) != SerializeManagedFields(desired))
        {
            yield return ApiWrite.Replace(client, Kinds.EndpointSlice, desired with
            {
                Metadata = desired.Metadata with { ResourceVersion = existing.Metadata.ResourceVersion },
            });
        }

        static string SerializeManagedFields(EndpointSlice slice) => JsonSerializer.Serialize(
            new EndpointSlice
            {
                Metadata = new ObjectMeta() { Annotations = slice.Metadata.Annotations },
                Endpoints = slice.Endpoints ?? [],
                Ports = slice.Ports ?? [],
            },
            ApiJson.Default.EndpointSlice);
    }

    /// <summary>
    /// Returns whether the Service must be recreated to change its primary IP family or cluster IPs, which are
    /// immutable. This applies only if the desired type is ClusterIP. Recreating a LoadBalancer Service would release
    /// its addresses, and the change may be a typo. It is recreated only to get its class before it has an address.
    /// </summary>
    private static bool MustBeRecreated(Service service, ServiceSpec desired)
    {
        var existing = service.Spec;
        if (desired.Type != "ClusterIP")
        {
            return existing.Type == "LoadBalancer" && service.Status.LoadBalancer.Ingress is not { Count: > 0 }
                && desired.LoadBalancerClass is { } requestedClass && requestedClass != existing.LoadBalancerClass;
        }

        var families = (existing.IpFamilies ?? []).Zip(desired.IpFamilies ?? []);
        var clusterIPs = (existing.ClusterIPs ?? []).Zip(desired.ClusterIPs ?? []);
        return families.Concat(clusterIPs).Any(pair => pair.First != pair.Second);
    }

    private static bool IsUpToDate(Service existing, Service desired) =>
        IsSpecUpToDate(existing.Spec, desired.Spec) && IsMetadataUpToDate(existing.Metadata, desired.Metadata);

    private static bool IsSpecUpToDate(ServiceSpec existing, ServiceSpec desired) =>
        existing.Type == desired.Type
        && existing.ExternalTrafficPolicy == desired.ExternalTrafficPolicy
        && (existing.LoadBalancerIP ?? "") == (desired.LoadBalancerIP ?? "")
        && (existing.LoadBalancerSourceRanges ?? []).SequenceEqual(desired.LoadBalancerSourceRanges ?? [])
        && (existing.Ports ?? []).SequenceEqual(desired.Ports!)
        && existing.IpFamilyPolicy == desired.IpFamilyPolicy;

    private static bool IsMetadataUpToDate(ObjectMeta existing, ObjectMeta desired)
    {
        var annotationsMatch = (desired.Annotations?.Keys ?? [])
            .Where(key => Annotations.HasClarionOrMetalLbPrefix(key) || ForeignAnnotations.IsSupported(key))
            .Append(Annotations.LoadBalancerIPs.Name)
            .Append(Annotations.GatewayAnnotations)
            .All(key => existing.Annotations?.GetValueOrDefault(key) == desired.Annotations?.GetValueOrDefault(key));
        return annotationsMatch
            && desired.Labels!.All(label => existing.Labels?.GetValueOrDefault(label.Key) == label.Value);
    }
}
