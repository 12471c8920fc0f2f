using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;

namespace Clarion.Testing.Clusters;

/// <summary>
/// Stops the cluster's API server and restarts it with the same arguments. The controller manager and the scheduler are
/// stopped and started too, just as they would restart after losing their leases. Otherwise they would act on stale
/// caches for up to a minute after the restart.
/// </summary>
public sealed class ApiServerSwitch
{
    private readonly LabCluster cluster;
    private readonly ControlPlaneProcess apiServer = new("apiserver");
    private readonly ControlPlaneProcess[] controllers = [new("controller-manager"), new("scheduler")];

    internal ApiServerSwitch(LabCluster cluster) => this.cluster = cluster;

    /// <summary>Whether the API server has been stopped at any time since the cluster started.</summary>
    public bool WasStopped { get; private set; }

    /// <summary>Kills the API server, which breaks all connections without a graceful shutdown.</summary>
    public async Task StopAsync(CancellationToken cancellation)
    {
        WasStopped = true;
        foreach (var component in controllers.Prepend(apiServer))
            await component.KillAsync(cancellation);
    }

    /// <summary>Starts the API server with its previous arguments and waits until it is ready.</summary>
    public async Task StartAsync(CancellationToken cancellation)
    {
        await apiServer.StartAsync(cancellation);
        try
        {
            await Eventually.WaitUntilAsync("the API server is ready again", TimeSpan.FromSeconds(60), async token =>
                await cluster.RunShellAsync("kubectl get --raw /readyz", token) == "ok", cancellation);
        }
        finally
        {
            foreach (var controller in controllers)
                await controller.StartAsync(cancellation);
        }
    }

    /// <summary>A control plane process, identified by its name in <c>tests/rigs/cluster/cluster</c>.</summary>
    private sealed class ControlPlaneProcess(string name)
    {
        private readonly string pidFile = Path.Combine(LabFolder.State, "pid", name);
        private readonly string logFile = Path.Combine(LabFolder.State, "log", name + ".log");
        private string[] arguments = [];

        public async Task KillAsync(CancellationToken cancellation)
        {
            var pid = (await File.ReadAllTextAsync(pidFile, cancellation)).Trim();
            var commandLine = await File.ReadAllTextAsync($"/proc/{pid}/cmdline", cancellation);
            arguments = commandLine.TrimEnd('\0').Split('\0');
            await new Command("kill", "-KILL", pid).RunOrThrowAsync(cancellation);
        }

        public async Task StartAsync(CancellationToken cancellation)
        {
            var start = new Command("bash",
            [
                "-c", $"setsid nsenter --net=/run/netns/{LabFolder.Prefix}cp \"$@\" </dev/null >>{logFile} 2>&1 & "
                    + "echo $!", "-", .. arguments,
            ]);
            await File.WriteAllTextAsync(pidFile, await start.RunOrThrowAsync(cancellation), cancellation);
        }
    }
}
