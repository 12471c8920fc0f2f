using System.Text.Json;
using System.Threading.Channels;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Controller.Support;

/// <summary>
/// Watches the objects of one kind in a namespace and waits, with a timeout, until they meet a condition.
/// </summary>
internal sealed class ObjectWatcher<T> : IAsyncDisposable
    where T : class, IObject
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    private readonly ObjectKind<T> kind;
    private readonly Informer<T> informer;
    private readonly Subscription<T> subscription;
    private readonly CancellationTokenSource stopping = new();
    private readonly Task informerTask;

    private readonly Channel<bool> signals = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    public ObjectWatcher(KubernetesClient client, ObjectKind<T> kind, string ns, string? fieldSelector = null)
    {
        this.kind = kind;
        var scope = new InformerScope(ns, FieldSelector: fieldSelector);
        informer = new Informer<T>(client, kind, scope, TimeProvider.System, NullLogger.Instance);
        subscription = informer.Subscribe(() => signals.Writer.TryWrite(true));
        informerTask = informer.RunAsync(stopping.Token);
    }

    /// <summary>Waits until the named object matches the predicate.</summary>
    public Task<T> WaitForAsync(string name, Func<T, bool> predicate) => WaitForAsync(
        objects => objects.FirstOrDefault(item => item.Metadata.Name == name && predicate(item)), name);

    /// <summary>Waits until any object matches the predicate.</summary>
    public Task<T> WaitForAnyAsync(Func<T, bool> predicate, string description) =>
        WaitForAsync(objects => objects.FirstOrDefault(predicate), description);

    /// <summary>All objects in the informer cache.</summary>
    public IReadOnlyList<T> Objects => [.. informer.Store.Objects];

    public async ValueTask DisposeAsync()
    {
        await stopping.CancelAsync();
        await informerTask;
        subscription.Dispose();
        stopping.Dispose();
    }

    private async Task<T> WaitForAsync(Func<IEnumerable<T>, T?> find, string description)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        deadline.CancelAfter(WaitTimeout);
        while (true)
        {
            while (subscription.TryTake(out _))
            {
            }

            if (find(informer.Store.Objects) is { } match)
                return match;
            try
            {
                await signals.Reader.ReadAsync(deadline.Token);
            }
            catch (OperationCanceledException)
            {
                var serializedObjects = informer.Store.Objects.Select(
                    item => JsonSerializer.Serialize(item, kind.Json));
                throw new TimeoutException(
                    $"Timed out waiting for {description}. Current objects:\n{string.Join('\n', serializedObjects)}");
            }
        }
    }
}
