using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Clarion.Testing.Kubernetes;

namespace Clarion.Testing.Controllers;

/// <summary>
/// Creates Services in the default namespace and watches every version of them. It does not use an informer, because an
/// informer merges changes and would hide an error that is corrected immediately.
/// </summary>
public sealed class ServiceLoad : IAsyncDisposable
{
    /// <summary>
    /// The number of Services in a burst. It exceeds the number of writes that a controller runs concurrently.
    /// </summary>
    public const int BurstSize = 40;

    /// <summary>A shell command that creates a pool with enough addresses for all Services.</summary>
    public const string CreatePoolCommand =
        """
        kubectl apply -f - <<'EOF'
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: load, namespace: metallb-system}
        spec: {addresses: [10.100.0.0/16]}
        EOF
        """;

    private const string ServicesPath = "/api/v1/namespaces/default/services";

    private readonly TestServer server;
    private readonly CancellationTokenSource stopSource = new();
    private readonly ConcurrentDictionary<string, TaskCompletionSource<long>> assignments = [];
    private readonly ConcurrentDictionary<string, string> addresses = [];
    private readonly ConcurrentQueue<string> violations = [];
    private readonly Task watchTask;
    private TaskCompletionSource<long> nextAssignment = new();
    private int createdCount;

    public ServiceLoad(TestServer server)
    {
        this.server = server;
        watchTask = WatchAsync(stopSource.Token);
    }

    /// <summary>
    /// The current address of each Service that has ever had one, or an empty string if the Service lost it.
    /// </summary>
    public IReadOnlyDictionary<string, string> Addresses => addresses;

    /// <summary>One message for each time a Service lost its address or got another Service's address.</summary>
    public IReadOnlyCollection<string> Violations => violations;

    /// <summary>
    /// Completes when the first address is assigned after the latest call to <see cref="CreateServicesAsync"/>.
    /// </summary>
    public Task NextAddress => nextAssignment.Task;

    /// <summary>
    /// Creates Services concurrently and returns the timestamp at which the last one got its address.
    /// </summary>
    public async Task<long> CreateServicesAsync(int count, CancellationToken cancellation)
    {
        Volatile.Write(
            ref nextAssignment, new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously));
        var timestamps = await Task.WhenAll(Enumerable.Range(0, count).Select(async _ =>
        {
            var name = $"load-{Interlocked.Increment(ref createdCount)}";
            assignments[name] = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
            await server.SendAsync(HttpMethod.Post, ServicesPath, $$$"""
                {"metadata": {"name": "{{{name}}}"},
                 "spec": {"type": "LoadBalancer", "allocateLoadBalancerNodePorts": false, "ports": [{"port": 80}]}}
                """, cancellation);
            return await assignments[name].Task.WaitAsync(
                ControllerPair.WaitTimeout, TimeProvider.System, cancellation);
        }));
        return timestamps.Max();
    }

    public async ValueTask DisposeAsync()
    {
        await stopSource.CancelAsync();
        await watchTask.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stopSource.Dispose();
    }

    private async Task WatchAsync(CancellationToken cancellation)
    {
        using var http = server.CreateHttpClient();
        // Reconnect when the watch ends, because the API server closes the watch of a client that falls behind.
        for (var version = "0"; ;)
        {
            var path = new Uri($"{ServicesPath}?watch=true&resourceVersion={version}", UriKind.Relative);
            using var lines = new StreamReader(await http.GetStreamAsync(path, cancellation));
            while (await lines.ReadLineAsync(cancellation) is { } line)
            {
                var service = JsonNode.Parse(line)!["object"]!;
                version = (string)service["metadata"]!["resourceVersion"]!;
                var address = (string?)service["status"]!["loadBalancer"]?["ingress"]?[0]?["ip"];
                OnServiceUpdated((string)service["metadata"]!["name"]!, address ?? "");
            }
        }
    }

    private void OnServiceUpdated(string name, string address)
    {
        var previous = addresses.GetValueOrDefault(name, "");
        if (address == previous || !assignments.TryGetValue(name, out var assignment))
            return;
        if (previous.Length > 0)
            violations.Enqueue($"{name} lost {previous}");
        if (address.Length > 0 && addresses.FirstOrDefault(entry => entry.Value == address).Key is { } holder)
            violations.Enqueue($"{name} got {address}, which is already assigned to {holder}");
        addresses[name] = address;
        var now = TimeProvider.System.GetTimestamp();
        Volatile.Read(ref nextAssignment).TrySetResult(now);
        assignment.TrySetResult(now);
    }
}
