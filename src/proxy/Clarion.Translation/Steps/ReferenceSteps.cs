using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Translation.Backends;
using Clarion.Translation.Caching;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Policies.Foreign;
using Clarion.Translation.Policies.Reading;

namespace Clarion.Translation.Steps;

/// <summary>
/// Prepares what listeners, routes and Ingresses refer to: backends and policies. A Service or TrafficPolicy is read
/// only when a served object needs it.
/// </summary>
internal sealed class ReferenceSteps
{
    public ReferenceSteps(StepCache cache, TrackedObjects objects, SelectionSteps selected, AdmissionSteps admitted)
    {
        BackendTlsPolicies = cache.ForEach(objects.BackendTlsPolicies, (key, policy) =>
            new BackendTlsPolicyState(policy, admitted.FindError("BackendTLSPolicy", key), objects));
        BackendTlsPoliciesByService = cache.CreateIndex<ObjectKey, BackendTlsPolicyState>()
            .From(BackendTlsPolicies, policy => policy.Targets.Select(target => (target.Service, policy)));
        var getControlPlane = cache.Once(() => new ControlPlane(objects));
        var services = cache.OnDemand((ObjectKey key) =>
            BackendService.Create(key, BackendTlsPoliciesByService[key], getControlPlane(), objects));
        Backends = new BackendResolver(objects, getControlPlane, services.Find);

        var redirectUsers = cache.CreateIndex<string, (DateTimeOffset? CreatedAt, ObjectKey Key)>()
            .From(objects.TrafficPolicies, policy => FindRedirectKey(policy) is { } url
                ? [(url, (policy.Metadata.CreationTimestamp, policy.Metadata.Key))]
                : []);
        var trafficPolicies = cache.OnDemand((ObjectKey key) => objects.TrafficPolicies.Find(key) is { } policy
            ? TrafficPolicyState.Read(
                policy, admitted.FindError("TrafficPolicy", key),
                FindRedirectKey(policy) is { } url ? redirectUsers[url].Min().Key : null, objects, Backends)
            : null);
        var foreignPolicies = cache.OnDemand((string ns) => new ForeignPolicyIndex(objects.GetForeignPolicies(ns)));
        Policies = new PolicyBinder(
            target => selected.PoliciesByTarget[target],
            key => trafficPolicies.Find(key)!,
            new ForeignPolicyBinder(ns => foreignPolicies.Find(ns)!, objects));

        string? FindRedirectKey(TrafficPolicy policy) =>
            IdentityProviderReader.FindRedirectKey(policy, objects.Tenancy);
    }

    public Table<ObjectKey, BackendTlsPolicyState> BackendTlsPolicies { get; }

    public Index<ObjectKey, BackendTlsPolicyState> BackendTlsPoliciesByService { get; }

    public BackendResolver Backends { get; }

    public PolicyBinder Policies { get; }
}
