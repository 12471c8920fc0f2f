using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Translation.Backends;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Policies;

/// <summary>
/// Detects the endpoint changes that can move a TrafficPolicy into or out of the <see cref="Budget.Endpoints"/> budget.
/// Only a full translation charges policies.
/// </summary>
internal sealed class PolicyEndpoints
{
    /// <summary>The referenced Services of each namespace's policies, once for each referenced port.</summary>
    private readonly ILookup<string, ObjectKey> servicesByNamespace;

    private readonly ILookup<ObjectKey, string> namespacesByService;
    private readonly HashSet<string> exceededNamespaces;

    /// <param name="policies">The policies whose references were charged, successfully or not.</param>
    public PolicyEndpoints(IEnumerable<TrafficPolicy> policies, GatewayObjects objects)
    {
        var references = (
            from policy in policies
            let ns = policy.Metadata.Key.Namespace
            from reference in PolicyCharges.GetServices(policy.Spec)
            select (Namespace: ns, Service: new ObjectKey(reference.Namespace ?? ns, reference.Name), reference.Port))
            .Distinct().ToList();
        servicesByNamespace = references.ToLookup(
            entry => entry.Namespace, entry => entry.Service, StringComparer.Ordinal);
        namespacesByService = references.ToLookup(entry => entry.Service, entry => entry.Namespace);
        exceededNamespaces = [.. servicesByNamespace.Select(group => group.Key).Where(ns => IsExceeded(ns, objects))];
    }

    /// <summary>Returns whether a namespace that references one of the Services is or was over budget.</summary>
    /// <param name="services">The Services whose endpoints have changed.</param>
    public bool AffectsVerdicts(IEnumerable<ObjectKey> services, GatewayObjects objects) => services
        .SelectMany(service => namespacesByService[service]).Distinct()
        .Any(ns => exceededNamespaces.Contains(ns) || IsExceeded(ns, objects));

    private bool IsExceeded(string ns, GatewayObjects objects) =>
        servicesByNamespace[ns].Sum(service => BackendResolver.CountEndpoints(objects.GetEndpointSlices(service)))
        > objects.Budgets.GetLimit(ns, Budget.Endpoints);
}
