using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Primitives.Selectors;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Tenants;

/// <summary>
/// Holds the objects of a tenant next to those of a victim. Services, Secrets and ConfigMaps exist on demand: small
/// ones with names that start with <c>app-</c>, and large ones with names that start with <c>big-</c>.
/// </summary>
internal sealed class TenantCluster
{
    public const string RouteHost = "route.victim.example";
    public const string IngressHost = "ingress.victim.example";

    /// <summary>The size of the fields that every stored object has, such as its kind, UID and version.</summary>
    private const int ObjectBytes = 150;

    private const int EndpointBytes = 30;

    /// <summary>The victim's objects are the newest, so age does not protect them.</summary>
    private static readonly string VictimJson = ExampleCluster.Parse("""
        GatewayClass:
        - {metadata: {name: clarion}, spec: {controllerName: clarion-lb.dev/gateway}}
        IngressClass:
        - {metadata: {name: clarion}, spec: {controller: clarion-lb.dev/ingress}}
        - {metadata: {name: nginx}, spec: {controller: clarion-lb.dev/ingress}}
        Gateway:
        - metadata: {name: app-0, namespace: victim, creationTimestamp: "2022-01-01T00:00:00Z"}
          spec:
            gatewayClassName: clarion
            allowedListeners: {namespaces: {from: All}}
            listeners:
            - {name: app-0, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}
            - {name: tcp, port: 25, protocol: TCP, allowedRoutes: {namespaces: {from: All}}}
            - {name: udp, port: 53, protocol: UDP, allowedRoutes: {namespaces: {from: All}}}
            - {name: tls, port: 853, protocol: TLS, tls: {mode: Passthrough}, allowedRoutes: {namespaces: {from: All}}}
        - metadata: {name: private, namespace: victim, creationTimestamp: "2022-01-01T00:00:00Z"}
          spec: {gatewayClassName: clarion, listeners: [{name: app-0, port: 80, protocol: HTTP}]}
        HTTPRoute:
        - metadata: {name: app-0, namespace: victim, creationTimestamp: "2022-01-01T00:00:00Z"}
          spec:
            parentRefs: [{name: app-0}, {name: private}]
            hostnames: [route.victim.example]
            rules: [{backendRefs: [{name: app-before, port: 80}]}]
        Ingress:
        - metadata: {name: app-0, namespace: victim, creationTimestamp: "2022-01-01T00:00:00Z"}
          spec:
            ingressClassName: clarion
            rules:
            - host: ingress.victim.example
              http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: app-before, port: {number: 80}}}}]}
        """).ToJsonString();

    private static readonly Service Service = new()
    {
        Spec = new ServiceSpec
        {
            Ports =
            [
                new ServicePort("app-0", "TCP", 80), new ServicePort("udp", "UDP", 80),
                .. Enumerable.Range(10, 10).Select(port => new ServicePort($"p{port}", "TCP", port)),
            ],
        },
    };

    /// <summary>The tenant has every name except for the victim's two hosts, including their wildcard.</summary>
    private static readonly Tenancy Tenancy = new(new Dictionary<string, IReadOnlyList<string>>
    {
        ["*"] = ["hostile", "accomplice", "normal"],
        [RouteHost] = ["victim"],
        [IngressHost] = ["victim"],
    });

    private static readonly Referents Small = CreateReferents(1);
    private static readonly Referents Large = CreateReferents(1_000);

    private readonly Dictionary<(string Kind, ObjectKey Key), long> referencedBytes = [];
    private readonly Dictionary<(ObjectKey Gateway, int Port), int> proxyPorts = [];
    private readonly long tenantBytes;

    /// <param name="tenant">The tenant's objects, as a list for each kind.</param>
    public TenantCluster(JsonNode tenant, NamespaceLimits limits)
    {
        tenantBytes = tenant.ToJsonString().Length
            + (ObjectBytes * tenant.AsObject().Sum(kind => kind.Value!.AsArray().Count));
        JsonNode[] all = [JsonNode.Parse(VictimJson)!, tenant];
        Objects = new GatewayObjects
        {
            Limits = limits,
            Tenancy = Tenancy,
            AllowsExternalNames = true,
            Now = DateTimeOffset.UnixEpoch.AddYears(55),
            Classes = Read(Kinds.GatewayClass, all),
            Gateways = Read(Kinds.Gateway, all),
            ListenerSets = Read(Kinds.ListenerSet, all),
            HttpRoutes = Read(Kinds.HttpRoute, all),
            GrpcRoutes = Read(Kinds.GrpcRoute, all),
            TlsRoutes = Read(Kinds.TlsRoute, all),
            TcpRoutes = Read(Kinds.TcpRoute, all),
            UdpRoutes = Read(Kinds.UdpRoute, all),
            BackendTlsPolicies = Read(Kinds.BackendTlsPolicy, all),
            TrafficPolicies = Read(Kinds.TrafficPolicy, all),
            ReferenceGrants = Read(Kinds.ReferenceGrant, all),
            Ingress = new IngressObjects(Read(Kinds.IngressClass, all), Read(Kinds.Ingress, all), "clarion-system"),
            GetNamespaceLabels = _ => LabelSet.From(null),
            FindService = key => Find("Service", key, _ => 0) is null ? null : Service,
            GetEndpointSlices = key =>
                Find("EndpointSlice", key, found => found.Count * EndpointBytes) is { } found ? [found.Slice] : [],
            FindTlsSecret = key => FindTlsSecret(key) is { } found ? new TlsSecret(found.Certificate) : null,
            GetTlsSecretSize = key => FindTlsSecret(key)?.CertificateBytes ?? 0,
            FindCaBundleText = FindCaBundle,
            FindCaCertificates = key => FindCaBundle(key) is { } pem ? new CaBundle(pem) : null,
            FindSecretContent = FindContent,
            FindConfigMapContent = FindContent,
            FindProxyPort = AllocateProxyPort,
        };
    }

    public GatewayObjects Objects { get; private set; }

    /// <summary>The size of the tenant's objects, including those that a translation has looked up.</summary>
    public long Bytes => tenantBytes + referencedBytes.Values.Sum();

    /// <summary>Points the victim's route and Ingress to the Service <c>app-after</c>.</summary>
    public TranslationChanges ChangeVictim()
    {
        var victim = JsonNode.Parse(VictimJson.Replace("app-before", "app-after", StringComparison.Ordinal))!;
        var route = Read(Kinds.HttpRoute, victim).Single();
        var ingress = Read(Kinds.Ingress, victim).Single();
        Objects = Objects with
        {
            HttpRoutes = [route, .. Objects.HttpRoutes.Skip(1)],
            Ingress = Objects.Ingress with { Ingresses = [ingress, .. Objects.Ingress.Ingresses.Skip(1)] },
        };
        return new TranslationChanges().Add(Kinds.HttpRoute.Kind, route.Metadata.Key, route)
            .Add(Kinds.Ingress.Kind, ingress.Metadata.Key, ingress);
    }

    private static List<T> Read<T>(ObjectKind<T> kind, params JsonNode[] sources)
        where T : class, IObject =>
        [.. sources.SelectMany(lists => lists[kind.Kind]?.AsArray() ?? [], (_, item) => item.Deserialize(kind.Json)!)];

    /// <param name="count">The number of endpoints and users.</param>
    private static Referents CreateReferents(int count)
    {
        using var authority = new TestCertificateAuthority();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var point = key.ExportParameters(includePrivateParameters: false).Q;
        var numbers = Enumerable.Range(0, count).ToList();
        var data = new Dictionary<string, string>
        {
            ["auth"] = string.Join('\n', numbers.Select(i => $"u{i}:$apr1$salt$0123456789012345678901")),
            ["ca.crt"] = string.Join('\n', Enumerable.Repeat(authority.CertificatePem, 1 + (count / 25))),
            ["client-id"] = "app",
            ["client-secret"] = "secret",
            ["content"] = $$"""
                {"keys": [{"kty": "EC", "crv": "P-256",
                  "x": "{{Base64Url.EncodeToString(point.X)}}", "y": "{{Base64Url.EncodeToString(point.Y)}}"}]}
                """,
        };
        var slice = new EndpointSlice
        {
            AddressType = "IPv4",
            Ports = [.. Service.Spec.Ports!.Select(port => new EndpointPort(port.Name, port.Protocol, port.Port))],
            Endpoints = [.. numbers.Select(i => new Endpoint(Addresses: [$"10.0.{i / 256}.{i % 256}"]))],
        };
        var content = ObjectContent.FromConfigMap(new ConfigMap { Data = data });
        return new Referents(count, slice, authority.Issue("*.hostile.example"), data["ca.crt"], content);
    }

    private Referents? FindTlsSecret(ObjectKey key) => Find("TLS", key, found => found.CertificateBytes);

    private string? FindCaBundle(ObjectKey key) => Find("CA", key, found => found.CaBundle.Length)?.CaBundle;

    private ObjectContent FindContent(ObjectKey key) =>
        Find("content", key, found => found.Content.Size)?.Content ?? ObjectContent.NotFound;

    private Referents? Find(string kind, ObjectKey key, Func<Referents, long> getBytes)
    {
        var found = key.Name switch
        {
            ['a', 'p', 'p', '-', ..] => Small,
            ['b', 'i', 'g', '-', ..] => Large,
            _ => null,
        };
        if (found is not null)
            referencedBytes[(kind, key)] = ObjectBytes + getBytes(found);
        return found;
    }

    private int? AllocateProxyPort(ObjectKey gateway, int port)
    {
        proxyPorts.TryAdd((gateway, port), 20_000 + proxyPorts.Count);
        return proxyPorts[(gateway, port)];
    }

    /// <summary>The content of the objects of different kinds that have one name.</summary>
    private sealed record Referents(
        int Count, EndpointSlice Slice, TlsCertificate Certificate, string CaBundle, ObjectContent Content)
    {
        public int CertificateBytes => Certificate.Chain.Length + Certificate.Key.Length;
    }
}
