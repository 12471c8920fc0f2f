using System.Text.Json.Nodes;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Routing.Matching;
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
        var effective = GetEffectivePolicy(attached);
        var isSolver = http is not null && SolverRules.LeadsToSolver(http, effective);
        if (isSolver)
            effective = EffectivePolicy.Create(result.Snapshot.Policies, port, listener, http!.Policies, isSolver);
        effective = HiddenRules.AddTo(effective, attached.Hidden);
        var behavior = RuleBehavior.Create(attached, effective);
        var isLocal = behavior.Action is RuleAction.Redirect or RuleAction.Respond;
        var backends = isLocal ? [] : http?.Backends ?? ((StreamRule)rule).Backends;

        // A redirect precedes the ExternalAuth filters of its rule.
        var filtered = behavior.Action == RuleAction.Redirect ? null : http;
        var authServers = (listener.AuthServers ?? []).Concat(filtered?.AuthServers ?? [])
            .Concat(effective.GetAll(policy => policy.ExternalAuth).Select(entry => entry.Value)).ToList();
        var authBackends = authServers.Select(server => server.Name).OfType<BackendId>().Distinct().ToList();
        var policyIds = explainer.Explain(GetPath(attached)).Concat(ExplainHiddenControls(attached))
            .Select(field => field.Policy.ToObjectId("TrafficPolicy")).Distinct().ToList();
        var protection = isLocal || isSolver
            ? Protection.CreateForLocalResponse(effective, listener, filtered)
            : GetProtection(attached);
        protection = AddPortSources(port, protection);
        var path = http is null ? null : RuleBehavior.FindPath(http.Matches.ElementAtOrDefault(0));
        var logins = http is null || effective.DeniesAll ? [] : loginIndex.Add(effective);
        var hasSkip = logins.Exists(index => Logins[index].SkippedRanges is not null);
        return new ServedRule(
            attached.Route, attached.Owner, listener.Name, port.Port, GetProtocol(attached), [.. attached.Hosts],
            GetName(attached), behavior.RedirectsToHttps ? RuleAction.Redirect : behavior.Action,
            [.. backends.Select(backend => new BackendShare(backend.Name, backend.Weight))],
            DescribeProtection(behavior.Action, protection))
        {
            Match = http is null ? null : string.Join(" or ", http.Matches.Select(FormatMatch)),
            Path = http is null ? null : PathEncoding.Encode(path ?? "/"),
            IsConditional = http is not null && (path is null || IsConditional(http)),
            RedirectsSomePaths = behavior.RedirectsSomePaths && !behavior.RedirectsToHttps,
            FixedStatus = behavior.RedirectsToHttps ? null : behavior.FixedStatus,
            ServesChallenges = http is not null && RuleBehavior.ServesChallenges(http),
            RequiresIdentity = protection.RequiresIdentity,
            Certificates = port.Protocol == PortProtocol.Tls ? listener.Certificates : null,
            RequestsClientCertificate = port.Protocol == PortProtocol.Tls && listener.ClientValidation is not null,
            IsUnlogged = rule is HttpRule { IsUnlogged: true } or StreamRule { IsUnlogged: true },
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
        var hidden =
            from rule in attached.Hidden?.Rules ?? []
            let other = attached with { Rule = rule, Hidden = null }
            select new PolicySetting(
                "protection", $"{other.Route.Kind} {GetKey(other.Route)}, which also matches the request",
                JsonValue.Create(GetProtection(other).ToString()), false);
        return new ServedScope(GetName(attached), [.. settings, .. hidden]);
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

    private static string DescribeProtection(RuleAction action, Protection protection) => action switch
    {
        RuleAction.Respond when protection.IsOpen => "fixed response",
        RuleAction.Respond when !protection.IsClosed => $"{protection}, fixed response",
        _ => protection.ToString(),
    };

    /// <summary>The source ranges of the port also apply, so a rule behind them must not appear as open.</summary>
    private static Protection AddPortSources(GatewayPort port, Protection protection) =>
        protection.IsOpen && port.AllowedSources is not null
            ? Protection.Create([new ProxyPolicy { SourceRanges = new SourceRangeRule(port.AllowedSources) }])
            : protection;

    private static bool IsConditional(HttpRule rule) => rule.IsGrpc || rule.Matches.Any(
        match => match is { Method: not (null or "GET") } or { Headers.Count: > 0 } or { QueryParams.Count: > 0 });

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
            .Concat((match.Headers ?? []).Select(header =>
                header.Name is ['$', ..] ? $"depending on {header.Name}" : $"with header {header.Name}"))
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

    private IEnumerable<EffectiveField> ExplainHiddenControls(ListenerRule attached) =>
        (attached.Hidden?.Rules ?? []).SelectMany(rule => explainer.Explain(GetPath(attached with { Rule = rule })));

    private Protection GetProtection(ListenerRule attached)
    {
        var (port, listener, rule) = attached;
        return rule is HttpRule http
            ? Protection.Create(result.Snapshot.Policies, port, listener, http)
                .And(attached.Hidden?.Protection ?? Protection.Open)
            : Protection.Create(result.Snapshot.Policies, port, listener, (StreamRule)rule);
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
