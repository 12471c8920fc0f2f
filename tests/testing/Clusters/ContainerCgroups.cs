using Clarion.Testing.Waiting;

namespace Clarion.Testing.Clusters;

/// <summary>
/// The cgroups of the lab's containers. All nodes share one kernel, so these outlive a node that is powered off, and
/// the kubelet of a node that boots spends 7 s on each before it starts any pod.
/// </summary>
internal static class ContainerCgroups
{
    private const string Root = "/sys/fs/cgroup";

    /// <summary>Those of all containers and sandboxes that a node's containerd knows, with cgroup v1 or v2.</summary>
    public static IReadOnlyList<string> Of(LabHost node)
    {
        var known = Path.Combine(LabFolder.State, "node", node.Name, "containerd", "io.containerd.grpc.v1.cri");
        return !Directory.Exists(known) ? [] :
        [
            .. from kind in Directory.GetDirectories(known)
               from container in Directory.GetDirectories(kind)
               from hierarchy in Directory.GetDirectories(Root).Append(Root)
               select Path.Combine(hierarchy, "k8s.io", Path.GetFileName(container)),
        ];
    }

    /// <summary>Removes them as soon as their killed processes have ended.</summary>
    public static Task RemoveAsync(IReadOnlyList<string> cgroups, CancellationToken cancellation) =>
        Eventually.HoldsAsync("the cgroups of killed containers are removed", TimeSpan.FromSeconds(30), _ =>
        {
            foreach (var cgroup in cgroups.Where(Directory.Exists))
                Directory.Delete(cgroup);
            return Task.FromResult(true);
        }, cancellation);
}
