using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Filters.Access.BasicAuth;
using Clarion.Proxy.Filters.Access.ExternalAuth;
using Clarion.Proxy.Filters.Access.Jwt;
using Clarion.Proxy.Filters.Access.RateLimits;
using Clarion.Proxy.Filters.Content;
using Clarion.Proxy.Filters.Rewriting;
using Clarion.Proxy.Filters.Selection;
using Clarion.Proxy.Forwarding;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters;

/// <summary>
/// Compiles each rule into a <see cref="FilterChain"/>, and runs requests through it. This class defines the order of
/// the filters. A chain contains only the filters that its rule uses.
/// </summary>
/// <remarks>
/// A chain is compiled for the first request that needs it, so that the cost of applying a snapshot does not depend on
/// the number of rules.
/// </remarks>
internal sealed class FilterPipeline : IDisposable
{
    /// <summary>The chains, at most one per listener and rule. They are collected with their snapshot.</summary>
    private readonly ConditionalWeakTable<ServedSnapshot, ConcurrentDictionary<FilterScope, FilterChain>> chains = [];

    private readonly AccessState access;
    private readonly NamespaceQueue matchQueue;
    private readonly ContentSender content;
    private readonly ProxyCapacity capacity;
    private readonly RequestAdmission admission;
    private readonly RetryingForwarder forwarder;
    private readonly ForwardFilter forward;

    /// <param name="getSnapshot">Returns the active snapshot.</param>
    public FilterPipeline(
        Func<ServedSnapshot> getSnapshot, ProxyCapacity capacity, RequestAdmission admission, RequestMirrors mirrors,
        AccessState access, NamespaceQueue matchQueue, TimeProvider time)
    {
        this.access = access;
        this.matchQueue = matchQueue;
        content = new ContentSender(capacity.Pages);
        this.capacity = capacity;
        this.admission = admission;
        forwarder = new RetryingForwarder(mirrors, capacity.Limits.IdleUpstreamBytes, time);
        forward = new ForwardFilter(forwarder, getSnapshot);
    }

    /// <summary>Runs a request after its listener and its rule, if any, have been selected.</summary>
    public Task RunAsync(Exchange exchange)
    {
        var scope = new FilterScope(exchange.Port, exchange.Listener!, exchange.Rule);
        var compiled = GetChains(exchange.Snapshot);
        if (!compiled.TryGetValue(scope, out var chain))
            chain = compiled.GetOrAdd(scope, Compile(scope, exchange.Snapshot));
        return chain.RunAsync(exchange);
    }

    /// <summary>Returns the chains that have been compiled for a snapshot so far.</summary>
    public ConcurrentDictionary<FilterScope, FilterChain> GetChains(ServedSnapshot snapshot) =>
        chains.GetValue(snapshot, static _ => []);

    public void Dispose() => forwarder.Dispose();

    private FilterChain Compile(FilterScope scope, ServedSnapshot snapshot)
    {
        var policy = snapshot.GetPolicy(scope.Port, scope.Listener, scope.Rule?.Policies);
        return FilterChain.Create(
        [
            .. CreateResponseFilters(scope, policy),
            NginxHeaderFilter.Create(scope.Rule),
            .. CreateAccessFilters(scope, policy),
            RegexRedirectFilter.Create(policy, scope, matchQueue),
            .. scope.Rule is null ? CreateNoRouteFilters(scope, policy) : CreateRuleFilters(scope, snapshot, policy),
        ]);
    }

    /// <summary>
    /// The filters that see every response, including local replies. A response passes them in reverse.
    /// </summary>
    private IFilter?[] CreateResponseFilters(FilterScope scope, EffectivePolicy policy) =>
    [
        CompressionFilter.Create(policy, scope, capacity.Encoders),
        ResponseHeaderFilter.Create(policy, scope.Rule),
        ErrorPageFilter.Create(policy, scope, content),
    ];

    private IFilter?[] CreateNoRouteFilters(FilterScope scope, EffectivePolicy policy) =>
    [
        DirectResponseFilter.Create(policy, scope, content),
        new NoRouteFilter(),
    ];

    private IFilter?[] CreateAccessFilters(FilterScope scope, EffectivePolicy policy) =>
    [
        DenyAllFilter.Create(policy),
        scope.Port.Protocol == PortProtocol.Tls ? ClientCertificateFilter.Create(scope) : null,
        SourceRangeFilter.Create(policy),
        UserAgentFilter.Create(policy, scope, matchQueue),
        RateLimitFilter.Create(policy, access),
        ConnectionLimitFilter.Create(policy, access),
        HttpsRedirectFilter.Create(policy, scope.Port),
        // A cleartext client is first sent to HTTPS, where it can present a certificate.
        scope.Port.Protocol == PortProtocol.Tls ? null : ClientCertificateFilter.Create(scope),
        scope.Rule is null ? null : CorsFilter.Create(scope.Rule),
        BasicAuthFilter.Create(policy, access, admission),
        JwtFilter.Create(policy, access, admission),
        ClientTimeoutFilter.Create(policy),
        ExternalAuthFilter.Create(policy, admission),
        BodyLimitFilter.Create(policy),
    ];

    private IFilter?[] CreateRuleFilters(FilterScope scope, ServedSnapshot snapshot, EffectivePolicy policy)
    {
        var rule = scope.Rule!;
        // A route's ExternalAuth depends on the selected backend, and a direct response must not bypass it.
        var routeAuth = ExternalAuthFilter.Create(rule, admission);
        var directResponse = DirectResponseFilter.Create(policy, scope, content);
        return
        [
            RedirectFilter.Create(rule),
            routeAuth is null ? directResponse : null,
            new BackendSelectionFilter(scope, snapshot, admission),
            routeAuth,
            routeAuth is null ? null : directResponse,
            ForwardedHostFilter.Create(scope.Port),
            PreservedHeaderFilter.Create(policy, scope.Listener, rule),
            RequestHeaderFilter.Create(policy),
            RouteRequestFilter.Create(rule),
            RegexRewriteFilter.Create(policy, scope, matchQueue),
            RouteResponseHeaderFilter.Create(rule),
            UpstreamFilter.Create(policy, scope),
            BodyBufferFilter.Create(rule, policy, capacity),
            forward,
        ];
    }
}
