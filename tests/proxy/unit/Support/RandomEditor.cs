using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;

namespace Clarion.Tests.Unit.Support;

/// <summary>Makes random changes to Gateway API objects of all kinds. They share a few names.</summary>
internal sealed class RandomEditor
{
    private static readonly string[] Names = ["n0", "n1", "n2"];
    private static readonly string[] Hostnames = ["a.example", "b.example", "*.example", "c.test"];
    private static readonly string[] Kinds =
        ["Gateway", "ListenerSet", "HTTPRoute", "TLSRoute", "TrafficPolicy", "BackendTLSPolicy"];

    private static readonly string[] PolicySpecs =
    [
        "'sourceRanges': {'allow': ['10.0.0.0/8']}",
        "'sourceRanges': {'allow': ['invalid']}",
        "'service': {'externalTrafficPolicy': 'Cluster', 'loadBalancerClass': 'x'}",
        "'externalAuth': {'backendRef': {'name': 'n1', 'port': 80}}",
        "'tls': {'minVersion': '1.3', 'defaultCertificateRef': {'name': 'n2'}}",
        "'upstream': {'healthCheck': {'path': '/'}}",
    ];

    private readonly Random random;
    private readonly List<(string Kind, ObjectKey Key, IObject? Version)> changes = [];

    /// <param name="maxBytes">The limit of each namespace, or null for none.</param>
    public RandomEditor(int seed, int? maxBytes)
    {
        random = new Random(seed);
        Cluster = new RoutingTestCluster
        {
            Limits = maxBytes is { } bytes ? new NamespaceLimits(bytes) : NamespaceLimits.None,
            Now = DateTimeOffset.UnixEpoch.AddHours(1),
        };
        if (random.Next(3) == 0)
            Cluster.Tenancy = TrustOptions.ParseDomains("*=a+b,a.example=a");
        for (var i = 0; i < 12; i++)
            Edit();
    }

    public RoutingTestCluster Cluster { get; }

    /// <summary>Returns the snapshot, the statuses and the diagnostics as text.</summary>
    public static List<string> Describe(TranslationResult result)
    {
        var json = RoutingApiJson.Default;
        IEnumerable<string> statuses =
        [
            .. result.Gateways.Select(item => $"{item.Key} {JsonSerializer.Serialize(item.Value, json.GatewayStatus)}"),
            .. result.ListenerSets.Select(
                item => $"{item.Key} {JsonSerializer.Serialize(item.Value, json.ListenerSetStatus)}"),
            .. result.Policies.Select(item => $"{item.Key} {JsonSerializer.Serialize(item.Value, json.PolicyStatus)}"),
            .. result.TrafficPolicies.Select(
                item => $"{item.Key} {JsonSerializer.Serialize(item.Value.Status, json.PolicyStatus)}"),
            .. result.Routes.Select(item =>
                $"{item.Key.Kind} {item.Key.Key} {JsonSerializer.Serialize(new(item.Value), json.RouteStatus)}"),
            .. result.Ports.Select(item => $"{item.Key} {string.Join(' ', item.Value)}"),
            .. result.ForeignPolicies.Select(item => $"{item.Key} {string.Join(' ', item.Value.Diagnostics)}"),
        ];
        return
        [
            result.Parts.Version,
            .. statuses.Order(StringComparer.Ordinal),
            .. from kind in Kinds
               from ns in (string[])["a", "b"]
               from name in Names
               from diagnostic in result.GetDiagnostics(kind, new ObjectKey(ns, name))
               select diagnostic.ToString(),
        ];
    }

    /// <summary>Makes a few changes, and returns them in the terms of <c>TranslationChanges</c>.</summary>
    public List<(string Kind, ObjectKey Key, IObject? Version)> Edit()
    {
        changes.Clear();
        Action<ObjectKey>[] edits =
        [
            EditGateway, EditListenerSet, EditListenerSet, EditRoute, EditRoute, EditRoute, EditTlsRoute, EditService,
            EditEndpoints, EditCertificate, EditTrafficPolicy, EditTrafficPolicy, EditBackendTlsPolicy, EditOthers,
            EditNamespace,
        ];
        for (var i = random.Next(4); i >= 0; i--)
            Pick(edits)(new ObjectKey(random.Next(4) == 0 ? "b" : "a", Pick(Names)));
        RoutingTestCluster.Shuffle(random, Cluster.Routes);
        RoutingTestCluster.Shuffle(random, Cluster.ListenerSets);
        return [.. changes];
    }

    private T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];

    /// <summary>Usually creates or replaces an object, and sometimes deletes it.</summary>
    private void Put<T>(string kind, List<T> list, ObjectKey key, Func<ObjectMeta, T> create)
        where T : class, IObject
    {
        list.RemoveAll(item => item.Metadata.Key == key);
        var createdAt = DateTimeOffset.UnixEpoch.AddDays(-random.Next(3));
        var metadata = new ObjectMeta { Namespace = key.Namespace, Name = key.Name, CreationTimestamp = createdAt };
        var version = random.Next(6) == 0 ? null : create(metadata);
        if (version is not null)
            list.Add(version);
        changes.Add((kind, key, version));
    }

    private Listener CreateListener(string name)
    {
        var (port, protocol) =
            Pick((80, "HTTP"), (80, "HTTP"), (443, "HTTPS"), (443, "HTTPS"), (443, "TLS"), (80, "TCP"));
        return new Listener
        {
            Name = name,
            Port = port,
            Protocol = protocol,
            Hostname = random.Next(3) == 0 ? null : Pick(Hostnames),
            AllowedRoutes = new AllowedRoutes(PickNamespaces()),
            Tls = protocol switch
            {
                "HTTPS" => new ListenerTls(CertificateRefs: [new SecretObjectReference(Pick(Names), Namespace: "a")]),
                "TLS" => new ListenerTls("Passthrough"),
                _ => null,
            },
        };
    }

    private RouteNamespaces PickNamespaces()
    {
        var selector = new LabelSelector { MatchLabels = new Dictionary<string, string> { ["name"] = "a" } };
        return Pick<RouteNamespaces>(new("All"), new("All"), new("Same"), new("Selector", selector));
    }

    private void EditNamespace(ObjectKey key)
    {
        Cluster.NameLabels[key.Namespace] = Pick("a", "b");
        changes.Add(("Namespace", new ObjectKey("", key.Namespace), null));
    }

    private ParentReference CreateParent() =>
        new(Pick(Names), Kind: Pick("Gateway", "ListenerSet"), Namespace: "a", SectionName: Pick(null, null, "l0"));

    private void EditGateway(ObjectKey key)
    {
        key = new ObjectKey("a", key.Name);
        Put("Gateway", Cluster.Gateways, key, _ =>
        {
            var gateway = Cluster.AddGateway(key.Name, "80").Gateways[^1];
            Cluster.Gateways.Remove(gateway);
            changes.Add(("Service", GatewayService.GetKey(gateway), null));
            var spec = new GatewaySpec
            {
                GatewayClassName = random.Next(8) == 0 ? "other" : "clarion",
                Listeners = [CreateListener("l0"), CreateListener("l1")],
                AllowedListeners = new(PickNamespaces()),
            };
            return gateway with { Spec = spec };
        });
    }

    private void EditListenerSet(ObjectKey key) => Put("ListenerSet", Cluster.ListenerSets, key, metadata => new()
    {
        Metadata = metadata,
        Spec = new ListenerSetSpec
        {
            ParentRef = new ParentReference(Pick(Names), Namespace: "a"),
            Listeners = [CreateListener("l0"), CreateListener("l1")],
        },
    });

    private void EditRoute(ObjectKey key) => Put("HTTPRoute", Cluster.Routes, key, metadata => new()
    {
        Metadata = metadata,
        Spec = new HttpRouteSpec
        {
            ParentRefs = [CreateParent(), CreateParent()],
            Hostnames = random.Next(3) == 0 ? [] : [Pick(Hostnames)],
            Rules = [new HttpRouteRule { BackendRefs = [new(Pick(Names), Namespace: "a", Port: 80)] }],
        },
    });

    private void EditTlsRoute(ObjectKey key) => Put("TLSRoute", Cluster.TlsRoutes, key, metadata => new()
    {
        Metadata = metadata,
        Spec = new StreamRouteSpec
        {
            ParentRefs = [CreateParent(), CreateParent()],
            Hostnames = [Pick(Hostnames)],
            Rules = [new StreamRouteRule([new BackendReference(Pick(Names), Port: 80)])],
        },
    });

    private void EditService(ObjectKey key)
    {
        Cluster.RemoveService(key.Name);
        if (random.Next(6) > 0)
            Cluster.AddService(key.Name, "10.0.0.1");
        changes.Add(("Service", new ObjectKey("a", key.Name), null));
        changes.Add(("EndpointSlice", new ObjectKey("a", key.Name), null));
    }

    private void EditEndpoints(ObjectKey key)
    {
        Cluster.ReplaceEndpoints(key.Name, [.. Enumerable.Range(0, random.Next(200)).Select(i => $"10.0.2.{i}")]);
        changes.Add(("EndpointSlice", new ObjectKey("a", key.Name), null));
    }

    private void EditCertificate(ObjectKey key)
    {
        key = new ObjectKey("a", key.Name);
        var start = DateTimeOffset.UnixEpoch.AddDays(random.Next(-5, 10));
        Cluster.Certificates[key] = new TlsCertificate($"{random.Next(3)}", "key")
        {
            Names = [Pick(Hostnames)],
            Validity = (start, start.AddDays(15)),
        };
        if (random.Next(6) == 0)
            Cluster.Certificates.Remove(key);
        changes.Add(("Secret", key, null));
    }

    private void EditTrafficPolicy(ObjectKey key) =>
        Put("TrafficPolicy", Cluster.TrafficPolicies, key, metadata =>
        {
            Cluster.AddTrafficPolicy("", Pick(PolicySpecs), PickTarget(), PickTarget());
            var policy = Cluster.TrafficPolicies[^1];
            Cluster.TrafficPolicies.Remove(policy);
            return policy with { Metadata = metadata };
        });

    private string PickTarget() => $"{Pick(Kinds[..4])}/{Pick(Names)}{Pick("", "", "/l0")}";

    private void EditBackendTlsPolicy(ObjectKey key) => Put("BackendTLSPolicy", Cluster.Policies, key, metadata => new()
    {
        Metadata = metadata,
        Spec = new BackendTlsPolicySpec
        {
            TargetRefs = [new PolicyTargetReference("", "Service", Pick(Names), Pick(null, "http", "none"))],
            Validation = new BackendTlsValidation
            {
                Hostname = "pod",
                CaCertificateRefs = [new CaCertificateReference(Pick(Names), "", "ConfigMap")],
            },
        },
    });

    private void EditOthers(ObjectKey key)
    {
        Cluster.Now += TimeSpan.FromDays(1);
        Cluster.CaCertificates[key] = $"PEM {random.Next(2)}";
        changes.Add(("ConfigMap", key, null));
        Put("ReferenceGrant", Cluster.Grants, key, metadata => new()
        {
            Metadata = metadata,
            Spec = new ReferenceGrantSpec
            {
                From = [new ReferenceGrantFrom("gateway.networking.k8s.io", Pick("HTTPRoute", "ListenerSet"), "b")],
                To = [new ReferenceGrantTo("", "Service"), new ReferenceGrantTo("", "Secret", Pick(Names))],
            },
        });

        Cluster.ForeignPolicies.Clear();
        var target = $"'kind': '{Pick(Kinds[..3])}', 'name': '{Pick(Names)}'";
        if (random.Next(2) == 0)
            Cluster.AddForeignPolicy("SecurityPolicy", "login", $"'targetRef': {{{target}}}, 'basicAuth': {{}}");
        changes.Add(("ForeignPolicy", new ObjectKey("a", "login"), null));

        var parameters = new ParametersReference("clarion-lb.dev", "TrafficPolicy", key.Name, "a");
        var spec = Cluster.Classes[0].Spec with { ParametersRef = random.Next(3) == 0 ? parameters : null };
        Cluster.Classes[0] = Cluster.Classes[0] with { Spec = spec };
        changes.Add(("GatewayClass", Cluster.Classes[0].Metadata.Key, Cluster.Classes[0]));
    }
}
