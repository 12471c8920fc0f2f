using Clarion.Api.Meta;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Backends;

/// <summary>Selects the BackendTLSPolicy that applies to each port of a Service.</summary>
internal sealed class BackendPolicies
{
    private readonly List<PolicyState> states;

    private readonly ILookup<(ObjectKey Service, string? Port), PolicyState> policiesByTarget;

    /// <summary>The policies that name a port which the Service does not have. They need a status too.</summary>
    private readonly ILookup<ObjectKey, PolicyState> unattachedPolicies;

    public BackendPolicies(GatewayObjects objects)
    {
        // If two policies have the same target, the older one takes precedence (GEP-713).
        states =
        [
            .. from policy in objects.BackendTlsPolicies
               orderby policy.Metadata.CreationTimestamp, policy.Metadata.Key
               select new PolicyState(policy, objects),
        ];
        policiesByTarget = states.SelectMany(state => state.Targets, (state, target) => (state, target))
            .ToLookup(entry => entry.target, entry => entry.state);
        unattachedPolicies = states.SelectMany(state => state.MissingPorts, (state, target) => (state, target.Service))
            .ToLookup(entry => entry.Service, entry => entry.state);
        foreach (var sameTarget in policiesByTarget)
        {
            foreach (var conflicted in sameTarget.Distinct().Skip(1))
                conflicted.ConflictingPolicy = sameTarget.First().Key;
        }
    }

    public IEnumerable<PolicyState> All => states;

    /// <summary>
    /// Finds the policies for a Service port. A policy for the port takes precedence over a policy for the whole
    /// Service.
    /// </summary>
    /// <returns>The effective policy, or null if there is none, and all policies that target the port.</returns>
    public (PolicyState? Policy, IReadOnlyCollection<PolicyState> All) Find(ObjectKey service, string port)
    {
        var portPolicies = policiesByTarget[(service, port)];
        var servicePolicies = policiesByTarget[(service, null)];
        var effectivePolicy = portPolicies.Concat(servicePolicies).FirstOrDefault();
        IReadOnlyList<PolicyState> all = [.. portPolicies, .. servicePolicies, .. unattachedPolicies[service]];

        // The empty list is a shared instance, so that backends without policies are equal across translations.
        return all.Count == 0 ? (null, []) : (effectivePolicy, all);
    }
}
