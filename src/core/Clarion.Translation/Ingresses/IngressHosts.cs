using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Translation.Backends;
using Clarion.Translation.Budgets;
using Clarion.Translation.Inputs;
using Clarion.Translation.Routes;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Keeps the hosts in the snapshot up to date. <see cref="Merge"/> first merges the specs for each affected host
/// (<see cref="IngressHost"/>), and then resolves the aliases, which copy those results (<see cref="AliasedHost"/>).
/// </summary>
/// <param name="changedParts">Receives the parts to set, and null for each part to remove.</param>
internal sealed class IngressHosts(
    UsedBackends usedBackends, NamespaceBudgets budgets, Dictionary<PartKey, SnapshotPart?> changedParts)
{
    private readonly IngressIndex<HostId> byHost = new();
    private readonly IngressIndex<HostId> byAlias = new();

    /// <summary>The Ingresses whose rules depend on the specs for a host, such as that of an <c>auth-url</c>.</summary>
    private readonly IngressIndex<HostId> ruleDependents = new();

    /// <summary>The Ingresses whose aliases depend on a host.</summary>
    private readonly IngressIndex<HostId> aliasDependents = new();

    /// <summary>The ledger for the work of <see cref="IngressLinks"/>.</summary>
    private readonly RouteLedger linkLedger = new(budgets);

    private readonly Dictionary<RouteId, IngressState> linkedIngresses = [];
    private readonly Dictionary<HostId, IngressHost> hosts = [];
    private readonly Dictionary<HostId, Dictionary<ObjectKey, List<Diagnostic>>> errors = [];
    private HashSet<HostId> changedHosts = [];
    private HashSet<HostId> changedAliases = [];

    /// <summary>The hosts that the current <see cref="Merge"/> has looked up.</summary>
    private Dictionary<HostId, SharedHost> sharedHosts = [];

    /// <summary>Adds an Ingress, which must not get another verdict before it is removed.</summary>
    public void Add(IngressState state) => Update(state, (index, keys) => index.Add(keys, state));

    public void Remove(IngressState state)
    {
        Update(state, (index, keys) => index.Remove(keys, state));
        linkLedger.Remove(state.Id);
        linkedIngresses.Remove(state.Id);
    }

    /// <summary>Returns the errors of an Ingress that result from the hosts that it names.</summary>
    public IEnumerable<Diagnostic> GetErrors(IngressState state) => GetHosts(state).Union(GetAliases(state))
        .SelectMany(host => errors.GetValueOrDefault(host)?.GetValueOrDefault(state.Key) ?? []);

    /// <summary>Updates the parts of the hosts that the added and removed Ingresses affect.</summary>
    /// <returns>The Ingresses whose errors may have changed.</returns>
    public HashSet<ObjectKey> Merge(HealthCheckCounter healthChecks)
    {
        var dependents = changedHosts.Union(changedAliases).SelectMany(id => ruleDependents[id]).ToHashSet();
        changedHosts.UnionWith(dependents.SelectMany(GetHosts));
        UpdateLinks();
        foreach (var id in changedHosts)
            RemoveHost(id, healthChecks);
        foreach (var id in changedHosts.Where(id => byHost[id].Count > 0))
        {
            var host = new IngressHost(id.Class, GetSharedHost(id), name => GetSharedHost(id with { Host = name }));
            AddHost(id, host, healthChecks);
        }

        changedAliases.UnionWith(changedHosts.SelectMany(id => aliasDependents[id]).Distinct().SelectMany(GetAliases));
        var affectedIngresses = new HashSet<ObjectKey>();
        foreach (var id in changedHosts.Union(changedAliases))
            Publish(id, affectedIngresses);
        changedHosts = [];
        changedAliases = [];
        sharedHosts = [];
        return affectedIngresses;
    }

    private static IEnumerable<HostId> ToIds(IngressState state, IEnumerable<string> names) =>
        state.Mode == IngressMode.Omitted ? [] : names.Distinct().Select(name => new HostId(state.Class, name));

    private static IEnumerable<HostId> GetHosts(IngressState state) =>
        ToIds(state, state.Hosts.Select(spec => spec.Host));

    private static IEnumerable<HostId> GetAliases(IngressState state) =>
        state.Mode == IngressMode.Served ? ToIds(state, state.Aliases.Select(alias => alias.Host)) : [];

    private SharedHost GetSharedHost(HostId id)
    {
        if (sharedHosts.TryGetValue(id, out var shared))
            return shared;
        var withAliases = byAlias[id].Where(state => !state.GetAlias(id.Host).IsRedirect);
        sharedHosts.Add(id, new SharedHost(id.Host, byHost[id]) { WithAliases = [.. withAliases] });
        return sharedHosts[id];
    }

    /// <summary>
    /// Resolves the links of the Ingresses on the changed hosts. That can move other Ingresses of their namespaces into
    /// or out of the budgets, whose hosts then count as changed too.
    /// </summary>
    private void UpdateLinks()
    {
        var states = changedHosts.SelectMany(id => byHost[id]).Where(state => state.Links is not null).ToHashSet();
        foreach (var state in states)
        {
            linkedIngresses[state.Id] = state;
            linkLedger.Set(
                state.Id,
                state.Ingress.Metadata,
                meter => state.Links!.Resolve(meter, name => GetSharedHost(new HostId(state.Class, name))),
                readGuard: null);
        }

        var moved = linkLedger.UpdateVerdicts()
            .Select(linkedIngresses.GetValueOrDefault).OfType<IngressState>().ToList();
        changedHosts.UnionWith(moved.SelectMany(GetHosts));
        foreach (var state in states.Concat(moved))
            state.Links!.BudgetError = linkLedger.FindRejection(state.Id)?.Error;
    }

    private void Update(IngressState state, Action<IngressIndex<HostId>, IEnumerable<HostId>> update)
    {
        // Whether a default backend serves unknown hosts depends on the client validation of the other hosts.
        var defaultBackendHosts = state.DefaultBackend is null
            ? []
            : state.Hosts.Select(spec => spec.Host).Where(host => host.Length > 0);
        var aliasSources = state.Aliases.SelectMany(
            alias => new[] { alias.Source, IngressTlsReader.GetWildcard(alias.Host) });
        update(byHost, GetHosts(state));
        update(byAlias, GetAliases(state));
        update(ruleDependents, ToIds(state, AuthPathFinder.GetHosts(state).Concat(defaultBackendHosts)));
        update(aliasDependents, ToIds(state, aliasSources));
        changedHosts.UnionWith(GetHosts(state));
        changedAliases.UnionWith(GetAliases(state));
    }

    private void AddHost(HostId id, IngressHost host, HealthCheckCounter healthChecks)
    {
        hosts.Add(id, host);
        foreach (var backend in host.Backends)
            usedBackends.AddUser(backend);
        foreach (var part in host.Policies)
            changedParts[part.Key] = part;
        foreach (var (ingress, targets) in IngressHealthChecks.Find(host))
            healthChecks.Add(ingress, targets, id.Host);
    }

    private void RemoveHost(HostId id, HealthCheckCounter healthChecks)
    {
        if (!hosts.Remove(id, out var host))
            return;
        foreach (var backend in host.Backends)
            usedBackends.RemoveUser(backend);
        foreach (var part in host.Policies)
            changedParts[part.Key] = null;
        foreach (var (ingress, _) in host.Shared.All)
            healthChecks.Remove(ingress.Id, id.Host);
    }

    private void Publish(HostId id, HashSet<ObjectKey> affectedIngresses)
    {
        var host = new AliasedHost(
            id.Host, byAlias[id], name => hosts.GetValueOrDefault(id with { Host = name }));
        var key = new PartKey(PartKind.Host, $"{id.Class.Gateway} {id.Host}");
        changedParts[key] = host.Part is null ? null : new SnapshotPart(key) { Host = host.Part };
        if (errors.Remove(id, out var previousErrors))
            affectedIngresses.UnionWith(previousErrors.Keys);
        if (host.Errors.Count > 0)
            errors.Add(id, host.Errors);
        affectedIngresses.UnionWith(host.Errors.Keys);
    }

    private readonly record struct HostId(IngressClassState Class, string Host);
}
