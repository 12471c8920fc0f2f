using Clarion.Api;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Translation.Exposure;
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Results;

namespace Clarion.GatewayController.Ingresses;

/// <summary>Computes the writes that give each IngressClass its Service and EndpointSlices.</summary>
internal sealed class IngressExposureReconciler(KubernetesClient client, GatewayInformers informers)
{
    /// <summary>The index of the Services and slices that were created for a class. It has one value.</summary>
    public const string Index = "ingress-class";

    private readonly ExposureReconciler exposure = new(client, informers);

    public static string? GetIndexValue(IObject target) =>
        target.Metadata.Labels?.ContainsKey(IngressClassService.Label) == true ? Index : null;

    public IEnumerable<ApiWrite> GetWrites(TranslationResult desired, ProxyEndpointSlices slices) =>
        desired.Ingresses.Classes.Values
            .SelectMany(result => GetClassWrites(result, slices, desired.DefaultLoadBalancerClass))
            .Concat(GetCleanupWrites(informers.Services))
            .Concat(GetCleanupWrites(informers.EndpointSlices));

    private IngressClass? FindClass(string? uid) =>
        informers.Ingress.Classes.Store.Objects.FirstOrDefault(entry => entry.Metadata.Uid == uid);

    private List<ApiWrite> GetClassWrites(
        IngressClassResult result, ProxyEndpointSlices slices, string? loadBalancerClass)
    {
        var service = result.Service;
        if (FindClass(service.Class.Metadata.Uid) is not { } ingressClass)
            return [];

        // The address record comes from the current class, which can be newer than the translated one.
        var owner = service.StandIn with
        {
            Metadata = service.StandIn.Metadata with { Annotations = ingressClass.Metadata.Annotations },
        };
        List<ApiWrite> writes = [.. exposure.GetServiceWrites(owner, service.BuildService(loadBalancerClass))];
        if (informers.Services.Store.TryGet(service.Key, out var ownService))
        {
            if (!GatewayService.IsOwnedBy(service.StandIn, ownService.Metadata))
                return writes;
            if (GatewayService.FindUnsavedAddressRecord(owner, ownService) is { } record)
                writes.Add(exposure.CreateRecordWrite(Kinds.IngressClass, ingressClass, record));
        }
        else if (!service.IsCutOver)
        {
            return writes;
        }

        var existing = informers.EndpointSlices.Store.Find(Index, Index)
            .Where(slice => GatewayService.IsOwnedBy(service.StandIn, slice.Metadata)).ToList();
        var desired = service.BuildSlices(slices, [.. informers.Proxies.Store.Objects], result.ProxyPorts, existing)
            .ToList();
        writes.AddRange(desired.SelectMany(slice => exposure.GetSliceWrites(service.StandIn, slice)));
        writes.AddRange(existing.ExceptBy(desired.Select(slice => slice.Metadata.Key), slice => slice.Metadata.Key)
            .Select(slice => ApiWrite.Delete(client, Kinds.EndpointSlice, slice)));
        return writes;
    }

    /// <summary>
    /// Deletes the objects of deleted classes without waiting for the garbage collector, because their proxy ports can
    /// be allocated again.
    /// </summary>
    private IEnumerable<ApiWrite> GetCleanupWrites<T>(Informer<T> informer)
        where T : class, IObject =>
        from target in informer.Store.Find(Index, Index)
        where target is EndpointSlice || target.Metadata.Namespace == informers.ComponentNamespace
        where informers.Ingress.IsEnabled && target.Metadata.DeletionTimestamp is null
        where target.Metadata.OwnerReferences is [{ Kind: "IngressClass" } owner] && FindClass(owner.Uid) is null
        select ApiWrite.Delete(client, informer.Kind, target);
}
