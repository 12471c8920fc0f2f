using System.Text.Json.Nodes;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;

namespace Clarion.Testing.Controllers;

/// <summary>
/// Runs an API server with the shipped manifests, and two controller processes with the RBAC permissions from those
/// manifests.
/// </summary>
public sealed class ControllerPair : IAsyncDisposable
{
    /// <summary>The timeout for all waits. It is generous because the machine may be very busy.</summary>
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(90);

    private const int WebhookCount = 6;
    private const string LeasePath = "/apis/coordination.k8s.io/v1/namespaces/metallb-system/leases/clarion-controller";

    private readonly Dictionary<string, (ServerProcess Process, int WebhookPort)> controllers = [];
    private int startedCount;

    private ControllerPair(LocalApiServer server) => Server = server;

    public LocalApiServer Server { get; }

    public IEnumerable<int> WebhookPorts => controllers.Values.Select(controller => controller.WebhookPort);

    /// <summary>Starts the API server and applies the manifests, but does not start any controller.</summary>
    public static async Task<ControllerPair> InstallAsync(CancellationToken cancellation)
    {
        var pair = new ControllerPair(await LocalApiServer.StartAsync());
        await File.WriteAllTextAsync(pair.GetPath("admin"), LocalKubeconfig.Create(pair.Server), cancellation);
        var token = await pair.CreateShellCommand(
            """
            {
                kubectl apply -k deploy/ha
                kubectl patch service -n metallb-system metallb-webhook-service \
                    -p '{"spec": {"type": "ExternalName", "externalName": "localhost"}}'
            } >&2
            kubectl create token -n metallb-system controller
            """).RunOrThrowAsync(cancellation);
        await pair.Server.WaitForAllWritesAsync(cancellation);
        await File.WriteAllTextAsync(
            pair.GetPath("controller"), LocalKubeconfig.Create(pair.Server, token), cancellation);
        return pair;
    }

    /// <summary>
    /// Creates a shell command that runs as the cluster administrator in the repository's root and stops at the first
    /// error.
    /// </summary>
    public Command CreateShellCommand(string lines) => Command.Bash($"set -e\n{lines}") with
    {
        WorkingDirectory = SourceTree.Root,
        TimeLimit = WaitTimeout,
        Environment = new Dictionary<string, string>
        {
            ["PATH"] = TestTools.GetSearchPath("kubectl"),
            ["KUBECONFIG"] = GetPath("admin"),
            ["KUBECACHEDIR"] = GetPath("kubectl"),
        },
    };

    /// <summary>
    /// Starts controllers until there are two, as the Deployment would, and waits until they are ready.
    /// </summary>
    public async Task StartAsync(CancellationToken cancellation)
    {
        using var http = new HttpClient();
        while (controllers.Count < 2)
        {
            var name = $"controller-{++startedCount}";
            var ports = FreePorts.Take(2);
            var process = ServerProcess.Start(SourceTree.Program, GetPath($"{name}.log"), [
                "controller", $"--kubeconfig={GetPath("controller")}", $"--pod-name={name}", "--port=0",
                $"--health-probe-port={ports[0]}", "--webhook-mode=enabled", $"--webhook-port={ports[1]}",
            ]);
            controllers[name] = (process, ports[1]);
            await Eventually.WaitUntilAsync(
                $"{name} is ready", WaitTimeout,
                token => http.GetStringAsync(new Uri($"http://127.0.0.1:{ports[0]}/readyz"), token), _ => true,
                cancellation);
        }
    }

    /// <summary>
    /// Configures the API server to call the webhook on this port and to reject writes if the call fails.
    /// </summary>
    public async Task RequireWebhookAsync(int port, CancellationToken cancellation)
    {
        var changes = Enumerable.Range(0, WebhookCount).Select(i => $$"""
            {"op": "replace", "path": "/webhooks/{{i}}/clientConfig/service/port", "value": {{port}} },
            {"op": "replace", "path": "/webhooks/{{i}}/failurePolicy", "value": "Fail"},
            {"op": "replace", "path": "/webhooks/{{i}}/timeoutSeconds", "value": 30}
            """);
        await Server.RunKubectlAsync(
            "patch validatingwebhookconfiguration metallb-webhook-configuration --type=json "
            + $"-p '[{string.Join(',', changes)}]'", input: null, cancellation);
    }

    /// <summary>
    /// Makes the leader fail while Services are being created, and waits until all of them have an address.
    /// </summary>
    /// <returns>
    /// The time from the signal until a new Service gets its address. The Service is created after the failure, so only
    /// the new leader can have handled it.
    /// </returns>
    public async Task<TimeSpan> FailOverAsync(LeaderFailure failure, ServiceLoad load, CancellationToken cancellation)
    {
        await StartAsync(cancellation);
        await load.CreateServicesAsync(1, cancellation);
        var name = await WaitForLeaderAsync(controllers.ContainsKey, cancellation);
        var leader = controllers[name].Process;

        // Send the signal in the middle of a burst, so that writes are in flight.
        var burst = load.CreateServicesAsync(ServiceLoad.BurstSize, cancellation);
        await load.NextAddress.WaitAsync(WaitTimeout, TimeProvider.System, cancellation);
        var start = TimeProvider.System.GetTimestamp();
        await SignalAsync(name, failure, cancellation);
        var assignedAt = await load.CreateServicesAsync(1, cancellation);

        var secondBurst = load.CreateServicesAsync(ServiceLoad.BurstSize, cancellation);
        if (failure == LeaderFailure.Frozen)
            leader.Thaw();
        else if (controllers.Remove(name))
            await leader.DisposeAsync();
        await Task.WhenAll(burst, secondBurst);
        return TimeProvider.System.GetElapsedTime(start, assignedAt);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (process, _) in controllers.Values)
            await process.DisposeAsync();
        await Server.DisposeAsync();
    }

    private async Task SignalAsync(string name, LeaderFailure failure, CancellationToken cancellation)
    {
        var process = controllers[name].Process;
        switch (failure)
        {
            case LeaderFailure.Stopped:
                process.Terminate();
                await WaitForLeaderAsync(holder => holder != name, cancellation);
                break;
            case LeaderFailure.Killed:
                await process.KillAsync();
                break;
            case LeaderFailure.Frozen:
                process.Freeze();
                break;
        }
    }

    private Task<string> WaitForLeaderAsync(Func<string, bool> isExpectedHolder, CancellationToken cancellation) =>
        Eventually.WaitUntilAsync("the Lease has the expected holder", WaitTimeout, async token =>
        {
            var lease = JsonNode.Parse(await Server.SendAsync(HttpMethod.Get, LeasePath, null, token))!;
            return (string?)lease["spec"]!["holderIdentity"] ?? "";
        }, isExpectedHolder, cancellation);

    private string GetPath(string name) => Path.Combine(Server.Folder, name);
}

/// <summary>The way in which the leading controller fails.</summary>
public enum LeaderFailure
{
    /// <summary>The leader receives SIGTERM.</summary>
    Stopped,

    /// <summary>The leader receives SIGKILL.</summary>
    Killed,

    /// <summary>The leader receives SIGSTOP, and SIGCONT after the other controller has taken over.</summary>
    Frozen,
}
