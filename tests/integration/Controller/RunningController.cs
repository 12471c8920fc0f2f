using Clarion.Controller;
using Clarion.Kubernetes.Client;

namespace Clarion.Tests.Integration.Controller;

/// <summary>A controller as its process would run it, with a client of its own.</summary>
internal sealed class RunningController : IAsyncDisposable
{
    private readonly CancellationTokenSource stopping = new();
    private readonly KubernetesClient client;
    private bool isDisposed;

    /// <param name="client">Its own; it is disposed of with the controller.</param>
    /// <param name="options">What it is told.</param>
    /// <param name="logs">Where it logs to.</param>
    public RunningController(KubernetesClient client, ControllerOptions options, TestLogs logs)
    {
        this.client = client;
        Role = new(options, client, TimeProvider.System, logs);
        Ended = Role.RunAsync(stopping.Token);
    }

    public ControllerRole Role { get; }

    public Task Ended { get; }

    /// <summary>Tells it to stop, and does not wait for that.</summary>
    public Task SignalAsync() => stopping.CancelAsync();

    /// <summary>Stops it cleanly.</summary>
    public async ValueTask DisposeAsync()
    {
        if (isDisposed)
            return;
        isDisposed = true;
        await stopping.CancelAsync();
        await Ended;
        Role.Dispose();
        await client.DisposeAsync();
    }
}
