using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Kubernetes.Informers;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Logging;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>Runs an informer with a dedicated client until disposed.</summary>
internal sealed class RunningInformer<T> : IAsyncDisposable
    where T : class, IObject
{
    private readonly CancellationTokenSource stop = new();
    private readonly Task runTask;

    public RunningInformer(ClientConfiguration configuration, ObjectKind<T> kind, InformerScope scope)
    {
        Client = KubernetesClient.Connect(configuration, TimeProvider.System, Log);
        Informer = new Informer<T>(Client, kind, scope, TimeProvider.System, Log);
        Feed = new InformerFeed<T>(Informer);
        runTask = Informer.RunAsync(stop.Token);
    }

    public CapturingLogger Log { get; } = new();

    public KubernetesClient Client { get; }

    public Informer<T> Informer { get; }

    public InformerFeed<T> Feed { get; }

    /// <summary>Stops the informer, so that its store and its subscriptions no longer change.</summary>
    public async Task StopAsync()
    {
        await stop.CancelAsync();
        await runTask;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Feed.Dispose();
        await Client.DisposeAsync();
        stop.Dispose();
        Log.Dispose();
    }
}
