using System.Net;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.GatewayController;
using Clarion.Kubernetes.Client;
using Clarion.Output;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Clarion.Tests.Integration.Proxy.Support;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Processes;

/// <summary>
/// Runs an API server, a gateway controller and a proxy process. The namespace <c>hostile</c> and one client do their
/// worst, while the sites in the namespace <c>quiet</c> on the same Gateway and IngressClass must not notice.
/// </summary>
[NeedsApiServer]
public sealed class NoisyNeighborTests : IAsyncLifetime
{
    private const string Group = "gateway.networking.k8s.io";

    /// <summary>The proxy port of the first Gateway port.</summary>
    private const int ProxyPort = 20_000;

    /// <summary>The proxy port for HTTP of the IngressClass, which is created after the Gateway is served.</summary>
    private const int IngressPort = ProxyPort + 1;

    private const string ServiceName = HostileIngresses.ServiceName;
    private const string Attacker = "127.0.0.3";
    private const string Visitor = "127.0.0.2";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private static readonly (string Kind, string Plural)[] Resources =
        [("GatewayClass", "gatewayclasses"), ("Gateway", "gateways"), ("HTTPRoute", "httproutes")];

    private readonly DirectoryInfo credentials = Directory.CreateTempSubdirectory("clarion-trust-");
    private LocalApiServer? server;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        server = await LocalApiServer.StartAsync();
        await CustomResources.InstallAsync(
            server, [Kinds.TrafficPolicy.Resource], Cancellation);
        foreach (var (kind, plural) in Resources)
        {
            await PostAsync(
                "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
                MinimalCrds.Create(Group, "v1", kind, plural, isNamespaced: kind != "GatewayClass"));
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (server is not null)
            await server.DisposeAsync();
        credentials.Delete(recursive: true);
    }

    [Fact]
    public async Task Site_serves_without_errors_and_receives_changes_while_a_neighbor_and_a_client_attack()
    {
        await using var backend = await TestBackend.StartAsync();
        using var stalled = new StalledBackend();
        await CreateSitesAsync(backend.Endpoint, stalled.Endpoint);
        var controllerPort = FreePorts.Take(1)[0];
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var controller = RunControllerAsync(controllerPort, stopSource.Token);
        try
        {
            await WaitUntilAsync("the proxy's credentials exist", TrySaveCredentialsAsync);
            await using var proxy = new ProxyProcess(controllerPort, credentials.FullName);
            await WaitForSiteAsync("quiet");
            await PostAsync(
                "/apis/networking.k8s.io/v1/ingressclasses",
                """{"metadata": {"name": "one"}, "spec": {"controller": "clarion-lb.dev/ingress"} }""");
            await AddQuietSitesAsync("visited");
            proxy.RecordIdleMemory();
            var attack = AttackAsync(proxy);
            try
            {
                await VisitUntilAsync(attack);
            }
            finally
            {
                await attack;
            }

            proxy.AssertWithinMemoryLimit();
        }
        finally
        {
            await stopSource.CancelAsync();

            // A translation cannot be canceled, and one that is stuck must fail the test instead of hanging it.
            await controller.WaitAsync(WaitTimeout, TimeProvider.System, Cancellation);
        }
    }

    /// <summary>Requests the quiet sites, each time on a new connection, and fails on the first error.</summary>
    private static async Task VisitUntilAsync(Task end)
    {
        while (!end.IsCompleted)
        {
            Assert.Equal(HttpStatusCode.OK, await GetStatusAsync(Visitor, "http://visited/"));
            Assert.Equal(HttpStatusCode.OK, await GetStatusAsync(Visitor, "http://visited/", IngressPort));
            await Task.WhenAny(end, Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, Cancellation));
        }
    }

    private static async Task<HttpStatusCode> GetStatusAsync(string source, string url, int port = ProxyPort)
    {
        using var client = LoopbackClient.CreateHttpClient(source, port);
        using var response = await client.GetAsync(url, Cancellation);
        return response.StatusCode;
    }

    private static Task WaitForSiteAsync(string host, int port = ProxyPort) => WaitUntilAsync(
        $"the proxy serves {host} on port {port}",
        async () => await GetStatusAsync(Visitor, $"http://{host}/", port) == HttpStatusCode.OK);

    private static async Task WaitUntilAsync(string description, Func<Task<bool>> condition)
    {
        TestContext.Current.TestOutputHelper?.WriteLine($"Waiting until {description}.");
        await Eventually.WaitUntilAsync(description, WaitTimeout, _ => condition(), Cancellation);
    }

    private static string Join(int count, Func<int, string> createItem) =>
        string.Join(',', Enumerable.Range(0, count).Select(createItem));

    /// <summary>Runs the attacks. After each one, new sites of the quiet namespace must reach the proxy.</summary>
    private async Task AttackAsync(ProxyProcess proxy)
    {
        var hosts = await CreateHostileIngressesAsync();
        await AddQuietSitesAsync("after-ingresses");
        await RequestHostileIngressesAsync(hosts);
        foreach (var ingress in HostileIngresses.CreateExpensiveCombination())
            await CreateIngressAsync("hostile", ingress);
        await AddQuietSitesAsync("after-combination");
        await CreateHostileRoutesAsync();
        await AddQuietSitesAsync("after-routes");

        using var traffic = new HostileTraffic();
        var expensiveRequests = Enumerable.Range(0, 8)
            .Select(_ => GetStatusAsync(Attacker, $"http://regex-0/{new string('a', 8_000)}!")).ToList();
        foreach (var attack in new[] { Attack.CompressedHeaders, Attack.RejectedStreams, Attack.CompressedTrailers })
            await traffic.SendAsync(attack, Attacker, ProxyPort, "hostile", connections: 15);
        await proxy.WaitForSheddingAsync("out_of_memory");
        await AddQuietSitesAsync("after-traffic");
        // The proxy may evict these requests together with the attacker's other connections.
        await Task.WhenAll(expensiveRequests.Cast<Task>()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Adds a route and an Ingress for a host, and waits until the proxy serves both.</summary>
    private async Task AddQuietSitesAsync(string host)
    {
        await CreateRouteAsync("quiet", host);
        await CreateIngressAsync("quiet", HostileIngresses.Create(host, [host], ["/"]));
        await WaitForSiteAsync(host);
        await WaitForSiteAsync(host, IngressPort);
    }

    /// <summary>Uses every annotation and policy field, in a namespace whose backend responds.</summary>
    /// <returns>The hosts of the Ingresses.</returns>
    private async Task<List<string>> CreateHostileIngressesAsync()
    {
        var ingresses = HostileIngresses.CreateForEveryAnnotation().ToList();
        foreach (var (ingress, policy) in HostileIngresses.CreateForEveryPolicyField())
        {
            ingresses.Add(ingress);
            await PostAsync(
                $"/apis/{Kinds.TrafficPolicy.ApiVersion}/namespaces/accomplice/trafficpolicies", policy.ToJsonString());
        }

        foreach (var ingress in ingresses)
            await CreateIngressAsync("accomplice", ingress);
        return ingresses.ConvertAll(ingress => (string)ingress["metadata"]!["name"]!);
    }

    /// <summary>Makes the proxy run the filters of each Ingress. Many of them reject or redirect the request.</summary>
    private static async Task RequestHostileIngressesAsync(List<string> hosts)
    {
        var statuses = new List<HttpStatusCode>();
        foreach (var host in hosts)
            statuses.Add(await GetStatusAsync(Attacker, $"http://{host}/{new string('a', 200)}", IngressPort));
        Assert.InRange(statuses.Count(status => status == HttpStatusCode.OK), hosts.Count / 5, hosts.Count - 1);
    }

    private Task CreateIngressAsync(string ns, JsonNode ingress) =>
        PostAsync($"/apis/networking.k8s.io/v1/namespaces/{ns}/ingresses", ingress.ToJsonString());

    private async Task CreateHostileRoutesAsync()
    {
        // The Gateways need more ports than the namespace may have.
        var listeners = Join(64, i => $$"""{"name": "l{{i}}", "port": {{1000 + i}}, "protocol": "HTTP"}""");
        for (var i = 0; i < 6; i++)
        {
            await CreateAsync(
                "Gateway", "hostile", $"many-{i}", $"\"gatewayClassName\": \"one\", \"listeners\": [{listeners}]");
        }

        // The first route is cheap to compile and expensive to match. The others are expensive to compile.
        for (var i = 0; i < 4; i++)
        {
            var pattern = i == 0 ? "/(a*)*(.*a){20}" : $"/((.*a.{{30}}){{30}}){{{i}}}";
            var matches = Join(16, j => $$"""{"path": {"type": "RegularExpression", "value": "{{pattern}}{{j}}"} }""");
            await CreateRouteAsync("hostile", $"regex-{i}", $"\"matches\": [{matches}]");
        }

        // Each route has 260 KB and attaches to 256 listeners.
        var headers = Join(16, i => $$"""{"name": "x-{{i}}", "value": "{{new string('x', 4_000)}}"}""");
        var rules = Join(4, i => $$"""{"matches": [{"path": {"value": "/{{i}}"}, "headers": [{{headers}}]}]}""");
        var parents = Join(4, i => $$"""{"name": "many-{{i}}"}""");
        for (var i = 0; i < 4; i++)
            await CreateAsync("HTTPRoute", "hostile", $"big-{i}", $"\"parentRefs\": [{parents}], \"rules\": [{rules}]");
    }

    private async Task CreateSitesAsync(string quietEndpoint, string hostileEndpoint)
    {
        foreach (var name in new[] { "clarion-gateway-authority", "clarion-gateway-proxy" })
            await PostAsync("/api/v1/namespaces/default/secrets", $$"""{"metadata": {"name": "{{name}}"} }""");
        await CreateAsync("GatewayClass", null, "one", "\"controllerName\": \"clarion-lb.dev/gateway\"");
        await CreateAsync("Gateway", "default", "front", """
            "gatewayClassName": "one", "listeners":
            [{"name": "http", "port": 80, "protocol": "HTTP", "allowedRoutes": {"namespaces": {"from": "All"} } }]
            """);
        await CreateSiteAsync("quiet", quietEndpoint);
        await CreateSiteAsync("hostile", hostileEndpoint);
        await CreateSiteAsync("accomplice", quietEndpoint);
    }

    private async Task CreateSiteAsync(string name, string endpoint)
    {
        await PostAsync("/api/v1/namespaces", $$"""{"metadata": {"name": "{{name}}"} }""");
        await PostAsync(
            $"/api/v1/namespaces/{name}/services",
            $$"""{"metadata": {"name": "{{ServiceName}}"}, "spec": {"ports": [{"name": "http", "port": 80}]} }""");
        // The API server rejects loopback addresses in EndpointSlices, so write the object directly to etcd.
        var slice = $$"""
            {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
             "metadata": {"namespace": "{{name}}", "name": "web",
              "labels": {"kubernetes.io/service-name": "{{ServiceName}}"} },
             "endpoints": [{"addresses": ["127.0.0.1"]}],
             "ports": [{"name": "http", "port": {{IPEndPoint.Parse(endpoint).Port}} }]}
            """;
        await server!.PutIntoEtcdAsync([($"/registry/endpointslices/{name}/web", slice)], Cancellation);
        await CreateRouteAsync(name, name);
    }

    /// <summary>Creates a route on the shared Gateway whose hostname is its name.</summary>
    private Task CreateRouteAsync(string ns, string name, string matches = "\"matches\": [{}]") =>
        CreateAsync("HTTPRoute", ns, name, $$"""
            "parentRefs": [{"name": "front", "namespace": "default"}], "hostnames": ["{{name}}"],
            "rules": [{ {{matches}}, "backendRefs": [{"name": "{{ServiceName}}", "port": 80}]}]
            """);

    private Task CreateAsync(string kind, string? ns, string name, string spec)
    {
        var plural = Resources.Single(resource => resource.Kind == kind).Plural;
        return PostAsync($"/apis/{Group}/v1/{(ns is null ? "" : $"namespaces/{ns}/")}{plural}", $$"""
            {"apiVersion": "{{Group}}/v1", "kind": "{{kind}}", "metadata": {"name": "{{name}}"}, "spec": { {{spec}} } }
            """);
    }

    private async Task<bool> TrySaveCredentialsAsync()
    {
        var secret = JsonNode.Parse(await GetAsync("/api/v1/namespaces/default/secrets/clarion-gateway-proxy"))!;
        if (secret["data"] is not JsonObject files)
            return false;
        foreach (var (name, content) in files)
        {
            await File.WriteAllBytesAsync(
                Path.Combine(credentials.FullName, name), Convert.FromBase64String((string)content!), Cancellation);
        }

        return true;
    }

    private async Task RunControllerAsync(int port, CancellationToken cancellationToken)
    {
        await using var client = KubernetesClient.Connect(
            server!.CreateConfiguration(), TimeProvider.System, NullLoggerFactory.Instance);
        using var controller = new GatewayControllerComponent(
            "controller", "default", port, client, TimeProvider.System, NullLoggerFactory.Instance,
            servesIngress: true);
        await controller.RunAsync(cancellationToken);
    }

    private Task<string> GetAsync(string path) => server!.SendAsync(HttpMethod.Get, path, null, Cancellation);

    private async Task PostAsync(string path, string json) =>
        await server!.SendAsync(HttpMethod.Post, path, json, Cancellation);
}
