using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Clarion.Lab.Pages;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration;

namespace Clarion.Tests.Browser;

/// <summary>
/// Provides a cluster of one node that serves sites, and a dashboard for it. The lab's API server has no Ingresses,
/// so this fixture runs kube-apiserver and Clarion's four components in the network namespace of the tests.
/// </summary>
public sealed class IngressFixture : SkippingFixture
{
    /// <summary>An address at which <see cref="WebServer"/> listens.</summary>
    public const string PodAddress = "10.244.0.2";

    public const string NodeAddress = "192.168.1.11";

    /// <summary>The virtual IP of the API server, which is outside the pool.</summary>
    public const string Vip = "192.168.1.100";

    private const string GatewayNamespace = "clarion-gateway";

    /// <summary>The first proxy port that the gateway controller allocates, which is for HTTP.</summary>
    private const int ProxyPort = 20_000;

    private const string Objects = """
        {apiVersion: v1, kind: Namespace, metadata: {name: metallb-system}}
        ---
        {apiVersion: v1, kind: Namespace, metadata: {name: clarion-gateway}}
        ---
        {apiVersion: v1, kind: ServiceAccount, metadata: {name: clarion-viewer, namespace: metallb-system}}
        ---
        {apiVersion: v1, kind: Node, metadata: {name: n1}}
        ---
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: public, namespace: metallb-system}
        spec: {addresses: [192.168.1.200-192.168.1.250]}
        ---
        {apiVersion: metallb.io/v1beta1, kind: L2Advertisement, metadata: {name: public, namespace: metallb-system}}
        ---
        apiVersion: networking.k8s.io/v1
        kind: IngressClass
        metadata: {name: clarion}
        spec: {controller: clarion-lb.dev/ingress}
        ---
        apiVersion: gateway.networking.k8s.io/v1
        kind: GatewayClass
        metadata: {name: clarion}
        spec: {controllerName: clarion-lb.dev/gateway}
        """;

    private readonly Stack<IAsyncDisposable> resources = [];
    private readonly Dictionary<string, RunningCommand> processesByPod = [];
    private readonly CancellationTokenSource stop = new();
    private readonly HttpClient client = new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false });
    private Task webServer = Task.CompletedTask;
    private LocalApiServer server = null!;
    private string? dashboardUrl;
    private bool hasNetwork;

    public string DashboardUrl => GetOrSkip(dashboardUrl);

    public int ApiServerPort => server.Port;

    public string VipKeyFile => Path.Combine(server.Folder, "vip.key");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string Kubeconfig => Path.Combine(server.Folder, "kubeconfig");

    /// <summary>Runs kubectl with manifests as its input, in any namespaces.</summary>
    public Task<string> RunKubectlAsync(string command, string manifests) =>
        server.RunKubectlAsync($"{command} --namespace= -f -", manifests, Cancellation);

    /// <summary>Sends a request through the proxy, and returns the status of the response.</summary>
    public async Task<int> SendAsync(string host, string path = "/")
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{PodAddress}:{ProxyPort}{path}");
        request.Headers.TryAddWithoutValidation("Host", host);
        using var response = await client.SendAsync(request, Cancellation);
        return (int)response.StatusCode;
    }

    /// <summary>Starts another dashboard, which reaches the API server through a port on 127.0.0.1.</summary>
    public async Task<DashboardProcess> StartDashboardAsync(int port)
    {
        var path = $"{Kubeconfig}-{port}";
        await WriteKubeconfigAsync(path, port);
        return await DashboardProcess.StartAsync(path, Cancellation);
    }

    public Task StartGatewayControllerAsync() =>
        StartComponentAsync(GatewayNamespace, "gateway-controller", 17474, "--ingress");

    public Task StopGatewayControllerAsync() => StopPodAsync(GatewayNamespace, "gateway-controller");

    public async Task StartVipAgentAsync()
    {
        await File.WriteAllTextAsync(
            VipKeyFile, Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)), Cancellation);
        await StartPodAsync(
            "kube-system", "vip", $"--address={Vip}", $"--api-port={server.Port}", $"--key-file={VipKeyFile}");
    }

    /// <summary>Kills the process of the agent. Its pod stays, and is no longer Ready.</summary>
    public async Task CrashVipAgentAsync()
    {
        await KillAsync("vip");
        await SetReadyAsync("pod vip -n kube-system", "phase: Running", isReady: false);
    }

    public override async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await webServer;
        foreach (var resource in processesByPod.Values.Concat(resources))
            await resource.DisposeAsync();

        // The next test class starts its cluster in the same network namespace.
        if (hasNetwork)
            await Command.Bash("ip link delete eth0; ip address flush dev lo scope global").RunAsync(default);
        client.Dispose();
        stop.Dispose();
    }

    protected override async Task StartAsync()
    {
        if (await Command.Bash("ip -o address show scope global").RunOrThrowAsync(Cancellation) is { Length: > 0 })
            throw new MissingPrerequisiteException("The test needs a dedicated network namespace. Run it with ./test.");
        hasNetwork = true;
        await Command.Bash(
            $"ip link add eth0 type veth peer name lan && ip address add {NodeAddress}/24 dev eth0 "
            + $"&& ip link set lan up && ip link set eth0 up && ip address add {PodAddress}/24 dev lo "
            + "&& echo 1 >/proc/sys/net/ipv4/ip_forward").RunOrThrowAsync(Cancellation);
        webServer = new WebServer("web", TimeProvider.System).RunAsync(stop.Token);
        server = await LocalApiServer.StartAsync("--bind-address=0.0.0.0", $"--advertise-address={Vip}");
        resources.Push(server);
        await WriteKubeconfigAsync(Kubeconfig, server.Port);
        await server.RunKubectlAsync($"create -f {SourceTree.Root}/deploy/chart/clarion-crds.yaml", null, Cancellation);
        await RunKubectlAsync("create", string.Join('\n', MinimalCrds.GatewayApi));
        await RunKubectlAsync("create", Objects);
        await SetReadyAsync("node n1", $"addresses: [{{type: InternalIP, address: {NodeAddress}}}]");

        await StartComponentAsync("metallb-system", "speaker", 17472, "--node-name=n1", $"--host={NodeAddress}");
        await StartComponentAsync("metallb-system", "controller", 17473);
        await StartGatewayControllerAsync();
        await StartPodAsync(
            GatewayNamespace, "gateway-proxy", "--health-probe-port=17475", "--controller=127.0.0.1:9443",
            $"--credentials={await MountProxySecretAsync()}");
        var dashboard = await DashboardProcess.StartAsync(Kubeconfig, Cancellation);
        resources.Push(dashboard);
        dashboardUrl = dashboard.Link;
    }

    /// <summary>The certificate of a server that listens on all addresses lacks 127.0.0.1.</summary>
    private Task WriteKubeconfigAsync(string path, int port)
    {
        var kubeconfig = JsonNode.Parse(LocalKubeconfig.Create(server))!;
        var cluster = kubeconfig["clusters"]![0]!["cluster"]!;
        cluster["server"] = $"https://127.0.0.1:{port}";
        cluster["tls-server-name"] = "localhost";
        return File.WriteAllTextAsync(path, kubeconfig.ToJsonString(), Cancellation);
    }

    private Task StartComponentAsync(string ns, string component, int healthPort, params string[] options) =>
        StartPodAsync(
            ns, component,
            [
                $"--health-probe-port={healthPort}", "--port=0", $"--namespace={ns}", $"--pod-name={component}",
                $"--kubeconfig={Kubeconfig}", .. options,
            ]);

    /// <summary>Does the work of a kubelet. The process gets the name of its pod as its host name.</summary>
    private async Task StartPodAsync(string ns, string component, params string[] options)
    {
        var labels = component == "vip"
            ? "app.kubernetes.io/name: clarion-vip"
            : $"app: metallb, component: {component}";
        await RunKubectlAsync("create", $$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: {{component}}, namespace: {{ns}}, labels: { {{labels}} } }
            spec:
              nodeName: n1
              containers: [{name: {{component}}, image: clarion, args: ['{{string.Join("', '", options)}}']}]
            """);
        var address = component is "speaker" or "vip" ? NodeAddress : PodAddress;
        await SetReadyAsync($"pod {component} -n {ns}", $"phase: Running, podIP: {address}");
        processesByPod[component] = new Command(
            "unshare",
            [
                "--uts", "sh", "-c", $"echo {component} >/proc/sys/kernel/hostname && exec \"$@\"", "sh",
                SourceTree.Program, component, .. options,
            ]).Start();
    }

    private async Task StopPodAsync(string ns, string component)
    {
        await KillAsync(component);
        await server.RunKubectlAsync($"delete pod {component} -n {ns} --force", null, Cancellation);
    }

    private ValueTask KillAsync(string component)
    {
        Assert.True(processesByPod.Remove(component, out var process));
        return process.DisposeAsync();
    }

    private Task<string> SetReadyAsync(string target, string fields, bool isReady = true) => server.RunKubectlAsync(
        $"patch {target} --subresource=status --patch-file /dev/stdin",
        $"status: {{{fields}, conditions: [{{type: Ready, status: '{isReady}'}}]}}", Cancellation);

    private async Task<string> MountProxySecretAsync()
    {
        const string Secrets = "/api/v1/namespaces/clarion-gateway/secrets"
            + "?fieldSelector=metadata.name=clarion-gateway-proxy";
        var items = await Eventually.WaitUntilAsync(
            "the gateway controller issues the proxy's certificate", TimeSpan.FromMinutes(2),
            async token => JsonNode.Parse(await server.SendAsync(HttpMethod.Get, Secrets, null, token))!["items"]!,
            list => list.AsArray().Count > 0, Cancellation);
        var folder = Directory.CreateDirectory(Path.Combine(server.Folder, "proxy")).FullName;
        foreach (var (name, value) in items[0]!["data"]!.AsObject())
        {
            await File.WriteAllBytesAsync(
                Path.Combine(folder, name), Convert.FromBase64String($"{value}"), Cancellation);
        }

        return folder;
    }
}
