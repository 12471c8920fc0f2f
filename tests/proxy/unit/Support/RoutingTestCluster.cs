using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Api.Vocabulary;
using Clarion.Primitives.Selectors;
using Clarion.Routing.Snapshots;
using Clarion.Translation;
using Clarion.Translation.Backends;
using Clarion.Translation.Caching;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;

namespace Clarion.Tests.Unit.Support;

/// <summary>Builds the objects of a small test cluster with Gateways and translates them.</summary>
internal sealed class RoutingTestCluster
{
    private readonly Dictionary<ObjectKey, Service> services = [];
    private readonly List<EndpointSlice> slices = [];

    public List<GatewayClass> Classes { get; } =
    [
        new GatewayClass
        {
            Metadata = new ObjectMeta { Name = "clarion" },
            Spec = new GatewayClassSpec(ControllerNames.Gateway),
        },
        new GatewayClass
        {
            Metadata = new ObjectMeta { Name = "other" },
            Spec = new GatewayClassSpec("example.com/other"),
        },
    ];

    public List<Gateway> Gateways { get; } = [];

    public List<HttpRoute> Routes { get; } = [];

    public List<GrpcRoute> GrpcRoutes { get; } = [];

    public List<StreamRoute> TlsRoutes { get; } = [];

    public List<StreamRoute> TcpRoutes { get; } = [];

    public List<StreamRoute> UdpRoutes { get; } = [];

    public List<ListenerSet> ListenerSets { get; } = [];

    public List<BackendTlsPolicy> Policies { get; } = [];

    public List<TrafficPolicy> TrafficPolicies { get; } = [];

    public List<(ForeignPolicyKind Kind, ForeignPolicy Policy)> ForeignPolicies { get; } = [];

    /// <summary>Gets or sets the lookup for the Secrets and ConfigMaps that policies name.</summary>
    public Func<ObjectKey, ObjectContent> FindContent { get; set; } = _ => ObjectContent.NotFound;

    public List<ReferenceGrant> Grants { get; } = [];

    /// <summary>Gets the CA certificates, keyed by the ConfigMap or ClusterTrustBundle that contains them.</summary>
    public Dictionary<ObjectKey, string> CaCertificates { get; } = [];

    /// <summary>Gets the TLS certificates, keyed by the Secret that contains them.</summary>
    public Dictionary<ObjectKey, TlsCertificate> Certificates { get; } = [];

    public NamespaceLimits Limits { get; set; } = NamespaceLimits.None;

    /// <summary>The label <c>name</c> of the namespaces in which it differs from their name.</summary>
    public Dictionary<string, string> NameLabels { get; } = [];

    public DateTimeOffset Now { get; set; }

    public bool AllowsExternalNames { get; set; }

    public Tenancy Tenancy { get; set; } = Tenancy.Off;

    public string? DefaultLoadBalancerClass { get; set; }

    /// <summary>Translates the current objects.</summary>
    /// <param name="translator">The translator to update incrementally, or null to use a new one.</param>
    /// <param name="changes">The changes since its last call, or null to start over.</param>
    public TranslationResult Translate(Translator? translator = null, TranslationChanges? changes = null) =>
        (translator ?? new Translator()).Update(CreateGatewayObjects(), changes);

    /// <summary>Sets the limit of all namespaces to the size of the current objects in namespace <c>a</c>.</summary>
    public RoutingTestCluster FillNamespace()
    {
        var (tooSmall, enough) = (0L, 1L << 26);
        while (enough - tooSmall > 1)
        {
            var middle = (tooSmall + enough) / 2;
            Limits = new NamespaceLimits(middle);
            if (IsOverLimit())
                tooSmall = middle;
            else
                enough = middle;
        }

        Limits = new NamespaceLimits(enough);
        return this;
    }

    public GatewayObjects CreateGatewayObjects() => new()
    {
        Classes = Classes,
        Gateways = Gateways,
        HttpRoutes = Routes,
        GrpcRoutes = GrpcRoutes,
        TlsRoutes = TlsRoutes,
        TcpRoutes = TcpRoutes,
        UdpRoutes = UdpRoutes,
        ListenerSets = ListenerSets,
        BackendTlsPolicies = Policies,
        ReferenceGrants = Grants,
        TrafficPolicies = TrafficPolicies,
        ForeignPolicies = ForeignPolicies,
        FindSecretContent = FindContent,
        FindConfigMapContent = FindContent,
        GetNamespaceLabels = ns => LabelSet.From([KeyValuePair.Create("name", NameLabels.GetValueOrDefault(ns, ns))]),
        FindService = key => services.GetValueOrDefault(key),
        GetEndpointSlices = key => slices.Where(slice => slice.Metadata.Namespace == key.Namespace
            && slice.Metadata.Labels![EndpointSlice.ServiceNameLabel] == key.Name),
        FindTlsSecret = key => Certificates.TryGetValue(key, out var found) ? new TlsSecret(found) : null,
        FindCaCertificates = key => CaCertificates.TryGetValue(key, out var pem) ? new CaBundle(pem) : null,
        FindProxyPort = (_, port) => 20_000 + port,
        Limits = Limits,
        Now = Now,
        Tenancy = Tenancy,
        AllowsExternalNames = AllowsExternalNames,
        DefaultLoadBalancerClass = DefaultLoadBalancerClass,
        FindCaBundleText = CaCertificates.GetValueOrDefault,
    };

    /// <summary>
    /// Adds a Gateway and its Service, which has a load balancer IP. Each listener is given as <c>PORT [HOSTNAME]</c>.
    /// </summary>
    public RoutingTestCluster AddGateway(string name, params string[] listeners) => AddGateway(name, null, listeners);

    public RoutingTestCluster AddGateway(string name, AllowedRoutes? allowedRoutes, params string[] listeners)
    {
        var gateway = new Gateway
        {
            Metadata = new ObjectMeta() { Namespace = "a", Name = name, Generation = 3, Uid = $"uid-{name}" },
            Spec = new GatewaySpec()
            {
                GatewayClassName = "clarion",
                Listeners =
                [
                    .. listeners.Select((text, number) => new Listener
                    {
                        Name = $"l{number}",
                        Protocol = "HTTP",
                        Port = int.Parse(text.Split(' ')[0], null),
                        Hostname = text.Split(' ').ElementAtOrDefault(1),
                        AllowedRoutes = allowedRoutes,
                    }),
                ],
            },
        };
        Gateways.Add(gateway);
        services[GatewayService.GetKey(gateway)] =
            GatewayService.Build(gateway, ExposedPort.FromListeners(gateway.Spec.Listeners)) with
            {
                Status = new ServiceStatus
                {
                    LoadBalancer = new LoadBalancerStatus([new LoadBalancerIngress("192.0.2.1")]),
                },
            };
        return this;
    }

    private bool IsOverLimit()
    {
        var result = Translate();
        return result.Diagnostics.Values.Concat(result.TrafficPolicies.Values.Select(report => report.Diagnostics))
            .SelectMany(list => list).Any(entry => entry is { Code: "LimitExceeded", Subject.Namespace: "a" });
    }

    /// <summary>Modifies the listeners of the most recently added Gateway.</summary>
    public RoutingTestCluster ModifyListeners(Func<Listener, Listener> change) =>
        ModifyGateway(spec => spec with { Listeners = [.. spec.Listeners.Select(change)] });

    /// <summary>Modifies the spec of the most recently added Gateway.</summary>
    public RoutingTestCluster ModifyGateway(Func<GatewaySpec, GatewaySpec> change)
    {
        Gateways[^1] = Gateways[^1] with { Spec = change(Gateways[^1].Spec) };
        return this;
    }

    public void ModifyService(string name, Func<ServiceSpec, ServiceSpec> change)
    {
        var key = new ObjectKey("a", name);
        services[key] = services[key] with { Spec = change(services[key].Spec) };
    }

    /// <summary>Adds a Service with port 80 and an endpoint on port 8080 for each address.</summary>
    public RoutingTestCluster AddService(string name, params string[] addresses) =>
        AddServiceWithEndpoints(name, [.. addresses.Select(address => new Endpoint(Addresses: [address]))]);

    public RoutingTestCluster AddServiceWithEndpoints(string name, params Endpoint[] endpoints)
    {
        services[new ObjectKey("a", name)] = new Service()
        {
            Metadata = new ObjectMeta() { Namespace = "a", Name = name },
            Spec = new ServiceSpec() { Ports = [new ServicePort("http", "TCP", 80)] },
        };
        slices.Add(new EndpointSlice()
        {
            Metadata = new ObjectMeta()
            {
                Namespace = "a",
                Name = $"{name}-1",
                Labels = new Dictionary<string, string> { [EndpointSlice.ServiceNameLabel] = name },
            },
            AddressType = "IPv4",
            Ports = [new EndpointPort("http", "TCP", 8080)],
            Endpoints = endpoints,
        });
        return this;
    }

    /// <summary>Replaces the endpoints in the EndpointSlices of a Service.</summary>
    public void ReplaceEndpoints(string name, string[] addresses)
    {
        for (var i = 0; i < slices.Count; i++)
        {
            if (slices[i].Metadata.Labels![EndpointSlice.ServiceNameLabel] == name)
                slices[i] = slices[i] with { Endpoints = [.. addresses.Select(ip => new Endpoint(Addresses: [ip]))] };
        }
    }

    public void AddSlice(EndpointSlice slice) => slices.Add(slice);

    /// <summary>Removes a Service and its EndpointSlices.</summary>
    public RoutingTestCluster RemoveService(string name)
    {
        services.Remove(new ObjectKey("a", name));
        slices.RemoveAll(slice => slice.Metadata.Labels![EndpointSlice.ServiceNameLabel] == name);
        return this;
    }

    public RoutingTestCluster AddRoute(
        string name, string gateway, string[] hostnames, HttpRouteRule rule, string ns = "a", int ageDays = 0)
    {
        Routes.Add(new HttpRoute()
        {
            Metadata = new ObjectMeta()
            {
                Namespace = ns,
                Name = name,
                Generation = 7,
                CreationTimestamp = DateTimeOffset.UnixEpoch.AddDays(-ageDays),
            },
            Spec = new HttpRouteSpec
            {
                ParentRefs = [new ParentReference(gateway, Namespace: "a")],
                Hostnames = hostnames,
                Rules = [rule],
            },
        });
        return this;
    }

    /// <summary>Adds a TrafficPolicy that is newer than the existing policies.</summary>
    /// <param name="spec">The JSON properties of the spec, with single quotes.</param>
    /// <param name="targets">Each target as <c>KIND/NAME[/SECTION]</c>.</param>
    public RoutingTestCluster AddTrafficPolicy(string name, string spec, params string[] targets)
    {
        var settings = JsonSerializer.Deserialize(
            $"{{{spec.Replace('\'', '"')}}}", RoutingApiJson.Default.TrafficPolicySpec)!;
        var references = targets.Select(target => target.Split('/')).Select(
            path => new TrafficPolicyTarget("gateway.networking.k8s.io", path[0], path[1], path.ElementAtOrDefault(2)));
        var created = DateTimeOffset.UnixEpoch.AddSeconds(TrafficPolicies.Count);
        TrafficPolicies.Add(new TrafficPolicy
        {
            Metadata = new ObjectMeta { Namespace = "a", Name = name, CreationTimestamp = created },
            Spec = settings with { TargetRefs = [.. references] },
        });
        return this;
    }

    /// <summary>Adds a policy of another product.</summary>
    /// <param name="spec">The JSON properties of the spec, with single quotes.</param>
    public RoutingTestCluster AddForeignPolicy(string kind, string name, string spec, string ns = "a")
    {
        var resource = ForeignPolicyKind.All.Single(entry => entry.Resource.Kind == kind);
        var json = $"{{'metadata': {{'namespace': '{ns}', 'name': '{name}'}}, 'spec': {{{spec}}}}}".Replace('\'', '"');
        ForeignPolicies.Add((resource, JsonSerializer.Deserialize(json, resource.Resource.Json)!));
        return this;
    }

    public static BackendResolver CreateResolver(GatewayObjects input)
    {
        var objects = new TrackedObjects(new StepCache(), input);
        var controlPlane = new ControlPlane(objects);
        return new BackendResolver(
            objects, () => controlPlane, key => BackendService.Create(key, [], controlPlane, objects));
    }

    public static void Shuffle<T>(Random random, List<T> items)
    {
        var shuffled = items.ToArray();
        random.Shuffle(shuffled);
        items.Clear();
        items.AddRange(shuffled);
    }

    public static string FormatCondition(Condition condition) =>
        $"{condition.Type} {condition.Status} {condition.Reason}";

    /// <summary>
    /// Creates a rule with one backend and one path match. The default match type is <c>PathPrefix</c>.
    /// </summary>
    public static HttpRouteRule CreateBackendRule(string backend, string path = "/", string type = "PathPrefix") =>
        new()
    {
        Matches = [new HttpRouteMatch(new HttpPathMatch(type, path))],
        BackendRefs = [new BackendReference(backend, Port: 80)],
    };
}
