using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Coordination;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Reports;
using Clarion.Api.Vocabulary;
using Clarion.Controller;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Yaml;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Controller.DeadEndpoints;

/// <summary>
/// Three nodes with speakers that reach each other, as objects in a real API server. The test plays the speakers, the
/// kubelets and the EndpointSlice controller. The controllers have only the permissions that the Helm chart grants.
/// </summary>
internal sealed class DeadEndpointCluster : IAsyncDisposable
{
    private static readonly int[] NodeNumbers = [1, 2, 3];
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private readonly KubernetesClient client;
    private readonly List<RunningController> controllers = [];
    private readonly Dictionary<(int Reporter, int Peer), MembershipPeer> failedPeers = [];
    private string token = "";

    private DeadEndpointCluster(TestServer server, string ns)
    {
        Server = server;
        Namespace = ns;
        client = KubernetesClient.Connect(
            server.CreateConfiguration(), TimeProvider.System, NullLoggerFactory.Instance);
    }

    public TestServer Server { get; }

    public string Namespace { get; }

    public TestLogs Logs { get; } = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public static async Task<DeadEndpointCluster> CreateAsync(ServerFixture api)
    {
        var server = await api.GetServerAsync();
        var cluster = new DeadEndpointCluster(server, await server.CreateNamespaceAsync(Cancellation));
        await cluster.InstallRbacAsync();
        foreach (var node in NodeNumbers)
        {
            await cluster.PostAsync("/api/v1/nodes", $$"""
                {"metadata": {"name": "{{cluster.GetNodeName(node)}}"},
                 "status": {"conditions": [{"type": "Ready", "status": "True"}]} }
                """);
            await cluster.CreatePodAsync($"speaker-{node}", node, component: "speaker");
            await cluster.WriteReportAsync(node);
        }

        return cluster;
    }

    /// <summary>Starts a controller and waits until it watches for failures.</summary>
    /// <param name="controllerClient">The client, or null for one with the chart's permissions.</param>
    public async Task StartControllerAsync(KubernetesClient? controllerClient = null)
    {
        var options = new ControllerOptions($"controller-{controllers.Count}", Namespace)
        {
            LoadBalancerClass = Namespace,
            ShouldRemoveDeadEndpoints = true,
        };
        controllerClient ??= KubernetesClient.Connect(
            Server.CreateConfiguration(token: token), TimeProvider.System, Logs);
        controllers.Add(new RunningController(controllerClient, options, Logs));
        await WaitForLogAsync("Dead endpoint removal is active", controllers.Count);
    }

    public string GetNodeName(int node) => $"{Namespace}-n{node}";

    /// <summary>Creates a ready pod.</summary>
    public async Task<Pod> CreatePodAsync(string name, int node, string component = "web")
    {
        await PostAsync($"/api/v1/namespaces/{Namespace}/pods", $$"""
            {"metadata": {"name": "{{name}}", "labels": {"app": "metallb", "component": "{{component}}"} },
             "spec": {"nodeName": "{{GetNodeName(node)}}", "containers": [{"name": "main", "image": "web"}]} }
            """);
        return await SetReadyAsync(name, isReady: true);
    }

    public async Task<Pod> SetReadyAsync(string pod, bool isReady)
    {
        var patch = Patch.Strategic(JsonNode.Parse($$"""
            {"status": {"conditions": [
              {"type": "Ready", "status": "{{isReady}}"}, {"type": "ContainersReady", "status": "{{isReady}}"}]} }
            """)!);
        var key = new ObjectKey(Namespace, pod);
        return (await client.PatchAsync(Kinds.Pod, key, patch with { Subresource = "status" }, Cancellation))
            .ValueOrThrow;
    }

    /// <summary>Creates a Service of the given type whose EndpointSlice lists the pods as ready.</summary>
    public async Task CreateServiceAsync(string name, string type, params Pod[] pods)
    {
        var classField = type == "LoadBalancer" ? $"\"loadBalancerClass\": \"{Namespace}\"," : "";
        await PostAsync($"/api/v1/namespaces/{Namespace}/services", $$"""
            {"metadata": {"name": "{{name}}"}, "spec": {"type": "{{type}}", {{classField}} "ports": [{"port": 80}]} }
            """);
        var endpoints = pods.Select((pod, index) => $$"""
            {"addresses": ["10.244.0.{{index + 1}}"], "nodeName": "{{pod.Spec.NodeName}}",
             "targetRef": {"kind": "Pod", "namespace": "{{pod.Metadata.Namespace}}", "name": "{{pod.Metadata.Name}}",
               "uid": "{{pod.Metadata.Uid}}"} }
            """);
        await PostAsync($"/apis/discovery.k8s.io/v1/namespaces/{Namespace}/endpointslices", $$"""
            {"metadata": {"name": "{{name}}", "labels": {"kubernetes.io/service-name": "{{name}}"} },
             "addressType": "IPv4", "endpoints": [{{string.Join(',', endpoints)}}]}
            """);
    }

    /// <summary>Creates a Service with the pod NAME-N on each of the given nodes.</summary>
    public async Task CreateServiceWithPodsAsync(string name, string type, params int[] nodes) =>
        await CreateServiceAsync(
            name, type, await Task.WhenAll(nodes.Select(node => CreatePodAsync($"{name}-{node}", node))));

    /// <summary>Makes the other speakers report that a node is gone.</summary>
    /// <param name="isKernelDead">False simulates a node that blocks ICMP and whose speaker has stopped.</param>
    public async Task ReportGoneAsync(int node, bool isKernelDead = true)
    {
        foreach (var reporter in NodeNumbers.Where(reporter => reporter != node))
        {
            failedPeers[(reporter, node)] =
                new MembershipPeer { Node = GetNodeName(node), Status = "Gone", IsKernelDead = isKernelDead };
            await WriteReportAsync(reporter);
        }
    }

    public async Task RenewLeaseAsync(int node, int durationSeconds = 40)
    {
        var now = TimeProvider.System.GetUtcNow();
        var lease = new Lease
        {
            Metadata = new ObjectMeta { Namespace = LeaseNames.NodeNamespace, Name = GetNodeName(node) },
            Spec = new LeaseSpec { LeaseDurationSeconds = durationSeconds, RenewTime = now },
        };
        await WriteAsync(Kinds.Lease, lease);
    }

    public async Task<Pod> GetPodAsync(string name) =>
        (await client.GetAsync(Kinds.Pod, new ObjectKey(Namespace, name), Cancellation)).ValueOrThrow;

    /// <summary>Returns the names of the pods that a controller has marked, sorted and separated by spaces.</summary>
    public async Task<string> GetMarkedPodsAsync()
    {
        var pods = (await client.ListAsync(Kinds.Pod, new ListQuery(Namespace), Cancellation)).ValueOrThrow.Items;
        var marked = pods.Where(pod => pod.Status.Conditions!.Any(
            condition => condition is { Type: "Ready", Status: "False", Reason: "NodeReportedDead" }));
        return string.Join(' ', marked.Select(pod => pod.Metadata.Name).Order(StringComparer.Ordinal));
    }

    public Task WaitForMarkedPodsAsync(string expected) => Eventually.WaitUntilAsync(
        $"the marked pods are {expected}", WaitTimeout, _ => GetMarkedPodsAsync(), actual => actual == expected,
        Cancellation);

    /// <summary>Waits for an Event about a pod or a node of this cluster.</summary>
    public Task WaitForEventAsync(string objectName, string reason)
    {
        // Events about nodes are in the default namespace. Other tests have pods with the same names.
        var isNode = NodeNumbers.Any(node => GetNodeName(node) == objectName);
        var query = new ListQuery(isNode ? "default" : Namespace);
        return Eventually.WaitUntilAsync(
            $"{objectName} has the Event {reason}", WaitTimeout,
            async cancellation => (await client.ListAsync(Kinds.Event, query, cancellation)).ValueOrThrow
                .Items.Any(item => item.InvolvedObject.Name == objectName && item.Reason == reason),
            Cancellation);
    }

    public int CountLogs(string text) => Logs.Lines.Count(line => line.Contains(text, StringComparison.Ordinal));

    public Task WaitForLogAsync(string text, int count = 1) => Eventually.WaitUntilAsync(
        $"{count} log lines contain '{text}'", WaitTimeout, _ => Task.FromResult(string.Join('\n', Logs.Lines)),
        _ => CountLogs(text) >= count, Cancellation);

    public Task<string> PostAsync(string path, string json) =>
        Server.SendAsync(HttpMethod.Post, path, json, Cancellation);

    public async ValueTask DisposeAsync()
    {
        foreach (var controller in controllers)
            await controller.DisposeAsync();
        foreach (var node in NodeNumbers)
            await client.DeleteAsync(Kinds.Node, new ObjectKey("", GetNodeName(node)), null, CancellationToken.None);
        await client.DisposeAsync();
        await Server.SendAsync(
            HttpMethod.Delete, $"/api/v1/namespaces/{Namespace}/services", null, CancellationToken.None);
    }

    private Task WriteReportAsync(int reporter)
    {
        var peers = NodeNumbers.Where(peer => peer != reporter).Select(peer =>
            failedPeers.GetValueOrDefault((reporter, peer))
            ?? new MembershipPeer { Node = GetNodeName(peer), Status = "Present", Icmp = "Reachable" });
        return WriteAsync(Kinds.SpeakerReport, new SpeakerReport
        {
            Metadata = new ObjectMeta { Namespace = Namespace, Name = GetNodeName(reporter) },
            Membership = new MembershipSection { Phase = "Connected", Peers = [.. peers] },
        });
    }

    private Task WriteAsync<T>(ObjectKind<T> kind, T target)
        where T : class, IObject => client.CreateOrPatchAsync(
        kind, target.Metadata.Key, System.Text.Json.JsonSerializer.Serialize(target, kind.Json), Cancellation);

    /// <summary>Creates the controller's ServiceAccount with the chart's RBAC objects, and a token.</summary>
    private async Task InstallRbacAsync()
    {
        var manifest = await new Command(
            TestTools.GetPath("helm"),
            [
                "template", Path.Combine(SourceTree.Root, "deploy", "chart"), "-n", Namespace,
                "--set=controller.removeDeadEndpoints=true,controller.webhookMode=disabled",
                "-s", "templates/controller.yaml", "-s", "templates/dead-endpoints.yaml",
            ]).RunOrThrowAsync(Cancellation);
        // Tests share the API server, so the names of cluster-wide objects must be unique.
        foreach (var text in manifest.Replace("metallb-system:", $"{Namespace}:", StringComparison.Ordinal)
            .Split("\n---"))
        {
            Assert.True(YamlText.TryParse(text, out var document, out var error), error?.ToString());
            if (document is not JsonObject || (string?)document["apiVersion"] != "rbac.authorization.k8s.io/v1")
                continue;
            var scope = (string?)document["metadata"]!["namespace"] is { } ns ? $"namespaces/{ns}/" : "";
            var plural = string.Concat($"{document["kind"]}s".Select(char.ToLowerInvariant));
            await PostAsync($"/apis/rbac.authorization.k8s.io/v1/{scope}{plural}", document.ToJsonString());
        }

        var accounts = $"/api/v1/namespaces/{Namespace}/serviceaccounts";
        await PostAsync(accounts, """{"metadata": {"name": "controller"}}""");
        token = (string)JsonNode.Parse(await PostAsync($"{accounts}/controller/token", "{}"))!["status"]!["token"]!;
    }
}
