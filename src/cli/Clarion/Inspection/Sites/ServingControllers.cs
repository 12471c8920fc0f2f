using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Inspection.Findings;

namespace Clarion.Inspection.Sites;

/// <summary>The controller that is responsible for a route or an Ingress.</summary>
internal enum ServedBy
{
    Clarion,

    /// <summary>Another controller serves the object, or may serve it.</summary>
    Other,

    /// <summary>The object's class or all of its parents are missing, or its controller ignores it.</summary>
    None,
}

/// <summary>Decides which controller serves some routes and Ingresses, with or without Clarion's response.</summary>
/// <param name="objects">The objects that <see cref="Find"/> can be called for.</param>
internal sealed class ServingControllers(
    ClusterView cluster, GatewayView view, IEnumerable<(ObjectId Id, IObject Object)> objects)
{
    /// <summary>A notice about an Ingress with an address means that a controller works without its class.</summary>
    private HashSet<ObjectId> UnservedIngresses
    {
        get
        {
            if (field is not null)
                return field;
            var ingresses = objects.Where(entry => entry.Object is Ingress).DistinctBy(entry => entry.Id)
                .ToDictionary(entry => entry.Id, entry => (Ingress)entry.Object);
            return field =
            [
                .. from finding in MissingClassFindings.FindForIngresses(cluster, view, ingresses.Values)
                   let hasAddress = ingresses[finding.Subject].Status.LoadBalancer.Ingress is { Count: > 0 }
                   where finding.IsError || (view.IsIngressEnabled && !hasAddress)
                   select finding.Subject,
            ];
        }
    }

    public ServedBy Find((ObjectId Id, IObject Object) entry)
    {
        if (view.IsClarions(entry.Id, entry.Object))
            return ServedBy.Clarion;
        var isUnserved = entry.Object is IRoute route ? HasNoParent(route) : UnservedIngresses.Contains(entry.Id);
        return isUnserved ? ServedBy.None : ServedBy.Other;
    }

    private bool HasNoParent(IRoute route) => route.ParentRefs.Count > 0 && route.ParentRefs.All(
        parent => view.FindParent(route, parent) is { } gateway
            ? MissingClassFindings.FindForGateway(view, gateway).Any()
            : view.HasGatewayClass && view.IsParentMissing(route, parent));
}
