using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Informers;
using Clarion.Translation.Exposure;
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Inputs;

namespace Clarion.GatewayController;

/// <summary>
/// Collects the changes that can affect the translation, and decides whether they need a full translation. An instance
/// is owned by one loop.
/// </summary>
internal sealed class InputWatcher : IDisposable
{
    private readonly GatewayInformers informers;
    private readonly InputReader reader;
    private readonly ChangeDetector otherInputs;
    private readonly ChangeDetector routesAndEndpoints;
    private TranslationChanges changes = new();
    private bool needsFullTranslation = true;

    /// <param name="reader">The source of the translation's objects, which records the objects in use.</param>
    /// <param name="notify">Called when changes are pending. It must not block.</param>
    public InputWatcher(GatewayInformers informers, InputReader reader, Action notify)
    {
        this.informers = informers;
        this.reader = reader;
        informers.NamedSecrets.OnChange = notify;
        informers.OpaqueTlsSecrets.OnChange = notify;
        informers.NamedConfigMaps.OnChange = notify;
        otherInputs = informers.WatchGatewaysAndPolicies(notify);
        otherInputs.Watch(informers.Namespaces, reader.Namespaces.IsAffectedBy);
        otherInputs.Watch(informers.TlsSecrets, reader.TlsSecrets.IsAffectedBy);
        otherInputs.Watch(informers.CaConfigMaps, reader.CaConfigMaps.IsAffectedBy);
        otherInputs.Watch(informers.TrustBundles, reader.TrustBundles.IsAffectedBy);
        routesAndEndpoints = informers.WatchRoutes(notify, OnRouteChange);
        routesAndEndpoints.Watch(informers.Services, OnServiceChange);
        routesAndEndpoints.Watch(informers.EndpointSlices, OnSliceChange);
        reader.Ingress.Watch(routesAndEndpoints, reader.Loader, () => changes.Ingress);

        // The translation does not depend on the proxy pods, but a new result makes the leader update the slices.
        routesAndEndpoints.Watch(informers.Proxies);
    }

    /// <summary>Collects the pending changes, and returns whether any of them was relevant.</summary>
    public bool ConsumeChanges()
    {
        var hasOtherChanges = otherInputs.ConsumeChanges() || reader.NeedsFullTranslation;
        var hasRouteOrEndpointChanges = routesAndEndpoints.ConsumeChanges();
        hasOtherChanges |= reader.ConsumeDeletions();
        hasOtherChanges |= informers.NamedSecrets.ConsumeChanges();
        hasOtherChanges |= informers.NamedConfigMaps.ConsumeChanges();
        needsFullTranslation |= hasOtherChanges;
        changes.Ingress.Secrets.UnionWith(reader.Loader.DeferredIngressSecrets);
        changes.Ingress.Secrets.UnionWith(reader.Ingress.OpaqueSecrets.ConsumeChanges());
        return hasRouteOrEndpointChanges || hasOtherChanges || changes.Ingress.Secrets.Count > 0;
    }

    public void RequestFullTranslation() => needsFullTranslation = true;

    /// <summary>Returns the changes since the last call, or null if they need a full translation.</summary>
    public TranslationChanges? TakeChanges()
    {
        var taken = needsFullTranslation ? null : changes;
        changes = new TranslationChanges();
        needsFullTranslation = false;
        return taken;
    }

    public void Dispose()
    {
        otherInputs.Dispose();
        routesAndEndpoints.Dispose();
    }

    private bool OnRouteChange(RouteChange change)
    {
        if (change.IsStatusOnly)
            return false;
        changes.Routes[change.Id] = change.Route;
        return true;
    }

    private bool OnServiceChange(ObjectChange<Service> change)
    {
        if (reader.Services.IsAffectedBy(change))
        {
            needsFullTranslation = true;
            return true;
        }

        // The leader manages further fields of a Gateway's Service, and a new result makes it check them.
        return reader.Services.WasLookedUp(change.Key) && change.After?.IsGenerated() == true;
    }

    private bool OnSliceChange(ObjectChange<EndpointSlice> change)
    {
        var isRelevant = false;
        foreach (var slice in new[] { change.Before, change.After }.OfType<EndpointSlice>())
        {
            // The leader also deletes the slices of Gateways that it no longer translates.
            var isProxySlice = ProxyEndpointSlices.IsProxySlice(slice);
            isRelevant |= isProxySlice;

            // The translation reads the slices of a Service only after it has looked up the Service.
            var name = slice.Metadata.Labels?.GetValueOrDefault(EndpointSlice.ServiceNameLabel);
            var service = new ObjectKey(change.Key.Namespace, name ?? "");
            if (!reader.Services.WasLookedUp(service))
                continue;

            // The slices of Gateways record the proxy ports, and they make a Service unusable as a backend.
            needsFullTranslation |= isProxySlice;

            // A class reports the other endpoints of its existing Services.
            needsFullTranslation |= informers.Services.Store.TryGet(service, out var owner)
                && ExistingService.FindClassName(owner) is not null;
            changes.EndpointServices.Add(service);
            isRelevant = true;
        }

        return isRelevant;
    }
}
