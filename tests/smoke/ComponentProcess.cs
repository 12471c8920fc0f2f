using System.Diagnostics;
using System.Runtime.InteropServices;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Smoke;

/// <summary>Runs one component of the <c>clarion</c> executable, and adds its log to the test's output.</summary>
internal sealed class ComponentProcess : IAsyncDisposable
{
    /// <summary>The timeout for all waits. It is generous because the machine may be very busy.</summary>
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private readonly int healthPort = FreePorts.Take(1)[0];
    private readonly RunningCommand process;

    public ComponentProcess(params string[] arguments)
    {
        var command = new Command(SourceTree.Program, [.. arguments, $"--health-probe-port={healthPort}"])
        {
            // A killed process would leave its diagnostics sockets in /tmp.
            Environment = new Dictionary<string, string> { ["DOTNET_EnableDiagnostics"] = "0" },
        };
        process = command.Start();
    }

    /// <summary>Waits until the readiness probe succeeds. Fails the test if the process exits first.</summary>
    public async Task WaitUntilReadyAsync(CancellationToken cancellation)
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await Eventually.WaitUntilAsync("the component is ready", WaitTimeout, async token =>
        {
            if (process.HasExited)
                return true;
            using var response = await client.GetAsync($"http://127.0.0.1:{healthPort}/readyz", token);
            return response.IsSuccessStatusCode;
        }, cancellation);
        Assert.False(process.HasExited, "The component has exited. The test's output contains its log.");
    }

    /// <summary>Stops the component as the kubelet does, and returns its log.</summary>
    public async Task<string> StopAsync(CancellationToken cancellation)
    {
        using var running = Process.GetProcessById(process.Id);
        running.SafeHandle.Signal(PosixSignal.SIGTERM);
        return (await process.WaitAsync(cancellation)).Output;
    }

    public async ValueTask DisposeAsync()
    {
        await process.DisposeAsync();
        TestContext.Current.TestOutputHelper?.WriteLine(process.Output + process.Error);
    }
}
