using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Kubernetes.Client;
using Clarion.Speaker;
using Clarion.Testing.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Speaker.Support;

/// <summary>
/// Simulates an isolated cluster on an API server that several tests share. Each cluster has its own namespace, its own
/// nodes (named after the namespace) and its own loadBalancerClass, so that speakers ignore the Services of other
/// tests. The class writes the objects that kubelets and controllers would write.
/// </summary>
internal sealed class Cluster : IAsyncDisposable
{
    private readonly TestServer server;
    private readonly CancellationToken cancellation;
    private readonly List<RunningSpeaker> speakers = [];
    private readonly List<string> nodes = [];

    private Cluster(TestServer server, string ns, CancellationToken cancellation)
    {
        this.server = server;
        Namespace = ns;
        this.cancellation = cancellation;
        Client = KubernetesClient.Connect(
            server.CreateConfiguration(), TimeProvider.System, NullLoggerFactory.Instance);
    }

    public string Namespace { get; }

    public KubernetesClient Client { get; }

    /// <summary>
    /// The folder for the speakers' cluster snapshots, or <c>null</c> to disable snapshots. The folder is deleted on
    /// disposal.
    /// </summary>
    public string? SnapshotFolder { get; set; }

    /// <summary>The <see cref="SpeakerOptions.OrphanGrace"/> of the speakers that are started from now on.</summary>
    public TimeSpan OrphanGrace { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>Creates a cluster with the given nodes. Each node is Ready and has a Ready speaker pod.</summary>
    public static async Task<Cluster> StartAsync(
        TestServer server, CancellationToken cancellation, params string[] nodes)
    {
        var cluster = new Cluster(server, await server.CreateNamespaceAsync(cancellation), cancellation);
        foreach (var node in nodes)
        {
            await cluster.AddNodeAsync(node);
            await cluster.AddPodAsync(node);
        }

        return cluster;
    }

    public string GetNodeName(string node) => $"{Namespace}-{node}";

    /// <summary>Starts the speaker on a node.</summary>
    public RunningSpeaker StartSpeaker(string node, params ImmutableArray<string> interfaces) =>
        StartSpeaker(node, Client, interfaces);

    /// <summary>Starts the speaker on a node, using a separate API client.</summary>
    public RunningSpeaker StartSpeaker(string node, KubernetesClient client, params ImmutableArray<string> interfaces)
    {
        var options = new SpeakerOptions(new Primitives.NodeName(GetNodeName(node)), $"speaker-{node}", Namespace)
        {
            LoadBalancerClass = $"test/{Namespace}",
            OrphanGrace = OrphanGrace,
            SnapshotFile = SnapshotFolder is null ? null : Path.Combine(SnapshotFolder, node),
        };
        var speaker = new RunningSpeaker(client, options, interfaces.IsEmpty ? ["eth0"] : interfaces);
        speakers.Add(speaker);
        return speaker;
    }

    public async Task AddNodeAsync(string node)
    {
        await SendAsync(HttpMethod.Post, "/api/v1/nodes", $$$$"""{"metadata":{"name":"{{{{GetNodeName(node)}}}}"}}""");
        nodes.Add(GetNodeName(node));
        await SetNodeReadyAsync(node, true);
    }

    public Task SetNodeReadyAsync(string node, bool isReady)
    {
        var status = isReady ? "True" : "Unknown";
        return PatchAsync(Kinds.Node, new ObjectKey("", GetNodeName(node)),
            $$$$"""{"status":{"conditions":[{"type":"Ready","status":"{{{{status}}}}"}]}}""", "status");
    }

    public Task SetNodeAddressAsync(string node, string address) =>
        PatchAsync(Kinds.Node, new ObjectKey("", GetNodeName(node)),
        $$$$"""{"status":{"addresses":[{"type":"InternalIP","address":"{{{{address}}}}"}]}}""", "status");

    public Task LabelNodeAsync(string node, string key, string value) => PatchAsync(
        Kinds.Node, new ObjectKey("", GetNodeName(node)),
        $$$$"""{"metadata":{"labels":{"{{{{key}}}}":"{{{{value}}}}"}}}""");

    public async Task AddPodAsync(string node, string suffix = "")
    {
        await SendAsync(HttpMethod.Post, $"/api/v1/namespaces/{Namespace}/pods", $$$$"""
            {"metadata":{"name":"speaker-{{{{node + suffix}}}}","labels":{"app":"metallb","component":"speaker"}},
             "spec":{"nodeName":"{{{{GetNodeName(node)}}}}",
                     "containers":[{"name":"speaker","image":"clarion:test",
                                    "args":["speaker","--lb-class=test/{{{{Namespace}}}}"]}]}}
            """);
        await SetPodReadyAsync(node + suffix, true);
    }

    /// <summary>
    /// Deletes a speaker pod. The pod stays in the Terminating state until its containers have exited.
    /// </summary>
    public Task DeletePodAsync(string node) =>
        SendAsync(HttpMethod.Delete, $"/api/v1/namespaces/{Namespace}/pods/speaker-{node}", null);

    /// <summary>Writes the status of a speaker pod, as a kubelet would.</summary>
    public Task SetPodReadyAsync(string node, bool isReady, int restartCount = 0)
    {
        var transitionTime = TimeProvider.System.GetUtcNow().ToString("yyyy-MM-ddTHH:mm:ssZ", null);
        var status = isReady ? "True" : "False";
        var ready = isReady ? "true" : "false";
        var address = $"192.168.7.{node[0] - 'a' + 1}";
        return PatchAsync(Kinds.Pod, new ObjectKey(Namespace, $"speaker-{node}"), $$$$"""
            {"status":{"phase":"Running","startTime":"2026-01-01T00:00:00Z",
             "podIP":"{{{{address}}}}","podIPs":[{"ip":"{{{{address}}}}"}],
             "conditions":[{"type":"Ready","status":"{{{{status}}}}","lastTransitionTime":"{{{{transitionTime}}}}"}],
             "containerStatuses":[{"name":"speaker","image":"clarion","imageID":"","ready":{{{{ready}}}},
                                   "restartCount":{{{{restartCount}}}}}]}}
            """, "status");
    }

    public Task CreatePoolAsync(string name, params string[] addresses) => CreateAsync(Kinds.IPAddressPool, name,
        $$$$"""{"addresses":[{{{{string.Join(',', addresses.Select(range => $"\"{range}\""))}}}}]}""");

    public Task CreateL2AdvertisementAsync(string name, string? spec = null) =>
        CreateAsync(Kinds.L2Advertisement, name, spec);

    public Task DeleteAsync(string plural, string name) => SendAsync(
        HttpMethod.Delete, $"/apis/metallb.io/v1beta1/namespaces/{Namespace}/{plural}/{name}", null);

    /// <summary>Creates the Secret with the gossip key.</summary>
    public Task CreateGossipKeyAsync(string key) => SendAsync(
        HttpMethod.Post, $"/api/v1/namespaces/{Namespace}/secrets",
        $$$"""{"metadata": {"name": "memberlist"}, "stringData": {"secretkey": "{{{key}}}"}}""");

    public Task CreateConfigMapAsync(string name, string key, string text) => SendAsync(
        HttpMethod.Post, $"/api/v1/namespaces/{Namespace}/configmaps",
        new JsonObject
        {
            ["metadata"] = new JsonObject { ["name"] = name },
            ["data"] = new JsonObject { [key] = text },
        }.ToJsonString());

    /// <summary>
    /// Creates a Service with this cluster's loadBalancerClass, an assigned IP, and an endpoint on a node that has no
    /// speaker.
    /// </summary>
    public async Task CreateServiceAsync(string name, string address, string policy = "Cluster", string? pool = null)
    {
        var annotations = pool is null ? "{}" : $$$$"""{"metallb.io/ip-allocated-from-pool":"{{{{pool}}}}"}""";
        await SendAsync(HttpMethod.Post, $"/api/v1/namespaces/{Namespace}/services", $$$$"""
            {"metadata":{"name":"{{{{name}}}}","annotations":{{{{annotations}}}}},
             "spec":{"type":"LoadBalancer","loadBalancerClass":"test/{{{{Namespace}}}}","ports":[{"port":80}],
                     "allocateLoadBalancerNodePorts":false,"externalTrafficPolicy":"{{{{policy}}}}"}}
            """);
        await PatchAsync(Kinds.Service, new ObjectKey(Namespace, name),
            $$$$"""{"status":{"loadBalancer":{"ingress":[{"ip":"{{{{address}}}}"}]}}}""", "status");
        await SetEndpointsAsync(name, "elsewhere");
    }

    /// <summary>Sets the endpoints of a Service to one ready endpoint on each of the given nodes.</summary>
    public async Task SetEndpointsAsync(string service, params string[] endpointNodes)
    {
        var endpoints = string.Join(',', endpointNodes.Select((node, number) =>
            $$$$"""
            {"addresses":["10.9.9.{{{{number + 1}}}}"],"nodeName":"{{{{GetNodeName(node)}}}}",
             "conditions":{"ready":true}}
            """));
        var path = $"/apis/discovery.k8s.io/v1/namespaces/{Namespace}/endpointslices";
        var existing =
            await Client.GetAsync(Kinds.EndpointSlice, new ObjectKey(Namespace, $"{service}-1"), cancellation);
        var method = existing.IsSuccess ? HttpMethod.Put : HttpMethod.Post;
        var target = existing.IsSuccess ? $"{path}/{service}-1" : path;
        await SendAsync(method, target, $$$$"""
            {"apiVersion":"discovery.k8s.io/v1","kind":"EndpointSlice","addressType":"IPv4",
             "metadata":{"name":"{{{{service}}}}-1","labels":{"kubernetes.io/service-name":"{{{{service}}}}"}},
             "endpoints":[{{{{endpoints}}}}]}
            """);
    }

    public Task DeleteServiceAsync(string name) => SendAsync(
        HttpMethod.Delete, $"/api/v1/namespaces/{Namespace}/services/{name}", null);

    public async Task<IReadOnlyList<ServiceL2Status>> ListStatusesAsync(CancellationToken cancellationToken) =>
        (await Client.ListAsync(Kinds.ServiceL2Status, new ListQuery(Namespace), cancellationToken)).ValueOrThrow.Items;

    /// <summary>Waits until a speaker has written a ServiceL2Status for a Service.</summary>
    public Task WaitForStatusAsync(string service) => Testing.Waiting.Eventually.WaitUntilAsync(
        $"a speaker has written a ServiceL2Status for {service}", TimeSpan.FromSeconds(60),
        async token => (await ListStatusesAsync(token)).Any(status => status.Status?.ServiceName == service),
        cancellation);

    /// <summary>
    /// Lists the Events that speakers recorded. Other Events are omitted, because the API server also records Events on
    /// Services when it repairs ClusterIPs.
    /// </summary>
    public async Task<IReadOnlyList<Event>> ListEventsAsync(CancellationToken cancellationToken) =>
        [.. (await Client.ListAsync(Kinds.Event, new ListQuery(Namespace), cancellationToken)).ValueOrThrow.Items
            .Where(item => item.Source?.Component == "metallb-speaker")];

    public async ValueTask DisposeAsync()
    {
        foreach (var speaker in speakers)
            await speaker.DisposeAsync();
        foreach (var node in nodes)
            await Client.DeleteAsync(Kinds.Node, new ObjectKey("", node), null, CancellationToken.None);
        await Client.DisposeAsync();
        if (SnapshotFolder is not null)
            Directory.Delete(SnapshotFolder, recursive: true);
    }

    public Task<string> SendAsync(HttpMethod method, string path, string? json) =>
        server.SendAsync(method, path, json, cancellation);

    private Task<string> CreateAsync<T>(ObjectKind<T> kind, string name, string? spec)
        where T : IObject => SendAsync(
        HttpMethod.Post, $"/apis/metallb.io/v1beta1/namespaces/{Namespace}/{kind.Plural}", $$$$"""
            {"apiVersion":"metallb.io/v1beta1","kind":"{{{{kind.Kind}}}}",
             "metadata":{"name":"{{{{name}}}}"}{{{{(spec is null ? "" : ",\"spec\":" + spec)}}}}}
            """);

    private async Task PatchAsync<T>(ObjectKind<T> kind, ObjectKey key, string json, string? subresource = null)
        where T : class, IObject
    {
        var patch = Patch.Merge(JsonNode.Parse(json)!) with { Subresource = subresource };
        _ = (await Client.PatchAsync(kind, key, patch, cancellation)).ValueOrThrow;
    }
}
