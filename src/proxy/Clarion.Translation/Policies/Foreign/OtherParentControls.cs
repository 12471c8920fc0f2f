using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Patterns;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Policies.Foreign;

/// <summary>Finds the access controls that protect a route on the Gateways of other controllers.</summary>
internal sealed class OtherParentControls
{
    private readonly string routeKind;
    private readonly IRoute route;
    private readonly Func<string, ForeignPolicyIndex> getIndex;
    private readonly TrackedObjects objects;

    /// <param name="parents">The route's parentRefs that are not Clarion's.</param>
    /// <param name="getIndex">Returns the policies of a namespace.</param>
    public OtherParentControls(
        string routeKind, IRoute route, IEnumerable<ParentReference> parents,
        Func<string, ForeignPolicyIndex> getIndex, TrackedObjects objects)
    {
        this.routeKind = routeKind;
        this.route = route;
        this.getIndex = getIndex;
        this.objects = objects;
        foreach (var parent in parents.Where(parent => parent.Group is null or Kinds.GatewayGroup))
            AddParent(parent);
    }

    /// <summary>The access controls, each with the Gateway or ListenerSet that it targets.</summary>
    public List<(PolicyTarget Parent, ForeignAttachment Attachment)> Controls { get; } = [];

    /// <summary>A parent that can have further controls, because it has too many selectors, or null.</summary>
    public PolicyTarget? UncheckedParent { get; private set; }

    private void AddParent(ParentReference reference)
    {
        var key = new ObjectKey(reference.Namespace ?? route.Metadata.Key.Namespace, reference.Name);
        if (reference.Kind is null or "Gateway" && objects.Gateways.Find(key) is { } gateway)
            Add("Gateway", gateway.Metadata, name => Uses(reference, key.Namespace, gateway.Spec.Listeners, name));
        if (reference.Kind != "ListenerSet" || objects.ListenerSets.Find(key) is not { } set)
            return;
        Add("ListenerSet", set.Metadata, name => Uses(reference, key.Namespace, set.Spec.Listeners, name));

        // A policy for a whole Gateway also covers the listeners of its ListenerSets.
        if (set.GetParentKey() is { } gatewayKey && objects.Gateways.Find(gatewayKey) is { } owner)
            Add("Gateway", owner.Metadata, usesListener: _ => false);
    }

    private void Add(string kind, ObjectMeta metadata, Func<string, bool> usesListener)
    {
        var parent = new PolicyTarget(kind, metadata.Key);
        var index = getIndex(metadata.Key.Namespace);
        if (index.HasTooManySelectors(kind, metadata.Key.Namespace))
            UncheckedParent = parent;
        var attachments = index.Find(kind, metadata)
            .Where(entry => entry.ControlsAccess && (entry.Target.SectionName is not { } name || usesListener(name)));
        Controls.AddRange(attachments.Take(ForeignPolicyIndex.MaxSelectors).Select(entry => (parent, entry)));
    }

    /// <summary>Returns whether a parentRef can attach the route to a listener.</summary>
    /// <param name="ns">The namespace of the listeners.</param>
    private bool Uses(ParentReference reference, string ns, IEnumerable<Listener> listeners, string name)
    {
        if ((reference.SectionName ?? name) != name)
            return false;

        // As with a TrafficPolicy, a renamed listener must not lose its protection.
        if (listeners.FirstOrDefault(entry => entry.Name == name) is not { } listener)
            return true;
        var hostname = listener.Hostname?.ToLowerInvariant() ?? "";
        return (reference.Port ?? listener.Port) == listener.Port
            && CanServeKind(listener)
            && HostnameMatcher.Normalize(route.Hostnames).Any(other => HostnameMatcher.Intersects(hostname, other))
            && new NamespaceRule(listener.AllowedRoutes?.Namespaces, ns, "Same")
                .Allows(route.Metadata.Key.Namespace, objects.GetNamespaceLabels);
    }

    /// <summary>Another controller can support more protocols than Clarion, and TCPRoutes behind TLS.</summary>
    private bool CanServeKind(Listener listener) => listener.Protocol switch
    {
        "HTTP" or "HTTPS" => route is not StreamRoute,
        "TLS" or "TCP" => routeKind is "TLSRoute" or "TCPRoute",
        "UDP" => routeKind == "UDPRoute",
        _ => true,
    };
}
