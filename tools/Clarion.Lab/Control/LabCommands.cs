using System.Net.Sockets;
using System.Text;
using Clarion.Lab.Connections;
using Clarion.Lab.Display;
using Clarion.Lab.Nodes;
using Clarion.Lab.Objects;

namespace Clarion.Lab.Control;

/// <summary>The result of a lab command.</summary>
/// <param name="IsSuccess">Whether the command succeeded.</param>
/// <param name="Text">The output or the error message.</param>
public sealed record LabCommandResult(bool IsSuccess, string Text);

/// <summary>
/// Executes commands on a running lab, one at a time. Commands come from key presses or from another terminal.
/// </summary>
internal sealed class LabCommands(RunningLab lab, LabView view, Action stopLab) : IDisposable
{
    private const int MaxLineBytes = 256;

    /// <summary>
    /// How long to wait for the IP of a new Service. Allocation takes milliseconds unless the pool is exhausted.
    /// </summary>
    private static readonly TimeSpan AllocationTimeout = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim commandLock = new(1);
    private int addedServiceCount;

    /// <summary>
    /// Accepts commands from other terminals on a Unix socket. A request is one line, and the response is <c>+</c> or
    /// <c>-</c> followed by text. Disposing the server waits for commands in progress. Only the user who started the
    /// lab can connect, because the socket is in a private folder.
    /// </summary>
    public ConnectionServer Listen(string path)
    {
        var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        return new ConnectionServer(listener, ServeAsync, lab.Time);
    }

    /// <summary>
    /// Executes a command line, which is a command and usually a node name, for example <c>crash n2</c>.
    /// </summary>
    public async Task<LabCommandResult> RunAsync(string line, CancellationToken cancellationToken)
    {
        lab.Events.Write("command", ("line", line));
        // The commands "status" and "down" are available at all times, even during the tour.
        if (line == "status")
            return new LabCommandResult(true, string.Join('\n', view.GetStatusLines()));
        if (line == "down")
        {
            stopLab();
            return new LabCommandResult(true, "stopping the lab");
        }

        await commandLock.WaitAsync(cancellationToken);
        try
        {
            if (lab.Activity is { Length: > 0 } activity)
            {
                return new LabCommandResult(
                    false,
                    $"The tour is still running: {activity}. Wait for it to finish, or start a lab without one: "
                    + "clarion lab --stay");
            }

            return await ExecuteAsync(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), cancellationToken);
        }
        catch (LabException exception)
        {
            return new LabCommandResult(false, exception.Message);
        }
        finally
        {
            commandLock.Release();
        }
    }

    public void Dispose() => commandLock.Dispose();

    private async Task ServeAsync(Socket connection, CancellationToken cancellationToken)
    {
        var buffer = new byte[MaxLineBytes];
        var length = await connection.ReceiveAsync(buffer, cancellationToken);
        var result = await RunAsync(Encoding.UTF8.GetString(buffer, 0, length).Trim(), cancellationToken);
        // Send without cancellation so that "down" also gets its response. A short write to a local socket does not
        // block.
        var text = Encoding.UTF8.GetBytes((result.IsSuccess ? "+" : "-") + result.Text);
        await connection.SendAsync(text, CancellationToken.None);
    }

    private async Task<LabCommandResult> ExecuteAsync(string[] arguments, CancellationToken cancellationToken)
    {
        switch (arguments)
        {
            case [var command and ("crash" or "cut" or "restart" or "drain" or "restore"), var name]:
                var nodes = lab.Cluster.Nodes;
                return nodes.FirstOrDefault(node => node.Name == name) is { } targetNode
                    ? await ExecuteOnNodeAsync(command, targetNode)
                    : new LabCommandResult(false, $"Node \"{name}\" not found. Use one of: "
                        + string.Join(", ", nodes.Select(node => node.Name)) + ".");
            case ["restore"]:
                foreach (var node in lab.Cluster.Nodes)
                    await node.RestoreAsync();
                return new LabCommandResult(true, "all nodes are restored");
            case ["add"]:
                return await AddServiceAsync(cancellationToken);
            default:
                return new LabCommandResult(false, $"Unknown lab command \"{string.Join(' ', arguments)}\".");
        }
    }

    private async Task<LabCommandResult> ExecuteOnNodeAsync(string command, LabNode node)
    {
        var power = node.Power;
        var name = node.Name;
        if (command == "crash" && power == NodePower.Off)
            return CreateStateError(name, "is already off", "powers it on");
        if (command == "cut" && power != NodePower.On)
            return CreateStateError(name, "is not on the network", "brings it back");
        if (command == "restart" && power == NodePower.Off)
            return CreateStateError(name, "is off", "powers it on");
        if (command == "drain" && (power != NodePower.On || node.IsDrained))
            return CreateStateError(name, "is not in service", "brings it back");
        if (command != "restore")
            lab.Probe.ResetLongestGap();
        var (operation, message) = command switch
        {
            "crash" => (node.CrashAsync(), $"{name} is powered off"),
            "cut" => (node.UnplugAsync(), $"{name} is unplugged"),
            "restart" => (node.RestartSpeakerAsync(), $"the speaker on {name} was restarted"),
            "drain" => (
                node.DrainAsync(),
                $"{name} is drained: its application has stopped, and other nodes take over its IPs"),
            _ => (node.RestoreAsync(), $"{name} is restored"),
        };
        await operation;
        return new LabCommandResult(true, message);
    }

    private LabCommandResult CreateStateError(string node, string state, string remedy) =>
        new LabCommandResult(false, $"{node} {state}; '{lab.Options.FormatCommand($"restore {node}")}' {remedy}");

    private async Task<LabCommandResult> AddServiceAsync(CancellationToken cancellationToken)
    {
        string name;
        do
            name = $"{RunningLab.FirstService}-{++addedServiceCount}";
        while (lab.Services.Exists(name));
        var startedAt = Instant.Now(lab.Time);
        await lab.Services.CreateAsync(name, isDualStack: true, cancellationToken);
        using var timeoutSource = new TimeoutSource(AllocationTimeout, lab.Time, cancellationToken);
        try
        {
            var addresses = await lab.Services.WaitForAddressesAsync(name, timeoutSource.Token);
            var elapsedMilliseconds = (Instant.Now(lab.Time) - startedAt).TotalMilliseconds;
            return new LabCommandResult(
                true, $"Service {name} has {string.Join(" and ", addresses)} after {elapsedMilliseconds:0} ms");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new LabCommandResult(
                false, $"Service {name} has no IP after {AllocationTimeout.TotalSeconds:0} s. To see why, "
                + $"run 'clarion explain {Manifests.ServiceNamespace}/{name}' with the lab's KUBECONFIG");
        }
    }
}
