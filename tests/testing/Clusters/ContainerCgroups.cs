using Clarion.Testing.Waiting;

namespace Clarion.Testing.Clusters;

/// <summary>
/// The cgroups of the lab's containers. All nodes share one kernel, so these outlive a node that is powered off, and
/// the kubelet of a node that boots spends 7 s on each before it starts any pod.
/// </summary>
internal static class ContainerCgroups
{
    private const string Root = "/sys/fs/cgroup";

    private static string Nodes => Path.Combine(LabFolder.State, "node");

    /// <summary>Those of all containers and sandboxes that a node's containerd knows, with cgroup v1 or v2.</summary>
    public static IReadOnlyList<string> Of(string node) =>
    [
        .. from kind in FoldersIn(Path.Combine(Nodes, node, "containerd", "io.containerd.grpc.v1.cri"))
           from container in FoldersIn(kind)
           from hierarchy in FoldersIn(Root).Append(Root)
           select Path.Combine(hierarchy, "k8s.io", Path.GetFileName(container)),
    ];

    /// <summary>The same of all nodes, also those of a run that crashed.</summary>
    public static IReadOnlyList<string> OfAllNodes() =>
        [.. FoldersIn(Nodes).SelectMany(node => Of(Path.GetFileName(node)))];

    /// <summary>Removes them as soon as their killed processes have ended. One that stays busy fails nothing.</summary>
    public static async Task RemoveAsync(IReadOnlyList<string> cgroups, CancellationToken cancellation)
    {
        try
        {
            await Eventually.HoldsAsync(
                "the cgroups of killed containers are removed", TimeSpan.FromSeconds(10),
                _ => Task.FromResult(cgroups.Where(cgroup => !TryRemove(cgroup)).ToList()), busy => busy is [],
                cancellation);
        }
        catch (TimeoutException e)
        {
            await Console.Error.WriteLineAsync(e.Message);
        }
    }

    private static bool TryRemove(string cgroup)
    {
        try
        {
            Directory.Delete(cgroup);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return !Directory.Exists(cgroup);
        }
    }

    private static string[] FoldersIn(string path) => Directory.Exists(path) ? Directory.GetDirectories(path) : [];
}
