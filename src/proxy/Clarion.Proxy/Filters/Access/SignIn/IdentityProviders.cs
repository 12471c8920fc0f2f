using Clarion.Api.Views;
using Clarion.Proxy.Configuration;
using Clarion.Routing.Collections;
using Clarion.Routing.Distribution;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>
/// The usable identity providers of the latest snapshot. The loop that applies snapshots calls <see cref="Update"/>,
/// and any thread can read.
/// </summary>
internal sealed class IdentityProviders(AccessState state) : IDisposable
{
    private readonly SessionCache sessions = new();
    private readonly Dictionary<string, IReadOnlyList<JwtClaimHeader>> claimHeadersByPolicy = [];
    private TrieDictionary<ProxyPolicy> policies = new();
    private volatile HashSet<string> claimHeaders = [];
    private volatile Lookups lookups = new([]);

    public bool IsEmpty => lookups.ByName.Count == 0;

    /// <summary>The headers in the <c>claimsToHeaders</c> of all sign-ins. The set must not be changed.</summary>
    public HashSet<string> ClaimHeaders => claimHeaders;

    /// <param name="name">The key in <see cref="RoutingSnapshot.Policies"/>.</param>
    public IdentityProvider? Find(string name) => lookups.ByName.GetValueOrDefault(name);

    /// <summary>Returns the provider that a state names. It does not verify the state.</summary>
    public IdentityProvider? FindByState(string state) => lookups.ById.GetValueOrDefault(IdentityProvider.GetId(state));

    /// <summary>Returns the providers whose <c>redirectURL</c> has a host, or null if there are none.</summary>
    public IdentityProvider[]? FindByRedirectHost(ReadOnlySpan<char> host) =>
        lookups.ByRedirectHost.TryGetValue(host, out var providers) ? providers : null;

    /// <summary>Applies the changed providers. One that has only new keys keeps its connections and metadata.</summary>
    public void Update(IReadOnlyDictionary<string, ProxyPolicy> current)
    {
        var next = TrieDictionary<ProxyPolicy>.From(current);
        var previous = lookups.ByName;
        var changedPolicies = next.FindChangedKeys(policies).ToList();
        UpdateClaimHeaders(next, changedPolicies);
        var changed = changedPolicies
            .Where(name => previous.ContainsKey(name) || next.Find(name)?.IdentityProvider is not null).ToList();
        policies = next;
        if (changed.Count == 0)
            return;
        var providers = new Dictionary<string, IdentityProvider>(previous);
        var unused = new List<ProviderClient>();
        foreach (var name in changed)
        {
            providers.Remove(name, out var old);
            var rule = next.Find(name)?.IdentityProvider;
            var client = rule is not null && old?.Client.HasSettings(rule) == true ? old.Client : null;
            if (rule is { Keys.Count: > 0 })
            {
                client ??= new ProviderClient(name, rule, state);
                providers[name] = new IdentityProvider(name, rule, client, sessions);
            }

            if (old is not null && old.Client != providers.GetValueOrDefault(name)?.Client)
                unused.Add(old.Client);
        }

        lookups = new Lookups(providers);
        unused.ForEach(client => client.Dispose());
    }

    /// <summary>Returns the problems of the providers for the proxy's report.</summary>
    public IEnumerable<ProxyError> FindErrors(ServedSnapshot snapshot) =>
        from provider in lookups.ByName.Values
        let problem = FindRedirectProblem(provider, snapshot) ?? provider.Client.Problem
        where problem is not null
        select new ProxyError(ProxyError.GetSubject(new PartKey(PartKind.Policy, provider.Client.Policy)), problem);

    /// <summary>Returns the problems of the providers for the CLI.</summary>
    public IEnumerable<ProviderProblemView> FindProblems(ServedSnapshot snapshot) =>
        lookups.ByName.Values.SelectMany(provider => FindRedirectProblem(provider, snapshot) is { } problem
            ? [new ProviderProblemView(provider.Client.Policy, problem)]
            : provider.Client.FindProblems());

    /// <summary>Returns the policies of the providers that have responded to this proxy.</summary>
    public IEnumerable<string> FindContacted() =>
        from provider in lookups.ByName.Values
        where provider.Client.Discovery.Metadata is not null
        select provider.Client.Policy;

    /// <summary>Refreshes the metadata and the signing keys that are due, and removes expired entries.</summary>
    public void Sweep()
    {
        foreach (var provider in lookups.ByName.Values)
            provider.Client.Sweep();
    }

    public void Dispose()
    {
        foreach (var provider in lookups.ByName.Values)
            provider.Client.Dispose();
    }

    /// <summary>Returns why the proxy cannot serve a provider's <c>redirectURL</c>, with the fix, or null.</summary>
    public static string? FindRedirectProblem(IdentityProvider provider, ServedSnapshot snapshot)
    {
        var ports = snapshot.ProxyPorts.Select(port => snapshot.FindPort(port.Port, port.IsUdp)!.Value);
        return RedirectHosts.FindProblem(provider.Rule, provider.Client.Policy, ports.Select(port => port.Table));
    }

    private void UpdateClaimHeaders(TrieDictionary<ProxyPolicy> next, List<string> changed)
    {
        var hasChanged = false;
        foreach (var name in changed)
        {
            hasChanged |= claimHeadersByPolicy.Remove(name);
            if (next.Find(name)?.SignIn?.ClaimsToHeaders is { } headers)
                hasChanged |= claimHeadersByPolicy.TryAdd(name, headers);
        }

        if (hasChanged)
        {
            claimHeaders = claimHeadersByPolicy.Values.SelectMany(headers => headers).Select(entry => entry.Header)
                .ToHashSet(CanonicalHeaderName.Comparer);
        }
    }

    private sealed class Lookups(Dictionary<string, IdentityProvider> byName)
    {
        public Dictionary<string, IdentityProvider> ByName => byName;

        public Dictionary<string, IdentityProvider> ById { get; } =
            byName.Values.DistinctBy(provider => provider.Id).ToDictionary(provider => provider.Id);

        public Dictionary<string, IdentityProvider[]>.AlternateLookup<ReadOnlySpan<char>> ByRedirectHost { get; } =
            byName.Values.Where(provider => provider.RedirectUrl is not null)
                .GroupBy(provider => provider.RedirectUrl!.Host)
                .ToDictionary(group => group.Key, group => group.ToArray())
                .GetAlternateLookup<ReadOnlySpan<char>>();
    }
}
