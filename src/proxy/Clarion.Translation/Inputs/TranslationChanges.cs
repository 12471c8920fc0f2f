using Clarion.Api.Gateways;
using Clarion.Api.Meta;

namespace Clarion.Translation.Inputs;

/// <summary>
/// The changes that the translator can apply without visiting all routes. Any other change needs a full translation.
/// </summary>
public sealed class TranslationChanges
{
    /// <summary>The new version of each changed route, or null if the route was deleted.</summary>
    public Dictionary<RouteId, IRoute?> Routes { get; } = [];

    /// <summary>The Services whose EndpointSlices changed. A slice that points to the proxies does not count.</summary>
    public HashSet<ObjectKey> EndpointServices { get; } = [];

    public IngressChanges Ingress { get; } = new();
}
