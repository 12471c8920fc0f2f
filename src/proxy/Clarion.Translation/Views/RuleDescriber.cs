using System.Text.Json.Nodes;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Routing.Paths;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;

namespace Clarion.Translation.Views;

/// <summary>Describes the rules of a snapshot, and traces their effective policies back to the objects.</summary>
internal sealed class RuleDescriber(GatewayObjects objects, TranslationResult result)
{
    private readonly PolicyExplainer explainer = new(result);

    private readonly Dictionary<ObjectKey, TrafficPolicy> policies =
        objects.TrafficPolicies.ToDictionary(policy => policy.Metadata.Key);

    private readonly Dictionary<ObjectId, Gateway> gateways =
        objects.Gateways.Where(gateway => result.Gateways.ContainsKey(gateway.Metadata.Key))
            .ToDictionary(gateway => gateway.Metadata.Key.ToObjectId("Gateway"));

    private readonly Dictionary<ObjectId, IRoute> routes =
        objects.Routes.ToDictionary(entry => entry.Route.Metadata.Key.ToObjectId(entry.Kind), entry => entry.Route);

    private readonly LoginIndex loginIndex = new([.. result.TrafficPolicies.Keys.Select(key => key.ToString())]);

    /// <summary>The logins of the rules that have been described.</summary>
    public IReadOnlyList<ServedLogin> Logins => loginIndex.Logins;

    public ServedRule Describe(ListenerRule attached)
    {
        var (port, listener, rule) = attached;
        var http = rule as HttpRule;
        var backends = http?.Backends ?? ((StreamRule)rule).Backends;
        var effective = GetEffectivePolicy(attached);
        var authServers = (listener.AuthServers ?? []).Concat(http?.AuthServers ?? [])
            .Concat(effective.GetAll(policy => policy.ExternalAuth).Select(entry => entry.Value)).ToList();
        var authBackends = authServers.Select(server => server.Name).OfType<BackendId>().Distinct().ToList();
        var policyIds = explainer.Explain(GetPath(attached))
            .Select(field => field.Policy.ToObjectId("TrafficPolicy")).Distinct().ToList();
        var action = GetAction(attached, effective);
        var protection = GetProtection(attached);
        var path = http is null ? null : FindPath(http);
        var logins = http is null || effective.DeniesAll ? [] : loginIndex.Add(effective);
        var hasSkip = logins.Exists(index => Logins[index].SkippedRanges is not null);
        return new ServedRule(
            attached.Route, attached.Owner, listener.Name, port.Port, GetProtocol(attached), [.. attached.Hosts],
            GetName(attached), action,
            [.. backends.Select(backend => new BackendShare(backend.Name, backend.Weight))],
            action == RuleAction.Respond ? "fixed response" : protection.ToString())
        {
            Match = http is null ? null : string.Join(" or ", http.Matches.Select(FormatMatch)),
            Path = http is null ? null : PathEncoding.Encode(path ?? "/"),
            IsConditional = http is not null && (path is null || IsConditional(http)),
            RequiresIdentity = protection.RequiresIdentity,
            Certificates = port.Protocol == PortProtocol.Tls ? listener.Certificates : null,
            RequestsClientCertificate = port.Protocol == PortProtocol.Tls && listener.ClientValidation is not null,
            AuthBackends = authBackends.Count > 0 ? authBackends : null,
            SignInPath = authServers.Select(server => FindSignInPath(server, attached)).OfType<string>()
                .FirstOrDefault(),
            Logins = logins.Count > 0 ? logins : null,
            LoginSkipObstacle = hasSkip ? port.LoginSkipObstacle : null,
            Policies = policyIds.Count > 0 ? policyIds : null,
        };
    }

    public ServedScope ExplainPolicy(ListenerRule attached)
    {
        var effective = GetEffectivePolicy(attached);
        var settings = ExplainSettings(GetPath(attached)).ConvertAll(setting => KeepUsedProvider(setting, effective));
        if (attached.Route.Kind == IngressNames.Kind
            && result.Ingresses.Served.TryGetValue(GetKey(attached.Route), out var served))
            settings = IngressSettings.Merge(served.Ingress, effective, settings);
        return new ServedScope(GetName(attached), settings);
    }

    /// <summary>Returns the effective policy of each listener, or nothing if the object is not a Gateway.</summary>
    public IEnumerable<ServedScope> ExplainListeners(ObjectId subject)
    {
        if (!gateways.TryGetValue(subject, out var gateway))
            return [];

        var setListeners =
            from set in objects.ListenerSets
            where set.GetParentKey() == gateway.Metadata.Key
            from listener in set.Spec.Listeners
            select new ListenerName(set.Metadata.Key, listener.Name).ToString();
        return gateway.Spec.Listeners.Select(listener => listener.Name).Concat(setListeners)
            .Select(name => new ServedScope($"listener {name}", ExplainSettings(GetListenerPath(gateway, name))));
    }

    private static ObjectKey GetKey(ObjectId id) => new(id.Namespace, id.Name);

    /// <summary>A more specific provider does not replace the one that a less specific sign-in uses.</summary>
    private static PolicySetting KeepUsedProvider(PolicySetting setting, EffectivePolicy effective)
    {
        var name = QualifiedName.AddKind(setting.Policy ?? "", IdentityProviderRule.Kind);
        return setting.Field == "identityProvider" && effective.SignIns.Any(signIn => signIn.ProviderName == name)
            ? setting with { IsOverridden = false }
            : setting;
    }

    /// <summary>The query is omitted, because it can contain a credential.</summary>
    private static string? FindSignInPath(AuthServer server, ListenerRule attached) =>
        server.SignInUrl?.Split('?')[0] switch
        {
            ['/', ..] path => path,
            { } url when url.Split('/', 4) is [_, "", var host, var path]
                && (host is "$host" or "$http_host" || attached.Hosts.Contains(host)) => $"/{path}",
            _ => null,
        };

    private static ServedProtocol GetProtocol(ListenerRule attached) => attached.Port.Protocol switch
    {
        PortProtocol.Http => ServedProtocol.Http,
        PortProtocol.Tls => attached.Rule is HttpRule ? ServedProtocol.Https : ServedProtocol.Tls,
        PortProtocol.Tcp => ServedProtocol.Tcp,
        _ => ServedProtocol.Udp,
    };

    private static RuleAction GetAction(ListenerRule attached, EffectivePolicy effective)
    {
        if (effective.DeniesAll)
            return RuleAction.FailClosed;
        if (attached.Rule is not HttpRule rule)
            return RuleAction.Forward;

        var redirectsToHttps =
            attached.Port.Protocol == PortProtocol.Http && effective.Find(policy => policy.RedirectsToHttps) == true;
        var hasRedirect = rule.Filters.Any(filter => filter.RequestRedirect is not null)
            || (rule.Backends.Count == 0 && effective.Find(policy => policy.RegexRedirect) is not null);
        if (redirectsToHttps || hasRedirect)
            return RuleAction.Redirect;
        return effective.Find(policy => policy.DirectResponse) is null ? RuleAction.Forward : RuleAction.Respond;
    }

    private static bool IsConditional(HttpRule rule) => rule.IsGrpc || rule.Matches.Any(
        match => match is { Method: not (null or "GET") } or { Headers.Count: > 0 } or { QueryParams.Count: > 0 });

    /// <returns>A path that the rule's first match accepts, or null if none was found for its expression.</returns>
    private static string? FindPath(HttpRule rule) => rule.Matches switch
    {
        [{ Path: { Type: MatchTypes.RegexPrefix or "RegularExpression", Value: { } pattern } }, ..] =>
            PatternSamples.FindPath(pattern),
        [{ Path.Value: ['/', ..] path }, ..] => path,
        _ => "/",
    };

    private static string FormatMatch(HttpRouteMatch match)
    {
        var modifier = match.Path?.Type switch
        {
            "Exact" => "=",
            "RegularExpression" => "~",
            MatchTypes.RegexPrefix => "~*",
            _ => "",
        };

        // A value can be an API key, so only the names of headers and query parameters are shown.
        var parts = new[] { match.Method, modifier + (match.Path?.Value ?? "/") }
            .Concat((match.Headers ?? []).Select(header => $"with header {header.Name}"))
            .Concat((match.QueryParams ?? []).Select(query => $"with parameter {query.Name}"));
        return string.Join(' ', parts.OfType<string>());
    }

    /// <param name="listenerName">The value of <see cref="ServedRule.Listener"/>.</param>
    private static List<PolicyTarget> GetListenerPath(Gateway gateway, string listenerName)
    {
        var gatewayClass = new PolicyTarget("GatewayClass", new ObjectKey("", gateway.Spec.GatewayClassName));
        var target = new PolicyTarget("Gateway", gateway.Metadata.Key);
        return ListenerName.Parse(listenerName) is ({ } set, var name)
            ? [gatewayClass, target, new PolicyTarget("ListenerSet", set, name)]
            : [gatewayClass, target with { Section = listenerName }];
    }

    private EffectivePolicy GetEffectivePolicy(ListenerRule attached) => EffectivePolicy.Create(
        result.Snapshot.Policies, attached.Port, attached.Listener,
        attached.Rule is HttpRule http ? http.Policies : ((StreamRule)attached.Rule).Policies);

    /// <summary>The source ranges of the port also apply, so a rule behind them must not appear as open.</summary>
    private Protection GetProtection(ListenerRule attached)
    {
        var (port, listener, rule) = attached;
        var protection = rule is HttpRule http
            ? Protection.Create(result.Snapshot.Policies, port, listener, http)
            : Protection.Create(result.Snapshot.Policies, port, listener, (StreamRule)rule);
        return protection.IsOpen && port.AllowedSources is not null
            ? Protection.Create([new ProxyPolicy { SourceRanges = new SourceRangeRule(port.AllowedSources) }])
            : protection;
    }

    private string GetName(ListenerRule attached)
    {
        if (attached.Port.Hosts is not null)
        {
            var path = attached.Rule is HttpRule { Matches: [{ Path.Value: { } value }, ..] } ? value : "/";
            return $"{attached.Hosts.FirstOrDefault()}{path}";
        }

        var name = FindRuleName(attached) ?? $"{(attached.Rule as HttpRule)?.Index ?? 0}";
        return $"rule {name} on {attached.Port.Gateway}:{attached.Listener.Name}";
    }

    private string? FindRuleName(ListenerRule attached)
    {
        var index = (attached.Rule as HttpRule)?.Index ?? 0;
        return routes.GetValueOrDefault(attached.Route) switch
        {
            HttpRoute http => http.Spec.Rules.ElementAtOrDefault(index)?.Name,
            GrpcRoute grpc => grpc.Spec.Rules.ElementAtOrDefault(index)?.Name,
            StreamRoute stream => stream.Spec.Rules.ElementAtOrDefault(index)?.Name,
            _ => null,
        };
    }

    /// <summary>Returns the objects that the traffic of a rule passes, the least specific first.</summary>
    private List<PolicyTarget> GetPath(ListenerRule attached)
    {
        var route = new PolicyTarget(attached.Route.Kind, GetKey(attached.Route), FindRuleName(attached));
        return gateways.TryGetValue(attached.Owner, out var gateway)
            ? [.. GetListenerPath(gateway, attached.Listener.Name), route]
            : [new PolicyTarget(attached.Owner.Kind, GetKey(attached.Owner)), route];
    }

    private List<PolicySetting> ExplainSettings(IEnumerable<PolicyTarget> path) =>
    [
        .. explainer.Explain(path).Select(field => new PolicySetting(
            field.Name, $"TrafficPolicy {field.Policy} on {field.Target}", FindValue(field), field.IsOverridden)
        {
            Policy = field.Policy.ToString(),
        }),
    ];

    private JsonNode? FindValue(EffectiveField field)
    {
        JsonNode? value = policies.TryGetValue(field.Policy, out var policy) ? PolicyRedactor.GetSpec(policy) : null;
        foreach (var name in field.Name.Split('.'))
            value = value?[name];
        return value;
    }
}
