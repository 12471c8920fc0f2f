using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Translation.Backends;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Building;
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Ingresses.Linking;
using Clarion.Translation.Ingresses.Ordering;
using Clarion.Translation.Inputs;
using Clarion.Translation.Routes;

namespace Clarion.Translation.Ingresses;

/// <summary>Takes the hosts that a change affects through the stages that follow the admission of Ingresses.</summary>
/// <param name="changedParts">Receives the parts to set, and null for each part to remove.</param>
internal sealed class IngressHosts(
    IReadOnlyDictionary<string, IngressClassState> classes, UsedBackends usedBackends,
    Dictionary<PartKey, SnapshotPart?> changedParts)
{
    private readonly IngressIndex<HostKey> bySpec = new();
    private readonly IngressIndex<HostKey> byAlias = new();

    /// <summary>The Ingresses whose hosts depend on a hostname in any class, as with an <c>auth-url</c>.</summary>
    private readonly IngressIndex<string> byDependency = new();

    private readonly Dictionary<HostKey, HostEntry> hosts = [];
    private readonly Dictionary<HostKey, ILookup<ObjectKey, Diagnostic>> problems = [];
    private HashSet<HostKey> changed = [];

    /// <summary>Adds an Ingress, unless it is omitted.</summary>
    public void Add(IngressState ingress)
    {
        if (ingress.Mode == IngressMode.Omitted)
            return;
        bySpec.Add(GetHosts(ingress), ingress);
        byAlias.Add(GetAliases(ingress), ingress);
        byDependency.Add(GetDependencies(ingress), ingress);
        changed.UnionWith(GetHosts(ingress).Concat(GetAliases(ingress)));
    }

    public void Remove(IngressState ingress)
    {
        if (ingress.Mode == IngressMode.Omitted)
            return;
        bySpec.Remove(GetHosts(ingress), ingress);
        byAlias.Remove(GetAliases(ingress), ingress);
        byDependency.Remove(GetDependencies(ingress), ingress);
        changed.UnionWith(GetHosts(ingress).Concat(GetAliases(ingress)));
    }

    /// <summary>Returns the problems that an Ingress has on its hosts and aliases.</summary>
    public IEnumerable<Diagnostic> GetProblems(IngressState ingress) => GetHosts(ingress).Union(GetAliases(ingress))
        .SelectMany(key => problems.GetValueOrDefault(key)?[ingress.Key] ?? []);

    /// <summary>Returns the value of <see cref="IngressResult.UnlistedAuthService"/>.</summary>
    public ObjectKey? FindUnlistedAuthService(IngressState ingress) => GetHosts(ingress)
        .Select(key => hosts.GetValueOrDefault(key)?.Built?.FindAuth(ingress)?.UnlistedService)
        .FirstOrDefault(service => service is not null);

    /// <summary>Updates the parts of the hosts that the added and removed Ingresses affect.</summary>
    /// <returns>The Ingresses whose results may have changed.</returns>
    public HashSet<ObjectKey> Update(HealthCheckCounter healthChecks)
    {
        var dependents = AddAliases(changed).SelectMany(key => byDependency[key.Host]).ToHashSet();
        changed.UnionWith(dependents.SelectMany(GetHosts));

        // The rules without a host come last, because their default backend depends on the other hosts.
        foreach (var key in changed.OrderBy(key => key.Host.Length == 0))
        {
            Release(key, healthChecks);
            Merge(key);
        }

        foreach (var key in changed.Where(hosts.ContainsKey))
            Build(key, healthChecks);

        var affectedIngresses =
            dependents.Where(ingress => ingress.AuthUrl is not null).Select(ingress => ingress.Key).ToHashSet();
        foreach (var key in AddAliases(changed))
            Publish(key, affectedIngresses);
        changed = [];
        return affectedIngresses;
    }

    private static IEnumerable<HostKey> GetHosts(IngressState ingress) =>
        ingress.Hosts.Select(spec => new HostKey(ingress.Class.Name, spec.Host));

    private static IEnumerable<HostKey> GetAliases(IngressState ingress) =>
        ingress.Aliases.Select(alias => new HostKey(ingress.Class.Name, alias.Host));

    private static IEnumerable<string> GetDependencies(IngressState ingress)
    {
        var defaultBackendHosts = ingress.DefaultBackend is null ? [] : ingress.Hosts.Select(spec => spec.Host);
        return AuthServerFinder.GetDependencies(ingress).Union(HostCertificates.GetDependencies(ingress))
            .Union(defaultBackendHosts.Where(host => host.Length > 0));
    }

    /// <summary>Among Ingresses that were created in the same second, ingress-nginx prefers the last name.</summary>
    private static IEnumerable<IngressState> SortByAge(IEnumerable<IngressState> ingresses) => ingresses
        .OrderBy(ingress => ingress.CreatedAt)
        .ThenByDescending(
            ingress => ingress is { IsNginxClass: true, CreatedAt: not null } ? ingress.Key.ToString() : "",
            StringComparer.Ordinal)
        .ThenBy(ingress => ingress.Key);

    private IEnumerable<HostKey> AddAliases(HashSet<HostKey> keys) =>
        keys.Union(keys.SelectMany(key => bySpec[key]).Distinct().SelectMany(GetAliases));

    private void Merge(HostKey key)
    {
        hosts.Remove(key);
        var ingresses = SortByAge(bySpec[key]).Where(ingress => key.Host.Length > 0 || ServesUnknownHosts(ingress));
        var host = new MergedHost(key.Host, ingresses);
        if (host.All.Count > 0)
            hosts.Add(key, new HostEntry(host));
    }

    /// <summary>A client must not avoid the protection of a default backend's hosts by naming another host.</summary>
    private bool ServesUnknownHosts(IngressState ingress)
    {
        if (ingress.GetSpec("").HasRule)
            return true;
        var namedHosts = ingress.Hosts.Where(spec => spec.HasRule)
            .Select(spec => hosts[new HostKey(ingress.Class.Name, spec.Host)].Merged);
        return !ingress.HasRejectedRule
            && namedHosts.All(host => host.ClientValidator is null && host.FindStricterIngress(ingress) is null);
    }

    /// <summary>Returns the hosts that serve a name. Exact hosts come first, and then the class of the key.</summary>
    private IEnumerable<ServingHost> FindInAllClasses(HostKey key) =>
        from className in classes.Keys.Order(StringComparer.Ordinal).Prepend(key.ClassName).Distinct()
        let exact = FindServingHost(new HostKey(className, key.Host))
        let wildcard = HostKey.GetWildcard(key.Host)
        where exact is not null || classes[className].Tenancy.AllowsRules(wildcard, key.Host)
        let host = exact ?? FindServingHost(new HostKey(className, wildcard))
        where host is not null
        orderby exact is null
        select new ServingHost(host, className, IsExact: exact is not null);

    /// <summary>Returns the host with the rules for a name, which is the source for a server alias, or null.</summary>
    private MergedHost? FindServingHost(HostKey key)
    {
        if (hosts.GetValueOrDefault(key)?.Merged is { HasSite: true } host)
            return host;
        var oldest = SortByAge(byAlias[key]).FirstOrDefault(ingress => ingress.Mode == IngressMode.Served);
        return oldest?.GetAlias(key.Host) is { IsRedirect: false } alias
            ? hosts[key with { Host = alias.Source }].Merged
            : null;
    }

    private void Build(HostKey key, HealthCheckCounter healthChecks)
    {
        var entry = hosts[key];
        var links = HostLinks.Resolve(entry.Merged, name => FindInAllClasses(key with { Host = name }));
        var wildcard = hosts.GetValueOrDefault(key with { Host = HostKey.GetWildcard(key.Host) })?.Merged;
        entry.Built = new IngressHost(classes[key.ClassName], entry.Merged, links, wildcard);
        foreach (var backend in entry.Built.Backends)
            usedBackends.AddUser(backend);
        foreach (var part in entry.Built.Policies)
            changedParts[part.Key] = part;
        foreach (var (ingress, targets) in IngressHealthChecks.Find(entry.Built))
            healthChecks.Add(ingress, targets, key.Host);
    }

    /// <summary>Removes from the snapshot what <see cref="Build"/> has added.</summary>
    private void Release(HostKey key, HealthCheckCounter healthChecks)
    {
        if (hosts.GetValueOrDefault(key)?.Built is not { } built)
            return;
        foreach (var backend in built.Backends)
            usedBackends.RemoveUser(backend);
        foreach (var part in built.Policies)
            changedParts[part.Key] = null;
        foreach (var ingress in built.Host.Ingresses)
            healthChecks.Remove(ingress.Id, key.Host);
    }

    private void Publish(HostKey key, HashSet<ObjectKey> affectedIngresses)
    {
        var host = new AliasedHost(
            key.Host, [.. SortByAge(byAlias[key])], name => hosts.GetValueOrDefault(key with { Host = name })?.Built);
        var partKey = new PartKey(PartKind.Host, $"{classes[key.ClassName].Gateway} {key.Host}");
        changedParts[partKey] = host.Part is null ? null : new SnapshotPart(partKey) { Host = host.Part };

        if (problems.Remove(key, out var previous))
            affectedIngresses.UnionWith(previous.Select(group => group.Key));
        if (host.Problems.Count > 0)
            problems.Add(key, host.Problems.ToLookup(problem => problem.Ingress.Key, problem => problem.Diagnostic));
        affectedIngresses.UnionWith(host.Problems.Select(problem => problem.Ingress.Key));
    }

    /// <summary>The result of each stage for one host.</summary>
    private sealed record HostEntry(MergedHost Merged)
    {
        public IngressHost? Built { get; set; }
    }
}
