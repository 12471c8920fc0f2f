using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Patterns;
using Clarion.Translation.Gateways;
using Clarion.Translation.Policies;
using Clarion.Translation.Reasons;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Routes;

/// <summary>Creates the status of a route for each of its Clarion parents.</summary>
internal static class RouteStatusReport
{
    /// <param name="shadowWarnings">The warning for each listener on which another route takes precedence.</param>
    /// <param name="healthCheckWarning">The warning if the route's health checks may not run, or null.</param>
    public static StatusReport<ImmutableArray<RouteParentStatus>> Create(
        RouteState state, Dictionary<ListenerState, Diagnostic> shadowWarnings, Diagnostic? healthCheckWarning)
    {
        var route = state.Route;
        var policyWarnings = AttachedRule.FindWithPolicies(state)
            .Select(rule => SignInProviders.FindError(rule.Policies) ?? LoginConflicts.Find(rule.Policies)).Distinct()
            .Concat([DroppedHeaderMatches.Find(state), healthCheckWarning])
            .OfType<Diagnostic>().ToList();
        var ignoredSettings = IgnoredRouteFields.Find(state.Id.Kind, route).ToList();
        var hostnames = HostnameMatcher.Normalize(route.Hostnames);
        var uncoveredHostname = UncoveredHostnames.Find([.. state.Listeners], hostnames);

        // The conditions that are the same for all parents are formatted only once.
        var generation = route.Metadata.Generation;
        var resolvedRefs = StatusConditions.Create("ResolvedRefs", generation, state.ReferenceErrors);
        var ignored = StatusConditions.CreateWarning(StatusConditions.SettingsIgnored, generation, ignoredSettings);
        var foreign = StatusConditions.CreateWarning(
            StatusConditions.ForeignPolicy, generation, state.Policies.ForeignDiagnostics);
        var uncovered = StatusConditions.CreateWarning(
            StatusConditions.CertificateNotValid, generation, RoutingDiagnostics.ToList(uncoveredHostname));
        var (acceptedIfAttached, partiallyInvalid) = CreateRuleConditions(state, generation);

        var statuses = new List<RouteParentStatus>();
        var shadowed = new List<Diagnostic>();
        foreach (var (parent, _, listeners, errors) in state.Attachments)
        {
            var isAttached = listeners.Length > 0;
            var shadowWarning = listeners.Where(shadowWarnings.ContainsKey).Take(1)
                .Select(listener => shadowWarnings[listener]).ToList();
            shadowed.AddRange(shadowWarning);
            Condition[] conditions =
            [
                isAttached ? acceptedIfAttached : StatusConditions.Create("Accepted", generation, errors),
                resolvedRefs,
                .. StatusConditions.CreateSettingsIgnored(
                    generation, [.. isAttached ? errors : [], .. shadowWarning, .. policyWarnings], ignored),
                .. foreign,
                .. isAttached ? partiallyInvalid : [],
                .. isAttached ? uncovered : [],
            ];
            statuses.Add(new RouteParentStatus(
                parent with { Group = parent.Group ?? Kinds.GatewayGroup, Kind = parent.Kind ?? "Gateway" },
                ControllerNames.Gateway,
                StatusConditions.Shorten(conditions, route.ParentRefs.Count)));
        }

        Diagnostic?[] problems =
        [
            .. state.Attachments.SelectMany(attachment => attachment.Errors), .. state.DroppedRuleErrors,
            .. state.Policies.Denials, .. state.ReferenceErrors, .. policyWarnings, .. shadowed, .. ignoredSettings,
            .. state.Policies.ForeignDiagnostics, uncoveredHostname,
        ];
        return new([.. statuses], RoutingDiagnostics.ForObject(state.Id.Kind, state.Id.Key, problems));
    }

    /// <summary>Creates the conditions about the rules, for the parents to which the route is attached.</summary>
    private static (Condition Accepted, Condition[] PartiallyInvalid) CreateRuleConditions(
        RouteState state, long? generation)
    {
        if (state.HasNoUsableRules)
            return (StatusConditions.Create("Accepted", generation, state.DroppedRuleErrors), []);
        var accepted = StatusConditions.Create("Accepted", generation).WithWarnings(state.Policies.Denials);
        if (state.DroppedRuleErrors.IsEmpty)
            return (accepted, []);
        var partiallyInvalid = StatusConditions.Create("PartiallyInvalid", generation) with
        {
            Reason = nameof(RoutingReason.UnsupportedValue),
            // Gateway API requires this prefix.
            Message = $"Dropped Rule: {DiagnosticText.Format(state.DroppedRuleErrors)}",
        };
        return (accepted, [partiallyInvalid]);
    }
}
