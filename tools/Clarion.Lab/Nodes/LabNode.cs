using Clarion.Lab.Networks;
using Clarion.Lab.Processes;

namespace Clarion.Lab.Nodes;

/// <summary>The power and cable state of a node.</summary>
internal enum NodePower
{
    On,

    /// <summary>The node is running, but its cable is unplugged.</summary>
    Unplugged,

    /// <summary>The node is powered off: its processes are stopped and its link is down.</summary>
    Off,
}

/// <summary>
/// A lab node with its two processes, the speaker and the web server. Its methods must not be called concurrently, but
/// its properties may be read from any thread.
/// </summary>
internal sealed class LabNode(int number, LabNetwork network, LabPrograms programs) : IAsyncDisposable
{
    private LabProcess? speaker;
    private LabProcess? webServer;
    private volatile NodePower power;
    private volatile bool isDrained;
    private volatile int speakerRestarts;

    /// <summary>The node number, starting at 1.</summary>
    public int Number => number;

    public string Name { get; } = LabNetwork.GetNodeName(number);

    public Machine Machine { get; } = network.Nodes[number - 1];

    public NodePower Power => power;

    public bool IsDrained => isDrained;

    public int SpeakerRestarts => speakerRestarts;

    /// <summary>Starts the web server, which has no dependencies.</summary>
    public void StartWebServer() => webServer = programs.StartWebServer(this);

    public void StartSpeaker() => speaker = programs.StartSpeaker(this);

    /// <summary>Powers off the node: takes its link down and kills its processes without a graceful shutdown.</summary>
    public async Task CrashAsync()
    {
        power = NodePower.Off;
        await network.SetCableAsync(Machine, isPluggedIn: false);
        await Task.WhenAll(new[] { speaker, webServer }.OfType<LabProcess>().Select(process => process.KillAsync()));
        await DisposeAsync();
    }

    /// <summary>Unplugs the node's cable. Its processes keep running.</summary>
    public async Task UnplugAsync()
    {
        power = NodePower.Unplugged;
        await network.SetCableAsync(Machine, isPluggedIn: false);
    }

    /// <summary>Kills the speaker and starts a new one, as a kubelet does after a crash.</summary>
    public async Task RestartSpeakerAsync()
    {
        if (Interlocked.Exchange(ref speaker, null) is { } oldSpeaker)
        {
            await oldSpeaker.KillAsync();
            await StopProcessAsync(oldSpeaker);
        }

        speakerRestarts++;
        StartSpeaker();
    }

    /// <summary>Marks the node as drained and stops its web server. The speaker keeps running.</summary>
    public Task DrainAsync()
    {
        isDrained = true;
        return StopProcessAsync(Interlocked.Exchange(ref webServer, null));
    }

    /// <summary>Undoes all injected failures.</summary>
    public async Task RestoreAsync()
    {
        await network.SetCableAsync(Machine, isPluggedIn: true);
        power = NodePower.On;
        isDrained = false;
        // Start every process that is not running, including one that was killed from outside the lab.
        if (webServer is not { HasExited: false })
        {
            await StopProcessAsync(webServer);
            StartWebServer();
        }

        if (speaker is not { HasExited: false })
            await RestartSpeakerAsync();
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(
        StopProcessAsync(Interlocked.Exchange(ref speaker, null)),
        StopProcessAsync(Interlocked.Exchange(ref webServer, null)));

    private static async Task StopProcessAsync(LabProcess? process)
    {
        if (process is not null)
            await process.DisposeAsync();
    }
}
