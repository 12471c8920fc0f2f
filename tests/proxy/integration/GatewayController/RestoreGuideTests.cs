using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.Distribution.Client;
using Clarion.GatewayController;
using Clarion.Kubernetes.Client;
using Clarion.Proxy;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Distribution;
using Clarion.Testing.Clocks;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Proxy.GatewayController;

/// <summary>
/// Follows docs/guides/backup-and-restore.md from one API server to another. The second already has the applications,
/// as it does after an uninstallation, and a client visits their sites under every snapshot.
/// </summary>
[NeedsApiServer]
public sealed partial class RestoreGuideTests : IDisposable
{
    private const string GatewayNamespace = "clarion-gateway";

    private const string Applications = """
        {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "hr"}}
        {"apiVersion": "v1", "kind": "Service", "metadata": {"namespace": "hr", "name": "web"},
         "spec": {"ports": [{"port": 80}]}}
        {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": {"namespace": "hr", "name": "payroll"},
         "spec": {"ingressClassName": "clarion", "rules": [{"host": "payroll.example", "http": {"paths": [
           {"path": "/", "pathType": "Prefix", "backend": {"service": {"name": "web", "port": {"number": 80}}}}]}}]}}
        {"apiVersion": "gateway.networking.k8s.io/v1", "kind": "Gateway",
         "metadata": {"namespace": "hr", "name": "front"},
         "spec": {"gatewayClassName": "clarion", "listeners": [{"name": "http", "port": 80, "protocol": "HTTP"}]}}
        {"apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute",
         "metadata": {"namespace": "hr", "name": "all"},
         "spec": {"parentRefs": [{"name": "front"}], "rules": [{"backendRefs": [{"name": "web", "port": 80}]}]}}
        """;

    private const string Configuration = """
        {"apiVersion": "metallb.io/v1beta1", "kind": "IPAddressPool",
         "metadata": {"namespace": "metallb-system", "name": "lan"}, "spec": {"addresses": ["192.0.2.0/24"]}}
        {"apiVersion": "v1", "kind": "Secret", "metadata": {"namespace": "metallb-system", "name": "router"},
         "type": "kubernetes.io/basic-auth", "stringData": {"password": "made-up"}}
        {"apiVersion": "clarion-lb.dev/v1alpha1", "kind": "TrafficPolicy",
         "metadata": {"namespace": "hr", "name": "payroll"},
         "spec": {"targetRefs": [{"group": "networking.k8s.io", "kind": "Ingress", "name": "payroll"}],
                  "basicAuth": {"secretRef": {"name": "users"}}}}
        {"apiVersion": "clarion-lb.dev/v1alpha1", "kind": "TrafficPolicy",
         "metadata": {"namespace": "clarion-gateway", "name": "defaults"},
         "spec": {"sourceRanges": {"deny": ["127.0.0.0/8"]}}}
        """;

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-restore-");

    /// <summary>The status codes that the sites have returned, for each snapshot.</summary>
    private readonly ConcurrentQueue<string> visits = [];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => folder.Delete(recursive: true);

    [Fact]
    public async Task Protected_sites_stay_closed_at_every_step()
    {
        Directory.CreateSymbolicLink(Path.Combine(folder.FullName, "deploy"), Path.Combine(SourceTree.Root, "deploy"));
        var blocks = ReadCommands();
        await BackUpAsync(blocks[0]);
        await using var server = await StartClusterAsync();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        Task? components = null;
        try
        {
            foreach (var block in blocks.Skip(1))
            {
                await RunAsync(server, block);
                if (!block.Contains("helm upgrade", StringComparison.Ordinal))
                    continue;
                components = RunComponentsAsync(server, stop.Token);
                await WaitForStatusesAsync("403 500");
            }

            await RunAsync(server, "kubectl create secret generic users -n hr --from-literal=auth=ann:{PLAIN}made-up");
            await WaitForStatusesAsync("401 403");
            Assert.All(visits, statuses => Assert.Matches("^((401|403|404|500) ?)*$", statuses));
        }
        finally
        {
            await stop.CancelAsync();
            await (components ?? Task.CompletedTask).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    /// <summary>Returns the guide's blocks. No pod runs here, so Helm must not wait, and there are no IPs.</summary>
    private static List<string> ReadCommands()
    {
        var page = File.ReadAllText(Path.Combine(SourceTree.Root, "docs/guides/backup-and-restore.md"));
        return [.. ShellBlock().Matches(page).Select(block => NeedsPods().Replace(block.Groups[1].Value, ""))];
    }

    private static async Task<LocalApiServer> StartClusterAsync()
    {
        var server = await LocalApiServer.StartAsync();
        await server.RunKubectlAsync("create -f -", string.Concat(MinimalCrds.GatewayApi), Cancellation);
        await server.RunKubectlAsync("create --namespace= -f -", Applications, Cancellation);
        return server;
    }

    [GeneratedRegex("```sh\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex ShellBlock();

    [GeneratedRegex(" --wait|^clarion .*", RegexOptions.Multiline)]
    private static partial Regex NeedsPods();

    /// <summary>The class gets its default policy by hand, so that the Helm values do not have it.</summary>
    private async Task BackUpAsync(string commands)
    {
        await using var server = await StartClusterAsync();
        await RunAsync(server, """
            helm install clarion deploy/chart -n metallb-system --create-namespace \
              --set ingress.enabled=true,gateway.enabled=true,controller.enabled=false,speaker.enabled=false
            kubectl patch gatewayclass clarion --type=merge -p '{"spec": {"parametersRef":
              {"group": "clarion-lb.dev", "kind": "TrafficPolicy",
               "namespace": "clarion-gateway", "name": "defaults"}}}'
            """);
        await server.RunKubectlAsync("create --namespace= -f -", Configuration, Cancellation);
        await RunAsync(server, commands);
    }

    private async Task RunAsync(LocalApiServer server, string script)
    {
        var kubeconfig = Path.Combine(server.Folder, "kubeconfig");
        await File.WriteAllTextAsync(
            kubeconfig,
            $$"""
            current-context: c
            contexts: [{name: c, context: {cluster: c, user: u} }]
            users: [{name: u, user: {token: {{server.Token}} } }]
            clusters:
            - name: c
              cluster: {server: 'https://127.0.0.1:{{server.Port}}', certificate-authority: {{server.CaFile}} }
            """,
            Cancellation);
        await new Command("bash", "-ec", script)
        {
            WorkingDirectory = folder.FullName,
            TimeLimit = TimeSpan.FromMinutes(3),
            Environment = new Dictionary<string, string>
            {
                ["PATH"] = TestTools.GetSearchPath("kubectl", "helm"),
                ["KUBECONFIG"] = kubeconfig,
                ["KUBECACHEDIR"] = Path.Combine(server.Folder, "kubectl"),
            },
        }.RunOrThrowAsync(Cancellation);
        await server.WaitForAllWritesAsync(Cancellation);
    }

    private Task<string> WaitForStatusesAsync(string expected) => Eventually.WaitUntilAsync(
        $"the sites respond with {expected}", TimeSpan.FromMinutes(1),
        _ => Task.FromResult(visits.LastOrDefault() ?? ""), statuses => statuses == expected, Cancellation);

    /// <summary>Runs the gateway controller and a proxy, as the chart's pods would.</summary>
    private async Task RunComponentsAsync(LocalApiServer server, CancellationToken stop)
    {
        var port = FreePorts.Take(1)[0];
        await using var client = KubernetesClient.Connect(
            server.CreateConfiguration(), TimeProvider.System, NullLoggerFactory.Instance);
        using var controller = new GatewayControllerComponent(
            "pod", GatewayNamespace, port, client, TimeProvider.System, NullLoggerFactory.Instance,
            servesIngress: true);
        await Task.WhenAll(controller.RunAsync(stop), RunProxyAsync(server, port, stop));
    }

    private async Task RunProxyAsync(LocalApiServer server, int controllerPort, CancellationToken stop)
    {
        var credentials = await WriteCredentialsAsync(server, stop);
        using var logs = new TestLogs();
        using var statistics = new RequestStatistics(TimeProvider.System);
        await using var proxy = new ProxyServer(
            logs, statistics, PatientTime.ForProxy, new TestAccessLog(logs, statistics).Writer,
            ProxyLimits.CreateForProcess());
        var connector = new ControllerConnector(
            new DnsEndPoint("127.0.0.1", controllerPort), credentials, TimeProvider.System);
        var client = new SnapshotClient(connector, "proxy", TimeProvider.System, NullLogger.Instance);
        var assembler = new SnapshotAssembler();
        await client.RunAsync(ApplyAsync, stop);

        async Task<bool> ApplyAsync(SnapshotChange? change)
        {
            if (change is null)
                return true;
            Assert.True(assembler.TryApply(change));
            var snapshot = assembler.Assemble();

            // Other tests can use the ports that the controller has allocated.
            var ports = snapshot.Ports.Where(port => port.Port == 80)
                .Select(port => port with { ProxyPort = FreePorts.Take(1)[0] }).ToList();
            await proxy.ApplySnapshotAsync(snapshot with { Ports = ports });
            var statuses = await Task.WhenAll(ports.Select(port => VisitAsync(port.ProxyPort)));
            visits.Enqueue(string.Join(' ', statuses.Order()));
            client.Acknowledge(change.To, []);
            return true;
        }

        async Task<int> VisitAsync(int port)
        {
            using var visitor = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            visitor.DefaultRequestHeaders.Host = "payroll.example";
            using var response = await visitor.GetAsync(new Uri($"http://127.0.0.1:{port}/"), stop);
            return (int)response.StatusCode;
        }
    }

    /// <summary>Copies the proxies' Secret into a folder, as a kubelet does.</summary>
    private async Task<string> WriteCredentialsAsync(LocalApiServer server, CancellationToken stop)
    {
        const string Secret =
            $"/api/v1/namespaces/{GatewayNamespace}/secrets/{ProxyCredentialProvisioner.ProxySecretName}";
        var data = await Eventually.WaitUntilAsync(
            "the controller issues the proxy's certificate", TimeSpan.FromMinutes(1),
            async token => JsonNode.Parse(await server.SendAsync(HttpMethod.Get, Secret, null, token))!["data"],
            node => node is not null, stop);
        var credentials = folder.CreateSubdirectory("credentials").FullName;
        foreach (var (name, value) in data!.AsObject())
            await File.WriteAllBytesAsync(Path.Combine(credentials, name), Convert.FromBase64String($"{value}"), stop);
        return credentials;
    }
}
