using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Model.Selectors;
using Clarion.Proxy.Matching;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Distribution;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Schemas;
using Clarion.Tests.Integration.Kubernetes;
using Clarion.Translation;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Fuzzing;

/// <summary>Translates the objects of generated hostile tenants next to those of a victim.</summary>
public sealed class HostileTenantTests
{
    private const int SeedCount = 12;

    /// <summary>The configBytes budget. It is below the default, so that small inputs reach it.</summary>
    private const int ConfigBytes = 1_000_000;

    /// <summary>
    /// The allowed CPU time and allocated bytes, relative to decoding the objects from JSON, which any controller does.
    /// </summary>
    private const int MaxCostRatio = 50;

    /// <summary>The maximum size of an object's status. etcd stores at most 1.5 MiB for an object.</summary>
    private const int MaxStatusBytes = 256 * 1024;

    private static readonly NamespaceBudgets Budgets =
        NamespaceBudgets.Parse($"configBytes={ConfigBytes},endpoints=20000,proxyPorts=100");

    private static readonly ObjectKey PrivateGateway = new("victim", "private");
    private static readonly RouteId VictimRoute = new("HTTPRoute", new ObjectKey("victim", "www"));

    [Fact]
    public void Hostile_tenant_causes_bounded_work_and_does_not_affect_the_victim()
    {
        var victimObjects = CreateVictimObjects();
        var expected = DescribeVictim(Translator.Translate(victimObjects));
        var baselineTicks = 0L;
        var hostileTicks = 0L;
        var reasons = new HashSet<string?>();
        for (var seed = 0; seed < SeedCount; seed++)
        {
            var tenant = new HostileTenant(seed);
            var objects = AddTenant(victimObjects, tenant);
            TranslationResult result = null!;

            var baseline = Measure(() => CopyThroughJson(tenant));
            var cost = Measure(() => result = TranslateAndServe(objects));

            baselineTicks += baseline.Ticks;
            hostileTicks += cost.Ticks;
            Assert.True(cost.Bytes < MaxCostRatio * baseline.Bytes, $"Seed {seed}: {cost} against {baseline}.");
            Assert.Equal(expected, DescribeVictim(result));
            AssertOutputIsBounded(result, seed);
            reasons.UnionWith(result.Routes.Where(route => route.Key != VictimRoute)
                .SelectMany(route => route.Value).Select(parent => parent.Conditions[0].Reason));
        }

        Assert.InRange(hostileTicks, 0, MaxCostRatio * Math.Max(baselineTicks, 10));
        Assert.Superset(new HashSet<string?> { "Accepted", "BudgetExceeded", "NotAllowedByListeners" }, reasons);
    }

    [Fact]
    public void Generated_objects_conform_to_the_CRD_schemas()
    {
        var schemas = GatewayCrds.Read("experimental");
        for (var seed = 0; seed < SeedCount; seed++)
        {
            // Validation is slow, so it covers one object of each kind for each seed.
            foreach (var (plural, spec) in GetSpecs(new HostileTenant(seed)).DistinctBy(entry => entry.Plural))
            {
                var schema = schemas[("gateway.networking.k8s.io/v1", plural)];
                var value = new JsonObject { ["spec"] = JsonNode.Parse(Serialize(spec)) };
                if (value["spec"]!["hostnames"] is JsonArray { Count: 0 })
                    value["spec"]!.AsObject().Remove("hostnames");
                SchemaDefaults.Apply(value, schema);
                Assert.Empty(SchemaValidator.Validate(value, null, schema));
            }
        }
    }

    private static void AssertOutputIsBounded(TranslationResult result, int seed)
    {
        // Routes, Gateways and policies each have the budget, and guards have a separate limit.
        var size = JsonSerializer.SerializeToUtf8Bytes(result.Parts.FullUpdate, SnapshotJson.Default.SnapshotChange);
        Assert.True(size.Length < 4 * ConfigBytes, $"Seed {seed}: the snapshot has {size.Length} bytes.");
        Assert.InRange(result.Ports.Values.Sum(ports => ports.DistinctBy(port => port.Number).Count()), 2, 102);
        var statuses = result.Routes.Values.Select(parents => (object)new RouteStatus(parents))
            .Concat(result.Gateways.Values).Concat(result.ListenerSets.Values);
        Assert.InRange(statuses.Max(status => Serialize(status).Length), 1, MaxStatusBytes);
    }

    /// <summary>Does the work of the controller, and that of a proxy for the snapshot and one long request.</summary>
    private static TranslationResult TranslateAndServe(GatewayObjects objects)
    {
        var result = Translator.Translate(objects);
        var request = CreateRequest("a.l0.hostile.example", $"/{new string('a', 60_000)}");
        var pathTables = new PathTableCache();
        var meter = new MatchMeter(RuleSelector.MaxInlineSteps);
        foreach (var port in result.Snapshot.Ports)
            new RouteTable(port, null, pathTables).Find(request, meter);
        return result;
    }

    private static string DescribeVictim(TranslationResult result)
    {
        var rules = result.Snapshot.Ports
            .Where(port => port.Gateway.StartsWith("victim/", StringComparison.Ordinal) && port.Port == 80)
            .Select(port => new RouteTable(port).Find(CreateRequest("victim.example", "/"), new MatchMeter(100)));
        return string.Join(
            '\n',
            Serialize(new RouteStatus(result.Routes[VictimRoute])),
            Serialize(result.Gateways[PrivateGateway]),
            JsonSerializer.Serialize([.. rules.OfType<HttpRule>()], SnapshotJson.Default.IReadOnlyListHttpRule),
            string.Join(',', result.Snapshot.Endpoints["victim/web:1"]));
    }

    private static RoutableRequest CreateRequest(string host, string target)
    {
        var request = new DefaultHttpContext().Request;
        request.Headers.Host = host;
        for (var i = 0; i < 16; i++)
            request.Headers[$"x-{i}"] = new string('a', 2_000);
        return new RoutableRequest(request, target);
    }

    /// <returns>The CPU time of the current thread in clock ticks, and the bytes that it allocated.</returns>
    private static (long Ticks, long Bytes) Measure(Action action)
    {
        var ticks = ReadThreadTicks();
        var bytes = GC.GetAllocatedBytesForCurrentThread();
        action();
        return (ReadThreadTicks() - ticks, GC.GetAllocatedBytesForCurrentThread() - bytes);
    }

    /// <summary>Reads <c>utime</c>, which is field 14 in proc_pid_stat(5).</summary>
    private static long ReadThreadTicks() => long.Parse(
        File.ReadAllText("/proc/thread-self/stat").Split(") ")[^1].Split(' ')[11], CultureInfo.InvariantCulture);

    private static string Serialize(object value) => JsonSerializer.Serialize(value, value.GetType(), ApiJson.Default);

    private static void CopyThroughJson(HostileTenant tenant)
    {
        object[] values =
        [
            .. tenant.Gateways, .. tenant.ListenerSets, .. tenant.HttpRoutes, .. tenant.GrpcRoutes, .. tenant.TlsRoutes,
            .. tenant.TcpRoutes, .. tenant.UdpRoutes, .. tenant.Policies, .. tenant.Slices, tenant.CaBundle,
        ];
        foreach (var value in values)
            JsonSerializer.Deserialize(Serialize(value), value.GetType(), ApiJson.Default);
    }

    private static IEnumerable<(string Plural, object Spec)> GetSpecs(HostileTenant tenant) =>
    [
        .. tenant.Gateways.Select(item => ("gateways", (object)item.Spec)),
        .. tenant.ListenerSets.Select(item => ("listenersets", (object)item.Spec)),
        .. tenant.HttpRoutes.Select(item => ("httproutes", (object)item.Spec)),
        .. tenant.GrpcRoutes.Select(item => ("grpcroutes", (object)item.Spec)),
        .. tenant.TlsRoutes.Select(item => ("tlsroutes", (object)item.Spec)),
        .. tenant.TcpRoutes.Select(item => ("tcproutes", (object)item.Spec)),
        .. tenant.UdpRoutes.Select(item => ("udproutes", (object)item.Spec)),
        .. tenant.Policies.Select(item => ("backendtlspolicies", (object)item.Spec)),
    ];

    private static GatewayObjects AddTenant(GatewayObjects victim, HostileTenant tenant) => victim with
    {
        Gateways = [.. victim.Gateways, .. tenant.Gateways],
        ListenerSets = tenant.ListenerSets,
        HttpRoutes = [.. victim.HttpRoutes, .. tenant.HttpRoutes],
        GrpcRoutes = tenant.GrpcRoutes,
        TlsRoutes = tenant.TlsRoutes,
        TcpRoutes = tenant.TcpRoutes,
        UdpRoutes = tenant.UdpRoutes,
        BackendTlsPolicies = tenant.Policies,
        GetEndpointSlices = key =>
            key.Namespace == HostileTenant.Namespace ? tenant.Slices : victim.GetEndpointSlices(key),
        FindCertificate = key => new TlsCertificate(key.Name, new string('k', 2_000)),
        GetTlsSecretSize = _ => 2_000,
        FindCaBundleText = _ => tenant.CaBundle,
        FindCaCertificates = _ => tenant.CaBundle,
    };

    private static GatewayObjects CreateVictimObjects()
    {
        var route = new HttpRoute
        {
            Metadata = CreateVictimMetadata("www"),
            Spec = new HttpRouteSpec
            {
                ParentRefs = [new ParentReference("shared"), new ParentReference("private")],
                Hostnames = ["victim.example"],
                Rules = [new HttpRouteRule { BackendRefs = [new BackendReference("web", Port: 1)] }],
            },
        };
        var slice = new EndpointSlice
        {
            AddressType = "IPv4",
            Ports = [new EndpointPort("p0", "TCP", 8080)],
            Endpoints = [new Api.Discovery.Endpoint(Addresses: ["192.0.2.1"])],
        };
        var gatewayClass = new GatewayClass
        {
            Metadata = new ObjectMeta { Name = "clarion" },
            Spec = new GatewayClassSpec(ControllerNames.Gateway),
        };
        return GatewayObjects.Empty with
        {
            Budgets = Budgets,
            Classes = [gatewayClass],
            Gateways = [CreateVictimGateway("shared", "All"), CreateVictimGateway("private", "Same")],
            HttpRoutes = [route],
            GetNamespaceLabels = _ => LabelSet.From(null),
            FindService = FindService,
            GetEndpointSlices = _ => [slice],
            FindProxyPort = (_, port) => port,
        };
    }

    private static Service? FindService(ObjectKey key) =>
        key.Name == "web" || key.Name.StartsWith("service-", StringComparison.Ordinal) ? HostileTenant.Service : null;

    private static Api.Gateways.Gateway CreateVictimGateway(string name, string from)
    {
        var namespaces = new RouteNamespaces(from);
        return new Api.Gateways.Gateway
        {
            Metadata = CreateVictimMetadata(name),
            Spec = new GatewaySpec
            {
                GatewayClassName = "clarion",
                AllowedListeners = new AllowedListeners(namespaces),
                Listeners =
                    [new Listener { Name = "http", Protocol = "HTTP", Port = 80, AllowedRoutes = new(namespaces) }],
            },
        };
    }

    /// <summary>The victim's objects are the newest, so age does not protect them.</summary>
    private static ObjectMeta CreateVictimMetadata(string name) =>
        new() { Namespace = "victim", Name = name, CreationTimestamp = DateTimeOffset.UnixEpoch.AddYears(1) };
}
