using Clarion.Controller;
using Clarion.Kubernetes.Client;

namespace Clarion.Tests.Integration.Controller.Support;

/// <summary>A controller that runs inside the test process with a dedicated Kubernetes client.</summary>
internal sealed class RunningController : IAsyncDisposable
{
    private readonly CancellationTokenSource stopping = new();
    private readonly KubernetesClient client;
    private bool isDisposed;

    /// <param name="client">The client, which is disposed together with the controller.</param>
    /// <param name="options">The controller options.</param>
    /// <param name="logs">Receives the log output.</param>
    public RunningController(KubernetesClient client, ControllerOptions options, TestLogs logs)
    {
        this.client = client;
        Component = new ControllerComponent(options, client, TimeProvider.System, logs);
        Completion = Component.RunAsync(stopping.Token);
    }

    public ControllerComponent Component { get; }

    public Task Completion { get; }

    /// <summary>Requests a shutdown without waiting for it.</summary>
    public Task RequestStopAsync() => stopping.CancelAsync();

    /// <summary>Stops the controller gracefully.</summary>
    public async ValueTask DisposeAsync()
    {
        if (isDisposed)
            return;
        isDisposed = true;
        await stopping.CancelAsync();
        await Completion;
        Component.Dispose();
        await client.DisposeAsync();
    }
}
