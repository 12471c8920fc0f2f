using Clarion.Testing.Clusters;

namespace Clarion.Soak;

/// <summary>Injects and repairs the random faults of the soak run.</summary>
/// <param name="sparedNode">The node that no fault affects, so that its processes run for the whole time.</param>
internal sealed class SoakFaults(SoakCluster cluster, string sparedNode, int seed, CancellationToken cancellation)
{
    private const int MinFaultSeconds = 2;
    private const int MaxFaultSeconds = 20;

    private readonly Random random = new(seed);

    private enum Fault
    {
        PowerOff,
        Unplug,
        KillSpeaker,
        ReplaceSpeaker,
        KillController,
        Drain,
    }

    /// <summary>Injects the next fault, repairs it after a random time, and returns its description.</summary>
    public async Task<string> InjectAndRepairAsync()
    {
        var fault = random.GetItems(Enum.GetValues<Fault>(), 1)[0];
        var nodes = cluster.Lab.Nodes.Where(node => node.Name != sparedNode).ToArray();
        var node = nodes[random.Next(nodes.Length)];
        var duration = TimeSpan.FromSeconds(random.Next(MinFaultSeconds, MaxFaultSeconds + 1));
        var pods = await cluster.Clarion.GetPodsAsync(cancellation);
        var speaker = pods.Single(pod => pod.Component == "speaker" && pod.Node == node.Name);
        var controller = pods.First(pod => pod.Component == "controller" && pod.Node != sparedNode);

        await (fault switch
        {
            Fault.PowerOff => LabCluster.PowerOffAsync(node, cancellation),
            Fault.Unplug => LabCluster.DisconnectAsync(node, cancellation),
            Fault.KillSpeaker => LabCluster.KillContainerAsync(speaker.ContainerId, cancellation),
            Fault.ReplaceSpeaker => DeleteAsync(speaker),
            Fault.KillController => LabCluster.KillContainerAsync(controller.ContainerId, cancellation),
            _ => cluster.Lab.RunShellAsync($"clarion drain {node.Name}", cancellation),
        });
        await Task.Delay(duration, TimeProvider.System, cancellation);
        // Killed pods are replaced, because the kubelet's restart backoff would otherwise grow to minutes.
        await (fault switch
        {
            Fault.PowerOff => cluster.BootAsync(node),
            Fault.Unplug => LabCluster.ReconnectAsync(node, cancellation),
            Fault.KillSpeaker => DeleteAsync(speaker),
            Fault.ReplaceSpeaker => Task.CompletedTask,
            Fault.KillController => DeleteAsync(controller),
            _ => cluster.Lab.RunShellAsync($"clarion undrain {node.Name}", cancellation),
        });
        return $"{fault} on {(fault == Fault.KillController ? controller.Node : node.Name)} "
            + $"for {duration.TotalSeconds} s";
    }

    private Task<string> DeleteAsync(PodSummary pod) =>
        cluster.Lab.RunShellAsync($"kubectl delete pod -n {Installation.DefaultNamespace} {pod.Name}", cancellation);
}
