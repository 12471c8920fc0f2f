using Clarion.Testing.Clusters;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Scenarios.Scenarios;

/// <summary>A standalone kube-apiserver with Clarion's CRDs and the namespaces that the benchmarks need.</summary>
internal sealed class BenchmarkApiServer : IAsyncDisposable
{
    private const int MaxConcurrency = 64;

    private const string Namespaces =
        """
        apiVersion: v1
        kind: Namespace
        metadata: {name: metallb-system}
        ---
        apiVersion: v1
        kind: Namespace
        metadata: {name: bench}
        ---

        """;

    private readonly LocalApiServer server;
    private readonly string binDirectory;

    private BenchmarkApiServer(LocalApiServer server, string binDirectory)
    {
        this.server = server;
        this.binDirectory = binDirectory;
    }

    /// <summary>Gets the path of an administrator's kubeconfig.</summary>
    public string Kubeconfig => Path.Combine(server.Folder, "kubeconfig");

    /// <summary>Starts the API server and creates the CRDs, the namespaces and additional objects.</summary>
    /// <param name="objects">The additional objects, as YAML.</param>
    /// <param name="cancellation">Cancels the setup.</param>
    /// <param name="flags">Additional kube-apiserver flags.</param>
    public static async Task<BenchmarkApiServer> StartAsync(
        string objects, CancellationToken cancellation, params string[] flags)
    {
        if (!TestTools.TryFindKubernetes(out var binDirectory))
            throw new InvalidOperationException(TestTools.KubernetesSkipReason);
        var apiServer = new BenchmarkApiServer(await LocalApiServer.StartAsync(binDirectory, flags), binDirectory);
        await File.WriteAllTextAsync(apiServer.Kubeconfig, LocalKubeconfig.Create(apiServer.server), cancellation);
        await apiServer.InstallCrdsAsync("deploy/chart/clarion-crds.yaml", cancellation);
        await apiServer.ApplyAsync(Namespaces + objects, cancellation);
        return apiServer;
    }

    /// <summary>Installs the CRDs in a file and waits until they are established.</summary>
    public async Task InstallCrdsAsync(string file, CancellationToken cancellation)
    {
        await Kubectl($"apply --server-side -f {file}").RunOrThrowAsync(cancellation);
        await server.WaitForAllWritesAsync(cancellation);
    }

    /// <summary>
    /// Gives a Service a loopback endpoint. The EndpointSlice is written directly to etcd, because the API server
    /// rejects loopback addresses.
    /// </summary>
    public Task PutEndpointAsync(string ns, string service, int port, CancellationToken cancellation)
    {
        var slice = $$$"""
            {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
             "metadata": {"name": "{{{service}}}", "namespace": "{{{ns}}}", "uid": "{{{service}}}",
                          "labels": {"kubernetes.io/service-name": "{{{service}}}"}},
             "endpoints": [{"addresses": ["127.0.0.1"], "conditions": {"ready": true}}],
             "ports": [{"name": "", "protocol": "TCP", "port": {{{port}}}}]}
            """;
        return server.PutIntoEtcdAsync([($"/registry/endpointslices/{ns}/{service}", slice)], cancellation);
    }

    /// <summary>Runs an action concurrently for each number from 0 to <c>count - 1</c>.</summary>
    public static Task RunInParallelAsync(
        int count, Func<int, CancellationToken, ValueTask> action, CancellationToken cancellation) =>
        Parallel.ForEachAsync(
            Enumerable.Range(0, count),
            new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrency, CancellationToken = cancellation },
            action);

    /// <summary>Starts a controller. The caller must dispose it.</summary>
    public RunningCommand StartController(string executable) => new Command(
        executable, "controller", "--kubeconfig", Kubeconfig, "--log-level", "warn",
        "--health-probe-port", $"{FreePorts.Take(1)[0]}").Start();

    /// <summary>Applies YAML manifests with kubectl.</summary>
    public Task ApplyAsync(string objects, CancellationToken cancellation) =>
        (Kubectl("apply -f -") with { Input = objects }).RunOrThrowAsync(cancellation);

    /// <summary>Applies a merge patch to an object's status.</summary>
    /// <param name="target">
    /// The object in kubectl syntax, such as <c>node/n1</c>, followed by <c>-n NAMESPACE</c> if needed.
    /// </param>
    /// <param name="status">The status, as JSON.</param>
    /// <param name="cancellation">Cancels the command.</param>
    public Task PatchStatusAsync(string target, string status, CancellationToken cancellation)
    {
        var command = Kubectl($"patch --subresource=status --type=merge {target}");
        return (command with { Arguments = [.. command.Arguments, "-p", $$"""{"status": {{status}}}"""] })
            .RunOrThrowAsync(cancellation);
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();

    private Command Kubectl(string arguments) =>
        new Command(Path.Combine(binDirectory, "kubectl"), ["--kubeconfig", Kubeconfig, .. arguments.Split(' ')])
        {
            WorkingDirectory = LabFolder.Repository,
        };
}
