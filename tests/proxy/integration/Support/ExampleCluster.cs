using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Yaml;
using Clarion.Primitives.Selectors;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>
/// One valid object of each Gateway API resource that Clarion implements, as JSON that a test can edit. Services,
/// Secrets and ConfigMaps named <c>web</c>, <c>raw</c> and <c>other</c> exist in every namespace.
/// </summary>
internal sealed class ExampleCluster(JsonObject objects)
{
    private static readonly JsonNode Original = Parse("""
        gatewayclasses:
          metadata: {name: clarion}
          spec: {controllerName: clarion-lb.dev/gateway}
        gateways:
          metadata: {name: front, namespace: a}
          spec:
            gatewayClassName: clarion
            allowedListeners: {namespaces: {from: Same}}
            listeners:
            - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: web}]}}
            - {name: tls, port: 8443, protocol: TLS, tls: {mode: Passthrough}}
            - {name: tcp, port: 25, protocol: TCP}
            - {name: udp, port: 53, protocol: UDP}
        listenersets:
          metadata: {name: extra, namespace: a}
          spec:
            parentRef: {name: front}
            listeners: [{name: https, port: 444, protocol: HTTPS, tls: {certificateRefs: [{name: web}]}}]
        httproutes:
          metadata: {name: www, namespace: a}
          spec:
            parentRefs: [{name: front}, {name: extra, kind: ListenerSet}]
            rules: [{backendRefs: [{name: web, port: 80}, {name: web, namespace: b, port: 80}]}]
        grpcroutes:
          metadata: {name: www, namespace: a}
          spec: {parentRefs: [{name: front}], rules: [{backendRefs: [{name: web, port: 80}]}]}
        tlsroutes:
          metadata: {name: www, namespace: a}
          spec: {parentRefs: [{name: front}], rules: [{backendRefs: [{name: raw, port: 80}]}]}
        tcproutes:
          metadata: {name: www, namespace: a}
          spec: {parentRefs: [{name: front}], rules: [{backendRefs: [{name: web, port: 80}]}]}
        udproutes:
          metadata: {name: www, namespace: a}
          spec: {parentRefs: [{name: front}], rules: [{backendRefs: [{name: raw, port: 80}]}]}
        backendtlspolicies:
          metadata: {name: web, namespace: a}
          spec:
            targetRefs: [{group: "", kind: Service, name: web}]
            validation: {hostname: web, caCertificateRefs: [{name: web}]}
        referencegrants:
          metadata: {name: web, namespace: b}
          spec:
            from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: a}]
            to: [{group: "", kind: Service}]
        """);

    public ExampleCluster()
        : this(Original.DeepClone().AsObject())
    {
    }

    /// <summary>The objects, by plural resource name.</summary>
    public JsonObject Objects => objects;

    public static JsonNode Parse(string yaml)
    {
        Assert.True(YamlText.TryParse($"value:\n  {yaml.ReplaceLineEndings("\n  ")}", out var document, out _), yaml);
        return document!["value"]!.DeepClone();
    }

    public ExampleCluster Clone() => new(objects.DeepClone().AsObject());

    /// <summary>Sets a value in an existing object. A number in the path is a list index.</summary>
    public ExampleCluster Set(IReadOnlyList<string> path, JsonNode value)
    {
        var parent = Get(path.SkipLast(1));
        if (parent is JsonArray list)
            list[int.Parse(path[^1], null)] = value.DeepClone();
        else
            parent[path[^1]] = value.DeepClone();
        return this;
    }

    public JsonNode Get(IEnumerable<string> path) => path.Aggregate(
        (JsonNode)objects, (node, step) => node is JsonArray ? node[int.Parse(step, null)]! : node[step]!);

    public GatewayObjects ToGatewayObjects() => GatewayObjects.Empty with
    {
        Classes = Read("gatewayclasses", RoutingApiJson.Default.GatewayClass),
        Gateways = Read("gateways", RoutingApiJson.Default.Gateway),
        ListenerSets = Read("listenersets", RoutingApiJson.Default.ListenerSet),
        HttpRoutes = Read("httproutes", RoutingApiJson.Default.HttpRoute),
        GrpcRoutes = Read("grpcroutes", RoutingApiJson.Default.GrpcRoute),
        TlsRoutes = Read("tlsroutes", RoutingApiJson.Default.StreamRoute),
        TcpRoutes = Read("tcproutes", RoutingApiJson.Default.StreamRoute),
        UdpRoutes = Read("udproutes", RoutingApiJson.Default.StreamRoute),
        BackendTlsPolicies = Read("backendtlspolicies", RoutingApiJson.Default.BackendTlsPolicy),
        ReferenceGrants = Read("referencegrants", RoutingApiJson.Default.ReferenceGrant),
        GetNamespaceLabels = name => LabelSet.From([KeyValuePair.Create("name", name)]),
        FindService = key => Exists(key)
            ? new Service { Spec = new() { Ports = [new("web", "TCP", 80), new("dns", "UDP", 80)] } }
            : null,
        FindTlsSecret = key => Exists(key) ? new TlsSecret(new TlsCertificate($"chain {key}", "key")) : null,
        FindCaCertificates = key => Exists(key) ? new CaBundle($"CA {key}") : null,
        FindProxyPort = (_, port) => 20_000 + port,
    };

    /// <summary>Returns the snapshot, the Gateway's Service and all conditions as text.</summary>
    public string Describe()
    {
        var inputs = ToGatewayObjects();
        var result = Translator.Translate(inputs);
        var service = GatewayService.Build(inputs.Gateways.Single(), []);
        return string.Join('\n',
        [
            JsonSerializer.Serialize(result.Snapshot, SnapshotJson.Default.RoutingSnapshot),
            JsonSerializer.Serialize(service, ApiJson.Default.Service),
            .. DescribeConditions(result),
        ]);
    }

    /// <summary>Asserts that a proxy of the same version understands everything that the controller sends.</summary>
    public static void AssertReadableByProxy(TranslationResult result)
    {
        var json = JsonSerializer.Serialize(result.Parts.FullUpdate, SnapshotJson.Default.SnapshotChange);
        var received = JsonSerializer.Deserialize(json, SnapshotJson.Default.SnapshotChange)!;
        Assert.All(received.Parts, part => Assert.Null(part.Unreadable));
    }

    /// <summary>Returns a line for each condition, which starts with the kind of its object.</summary>
    public static IEnumerable<string> DescribeConditions(TranslationResult result)
    {
        var listeners = result.Gateways.Values.SelectMany(status => status.Listeners!)
            .Concat(result.ListenerSets.Values.SelectMany(status => status.Listeners!));
        var ancestors = result.Policies.Values.SelectMany(status => status.Ancestors!);
        return
        [
            .. Format(
                "GatewayClass", result.Classes.SelectMany(entry => result.CreateClassConditions(entry))),
            .. Format("Gateway", result.Gateways.Values.SelectMany(status => status.Conditions!)),
            .. Format("ListenerSet", result.ListenerSets.Values.SelectMany(status => status.Conditions!)),
            .. Format("Listener", listeners.SelectMany(status => status.Conditions)),
            .. Format("BackendTLSPolicy", ancestors.SelectMany(status => status.Conditions)),
            .. result.Routes.OrderBy(route => route.Key.Kind, StringComparer.Ordinal).SelectMany(
                route => Format(route.Key.Kind, route.Value.SelectMany(status => status.Conditions))),
        ];

        static IEnumerable<string> Format(string kind, IEnumerable<Condition> conditions) => conditions.Select(
            condition => $"{kind} {condition.Type}={condition.Status} {condition.Reason}: {condition.Message}");
    }

    private static bool Exists(ObjectKey key) => key.Name is "web" or "raw" or "other";

    private T[] Read<T>(string resource, JsonTypeInfo<T> json) => [objects[resource].Deserialize(json)!];
}
