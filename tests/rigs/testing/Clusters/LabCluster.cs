using System.Globalization;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Testing.Clusters;

/// <summary>
/// A real Kubernetes cluster on this machine, with several nodes, a client on their LAN and a client behind a router.
/// It holds the <see cref="ClusterLock"/> and shuts the cluster down when it is disposed.
/// </summary>
public sealed class LabCluster : IAsyncDisposable
{
    private static readonly string[] Tools =
    [
        "etcd", "coredns", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "kubelet",
        "kubectl", "helm",
    ];

    private readonly IDisposable? clusterLock;

    private readonly Dictionary<string, string> shellEnvironment = new()
    {
        ["PATH"] = string.Join(
            ':',
            Path.GetDirectoryName(SourceTree.Program),
            TestTools.GetSearchPath(ExternalCluster.IsUsed ? [] : Tools)),
        ["KUBECONFIG"] = Kubeconfig,
        // With the default setting, kubectl spends about a quarter of its run time on garbage collection.
        ["GOGC"] = "800",
    };

    private LabCluster(IDisposable? clusterLock, IEnumerable<string> nodes)
    {
        this.clusterLock = clusterLock;
        // All test clusters have the same address, so they must not share kubectl's discovery cache.
        if (!ExternalCluster.IsUsed)
            shellEnvironment["KUBECACHEDIR"] = Path.Combine(LabFolder.State, "kubectl-cache");
        Client = new LabHost("client");
        RemoteClient = new LabHost("far");
        Nodes = [.. nodes.Select(name => new LabHost(name))];
        ApiServer = new ApiServerSwitch(this);
    }

    /// <summary>The client on the nodes' LAN (10.89.0.100, fd89::100).</summary>
    public LabHost Client { get; }

    /// <summary>The client behind the router (192.168.50.2, fd50::2).</summary>
    public LabHost RemoteClient { get; }

    public IReadOnlyList<LabHost> Nodes { get; }

    /// <summary>Stops and starts the API server.</summary>
    public ApiServerSwitch ApiServer { get; }

    /// <summary>Starts a cluster after removing anything that a crashed run left behind.</summary>
    /// <param name="options">Additional options for <c>cluster up</c>.</param>
    /// <param name="cancellation">Cancels the startup.</param>
    /// <param name="nodeCount">The number of nodes.</param>
    public static async Task<LabCluster> StartAsync(
        IReadOnlyList<string> options, CancellationToken cancellation, int nodeCount = 3)
    {
        var clusterLock = await ClusterLock.AcquireAsync(cancellation);
        try
        {
            var nodes = Enumerable.Range(1, nodeCount).Select(number => $"n{number}");
            var cluster = new LabCluster(clusterLock, nodes);
            await ShutDownAsync(cancellation);
            await RunClusterToolAsync(["up", "--nodes", $"{nodeCount}", .. options], cancellation);
            return cluster;
        }
        catch
        {
            clusterLock.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Attaches to an <see cref="ExternalCluster"/>. Fails if the cluster has resources that the tests would modify or
    /// delete.
    /// </summary>
    public static async Task<LabCluster> AttachAsync(CancellationToken cancellation)
    {
        var resources =
            (await new Command("kubectl", "--kubeconfig", Kubeconfig, "get", "node,namespace,crd", "-o", "name")
            .RunOrThrowAsync(cancellation)).Split('\n');
        if (Array.Find(resources, ExternalCluster.DeletedResourcesRegex().IsMatch) is { } conflict)
            throw new InvalidOperationException(
                $"The tests would delete {conflict} in {Kubeconfig}. Use a new cluster.");
        return new LabCluster(null, resources.Where(name => name.StartsWith("node/", StringComparison.Ordinal))
            .Select(name => name["node/".Length..]).Order(StringComparer.Ordinal));
    }

    /// <summary>Runs <c>tests/rigs/cluster/cluster</c> and returns its output.</summary>
    /// <exception cref="CommandFailedException">The command failed.</exception>
    public static Task<string> RunClusterToolAsync(IReadOnlyList<string> arguments, CancellationToken cancellation) =>
        new Command(Path.Combine(LabFolder.Repository, "tests/rigs/cluster/cluster"), arguments)
        {
            TimeLimit = TimeSpan.FromMinutes(5),
        }.RunOrThrowAsync(cancellation);

    /// <summary>
    /// Creates a shell command that runs in the repository's root with the administrator's kubeconfig. The PATH
    /// contains kubectl, helm and the <c>clarion</c> executable under test.
    /// </summary>
    public Command CreateShellCommand(string line) => Command.Bash(line) with
    {
        WorkingDirectory = LabFolder.Repository,
        TimeLimit = TimeSpan.FromMinutes(2),
        Environment = shellEnvironment,
    };

    /// <summary>The path of the administrator's kubeconfig.</summary>
    public static string Kubeconfig => ExternalCluster.Kubeconfig ?? Path.Combine(LabFolder.State, "admin.kubeconfig");

    /// <summary>Runs a shell command as the cluster administrator and returns its output.</summary>
    /// <exception cref="CommandFailedException">The command failed.</exception>
    public Task<string> RunShellAsync(string line, CancellationToken cancellation) =>
        CreateShellCommand(line).RunOrThrowAsync(cancellation);

    /// <summary>Applies YAML manifests with <c>kubectl apply</c>.</summary>
    /// <exception cref="CommandFailedException">The API server rejected an object.</exception>
    public Task ApplyAsync(string manifests, CancellationToken cancellation) =>
        RunShellAsync($"kubectl apply -f - <<'EOF'\n{manifests}\nEOF", cancellation);

    /// <summary>Powers a node off without a graceful shutdown.</summary>
    public static Task PowerOffAsync(LabHost node, CancellationToken cancellation) =>
        RunClusterToolAsync(["power-off", node.Name], cancellation);

    /// <summary>Boots a node that was powered off.</summary>
    public static Task BootAsync(LabHost node, CancellationToken cancellation) =>
        RunClusterToolAsync(["power-on", node.Name], cancellation);

    /// <summary>Disconnects a running node from the network.</summary>
    public static Task DisconnectAsync(LabHost node, CancellationToken cancellation) =>
        RunClusterToolAsync(["disconnect", node.Name], cancellation);

    /// <summary>Reconnects a node to the network.</summary>
    public static Task ReconnectAsync(LabHost node, CancellationToken cancellation) =>
        RunClusterToolAsync(["reconnect", node.Name], cancellation);

    /// <summary>Makes an image archive available to the nodes under the given name.</summary>
    public static Task PushImageAsync(string name, string archive, CancellationToken cancellation) =>
        ExternalCluster.IsUsed ? ExternalCluster.LoadImageAsync(name, archive, cancellation)
            : RunClusterToolAsync(["image", name, "--archive", archive], cancellation);

    /// <summary>Returns the node that has the given MAC address, or <c>null</c> if there is none.</summary>
    public async Task<LabHost?> FindNodeByMacAsync(string hardwareAddress, CancellationToken cancellation)
    {
        foreach (var node in Nodes)
        {
            if (await node.GetMacAddressAsync(cancellation) == hardwareAddress)
                return node;
        }

        return null;
    }

    /// <summary>Sends SIGKILL to all processes of one container, on whichever node it runs.</summary>
    /// <param name="containerId">The container ID from the pod's status, in the form <c>containerd://ID</c>.</param>
    public static async Task KillContainerAsync(string containerId, CancellationToken cancellation)
    {
        var processes = GetProcessIds(containerId);
        if (processes.Count == 0)
            throw new InvalidOperationException($"Container {containerId} has no processes.");
        await new Command("kill", ["-KILL", .. processes.Select(id => id.ToString(CultureInfo.InvariantCulture))])
            .RunOrThrowAsync(cancellation);
    }

    /// <summary>Returns the process IDs of one container, on whichever node it runs.</summary>
    /// <param name="containerId">The container ID from the pod's status, in the form <c>containerd://ID</c>.</param>
    public static IReadOnlyList<int> GetProcessIds(string containerId)
    {
        var id = containerId[(containerId.LastIndexOf('/') + 1)..];
        return
        [
            .. Directory.EnumerateDirectories("/proc")
                .Where(folder => char.IsAsciiDigit(Path.GetFileName(folder)[0]) && IsInContainer(folder, id))
                .Select(folder => int.Parse(Path.GetFileName(folder), CultureInfo.InvariantCulture)),
        ];
    }

    public async ValueTask DisposeAsync()
    {
        if (clusterLock is null)
            return;
        using (clusterLock)
            await ShutDownAsync(CancellationToken.None);
    }

    private static Task<string> ShutDownAsync(CancellationToken cancellation) =>
        RunClusterToolAsync(["down"], cancellation);

    private static bool IsInContainer(string folder, string containerId)
    {
        try
        {
            return File.ReadAllText(folder + "/cgroup").Contains(containerId, StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false; // The process has exited.
        }
    }
}
