using Clarion.Api.Meta;
using Clarion.Routing.Budgets;

namespace Clarion.Routing.Backends;

/// <summary>Selects the BackendTLSPolicy that applies to each port of a Service.</summary>
internal sealed class BackendPolicies
{
    private readonly List<PolicyState> states;

    private readonly ILookup<(ObjectKey Service, string? Port), PolicyState> policiesByTarget;

    public BackendPolicies(GatewayObjects objects)
    {
        // If two policies have the same target, the older one takes precedence (GEP-713).
        states =
        [
            .. from policy in objects.BackendTlsPolicies
               orderby policy.Metadata.CreationTimestamp, policy.Metadata.Key
               group policy by policy.Metadata.Key.Namespace into ns
               let account = new BudgetAccount(ns.Key, objects.Budgets)
               from policy in ns
               select new PolicyState(policy, objects, account),
        ];
        policiesByTarget = states.SelectMany(state => state.Targets, (state, target) => (state, target))
            .ToLookup(entry => entry.target, entry => entry.state);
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
        IReadOnlyList<PolicyState> matchingPolicies = [.. portPolicies, .. servicePolicies];
        return matchingPolicies.Count == 0 ? (null, []) : (matchingPolicies[0], matchingPolicies);
    }
}
