using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Results;

/// <summary>Creates the status of the policies that Clarion does not implement.</summary>
/// <param name="routes">All routes. They are read only if a policy targets a Service.</param>
public sealed class UnsupportedPolicies(TranslationResult translation, IEnumerable<(string Kind, IRoute Route)> routes)
{
    /// <summary>The Clarion parents of the routes that refer to each Service.</summary>
    private ILookup<ObjectKey, ParentReference> ParentsByService => field ??= (
        from entry in routes
        let ns = entry.Route.Metadata.Key.Namespace
        from status in translation.Routes.GetValueOrDefault(new ResourceId(entry.Kind, entry.Route.Metadata.Key), [])
        let reference = status.ParentRef
        let parent = new ParentReference(reference.Name, reference.Group, reference.Kind, reference.Namespace ?? ns)
        from backend in GetBackends(entry.Route)
        select (Service: new ObjectKey(backend.Namespace ?? ns, backend.Name), Parent: parent))
        .Distinct().ToLookup(use => use.Service, use => use.Parent);

    /// <summary>Returns a status that rejects the policy for each Clarion Gateway that it would affect.</summary>
    /// <param name="kind">The policy's kind, such as <c>XTelemetryPolicy</c>.</param>
    public PolicyStatus CreateStatus(string kind, UnsupportedPolicy policy)
    {
        ArgumentNullException.ThrowIfNull(policy);
        var error = RoutingReason.UnsupportedPolicy.ToDiagnostic(
            $"{kind} {policy.Metadata.Key} has no effect, because Clarion does not "
                + "implement this kind of policy.");
        Condition[] conditions = [StatusConditions.Create("Accepted", policy.Metadata.Generation, error)];
        var ancestors = (policy.Spec.TargetRefs ?? [])
            .SelectMany(target => FindAncestors(target.Kind, new ObjectKey(policy.Metadata.Key.Namespace, target.Name)))
            .Distinct()
            .OrderBy(parent => new ObjectKey(parent.Namespace!, parent.Name));
        return new PolicyStatus(
            [.. ancestors.Select(parent => new PolicyAncestorStatus(parent, ControllerNames.Gateway, conditions))]);
    }

    private static IEnumerable<BackendReference> GetBackends(IRoute route) => route switch
    {
        HttpRoute http => http.Spec.Rules.SelectMany(rule => rule.BackendRefs),
        GrpcRoute grpc => grpc.Spec.Rules.SelectMany(rule => rule.BackendRefs),
        _ => ((StreamRoute)route).Spec.Rules.SelectMany(rule => rule.BackendRefs ?? []),
    };

    private IEnumerable<ParentReference> FindAncestors(string kind, ObjectKey target) => kind switch
    {
        "Service" => ParentsByService[target],
        "Gateway" when translation.Gateways.ContainsKey(target) =>
            [new ParentReference(target.Name, Kinds.GatewayGroup, kind, target.Namespace)],
        _ => [],
    };
}
