using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Distribution;
using Clarion.Routing.Patterns;
using Clarion.Translation.Backends;
using Clarion.Translation.Gateways;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Reasons;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Routes;

/// <summary>
/// Attaches a route of any kind to each referenced listener that allows the route. An instance caches its results and
/// is reused until the route or its backends change.
/// </summary>
internal sealed class RouteState
{
    /// <summary>The limit for the unassigned hostnames that are reported for one parent.</summary>
    private const int MaxHostErrors = 16;

    private readonly IRoute route;
    private readonly IReadOnlyList<string> hostnames;

    /// <summary>The backend references, which are checked for every route.</summary>
    private readonly TranslatedRules references;

    /// <summary>The listeners of the last attachment. A listener that several parentRefs select appears once.</summary>
    private readonly HashSet<ListenerState> attachedListeners = [];

    /// <summary>The last result for each parentRef.</summary>
    private readonly ParentOutcome[] outcomes;

    /// <summary>The warnings for the settings without effect.</summary>
    private readonly IReadOnlyList<Diagnostic> ignoredSettings;

    /// <summary>The warning for each parentRef under which the route is shadowed. Empty if there is none.</summary>
    private Diagnostic?[] shadowWarnings = [];

    /// <summary>The warnings about the combination of the route's and its listeners' policies.</summary>
    private IReadOnlyList<Diagnostic> policyWarnings = [];

    /// <summary>The problem of a hostname that no certificate of its listener covers, or null.</summary>
    private Diagnostic? uncoveredHostname;

    private BackendResolver backends;
    private TargetPolicies trafficPolicies;

    /// <summary>The rules that are served. Without any, this is <see cref="references"/>.</summary>
    private TranslatedRules rules;

    /// <summary>The verdict for which <see cref="rules"/> was read.</summary>
    private (bool IsAttached, Rejection? Rejection) verdict;

    /// <summary>The status for each parent. It is the default value while it has to be rebuilt.</summary>
    private ImmutableArray<RouteParentStatus> statuses;

    /// <param name="kind">The route's kind, such as <c>HTTPRoute</c>.</param>
    public RouteState(string kind, IRoute route, BackendResolver backends, TargetPolicies trafficPolicies)
    {
        this.trafficPolicies = trafficPolicies;
        this.route = route;
        this.backends = backends;
        Id = new RouteId(kind, route.Metadata.Key);
        hostnames = HostnameMatcher.Normalize(route.Hostnames);
        outcomes = new ParentOutcome[route.ParentRefs.Count];
        references = RouteReferences.Read(kind, route, backends);
        rules = references;
        ignoredSettings = [.. IgnoredRouteFields.Find(kind, route)];
    }

    public IRoute Route => route;

    public RouteId Id { get; }

    /// <summary>The problems of the route, as of the last <see cref="GetStatuses"/>.</summary>
    public IReadOnlyList<Diagnostic> Diagnostics { get; private set; } = [];

    /// <summary>The route's part of the snapshot, or null if the route has no rules on any listener.</summary>
    public SnapshotPart? Part { get; private set; }

    /// <summary>The listeners that <see cref="Attach"/> has found.</summary>
    public IReadOnlyCollection<ListenerState> Listeners => attachedListeners;

    /// <summary>The Clarion Gateways that the route references, once for each parentRef.</summary>
    public IEnumerable<ObjectKey> Gateways => outcomes.Select(outcome => outcome.Gateway).OfType<ObjectKey>();

    /// <summary>The BackendTLSPolicies whose status lists the route's Gateways.</summary>
    public IEnumerable<PolicyState> Policies =>
        rules.Policies.Concat(PolicyParts.SelectMany(part => part.Backends).SelectMany(backend => backend.Policies));

    /// <summary>The TrafficPolicies that the route's rules refer to, as of the last <see cref="Attach"/>.</summary>
    public IReadOnlyList<PolicyPart> PolicyParts { get; private set; } = [];

    /// <summary>The resolved, usable backends of the route. Empty if the route is not served.</summary>
    public ImmutableArray<Backend> Backends { get; private set; } = [];

    /// <summary>
    /// Returns whether the route's backend references and policies are as they were when the rules were read.
    /// </summary>
    public bool IsCurrent(BackendResolver resolver, TargetPolicies currentPolicies)
    {
        if (!currentPolicies.HasSameEffect(trafficPolicies))
            return false;
        trafficPolicies = currentPolicies;
        if (!ReferenceEquals(backends, resolver))
        {
            foreach (var (reference, referenceField, resolution) in references.BackendLookups)
            {
                if (resolver.Resolve(Id.Kind, route.Metadata, reference, referenceField) != resolution)
                    return false;
            }

            backends = resolver;
        }

        return true;
    }

    /// <summary>Attaches the route to the listeners that allow it.</summary>
    public void Attach(RouteParents parents, GatewayObjects objects)
    {
        attachedListeners.Clear();
        for (var i = 0; i < route.ParentRefs.Count; i++)
        {
            var outcome = AttachToParent(route.ParentRefs[i], parents, objects);
            if (outcome != outcomes[i])
                statuses = default;
            outcomes[i] = outcome;
        }

        var isAttached = attachedListeners.Count > 0;
        var rejection = isAttached ? objects.FindRejection(Id.Kind, Id.Key) : null;
        if (verdict != (isAttached, rejection))
        {
            verdict = (isAttached, rejection);
            ReadRules();
        }

        PolicyParts = FindPolicyParts();
        CountUses(1);
        var hasPart = rejection is null || rules.Http.Count + rules.Streams.Count > 0;
        Part = isAttached && hasPart ? CreatePart() : null;
    }

    /// <summary>
    /// Returns the route's status for each Clarion parent, after all routes are attached. Returns the same array as
    /// before if no result changed.
    /// </summary>
    public ImmutableArray<RouteParentStatus> GetStatuses(
        RouteParents parents, ShadowedStreams shadowedStreams, IReadOnlyList<Diagnostic> currentPolicyWarnings)
    {
        var currentWarnings = route is StreamRoute ? FindShadowWarnings(parents, shadowedStreams) : [];
        if (!currentWarnings.SequenceEqual(shadowWarnings) || !currentPolicyWarnings.SequenceEqual(policyWarnings))
            statuses = default;
        var currentUncovered = UncoveredHostnames.Find(attachedListeners, hostnames);
        if (currentUncovered != uncoveredHostname)
            statuses = default;
        uncoveredHostname = currentUncovered;
        shadowWarnings = currentWarnings;
        policyWarnings = currentPolicyWarnings;
        if (statuses.IsDefault)
            CreateStatuses();
        return statuses;
    }

    /// <summary>Undoes the effect of <see cref="Attach"/> on the listeners and policies.</summary>
    public void Detach() => CountUses(-1);

    private static IEnumerable<Backend> GetBackends(TranslatedRules source) =>
        source.BackendLookups.Select(lookup => lookup.Resolution.Backend).OfType<Backend>();

    private static bool Selects(ParentReference parent, ListenerState listener) =>
        (parent.SectionName ?? listener.Name) == listener.Name && (parent.Port ?? listener.Port) == listener.Port;

    /// <summary>Returns, for each parentRef, the warning for the first listener that shadows the route.</summary>
    private Diagnostic?[] FindShadowWarnings(RouteParents parents, ShadowedStreams shadowedStreams)
    {
        var warnings = shadowedStreams.FindWarnings(this);
        if (warnings.Count == 0)
            return [];
        return
        [
            .. route.ParentRefs.Select(parent => (parents.Find(parent, route)?.Listeners ?? [])
                .Where(listener => Selects(parent, listener))
                .Select(listener => warnings.GetValueOrDefault(listener))
                .FirstOrDefault(warning => warning is not null)),
        ];
    }

    private IReadOnlyList<PolicyPart> FindPolicyParts()
    {
        if (trafficPolicies.All.Count == 0)
            return [];
        var names = rules.Http.SelectMany(rule => rule.Policies ?? [])
            .Concat(rules.Streams.SelectMany(rule => rule.Policies ?? []));
        return [.. trafficPolicies.All.Select(binding => binding.Part!).IntersectBy(names, part => part.Name)];
    }

    private void CountUses(int difference)
    {
        if (!rules.HasNoUsableRules)
        {
            foreach (var listener in attachedListeners)
                listener.AttachedRouteCount += difference;
        }

        if (!Policies.Any())
            return;
        var bypasses = attachedListeners.Where(listener => listener.BypassesBackendTls)
            .Select(listener => (listener.GatewayKey, listener.Protocol)).ToHashSet();
        foreach (var policy in Policies)
        {
            foreach (var gateway in Gateways)
                policy.CountAncestor(gateway, difference);
            foreach (var (gateway, protocol) in bypasses)
                policy.CountBypass(gateway, protocol, difference);
        }
    }

    private void ReadRules()
    {
        Part = null;
        Backends = [];
        statuses = default;
        if (verdict.Rejection is { } rejection)
        {
            rules = references with
            {
                Http = rejection.AllowsGuard ? RouteGuard.CreateHttpRules(route, trafficPolicies) : [],
                Streams = rejection.AllowsGuard ? RouteGuard.CreateStreamRules(route, trafficPolicies) : [],
                DroppedRuleErrors = [rejection.Error],
                HasNoUsableRules = true,
            };
        }
        else if (verdict.IsAttached)
        {
            rules = new RuleReader(Id.Kind, route, backends, trafficPolicies).Read();
            Backends = [.. GetBackends(rules).Where(backend => backend.Name is not null)];
        }
        else
        {
            rules = references;
        }
    }

    /// <summary>Returns the existing part if the listeners are the same, so that it is not hashed again.</summary>
    private SnapshotPart CreatePart()
    {
        var listeners = attachedListeners.Select(listener => listener.Id).ToArray();
        if (Part?.Route!.Listeners.SequenceEqual(listeners) == true)
            return Part;
        var part = rules.ToPart(route.Metadata.CreationTimestamp, listeners, hostnames);
        return new SnapshotPart(new PartKey(PartKind.Route, $"{Id.Key} ({Id.Kind})"), Route: part);
    }

    private ParentOutcome AttachToParent(ParentReference parent, RouteParents parents, GatewayObjects objects)
    {
        if (parents.Find(parent, route) is not var (gateway, listeners))
            return default;
        var ns = Id.Key.Namespace;
        var unassigned = new List<(string Namespace, string Host)>();
        var failureReason = RoutingReason.NoMatchingParent;
        var isAttached = false;
        foreach (var listener in listeners)
        {
            if (!Selects(parent, listener))
                continue;
            if (!listener.Allows(rules.Kind, ns, objects.GetNamespaceLabels))
            {
                if (failureReason == RoutingReason.NoMatchingParent)
                    failureReason = RoutingReason.NotAllowedByListeners;
                continue;
            }

            failureReason = RoutingReason.NoMatchingListenerHostname;
            foreach (var hostname in hostnames.Where(name => HostnameMatcher.Intersects(listener.Hostname, name)))
            {
                var effective = HostnameMatcher.GetNarrower(listener.Hostname, hostname);
                var lacking = Array.FindAll([ns, listener.Namespace], user => !listener.IsAssigned(user, effective));
                unassigned.AddRange(lacking.Select(user => (user, effective)));

                // The proxies skip the route for the names of other namespaces. To reject it as a whole would also
                // remove its access controls from the names that it may use.
                if (lacking.All(user => objects.Tenancy.AllowsAny(user, effective)))
                {
                    isAttached = true;
                    attachedListeners.Add(listener);
                }
            }
        }

        var errors = unassigned.Distinct().Take(MaxHostErrors)
            .Select(entry => objects.Tenancy.CreateRouteError(entry.Namespace, entry.Host).AtField("spec.hostnames"));
        return new ParentOutcome(gateway, isAttached ? null : failureReason, [.. errors]);
    }

    private void CreateStatuses()
    {
        // The conditions that are the same for all parents are formatted only once.
        var generation = route.Metadata.Generation;
        var resolvedRefs = StatusConditions.Create("ResolvedRefs", generation, references.ReferenceErrors);
        var ignored = StatusConditions.CreateWarning(StatusConditions.SettingsIgnored, generation, ignoredSettings);
        var foreign = StatusConditions.CreateWarning(
            StatusConditions.ForeignPolicy, generation, trafficPolicies.ForeignDiagnostics);
        var uncovered = StatusConditions.CreateWarning(
            StatusConditions.CertificateNotValid, generation, RoutingDiagnostics.ToList(uncoveredHostname));
        var (acceptedIfAttached, partiallyInvalid) = CreateRuleConditions(generation);

        var attachmentErrors = new List<Diagnostic?>();
        var builder = ImmutableArray.CreateBuilder<RouteParentStatus>();
        foreach (var (index, parent) in route.ParentRefs.Index())
        {
            if (outcomes[index].Gateway is null)
                continue;
            var isAttached = outcomes[index].FailureReason is null;
            List<Diagnostic> errors = [.. outcomes[index].HostErrors];
            if (errors.Count == 0 && outcomes[index].FailureReason is { } reason)
                errors.Add(CreateAttachmentError(parent, reason).AtField($"spec.parentRefs[{index}]"));
            attachmentErrors.AddRange(errors);
            IReadOnlyList<Diagnostic> parentWarnings =
            [
                .. isAttached ? errors : [], .. policyWarnings,
                .. RoutingDiagnostics.ToList(shadowWarnings.ElementAtOrDefault(index)),
            ];
            Condition[] conditions =
            [
                isAttached ? acceptedIfAttached : StatusConditions.Create("Accepted", generation, errors),
                resolvedRefs,
                .. StatusConditions.CreateSettingsIgnored(generation, parentWarnings, ignored),
                .. foreign,
                .. isAttached ? partiallyInvalid : [],
                .. isAttached ? uncovered : [],
            ];
            builder.Add(new RouteParentStatus(
                parent with { Group = parent.Group ?? Kinds.GatewayGroup, Kind = parent.Kind ?? "Gateway" },
                ControllerNames.Gateway,
                StatusConditions.Shorten(conditions, route.ParentRefs.Count)));
        }

        statuses = builder.ToImmutable();
        Diagnostics = RoutingDiagnostics.ForObject(
            Id.Kind,
            Id.Key,
            [
                .. attachmentErrors, .. rules.DroppedRuleErrors, .. trafficPolicies.Denials,
                .. references.ReferenceErrors, .. policyWarnings, .. shadowWarnings, .. ignoredSettings,
                .. trafficPolicies.ForeignDiagnostics, uncoveredHostname,
            ]);
    }

    /// <summary>Creates the conditions about the rules, for the parents to which the route is attached.</summary>
    private (Condition Accepted, Condition[] PartiallyInvalid) CreateRuleConditions(long? generation)
    {
        if (rules.HasNoUsableRules)
            return (StatusConditions.Create("Accepted", generation, rules.DroppedRuleErrors), []);
        var accepted = StatusConditions.Create("Accepted", generation).WithWarnings(trafficPolicies.Denials);
        if (rules.DroppedRuleErrors.Count == 0)
            return (accepted, []);
        var partiallyInvalid = StatusConditions.Create("PartiallyInvalid", generation) with
        {
            Reason = nameof(RoutingReason.UnsupportedValue),
            // Gateway API requires this prefix.
            Message = $"Dropped Rule: {DiagnosticText.Format(rules.DroppedRuleErrors)}",
        };
        return (accepted, [partiallyInvalid]);
    }

    private Diagnostic CreateAttachmentError(ParentReference parent, RoutingReason reason)
    {
        var parentName = $"{parent.Kind ?? "Gateway"} {parent.Namespace ?? route.Metadata.Namespace}/{parent.Name}";
        var section = parent.SectionName is null ? "" : $" named \"{parent.SectionName}\"";
        var port = parent.Port is null ? "" : $" on port {parent.Port}";
        var messagePrefix = $"{parentName} has no listener{section}{port}";
        return reason switch
        {
            RoutingReason.NoMatchingParent => reason.ToDiagnostic($"{messagePrefix}."),
            RoutingReason.NotAllowedByListeners => reason.ToDiagnostic(
                $"{messagePrefix} that allows {rules.Kind}s from namespace {route.Metadata.Namespace}."),
            _ => reason.ToDiagnostic(
                $"{messagePrefix} that allows the route and matches {string.Join(" or ", route.Hostnames)}."),
        };
    }

    /// <param name="Gateway">The parent's Gateway, or null if Clarion does not manage it.</param>
    /// <param name="FailureReason">The reason why the route attached to none of the listeners, or null.</param>
    /// <param name="HostErrors">The errors for the hostnames that lack an assignment.</param>
    private readonly record struct ParentOutcome(
        ObjectKey? Gateway, RoutingReason? FailureReason, ValueArray<Diagnostic> HostErrors);
}
