using System.Threading.Channels;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.GatewayController;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Clarion.Translation.Inputs;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Proxy.GatewayController;

/// <summary>Tests the objects that exceed the cache's limit for watches, and are therefore polled.</summary>
public sealed class NamedObjectCacheTests(EmbeddedApiServerFixture api) : IAsyncLifetime
{
    private readonly CancellationTokenSource stop = new();
    private readonly PollClock clock = new();
    private KubernetesClient client = null!;
    private NamedObjectCache<ConfigMap> cache = null!;
    private List<ObjectKey> keys = [];
    private Task run = Task.CompletedTask;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Tracks one more missing ConfigMap than can be watched.</summary>
    public async ValueTask InitializeAsync()
    {
        client = await api.CreateClientAsync();
        var ns = await api.CreateNamespaceAsync(Cancellation);
        cache = new NamedObjectCache<ConfigMap>(
            client, Kinds.ConfigMap, ObjectContent.FromConfigMap, clock, NullLogger.Instance);
        var count = NamedObjectCache<ConfigMap>.MaxWatches + 1;
        keys = [.. Enumerable.Range(0, count).Select(number => new ObjectKey(ns, $"page-{number}"))];
        run = cache.RunAsync(stop.Token);
        await WaitForAsync(ObjectContent.NotFound, keys.Count);
    }

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await run.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await client.DisposeAsync();
        stop.Dispose();
    }

    [Fact]
    public async Task Object_beyond_the_watch_limit_is_created_and_deleted_at_the_next_poll()
    {
        var polled = await CreateAllAsync();

        await clock.PollAsync();
        await WaitForAsync(ObjectContent.NotFound, 0);
        Assert.Equal(polled.Name, cache.Find(polled).Entries!["name"]);

        cache.TakeChanges();
        _ = (await client.DeleteAsync(Kinds.ConfigMap, polled, uid: null, Cancellation)).ValueOrThrow;
        await clock.PollAsync();
        await WaitForAsync(ObjectContent.NotFound, 1);
        Assert.Equal([polled], cache.TakeChanges());
    }

    [Fact]
    public async Task Watched_objects_are_deleted_without_a_poll_but_the_polled_object_is_not()
    {
        var polled = await CreateAllAsync();
        await clock.PollAsync();
        await WaitForAsync(ObjectContent.NotFound, 0);

        foreach (var key in keys.OrderBy(key => key != polled))
            _ = (await client.DeleteAsync(Kinds.ConfigMap, key, uid: null, Cancellation)).ValueOrThrow;

        await WaitForAsync(ObjectContent.NotFound, NamedObjectCache<ConfigMap>.MaxWatches);
        Assert.NotNull(cache.Find(polled).Entries);
    }

    /// <returns>The only object whose creation no watch has reported.</returns>
    private async Task<ObjectKey> CreateAllAsync()
    {
        await clock.WaitForPollTimerAsync();
        foreach (var key in keys)
        {
            var configMap = new ConfigMap
            {
                Metadata = new ObjectMeta { Namespace = key.Namespace, Name = key.Name },
                Data = new Dictionary<string, string> { ["name"] = key.Name },
            };
            _ = (await client.CreateAsync(Kinds.ConfigMap, configMap, Cancellation)).ValueOrThrow;
        }

        await WaitForAsync(ObjectContent.NotFound, 1);
        return keys.Single(key => cache.Find(key) == ObjectContent.NotFound);
    }

    private Task<int> WaitForAsync(ObjectContent content, int expected) => Eventually.WaitUntilAsync(
        $"{expected} objects are missing", TimeSpan.FromMinutes(1),
        _ => Task.FromResult(keys.Count(key => cache.Find(key) == content)), count => count == expected, Cancellation);

    /// <summary>The system's time provider, except that the timers for the poll interval fire only on demand.</summary>
    private sealed class PollClock : TimeProvider
    {
        private readonly Channel<Action> polls = Channel.CreateUnbounded<Action>();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime != TimeSpan.FromSeconds(10))
                return base.CreateTimer(callback, state, dueTime, period);
            polls.Writer.TryWrite(() => callback(state));
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }

        public Task<bool> WaitForPollTimerAsync() =>
            polls.Reader.WaitToReadAsync(Cancellation).AsTask()
                .WaitAsync(TimeSpan.FromMinutes(1), System, Cancellation);

        public async Task PollAsync()
        {
            await WaitForPollTimerAsync();
            (await polls.Reader.ReadAsync(Cancellation))();
        }
    }
}
