using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Gateways;
using Clarion.Translation.Ingresses;
using Clarion.Translation.Inputs;
using Clarion.Translation.Limits;
using Clarion.Translation.Policies;
using Clarion.Translation.Results;
using Clarion.Translation.Routes;

namespace Clarion.Translation;

/// <summary>
/// The state of a translation for a fixed set of Gateways, Services and policies. Routes and endpoints can change
/// afterward. Everything that a route adds to shared state is counted, so <see cref="Detach"/> can undo it without
/// visiting other routes. A full translation attaches all routes to a new instance with the same code.
/// </summary>
internal sealed class TranslationState
{
    private readonly GrantIndex? grants;
    private readonly IReadOnlyDictionary<RouteId, Rejection>? rejections;
    private readonly BackendResolver backends;
    private readonly UsedBackends usedBackends;
    private readonly PolicyBinder trafficPolicies;
    private readonly UsedPolicies usedPolicies;
    private readonly RouteAdmission admission;
    private readonly Dictionary<ObjectKey, GatewayState> gateways;
    private readonly RouteParents parents;
    private readonly IngressTranslation ingresses;
    private readonly HealthCheckCounter healthChecks;
    private readonly ShadowedStreams shadowedStreams = new();
    private readonly Dictionary<RouteId, RouteState> routes = [];
    private readonly ImmutableDictionary<RouteId, ImmutableArray<RouteParentStatus>>.Builder routeStatuses =
        ImmutableDictionary.CreateBuilder<RouteId, ImmutableArray<RouteParentStatus>>();

    private readonly ImmutableDictionary<ObjectId, IReadOnlyList<Diagnostic>>.Builder diagnostics =
        ImmutableDictionary.CreateBuilder<ObjectId, IReadOnlyList<Diagnostic>>();

    // What has changed since the last result.
    private readonly Dictionary<PartKey, SnapshotPart?> changedParts = [];
    private readonly HashSet<ObjectKey> changedGateways = [];
    private readonly HashSet<PolicyState> changedPolicies = [];

    /// <param name="objects">The objects after <see cref="Admission"/>.</param>
    /// <param name="previous">The previous translation, or null. Its unchanged routes are not read again.</param>
    public TranslationState(GatewayObjects objects, TranslationState? previous)
    {
        grants = objects.Grants;
        rejections = objects.Rejections;
        backends = new BackendResolver(objects, previous?.backends);
        usedBackends = new UsedBackends(backends, changedParts);
        trafficPolicies = new PolicyBinder(objects, backends);
        usedPolicies = new UsedPolicies(usedBackends, changedParts);
        admission = new RouteAdmission(objects);
        gateways = objects.GetManagedGateways().OrderBy(gateway => gateway.Metadata.Key)
            .Select(gateway => new GatewayState(gateway, objects, backends, trafficPolicies))
            .ToDictionary(gateway => gateway.Key);
        parents = new RouteParents(gateways);
        healthChecks = new HealthCheckCounter(gateways);
        foreach (var (kind, route) in objects.Routes)
            AddRoute(kind, route, previous?.routes.GetValueOrDefault(new RouteId(kind, route.Metadata.Key)));
        ingresses = new IngressTranslation(
            objects, backends, usedBackends, trafficPolicies, usedPolicies, changedParts);
        ingresses.AddAll(objects, previous?.ingresses, healthChecks);
        foreach (var state in routes.Values)
            Attach(state, objects);
        UpdateStatuses([.. routes.Keys]);
        var ports = gateways.Values.SelectMany(AddGateway).ToList();
        foreach (var policy in backends.Policies)
            SetDiagnostics("BackendTLSPolicy", policy.Key, policy.Diagnostics);
        var parts = changedParts.Values.OfType<SnapshotPart>().Select(part => AddTrust(part, objects));
        var previousParts = previous?.Result.Parts ?? PartitionedSnapshot.Empty;
        Result = new TranslationResult(
            previousParts.ReplaceAll(parts),
            objects.GetManagedClasses(),
            gateways.ToImmutableDictionary(gateway => gateway.Key, gateway => gateway.Value.Status),
            gateways.ToImmutableDictionary(gateway => gateway.Key, gateway => gateway.Value.ExposedPorts),
            gateways.Values.SelectMany(gateway => gateway.ListenerSetStatuses).ToImmutableDictionary(),
            routeStatuses.ToImmutable(),
            backends.Policies.ToImmutableDictionary(policy => policy.Key, policy => policy.Status),
            ports.DistinctBy(port => (port.Gateway, port.Port))
                .ToDictionary(port => (port.Gateway, port.Port), port => port.ProxyPort),
            new RouteChangeLog())
        {
            TrafficPolicies = trafficPolicies.TakeChangedReports().ToImmutableDictionary(),
            ForeignPolicies = trafficPolicies.Foreign.Reports,
            Diagnostics = diagnostics.ToImmutable(),
            ServiceSettings = gateways.ToImmutableDictionary(entry => entry.Key, entry => entry.Value.ServiceSettings),
            Ingresses = ingresses.Result,
            DefaultLoadBalancerClass = objects.DefaultLoadBalancerClass,
            ValidUntil = gateways.Values.SelectMany(gateway => gateway.ReportedCertificates)
                .Min(certificate => certificate.FindNextValidityChange(objects.Now)),
        };
        ClearChanges();
    }

    public TranslationResult Result { get; private set; }

    /// <summary>Returns whether <see cref="Apply"/> gives the same result as a full translation.</summary>
    public bool CanApply(TranslationChanges changes) =>
        !changes.Routes.Any(change => trafficPolicies.AffectsNamedObjects(change.Key, change.Value))
        && !changes.Ingress.Secrets.Any(ingresses.IsDefaultSecret)
        && !changes.Ingress.Ingresses.Any(change => ingresses.NeedsFullTranslation(change.Key, change.Value));

    /// <summary>Returns whether changes can affect which objects or backends are rejected.</summary>
    public bool AffectsVerdicts(TranslationChanges changes, GatewayObjects objects) =>
        !admission.TryAdd(changes, objects)
        || changes.EndpointServices.Any(service => backends.AffectsBlockedPorts(objects, service));

    /// <summary>Applies changes to routes and endpoints, and updates <see cref="Result"/>.</summary>
    public void Apply(TranslationChanges changes, GatewayObjects objects)
    {
        // A change to a ReferenceGrant or a rejection needs a full translation, so both are still valid.
        objects = objects with { Grants = grants, Rejections = rejections };
        var refreshedBackends = backends.Refresh(objects, changes.EndpointServices);
        foreach (var (id, route) in changes.Routes)
        {
            if (routes.Remove(id, out var replaced))
            {
                Detach(replaced);
                trafficPolicies.Unbind(id.Kind, id.Key);
                trafficPolicies.Foreign.Unbind(id);
            }

            if (route is not null)
                AddRoute(id.Kind, route, cached: null);
        }

        ingresses.Apply(changes.Ingress, objects, healthChecks);
        var changedRoutes = changes.Routes.Keys.ToHashSet();
        foreach (var id in changedRoutes.Where(routes.ContainsKey))
            Attach(routes[id], objects);
        foreach (var backend in refreshedBackends)
            usedBackends.UpdateEndpoints(backend);
        UpdateStatuses(changedRoutes);
        UpdateResult([.. changedRoutes]);
    }

    /// <summary>Adds a route and binds its policies, if it has a Clarion parent.</summary>
    /// <param name="cached">The route's state in the previous translation, or null.</param>
    private void AddRoute(string kind, IRoute route, RouteState? cached)
    {
        if (!parents.ContainsAnyParent(route))
            return;
        var policies = trafficPolicies.Foreign.BindRoute(kind, route, trafficPolicies.BindRoute(kind, route));
        var state = cached is not null && ReferenceEquals(cached.Route, route) && cached.IsCurrent(backends, policies)
            ? cached
            : new RouteState(kind, route, backends, policies);
        routes.Add(state.Id, state);
    }

    private void Attach(RouteState state, GatewayObjects objects)
    {
        state.Attach(parents, objects);
        shadowedStreams.Add(state);
        healthChecks.Add(state);
        if (state.Part is { } part)
            changedParts[part.Key] = part;
        foreach (var backend in state.Backends)
            usedBackends.AddUser(backend);
        foreach (var policy in state.PolicyParts)
            usedPolicies.AddUser(policy);
        changedGateways.UnionWith(state.Gateways);
        changedPolicies.UnionWith(state.Policies);
    }

    private void Detach(RouteState state)
    {
        state.Detach();
        shadowedStreams.Remove(state);
        healthChecks.Remove(state.Id);
        routeStatuses.Remove(state.Id);
        SetDiagnostics(state.Id.Kind, state.Id.Key, []);
        if (state.Part is { } part)
            changedParts[part.Key] = null;
        foreach (var backend in state.Backends)
            usedBackends.RemoveUser(backend);
        foreach (var policy in state.PolicyParts)
            usedPolicies.RemoveUser(policy);
        changedGateways.UnionWith(state.Gateways);
        changedPolicies.UnionWith(state.Policies);
    }

    /// <summary>Updates the statuses of routes and the results of Ingresses.</summary>
    /// <param name="changedRoutes">The changed routes. Other routes whose warnings have changed are added.</param>
    private void UpdateStatuses(HashSet<RouteId> changedRoutes)
    {
        changedRoutes.UnionWith(shadowedStreams.TakeAffectedRoutes());
        var byIsIngress = healthChecks.TakeAffectedRoutes().ToLookup(id => id.Kind == IngressNames.Kind);
        ingresses.UpdateResult(byIsIngress[true].Select(id => id.Key), healthChecks);
        changedRoutes.UnionWith(byIsIngress[false]);
        foreach (var id in changedRoutes.Where(routes.ContainsKey))
        {
            Diagnostic?[] policyWarnings =
            [
                AuthenticationConflicts.Find(routes[id]), DroppedHeaderMatches.Find(routes[id]),
                healthChecks.FindWarning(id),
            ];
            routeStatuses[id] =
                routes[id].GetStatuses(parents, shadowedStreams, [.. policyWarnings.OfType<Diagnostic>()]);
            SetDiagnostics(id.Kind, id.Key, routes[id].Diagnostics);
        }
    }

    private void SetDiagnostics(string kind, ObjectKey key, IReadOnlyList<Diagnostic> list)
    {
        if (list.Count > 0)
            diagnostics[key.ToObjectId(kind)] = list;
        else
            diagnostics.Remove(key.ToObjectId(kind));
    }

    /// <summary>Adds a Gateway's diagnostics and its parts of the snapshot, and returns its ports.</summary>
    private List<GatewayPort> AddGateway(GatewayState gateway)
    {
        SetDiagnostics("Gateway", gateway.Key, gateway.Diagnostics);
        foreach (var (set, list) in gateway.ListenerSetDiagnostics)
            SetDiagnostics("ListenerSet", set, list);
        var policyParts = gateway.PolicyParts.ToList();
        policyParts.ForEach(usedPolicies.AddUser);
        foreach (var backend in gateway.AuthBackends.Concat(policyParts.SelectMany(part => part.Backends)))
        {
            usedBackends.AddUser(backend);
            foreach (var policy in backend.Policies)
                policy.CountAncestor(gateway.Key, 1);
        }

        foreach (var certificate in gateway.Certificates)
        {
            var certificateKey = new PartKey(PartKind.Certificate, certificate.Name);
            changedParts[certificateKey] = new SnapshotPart(certificateKey, Certificate: certificate.Value);
        }

        var ports = gateway.Ports.Select(port => port with { Addresses = gateway.ServiceAddresses }).ToList();
        var key = new PartKey(PartKind.Gateway, gateway.Key.ToString());
        if (ports.Count > 0)
            changedParts[key] = new SnapshotPart(key, ports);
        return ports;
    }

    /// <summary>Adds the limits that the proxies enforce to the ports of a Gateway or IngressClass.</summary>
    private SnapshotPart AddTrust(SnapshotPart part, GatewayObjects objects)
    {
        if (part.Ports is null)
            return part;
        var tenancy = objects.Tenancy.IsEnabled ? objects.Tenancy : null;
        var ports = part.Ports.Select(port => port with
        {
            ApiServerEndpoints = backends.ControlPlane.Endpoints,
            Tenancy = port.Protocol is PortProtocol.Http or PortProtocol.Tls ? tenancy : null,
        });
        return part with { Ports = [.. ports] };
    }

    private void UpdateResult(List<RouteId> changedRoutes)
    {
        foreach (var policy in changedPolicies)
            SetDiagnostics("BackendTLSPolicy", policy.Key, policy.Diagnostics);
        var touched = changedGateways.Select(key => gateways[key]).ToList();
        Result = Result with
        {
            Parts = Result.Parts.Update(changedParts),
            Gateways = Result.Gateways.SetItems(
                touched.Select(gateway => KeyValuePair.Create(gateway.Key, gateway.Status))),
            ListenerSets = Result.ListenerSets.SetItems(touched.SelectMany(gateway => gateway.ListenerSetStatuses)),
            Routes = routeStatuses.ToImmutable(),
            Policies = Result.Policies.SetItems(
                changedPolicies.Select(policy => KeyValuePair.Create(policy.Key, policy.Status))),
            TrafficPolicies = Result.TrafficPolicies.SetItems(trafficPolicies.TakeChangedReports()),
            Ingresses = ingresses.Result,
            ForeignPolicies = trafficPolicies.Foreign.Reports,
            Diagnostics = diagnostics.ToImmutable(),
            RouteChanges = Result.RouteChanges.Append(changedRoutes),
        };
        ClearChanges();
    }

    /// <summary>Also releases the capacity, because clearing a collection takes time in proportion to it.</summary>
    private void ClearChanges()
    {
        changedParts.Clear();
        changedParts.TrimExcess();
        changedGateways.Clear();
        changedGateways.TrimExcess();
        changedPolicies.Clear();
        changedPolicies.TrimExcess();
    }
}
