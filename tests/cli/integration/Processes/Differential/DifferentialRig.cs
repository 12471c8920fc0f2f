using System.Text.Json.Nodes;
using Clarion.GatewayController;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Processes.Differential;

/// <summary>
/// Runs kube-apiserver, the backends, Traefik, and Clarion's gateway controller and proxy. The ports are fixed, so the
/// process needs a dedicated network namespace.
/// </summary>
internal sealed class DifferentialRig : IAsyncDisposable
{
    private const int ControllerPort = 9000;

    /// <summary>The first proxy port that the controller allocates. The port for HTTPS is the next one.</summary>
    public const int ProxyHttpPort = 20_000;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);

    private readonly string folder;
    private readonly CertificateChains certificates = new();
    private readonly EchoBackends backends;
    private readonly TestLogs controllerLogs = new();
    private readonly CancellationTokenSource stop = new();
    private Task controllerRun = Task.CompletedTask;
    private LocalApiServer? server;
    private RunningCommand? traefik;
    private RunningCommand? proxy;

    /// <param name="folder">The folder for the proxy's credentials.</param>
    public DifferentialRig(string folder)
    {
        this.folder = folder;
        backends = new EchoBackends(certificates);
        Clarion = new ProbeClient(ProxyHttpPort, ProxyHttpPort + 1, backends, certificates);
        Traefik = new ProbeClient(80, 443, backends, certificates);
    }

    public ProbeClient Clarion { get; }

    public ProbeClient Traefik { get; }

    public TestServer Server => server!;

    public string Logs => $"Controller:\n{string.Join('\n', controllerLogs.Warnings)}\n"
        + $"Proxy:\n{proxy?.Output}{proxy?.Error}\nTraefik:\n{traefik?.Output}{traefik?.Error}";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Starts both products after all objects exist, so that their first configuration is complete.</summary>
    public async Task StartAsync(CaseTable table, params string[] traefikArguments)
    {
        await backends.StartAsync();
        server = await LocalApiServer.StartAsync();
        await new ClusterObjects(server).CreateAsync([.. table.Ingresses, new("ready.example")], certificates);
        var command = CreateTraefikCommand(server);
        traefik = (command with { Arguments = [.. command.Arguments, .. traefikArguments] }).Start();
        controllerRun = RunControllerAsync(server);
        await WriteProxyCredentialsAsync(server);
        proxy = new Command(
            SourceTree.Program, "gateway-proxy", $"--controller=127.0.0.1:{ControllerPort}",
            $"--credentials={folder}").Start();
        var probe = new Probe("GET http://ready.example/", []);
        foreach (var client in new[] { Traefik, Clarion })
        {
            await Eventually.WaitUntilAsync(
                "both proxies serve the last Ingress", StartTimeout,
                async _ => $"{(await client.ObserveAsync(probe))["status"]} {Logs}",
                text => text.StartsWith("200", StringComparison.Ordinal), Cancellation);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await controllerRun;
        foreach (var part in new IAsyncDisposable?[] { proxy, traefik, server, backends })
        {
            if (part is not null)
                await part.DisposeAsync();
        }

        stop.Dispose();
        controllerLogs.Dispose();
        certificates.Dispose();
    }

    private static Command CreateTraefikCommand(TestServer apiServer)
    {
        const string Provider = "--providers.kubernetesingressnginx";
        return new Command(
            TestTools.GetPath("traefik"), "--global.checknewversion=false", "--log.nocolor",
            "--entrypoints.web.address=:80", "--entrypoints.websecure.address=:443",
            $"{Provider}.httpentrypoint=web", $"{Provider}.httpsentrypoint=websecure",
            $"{Provider}.endpoint=https://127.0.0.1:{apiServer.Port}", $"{Provider}.token={apiServer.Token}",
            $"{Provider}.certauthfilepath={apiServer.CaFile}")
        {
            // These variables would make Traefik use another cluster or an HTTP proxy.
            Environment = new Dictionary<string, string>
            {
                ["KUBECONFIG"] = "",
                ["KUBERNETES_SERVICE_HOST"] = "",
                ["NO_PROXY"] = "*",
            },
        };
    }

    private async Task RunControllerAsync(TestServer apiServer)
    {
        await using var client = KubernetesClient.Connect(
            apiServer.CreateConfiguration(), TimeProvider.System, NullLoggerFactory.Instance);
        using var controller = new GatewayControllerComponent(
            "pod", "default", ControllerPort, client, TimeProvider.System, controllerLogs, servesIngress: true);
        await controller.RunAsync(stop.Token);
    }

    /// <summary>Copies the proxies' Secret into files, as a kubelet does.</summary>
    private async Task WriteProxyCredentialsAsync(TestServer apiServer)
    {
        const string SecretPath = $"/api/v1/namespaces/default/secrets/{ProxyCredentialProvisioner.ProxySecretName}";
        var data = await Eventually.WaitUntilAsync(
            "the controller issues the proxy's certificate", StartTimeout,
            async token => JsonNode.Parse(await apiServer.SendAsync(HttpMethod.Get, SecretPath, null, token))!["data"],
            node => node is not null, Cancellation);
        foreach (var (name, value) in data!.AsObject())
        {
            await File.WriteAllBytesAsync(
                Path.Combine(folder, name), Convert.FromBase64String(value!.ToString()), Cancellation);
        }
    }
}
