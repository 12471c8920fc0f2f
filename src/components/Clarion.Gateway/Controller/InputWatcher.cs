using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Informers;
using Clarion.Routing;
using Clarion.Routing.Exposure;

namespace Clarion.Gateway.Controller;

/// <summary>
/// Collects the changes that can affect the translation, and decides whether they need a full translation. An instance
/// is owned by one loop.
/// </summary>
internal sealed class InputWatcher : IDisposable
{
    private readonly ChangeDetector otherInputs;
    private readonly ChangeDetector routesAndEndpoints;
    private TranslationChanges changes = new();
    private bool needsFullTranslation = true;

    /// <param name="notify">Called when changes are pending. It must not block.</param>
    public InputWatcher(GatewayInformers informers, Action notify)
    {
        otherInputs = informers.WatchOtherInputs(notify);
        routesAndEndpoints = informers.WatchRoutes(notify, OnRouteChange);
        routesAndEndpoints.Watch(informers.EndpointSlices, OnSliceChange);

        // The translation does not depend on the proxy pods, but a new result makes the leader update the slices.
        routesAndEndpoints.Watch(informers.Proxies);
    }

    /// <summary>Collects the pending changes, and returns whether any of them was relevant.</summary>
    public bool ConsumeChanges()
    {
        var hasOtherChanges = otherInputs.ConsumeChanges();
        needsFullTranslation |= hasOtherChanges;
        return routesAndEndpoints.ConsumeChanges() || hasOtherChanges;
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

    private bool OnSliceChange(ObjectChange<EndpointSlice> change)
    {
        foreach (var slice in new[] { change.Before, change.After }.OfType<EndpointSlice>())
        {
            // The slices of Gateways record the proxy ports, and they make a Service unusable as a backend.
            needsFullTranslation |= ProxyEndpointSlices.IsProxySlice(slice);
            if (slice.Metadata.Labels?.GetValueOrDefault(EndpointSlice.ServiceNameLabel) is { } service)
                changes.EndpointServices.Add(new ObjectKey(change.Key.Namespace, service));
        }

        return true;
    }
}
