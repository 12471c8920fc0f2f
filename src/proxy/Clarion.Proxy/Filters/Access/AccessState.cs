using System.Collections.Concurrent;
using Clarion.Proxy.Backends.Dns;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Filters.Access.BasicAuth;
using Clarion.Proxy.Filters.Access.Jwt;
using Clarion.Proxy.Filters.Access.RateLimits;
using Clarion.Proxy.Filters.Access.SignIn;
using Clarion.Routing.Collections;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Owns the state of the policies' access controls: counters, verified credentials, key sets and providers. Most
/// state is created on first use, outlasts snapshots, and is dropped with its setting. It is thread-safe.
/// </summary>
internal sealed class AccessState : IDisposable
{
    /// <summary>The limit on the entries of all rate limits and connection limits, about 8 MB.</summary>
    private const int MaxLimitKeys = 131_072;

    /// <summary>
    /// The limit on the cached credentials of all policies, about 4 MB. It is separate from <see cref="MaxLimitKeys"/>,
    /// so that anonymous clients cannot use it up.
    /// </summary>
    private const int MaxCachedCredentials = 65_536;

    /// <summary>The limit on the passwords of all policies that are waiting for verification.</summary>
    private const int MaxPendingPasswords = 1_024;

    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<(string Policy, Type Type, object? Settings), Entry> entries = new();
    private readonly ITimer timer;

    /// <param name="getSnapshot">Returns the active snapshot, or is null if the proxy serves no hosts.</param>
    public AccessState(
        AccessOptions options, DnsBackends dns, TimeProvider time, ILogger logger,
        Func<ServedSnapshot>? getSnapshot = null)
    {
        Options = options;
        Time = time;
        Logger = logger;
        HttpClients = new GuardedHttpClients(options, dns, getSnapshot);
        JwksClient = new JwksClient(HttpClients, time);
        Providers = new IdentityProviders(this);
        timer = time.CreateTimer(_ => Sweep(), null, SweepInterval, SweepInterval);
    }

    public AccessOptions Options { get; }

    public TimeProvider Time { get; }

    public ILogger Logger { get; }

    public GuardedHttpClients HttpClients { get; }

    public JwksClient JwksClient { get; }

    public IdentityProviders Providers { get; }

    public Quota LimitKeys { get; } = new(MaxLimitKeys);

    public Quota CachedCredentials { get; } = new(MaxCachedCredentials);

    /// <summary>The recent tokens of all policies, at most about 12 MB. A token ends with its signature.</summary>
    public RecentCredentials<RecentToken> RecentTokens { get; } = new(maxLength: 2_048, secret: ^24..);

    public Quota PendingPasswords { get; } = new(MaxPendingPasswords);

    /// <summary>
    /// Returns the errors of key sets and identity providers. They take at most half of a report, because a report that
    /// overflows marks Gateways as not programmed.
    /// </summary>
    public IEnumerable<ProxyError> FindErrors(ServedSnapshot snapshot) =>
        entries.Select(entry => (entry.Value.State as TokenVerifier)?.Source.Error).OfType<ProxyError>()
            .Concat(Providers.FindErrors(snapshot))
            .Interleave(error => GetNamespace(error.Subject)).Take(ProxyReport.MaxErrors / 2);

    /// <summary>Returns the namespace of a key in <see cref="RoutingSnapshot.Policies"/>.</summary>
    public static string GetNamespace(string policy) => Quota.GetNamespace(policy).ToString();

    /// <summary>Returns the buckets of a rate limit. A limit with another rate starts with full buckets.</summary>
    /// <param name="index">The position of the rule in <see cref="ProxyPolicy.RateLimits"/>.</param>
    public TokenBuckets GetTokenBuckets(string policy, int index, RateLimitRule rule)
    {
        var settings = GetSettings(rule);
        return GetOrAdd(
            policy, (index, settings),
            current => current.RateLimits?.ElementAtOrDefault(index) is { } other && GetSettings(other) == settings,
            () => new TokenBuckets(
                rule.Requests, rule.Period, rule.Burst, GetNamespace(policy), LimitKeys, Time));

        static (int, TimeSpan, int, string?, bool) GetSettings(RateLimitRule limit) =>
            (limit.Requests, limit.Period, limit.Burst, limit.Key.Header, limit.Key.IsUser);
    }

    public ConcurrencyCounters GetConcurrencyCounters(string policy, ConnectionLimitRule rule) => GetOrAdd(
        policy, rule.Key.Header,
        current => current.ConnectionLimit is { } other && other.Key.Header == rule.Key.Header,
        () => new ConcurrencyCounters(GetNamespace(policy), LimitKeys));

    public PasswordVerifier GetPasswordVerifier(string policy) =>
        GetOrAdd(policy, null, current => current.BasicAuth is not null, () => new PasswordVerifier(policy, this));

    public TokenVerifier GetTokenVerifier(string policy, JwtRule rule) => GetOrAdd(
        policy, GetKeySource(rule),
        current => current.Jwt is { } other && GetKeySource(other) == GetKeySource(rule),
        () => new TokenVerifier(policy, new JwksSource(policy, rule, JwksClient, Time, Logger), this));

    /// <summary>Drops the state that the policies of a new snapshot do not use.</summary>
    public void RemoveUnused(IReadOnlyDictionary<string, ProxyPolicy> policies)
    {
        foreach (var (key, entry) in entries)
        {
            var isUsed = policies.TryGetValue(key.Policy, out var policy) && entry.IsUsedBy(policy);
            if (!isUsed && entries.TryRemove(key, out _))
                entry.State.Dispose();
        }
    }

    public void Dispose()
    {
        timer.Dispose();
        Providers.Dispose();
    }

    private static (string? Jwks, string? Url, string Ranges, string? Cas) GetKeySource(JwtRule rule) =>
        (rule.Jwks, rule.JwksUrl, string.Join(',', rule.PrivateJwksRanges ?? []), rule.CaCertificates);

    /// <param name="settings">The settings whose change requires new state.</param>
    /// <param name="create">Creates the state. It can run more than once, so it must not acquire anything.</param>
    private T GetOrAdd<T>(string policy, object? settings, Func<ProxyPolicy, bool> isUsedBy, Func<T> create)
        where T : class, IPolicyState =>
        (T)entries.GetOrAdd((policy, typeof(T), settings), _ => new Entry(create(), isUsedBy)).State;

    private void Sweep()
    {
        foreach (var (_, entry) in entries)
            entry.State.Sweep();
        Providers.Sweep();
    }

    private sealed record Entry(IPolicyState State, Func<ProxyPolicy, bool> IsUsedBy);
}
