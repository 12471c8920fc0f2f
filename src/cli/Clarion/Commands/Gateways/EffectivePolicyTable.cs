using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;

namespace Clarion.Commands.Gateways;

/// <summary>
/// Builds the table of the effective policy, which shows the origin of each field. The caller adds each listener or
/// rule of interest, and a field that applies to several of them has one row.
/// </summary>
internal sealed class EffectivePolicyTable(GatewayView view)
{
    /// <summary>The width of a value in the table. JSON and YAML output contain the complete value.</summary>
    private const int MaxValueLength = 60;

    private static readonly JsonSerializerOptions ValueFormat =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly PolicyExplainer explainer = new(view.Translation);
    private readonly Dictionary<ObjectKey, TrafficPolicy> policies =
        view.Objects.TrafficPolicies.ToDictionary(policy => policy.Metadata.Key);

    private readonly HashSet<string> scopes = [];
    private readonly List<(string Scope, PolicySetting Setting)> entries = [];
    private readonly List<(string Scope, Protection Value)> protections = [];

    /// <summary>Creates a cell with the compact JSON form of a value.</summary>
    public static Cell CreateValueCell(JsonNode? value)
    {
        if (value is null)
            return Cell.None;
        var text = value is JsonValue ? value.ToString() : value.ToJsonString(ValueFormat).Replace("\"", "");
        return new Cell(text.Length > MaxValueLength ? $"{text[..MaxValueLength]}..." : text, value);
    }

    public static TableSection CreateForGateway(GatewayView view, Api.Gateways.Gateway gateway)
    {
        var table = new EffectivePolicyTable(view);
        foreach (var listener in gateway.Spec.Listeners)
            table.Add($"listener {listener.Name}", table.Explain(GetPath(gateway, listener.Name)));
        var setListeners =
            from set in view.Objects.ListenerSets
            where set.GetParentKey() == gateway.Metadata.Key
            from listener in set.Spec.Listeners
            select $"{set.Metadata.Key}/{listener.Name}";
        foreach (var name in setListeners)
            table.Add($"listener {name}", table.Explain(GetPath(gateway, name)));
        return table.Build();
    }

    public static EffectivePolicyTable CreateForRoute(GatewayView view, string kind, IRoute route)
    {
        var table = new EffectivePolicyTable(view);
        var name = route.Metadata.Key.ToString();
        var snapshot = view.Translation.Snapshot;
        foreach (var port in snapshot.Ports)
        {
            foreach (var listener in port.Listeners)
            {
                var httpRules = listener.Rules.Where(rule => rule.Route == name && GetKind(rule) == kind);
                var streamRules = (listener.Streams ?? []).Where(rule => rule.Route == name
                    && kind.Equals($"{port.Protocol}Route", StringComparison.OrdinalIgnoreCase));
                foreach (var rule in httpRules)
                {
                    var protection = Protection.Create(snapshot.Policies, port, listener, rule);
                    table.AddRouteRule(port, listener, kind, route, rule.Index, protection);
                }

                foreach (var rule in streamRules)
                {
                    var protection = Protection.Create(snapshot.Policies, port, listener, rule);
                    table.AddRouteRule(port, listener, kind, route, 0, protection);
                }
            }
        }

        return table;
    }

    /// <summary>Adds a rule of an Ingress, an HTTPRoute or a GRPCRoute.</summary>
    public void Add(ServedRule served)
    {
        var (port, listener, rule) = served;
        var protection = Protection.Create(view.Translation.Snapshot.Policies, port, listener, rule);
        if (!IngressNames.IsIngress(rule.Route))
        {
            var (kind, route) = view.Objects.Routes.First(
                entry => entry.Kind == GetKind(rule) && entry.Route.Metadata.Key.ToString() == rule.Route);
            AddRouteRule(port, listener, kind, route, rule.Index, protection);
            return;
        }

        var (ingress, className, _, _) = view.Translation.Ingresses.Served[served.IngressKey];
        var effective = EffectivePolicy.Create(view.Translation.Snapshot.Policies, port, listener, rule.Policies);
        var policySettings = Explain(
        [
            new PolicyTarget("IngressClass", new ObjectKey("", className)),
            new PolicyTarget(IngressNames.Kind, served.IngressKey),
        ]);
        var scope = $"{served.Host}{served.Path}";
        AddProtection(scope, port, protection);
        Add(scope, IngressSettings.Merge(ingress, effective, policySettings));
    }

    public TableSection Build() => new(
        "effectivePolicy",
        [
            new Column("FIELD", "field"), new Column("FROM", "from"), new Column("APPLIES TO", "appliesTo"),
            new Column("STATE", "state"), new Column("VALUE", "value"),
        ],
        [
            .. entries.GroupBy(entry => (entry.Setting.Field, entry.Setting.Origin, entry.Setting.IsOverridden))
                .OrderBy(row => row.Key.Field, StringComparer.Ordinal)
                .Select(row => CreateRow(row.First().Setting, [.. row.Select(entry => entry.Scope).Distinct()])),
        ])
    {
        Title = "Effective policy",
        IdentityColumnCount = 3,
    };

    /// <summary>Builds the table that shows who may send a request to each rule.</summary>
    public TableSection BuildProtection() => new(
        "protection",
        [new Column("RULE", "rule"), new Column("PROTECTION", "protection")],
        [.. protections.Distinct().Select(entry => new Cell[] { entry.Scope, entry.Value.ToString() })])
    {
        Title = "Protection",
    };

    private static string GetKind(HttpRule rule) => rule.IsGrpc ? "GRPCRoute" : "HTTPRoute";

    /// <param name="listenerName">The name of a listener. That of a ListenerSet is NAMESPACE/SET/NAME.</param>
    private static List<PolicyTarget> GetPath(Api.Gateways.Gateway gateway, string listenerName)
    {
        var gatewayClass = new PolicyTarget("GatewayClass", new ObjectKey("", gateway.Spec.GatewayClassName));
        var target = new PolicyTarget("Gateway", gateway.Metadata.Key);
        return listenerName.Split('/') is [var ns, var set, var name]
            ? [gatewayClass, target, new PolicyTarget("ListenerSet", new ObjectKey(ns, set), name)]
            : [gatewayClass, target with { Section = listenerName }];
    }

    private void AddRouteRule(
        GatewayPort port, GatewayListener listener, string kind, IRoute route, int index, Protection protection)
    {
        var ruleName = route switch
        {
            HttpRoute http => http.Spec.Rules.ElementAtOrDefault(index)?.Name,
            GrpcRoute grpc => grpc.Spec.Rules.ElementAtOrDefault(index)?.Name,
            StreamRoute stream => stream.Spec.Rules.ElementAtOrDefault(index)?.Name,
            _ => null,
        };
        var gateway = view.Gateways.First(entry => entry.Metadata.Key.ToString() == port.Gateway);
        var target = new PolicyTarget(kind, route.Metadata.Key, ruleName);
        var settings = Explain([.. GetPath(gateway, listener.Name), target]);
        var scope = $"rule {ruleName ?? $"{index}"} on {port.Gateway}:{listener.Name}";
        AddProtection(scope, port, protection);
        Add(scope, settings);
    }

    /// <summary>The source ranges of the port also apply, so a rule behind them must not appear as open.</summary>
    private void AddProtection(string scope, GatewayPort port, Protection protection)
    {
        var portRanges = new ProxyPolicy { SourceRanges = new SourceRangeRule(port.AllowedSources) };
        protections.Add((scope, protection.IsOpen ? Protection.Create([portRanges]) : protection));
    }

    private void Add(string scope, IEnumerable<PolicySetting> settings)
    {
        scopes.Add(scope);
        entries.AddRange(settings.Select(setting => (scope, setting)));
    }

    private List<PolicySetting> Explain(IEnumerable<PolicyTarget> path) =>
    [
        .. explainer.Explain(path).Select(field => new PolicySetting(
            field.Name, $"TrafficPolicy {field.Policy} on {field.Target}", FindValue(field), field.IsOverridden)
        {
            Policy = field.Policy,
        }),
    ];

    private JsonNode? FindValue(EffectiveField field)
    {
        JsonNode? value = PolicyRedactor.GetSpec(policies[field.Policy]);
        foreach (var name in field.Name.Split('.'))
            value = value?[name];
        return value;
    }

    private Cell[] CreateRow(PolicySetting setting, List<string> rowScopes)
    {
        var state = setting switch
        {
            { Field: EffectiveField.DenyAll } => ((Cell)"rejects all traffic").WithTone(Tone.Bad),
            { IsOverridden: true } => ((Cell)"overridden").WithTone(Tone.Faint),
            _ => (Cell)"in effect",
        };
        var scopeCell = Cell.FromList(rowScopes);
        return
        [
            setting.Field,
            (Cell)setting.Origin with { Subject = setting.Policy is { } key ? $"TrafficPolicy/{key}" : null },
            rowScopes.Count == scopes.Count ? scopeCell with { Text = "all" } : scopeCell,
            state,
            CreateValueCell(setting.Value),
        ];
    }
}

/// <summary>A field of the effective policy of one listener or rule.</summary>
/// <param name="Field">The name of the field in a TrafficPolicy, or a name in the same style.</param>
/// <param name="Origin">The policy, annotations or field from which the setting comes.</param>
/// <param name="Value">The value without credentials, or null if it is not shown.</param>
internal sealed record PolicySetting(string Field, string Origin, JsonNode? Value, bool IsOverridden)
{
    /// <summary>The TrafficPolicy from which the setting comes, or null for a setting of the Ingress itself.</summary>
    public ObjectKey? Policy { get; init; }
}
