using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Controller;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Kubernetes;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Controller.Support;

/// <summary>
/// The environment of a controller test: a dedicated namespace with configuration and Services. The harness's
/// controllers use the namespace name as their load balancer class. Controllers treat the IPs of Services in other
/// namespaces as in use, so only one harness runs on a server at a time, and each harness deletes its Services.
/// </summary>
internal sealed class ControllerHarness : IAsyncDisposable
{
    private static readonly ConcurrentDictionary<TestServer, SemaphoreSlim> ServerLocks = [];

    private readonly TestServer server;
    private readonly KubernetesClient client;
    private readonly List<RunningController> controllers = [];
    private readonly HashSet<string> nodes = [];

    private ControllerHarness(TestServer server, string ns)
    {
        this.server = server;
        Namespace = ns;
        client = KubernetesClient.Connect(
            server.CreateConfiguration(), TimeProvider.System, NullLoggerFactory.Instance);
        Services = new ObjectWatcher<Service>(client, Kinds.Service, ns);
        Events = new ObjectWatcher<Event>(client, Kinds.Event, ns, "source=metallb-controller");
        Pools = new ObjectWatcher<IPAddressPool>(client, Kinds.IPAddressPool, ns);
    }

    public string Namespace { get; }

    public ObjectWatcher<Service> Services { get; }

    /// <summary>
    /// The Events that controllers recorded. Other Events are omitted, because the API server also records Events on
    /// Services when it repairs ClusterIPs.
    /// </summary>
    public ObjectWatcher<Event> Events { get; }

    public ObjectWatcher<IPAddressPool> Pools { get; }

    public TestLogs Logs { get; } = new();

    /// <summary>The option <c>--addresses</c> of the controllers that are started from now on.</summary>
    public string[] Addresses { get; set; } = [];

    /// <summary>The option <c>--ingress-ips</c> of the controllers that are started from now on.</summary>
    public string[] IngressAddresses { get; set; } = [];

    public static async Task<ControllerHarness> CreateAsync(ServerFixture api)
    {
        var server = await api.GetServerAsync();
        await ServerLocks.GetOrAdd(server, _ => new SemaphoreSlim(1)).WaitAsync(Cancellation);
        return new ControllerHarness(server, await server.CreateNamespaceAsync(Cancellation));
    }

    public RunningController StartController(
        string podName = "a", TimeSpan? orphanGracePeriod = null, int? port = null) =>
        StartController(
            KubernetesClient.Connect(server.CreateConfiguration(port), TimeProvider.System, Logs), podName,
            orphanGracePeriod);

    /// <summary>
    /// Starts a controller that cannot deserialize Services with port 7777. See <see cref="CorruptPortHandler"/>.
    /// </summary>
    public RunningController StartControllerWithCorruptPorts() =>
        StartController(CorruptPortHandler.CreateClient(server), "a", null);

    public RunningController StartController(
        KubernetesClient controllerClient, string podName, TimeSpan? orphanGracePeriod)
    {
        var options = new ControllerOptions(podName, Namespace)
        {
            LoadBalancerClass = Namespace,
            Addresses = [.. Addresses],
            IngressAddresses = Primitives.IpAddress.ParseDistinct(IngressAddresses),
            OrphanGrace = orphanGracePeriod ?? TimeSpan.FromSeconds(10),
            // No speaker runs, so a slow test would otherwise see additional status writes and notAnnounced Events.
            HealthGracePeriod = TimeSpan.FromHours(1),
        };
        var controller = new RunningController(controllerClient, options, Logs);
        controllers.Add(controller);
        return controller;
    }

    public int ServerPort => server.Port;

    public Task CreatePoolAsync(string name, params string[] addresses) => SendAsync(
        HttpMethod.Post, GetPoolPath(), new JsonObject
        {
            ["apiVersion"] = "metallb.io/v1beta1",
            ["kind"] = "IPAddressPool",
            ["metadata"] = new JsonObject { ["name"] = name },
            ["spec"] = new JsonObject { ["addresses"] = ToJsonArray(addresses) },
        });

    /// <summary>Creates an object of a kind that has no dedicated helper method.</summary>
    public Task CreateObjectAsync(string group, string plural, JsonObject body) =>
        SendAsync(HttpMethod.Post, $"{group}/namespaces/{Namespace}/{plural}", body);

    public Task SetPoolAddressesAsync(string name, params string[] addresses) => PatchAsync(
        Kinds.IPAddressPool,
        name,
        null,
        new JsonObject { ["spec"] = new JsonObject { ["addresses"] = ToJsonArray(addresses) } });

    public Task PatchPoolAsync(string name, string patch) =>
        PatchAsync(Kinds.IPAddressPool, name, null, JsonNode.Parse(patch)!);

    public Task DeletePoolAsync(string name) => SendAsync(HttpMethod.Delete, GetPoolPath(name), null);

    public Task CreateServiceAsync(
        string name, JsonObject? spec = null, params (string Name, string Value)[] annotations)
    {
        var fullSpec = new JsonObject
        {
            ["type"] = "LoadBalancer",
            ["loadBalancerClass"] = Namespace,
            ["allocateLoadBalancerNodePorts"] = false,
            ["ports"] = new JsonArray(new JsonObject { ["port"] = 80 }),
        };
        foreach (var (key, value) in spec ?? [])
            fullSpec[key] = value?.DeepClone();
        return SendAsync(HttpMethod.Post, $"/api/v1/namespaces/{Namespace}/services", new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                ["name"] = name,
                ["annotations"] = new JsonObject(annotations.Select(
                    pair => KeyValuePair.Create(pair.Name, (JsonNode?)pair.Value))),
            },
            ["spec"] = fullSpec,
        });
    }

    /// <summary>
    /// Creates a node with these addresses and returns its name. The node is deleted with the harness.
    /// </summary>
    public async Task<string> AddNodeAsync(params string[] addresses)
    {
        var name = $"{Namespace}-{nodes.Count}";
        await SendAsync(HttpMethod.Post, "/api/v1/nodes", new JsonObject
        {
            ["metadata"] = new JsonObject { ["name"] = name },
        });
        nodes.Add(name);
        var nodeAddresses = addresses.Select(
            address => (JsonNode?)new JsonObject { ["type"] = "InternalIP", ["address"] = address });
        var patch = Patch.Merge(new JsonObject
        {
            ["status"] = new JsonObject { ["addresses"] = new JsonArray([.. nodeAddresses]) },
        });
        Assert.Null((await client.PatchAsync(
            Kinds.Node, new ObjectKey("", name), patch with { Subresource = "status" }, Cancellation)).Error);
        return name;
    }

    public async Task RemoveNodeAsync(string name)
    {
        await SendAsync(HttpMethod.Delete, $"/api/v1/nodes/{name}", null);
        nodes.Remove(name);
    }

    public Task DeleteServiceAsync(string name) => SendAsync(HttpMethod.Delete, GetServicePath(name), null);

    public Task PatchServiceAsync(string name, string json) =>
        PatchAsync(Kinds.Service, name, null, JsonNode.Parse(json)!);

    public Task PatchServiceStatusAsync(string name, string json) =>
        PatchAsync(Kinds.Service, name, "status", JsonNode.Parse(json)!);

    /// <summary>Patches the status as another controller. Only kube-apiserver records the field manager.</summary>
    public async Task PatchServiceStatusAsync(string name, string json, string fieldManager)
    {
        var configuration = server.CreateConfiguration() with { UserAgent = fieldManager };
        await using var other = KubernetesClient.Connect(
            configuration, TimeProvider.System, NullLoggerFactory.Instance);
        var patch = Patch.Strategic(JsonNode.Parse(json)!.AsObject()) with { Subresource = "status" };
        Assert.Null((await other.PatchAsync(Kinds.Service, new ObjectKey(Namespace, name), patch, Cancellation)).Error);
    }

    /// <summary>Returns the raw JSON of a Service.</summary>
    public Task<string> ReadServiceAsync(string name) => SendAsync(HttpMethod.Get, GetServicePath(name), null);

    /// <summary>Creates or replaces the legacy ConfigMap.</summary>
    public async Task SetLegacyConfigAsync(string yaml)
    {
        var body = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "ConfigMap",
            ["metadata"] = new JsonObject { ["name"] = "config" },
            ["data"] = new JsonObject { ["config"] = yaml },
        };
        var path = $"/api/v1/namespaces/{Namespace}/configmaps";
        try
        {
            await SendAsync(HttpMethod.Post, path, body);
        }
        catch (HttpRequestException)
        {
            await SendAsync(HttpMethod.Put, $"{path}/config", body);
        }
    }

    /// <summary>
    /// Waits until a Service has exactly these IPs and an allocation condition, and returns the Service.
    /// </summary>
    public Task<Service> WaitForIpsAsync(string name, params string[] addresses) => Services.WaitForAsync(
        name, service => GetAddresses(service).SequenceEqual(addresses) && FindCondition(service) is not null);

    /// <summary>Waits until the allocation condition of a Service has this reason, and returns its message.</summary>
    public async Task<string> WaitForReasonAsync(string name, string reason)
    {
        var service = await Services.WaitForAsync(name, service => FindCondition(service)?.Reason == reason);
        return FindCondition(service)!.Message!;
    }

    /// <summary>Waits for an Event about an object and returns its message.</summary>
    public async Task<string> WaitForEventAsync(string objectName, string reason, string messagePart = "")
    {
        var matchingEvent = await Events.WaitForAnyAsync(
            item => item.InvolvedObject.Name == objectName && item.Reason == reason
                && item.Message.Contains(messagePart, StringComparison.Ordinal),
            $"an Event {reason} about {objectName} with '{messagePart}'");
        return matchingEvent.Message;
    }

    public static IEnumerable<string?> GetAddresses(Service service) =>
        (service.Status.LoadBalancer.Ingress ?? []).Select(ingress => ingress.Ip);

    public static Condition? FindCondition(Service service) =>
        service.Status.Conditions?.FirstOrDefault(condition => condition.Type == "clarion-lb.dev/AddressAllocated");

    public async ValueTask DisposeAsync()
    {
        foreach (var controller in controllers)
            await controller.DisposeAsync();
        foreach (var node in nodes)
            await client.DeleteAsync(Kinds.Node, new ObjectKey("", node), null, CancellationToken.None);
        await Services.DisposeAsync();
        await Events.DisposeAsync();
        await Pools.DisposeAsync();
        await client.DisposeAsync();
        await server.SendAsync(
            HttpMethod.Delete, $"/api/v1/namespaces/{Namespace}/services", null, CancellationToken.None);
        ServerLocks[server].Release();
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private static JsonArray ToJsonArray(string[] texts) => new([.. texts.Select(text => (JsonNode?)text)]);

    private string GetPoolPath(string? name = null) =>
        $"/apis/metallb.io/v1beta1/namespaces/{Namespace}/ipaddresspools{(name is null ? "" : $"/{name}")}";

    private string GetServicePath(string name) => $"/api/v1/namespaces/{Namespace}/services/{name}";

    public Task<string> SendAsync(HttpMethod method, string path, JsonNode? body) =>
        server.SendAsync(method, path, body?.ToJsonString(), Cancellation);

    private async Task PatchAsync<T>(ObjectKind<T> kind, string name, string? subresource, JsonNode body)
        where T : class, IObject
    {
        var patch = Patch.Merge(body) with { Subresource = subresource };
        Assert.Null((await client.PatchAsync(kind, new ObjectKey(Namespace, name), patch, Cancellation)).Error);
    }
}
