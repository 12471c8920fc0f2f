using System.Globalization;
using Clarion.Distribution;
using Clarion.Lab.Networks;
using Clarion.Lab.Nodes;
using Clarion.Lab.Objects;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;

namespace Clarion.Lab.Processes;

/// <summary>
/// The identities that connect to the lab's API server. The lowercase member names appear in kubeconfig file names.
/// </summary>
internal enum LabUser
{
    Admin,
    Controller,
    Speaker,
}

/// <summary>
/// Starts the processes of a lab. Clarion's components run the <c>clarion</c> executable. The API server and the web
/// servers run <c>clarion-lab</c>.
/// </summary>
internal sealed class LabPrograms(LabFolder folder)
{
    /// <summary>
    /// Runtime settings for the JIT (non-AOT) build. Tiered PGO slows startup when many processes share a few cores.
    /// Diagnostics are off because a killed process would leave its diagnostics sockets in /tmp.
    /// </summary>
    private static readonly string[] RuntimeSettings = ["DOTNET_TieredPGO=0", "DOTNET_EnableDiagnostics=0"];

    public LabProcess StartApiServer(Machine machine, int port) => Start(machine, "api-server", Executables.Lab, [
        "api-server", "--listen", LabAddresses.Control, "--port", port.ToString(CultureInfo.InvariantCulture),
        "--directory", folder.ApiServerFolder, "--log-level", folder.LogLevel,
    ]);

    public LabProcess StartController(Machine machine) =>
        Start(machine, "controller", Executables.Clarion, [
            "controller", .. GetComponentOptions("controller", LabUser.Controller),
        ]);

    public LabProcess StartSpeaker(LabNode node)
    {
        var name = $"speaker-{node.Name}";
        string[] stableFlowsOptions = UserNamespace.IsRootless ? [] : ["--stable-flows"];
        return Start(node.Machine, name, Executables.Clarion, [
            "speaker", "--node-name", node.Name, "--host", LabAddresses.Node(node.Number), .. stableFlowsOptions,
            "--failover-time", LabOptions.FailoverTime, .. GetComponentOptions(name, LabUser.Speaker),
        ]);
    }

    public LabProcess StartWebServer(LabNode node) =>
        Start(node.Machine, $"web-{node.Name}", Executables.Lab, ["lab", "web", node.Name]);

    /// <summary>
    /// Starts a Gateway proxy that serves a snapshot from a file. In a real cluster, this happens when a proxy restarts
    /// while no gateway controller is reachable.
    /// </summary>
    public LabProcess StartGatewayProxy(Machine machine, RoutingSnapshot snapshot)
    {
        File.WriteAllBytes(
            folder.GatewaySnapshotPath, SnapshotMessages.Encode(PartitionedSnapshot.Create(snapshot).FullUpdate));
        return Start(machine, "gateway-proxy", Executables.Clarion, [
            "gateway-proxy", "--snapshot-file", folder.GatewaySnapshotPath, "--controller=127.0.0.1:1",
            "--health-probe-port=17473", "--access-log", "--log-level", folder.LogLevel,
        ]);
    }

    private string[] GetComponentOptions(string pod, LabUser user) =>
    [
        "--pod-name", pod, "--namespace", Manifests.ClarionNamespace, "--kubeconfig", folder.GetKubeconfigPath(user),
        "--log-level", folder.LogLevel,
    ];

    private LabProcess Start(Machine machine, string name, string executable, string[] arguments) =>
        LabProcess.Start(
            machine, folder.GetLogPath(name),
            ["env", ProcessMarker.Create(folder.Name), .. RuntimeSettings, executable, .. arguments]);
}
