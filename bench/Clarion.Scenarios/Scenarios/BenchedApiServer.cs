using Clarion.Scenarios.Api;
using Clarion.Testing.Clusters;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Scenarios.Scenarios;

/// <summary>An API server alone on the machine, with the kinds of Clarion and the namespaces that it needs.</summary>
internal sealed class BenchedApiServer : IAsyncDisposable
{
    private const int CreatorsMax = 64;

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
    private readonly string programs;

    private BenchedApiServer(LocalApiServer server, string programs) =>
        (this.server, this.programs) = (server, programs);

    /// <summary>The kubeconfig file of an administrator.</summary>
    public string Kubeconfig => Path.Combine(server.Folder, "kubeconfig");

    /// <summary>Starts it and fills it.</summary>
    /// <param name="objects">What else is to be there, as YAML.</param>
    /// <param name="cancellation">Ends it.</param>
    /// <param name="flags">More flags of the API server.</param>
    public static async Task<BenchedApiServer> StartAsync(
        string objects, CancellationToken cancellation, params string[] flags)
    {
        if (!TestTools.TryFindKubernetes(out var programs))
            throw new InvalidOperationException(TestTools.KubernetesSkipReason);
        var benched = new BenchedApiServer(await LocalApiServer.StartAsync(programs, flags), programs);
        await File.WriteAllTextAsync(benched.Kubeconfig, LocalKubeconfig.Of(benched.server), cancellation);
        await benched.DefineAsync("deploy/chart/clarion-crds.yaml", cancellation);
        await benched.ApplyAsync(Namespaces + objects, cancellation);
        return benched;
    }

    /// <summary>Adds the kinds of a file.</summary>
    public async Task DefineAsync(string file, CancellationToken cancellation)
    {
        await Kubectl($"apply --server-side -f {file}").RunOrThrowAsync(cancellation);
        await Kubectl("wait --for=condition=Established crd --all").RunOrThrowAsync(cancellation);
    }

    /// <summary>
    /// Gives a Service of namespace bench an endpoint on this machine's loopback, which the API server would refuse.
    /// </summary>
    public Task PutEndpointAsync(string service, int port, CancellationToken cancellation) => server.PutIntoEtcdAsync(
        [($"/registry/endpointslices/{ApiSession.Namespace}/{service}", $$$"""
            {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
             "metadata": {"name": "{{{service}}}", "namespace": "{{{ApiSession.Namespace}}}", "uid": "{{{service}}}",
                          "labels": {"kubernetes.io/service-name": "{{{service}}}"}},
             "endpoints": [{"addresses": ["127.0.0.1"], "conditions": {"ready": true}}],
             "ports": [{"name": "", "protocol": "TCP", "port": {{{port}}}}]}
            """)],
        cancellation);

    /// <summary>Calls something for each number from 0, many at once.</summary>
    public static Task InParallelAsync(
        int count, Func<int, CancellationToken, ValueTask> create, CancellationToken cancellation) =>
        Parallel.ForEachAsync(
            Enumerable.Range(0, count),
            new ParallelOptions { MaxDegreeOfParallelism = CreatorsMax, CancellationToken = cancellation },
            create);

    /// <summary>Starts a controller; who starts it ends it.</summary>
    public RunningCommand StartController(string program) => new Command(
        program, "controller", "--kubeconfig", Kubeconfig, "--log-level", "warn",
        "--health-probe-port", $"{FreePorts.Take(1)[0]}").Start();

    /// <summary>Applies objects.</summary>
    public Task ApplyAsync(string objects, CancellationToken cancellation) =>
        (Kubectl("apply -f -") with { Input = objects }).RunOrThrowAsync(cancellation);

    /// <summary>Merges a patch into an object's status.</summary>
    /// <param name="target">For example <c>node/n1</c>, with its namespace's option behind it.</param>
    /// <param name="status">The status, as JSON.</param>
    /// <param name="cancellation">Ends it.</param>
    public Task PatchStatusAsync(string target, string status, CancellationToken cancellation)
    {
        var command = Kubectl($"patch --subresource=status --type=merge {target}");
        return (command with { Arguments = [.. command.Arguments, "-p", $$"""{"status": {{status}}}"""] })
            .RunOrThrowAsync(cancellation);
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();

    private Command Kubectl(string line) =>
        new(Path.Combine(programs, "kubectl"), ["--kubeconfig", Kubeconfig, .. line.Split(' ')])
        {
            WorkingDirectory = LabFolder.Repository,
        };
}
