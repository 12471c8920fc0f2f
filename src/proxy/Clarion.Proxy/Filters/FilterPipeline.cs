using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Filters.Access.ExternalAuth;
using Clarion.Proxy.Filters.Access.RateLimits;
using Clarion.Proxy.Filters.Access.SignIn;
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
    /// <summary>The limit for <see cref="combinedChains"/> in one snapshot. Further chains are not kept.</summary>
    private const int MaxCombinedChains = 10_000;

    /// <summary>The chains, at most one per listener and rule. They are collected with their snapshot.</summary>
    private readonly ConditionalWeakTable<ServedSnapshot, ConcurrentDictionary<RequestRoute, FilterChain>> chains = [];

    /// <summary>The chains with the controls of hidden rules, of which one rule can have many.</summary>
    private readonly ConditionalWeakTable<ServedSnapshot, ConcurrentDictionary<RequestRoute, FilterChain>>
        combinedChains = [];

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
        var route = exchange.Route;
        var compiled =
            route.Hidden is null ? GetChains(route.Snapshot) : combinedChains.GetValue(route.Snapshot, static _ => []);
        if (!compiled.TryGetValue(route, out var chain))
        {
            chain = Compile(route);
            if (route.Hidden is null || compiled.Count < MaxCombinedChains)
                chain = compiled.GetOrAdd(route, chain);
        }

        return chain.RunAsync(exchange);
    }

    /// <summary>Returns the chains that have been compiled for a snapshot so far.</summary>
    public ConcurrentDictionary<RequestRoute, FilterChain> GetChains(ServedSnapshot snapshot) =>
        chains.GetValue(snapshot, static _ => []);

    public void Dispose() => forwarder.Dispose();

    private FilterChain Compile(RequestRoute route)
    {
        var policy = route.GetPolicy();
        var responses = LocalResponses.Create(route.Port, route.Rule, policy);
        IFilter?[] first =
        [
            .. CreateResponseFilters(route, policy),
            NginxHeaderFilter.Create(route.Rule),
            .. CreateNetworkFilters(route, policy, responses),
        ];
        if (route.IsSignInStep)
            return FilterChain.Create([.. first, new SignInStepFilter(access.Providers, admission)]);

        // The limits by user follow the last login, which a route's ExternalAuth is.
        var routeAuth = route.Rule is null ? null : ExternalAuthFilter.Create(route.Rule, admission);
        var userRateLimit = RateLimitFilter.Create(policy, route.Rule, access, LimitStage.AfterLogin);
        IFilter?[] userLimits =
            [userRateLimit, ConnectionLimitFilter.Create(policy, route.Rule, access, LimitStage.AfterLogin)];
        IFilter?[] routeAuthWithLimits = routeAuth is null ? [] : [routeAuth, .. userLimits];
        return FilterChain.Create(
        [
            .. first,
            .. CreateLoginFilters(route, policy, userRateLimit),
            .. routeAuth is null ? userLimits : [],
            BodyLimitFilter.Create(policy),
            RegexRedirectFilter.Create(responses, route, matchQueue),
            .. route.Rule is null
                ? CreateNoRouteFilters(route, responses)
                : CreateRuleFilters(route, policy, responses, routeAuthWithLimits),
        ]);
    }

    /// <summary>
    /// The filters that see every response, including local replies. A response passes them in reverse.
    /// </summary>
    private IFilter?[] CreateResponseFilters(RequestRoute route, EffectivePolicy policy) =>
    [
        CompressionFilter.Create(policy, route, capacity.Encoders),
        ResponseHeaderFilter.Create(policy, route.Rule),
        ErrorPageFilter.Create(policy, route, content),
    ];

    private IFilter?[] CreateNoRouteFilters(RequestRoute route, LocalResponses responses) =>
    [
        DirectResponseFilter.Create(responses, route, content),
        new NoRouteFilter(),
    ];

    /// <summary>The access controls that need no user.</summary>
    private IFilter?[] CreateNetworkFilters(RequestRoute route, EffectivePolicy policy, LocalResponses responses) =>
    [
        DenyAllFilter.Create(responses),
        route.Port.Protocol == PortProtocol.Tls ? ClientCertificateFilter.Create(route) : null,
        SourceRangeFilter.Create(policy),
        UserAgentFilter.Create(policy, route, matchQueue),
        RateLimitFilter.Create(policy, route.Rule, access, LimitStage.BeforeLogin),
        ConnectionLimitFilter.Create(policy, route.Rule, access, LimitStage.BeforeLogin),
        HttpsRedirectFilter.Create(responses),
        // A cleartext client is first sent to HTTPS, where it can present a certificate.
        route.Port.Protocol == PortProtocol.Tls ? null : ClientCertificateFilter.Create(route),
    ];

    private IFilter?[] CreateLoginFilters(RequestRoute route, EffectivePolicy policy, RateLimitFilter? userRateLimit)
    {
        var cors = route.Rule is null ? null : CorsFilter.Create(route.Rule);
        var context = new LoginContext(route, access, cors, admission);
        return
        [
            cors,
            LoginHeaderFilter.Create(policy, route.Rule),
            userRateLimit is null ? null : new RejectedRequestFilter(userRateLimit),
            .. Logins.CreateFilters(policy, context, beforeServers: ClientTimeoutFilter.Create(policy)),
        ];
    }

    /// <param name="routeAuth">The route's ExternalAuth and the limits that follow it, or no filters.</param>
    private IFilter?[] CreateRuleFilters(
        RequestRoute route, EffectivePolicy policy, LocalResponses responses, IFilter?[] routeAuth)
    {
        var rule = route.Rule!;
        // A route's ExternalAuth depends on the selected backend, and a direct response must not bypass it.
        var directResponse = DirectResponseFilter.Create(responses, route, content);
        return
        [
            RedirectFilter.Create(responses, rule),
            routeAuth is [] ? directResponse : null,
            new BackendSelectionFilter(route, admission),
            .. routeAuth,
            routeAuth is [] ? null : directResponse,
            ForwardedHostFilter.Create(route.Port),
            PreservedHeaderFilter.Create(policy, route.Listener, rule),
            RequestHeaderFilter.Create(policy),
            RouteRequestFilter.Create(rule),
            RegexRewriteFilter.Create(policy, route, matchQueue),
            RouteResponseHeaderFilter.Create(rule),
            LocationRewriteFilter.Create(policy),
            SubstitutionFilter.Create(policy, route),
            UpstreamFilter.Create(policy, route),
            BodyBufferFilter.Create(rule, policy, capacity),
            forward,
        ];
    }
}
