using System.Threading.Channels;
using Clarion.Api.Meta;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Translation.Inputs;
using Microsoft.Extensions.Logging;

namespace Clarion.GatewayController;

/// <summary>
/// Caches the Secrets or ConfigMaps that the translation looks up by name, and reads no others. Each object is fetched
/// once and then watched. Objects beyond <see cref="MaxWatches"/> are polled. Any thread may use an instance.
/// </summary>
internal sealed class NamedObjectCache<T>(
    KubernetesClient client, ObjectKind<T> kind, Func<T, ObjectContent> getContent, TimeProvider time, ILogger logger)
    where T : class, IObject
{
    /// <summary>
    /// The limit for concurrent watches. All requests share one HTTP/2 connection, which may allow only 100 streams.
    /// </summary>
    internal const int MaxWatches = 24;

    private const int MaxConcurrentRequests = 4;

    /// <summary>The limit for all namespaces together. Multi-tenancy keeps one namespace far below it.</summary>
    private const int MaxObjects = 10_000;

    /// <summary>The limit for the cached content of one namespace, in characters.</summary>
    private const long MaxNamespaceSize = 16 * 1024 * 1024;

    /// <summary>The number of server errors after which an object no longer delays the first snapshot.</summary>
    private const int MaxServerErrors = 5;

    private static readonly TimeSpan MinPollInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(2);

    /// <summary>The share of each object in the poll interval, which limits polling to 20 requests a second.</summary>
    private static readonly TimeSpan PollSpacing = TimeSpan.FromMilliseconds(50);

    private readonly Lock gate = new();
    private readonly Dictionary<ObjectKey, Entry> entries = [];
    private readonly Dictionary<string, long> sizesByNamespace = new(StringComparer.Ordinal);
    private readonly Channel<bool> entryChanges = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });


    /// <summary>The objects that are not tracked because of a limit.</summary>
    private readonly HashSet<ObjectKey> overLimit = [];

    private HashSet<ObjectKey> changed = [];
    private int watchCount;
    private bool isFirstTranslation = true;

    /// <summary>Whether all objects are polled, which leaves the connection's streams to other watches.</summary>
    public bool OnlyPolls { get; init; }

    /// <summary>The limit for the objects of one namespace, and the error for each further one.</summary>
    public (int Count, string Error)? NamespaceLimit { get; init; }

    /// <summary>The tracked objects.</summary>
    internal IReadOnlyList<ObjectKey> Keys
    {
        get
        {
            lock (gate)
                return [.. entries.Keys];
        }
    }

    /// <summary>Called when <see cref="TakeChanges"/> has a change. The callback must not block.</summary>
    public Action? OnChange { get; set; }

    /// <summary>
    /// Whether an object of the first translation was still pending at its last lookup. Later objects and changes do
    /// not count, because a tenant could otherwise delay the first snapshot forever.
    /// </summary>
    public bool IsLoading
    {
        get
        {
            lock (gate)
                return entries.Values.Any(entry => entry.DelaysFirstSnapshot);
        }
    }

    /// <summary>Returns an object's content, and starts to track the object if necessary.</summary>
    public ObjectContent Find(ObjectKey key)
    {
        lock (gate)
        {
            if (!entries.TryGetValue(key, out var entry))
            {
                if (FindLimitError(key.Namespace) is { } error)
                {
                    overLimit.Add(key);
                    return ObjectContent.FromError(error);
                }

                overLimit.Remove(key);
                entry = new Entry(key) { DelaysFirstSnapshot = isFirstTranslation };
                entries.Add(key, entry);
                entryChanges.Writer.TryWrite(true);
            }

            entry.DelaysFirstSnapshot &= entry.Content == ObjectContent.Pending;
            return entry.Content;
        }
    }

    /// <summary>Stops tracking the objects that the translation no longer uses.</summary>
    public void RemoveUnused(Func<ObjectKey, bool> isUsed)
    {
        lock (gate)
        {
            isFirstTranslation = false;
            overLimit.RemoveWhere(key => !isUsed(key));
            var unused = entries.Values.Where(entry => !isUsed(entry.Key)).ToList();
            if (unused.Count == 0)
                return;
            foreach (var entry in unused)
            {
                entries.Remove(entry.Key);
                ChangeSize(entry.Key.Namespace, -entry.Content.Size);
            }

            entryChanges.Writer.TryWrite(true);

            // The objects that were over a limit may fit now.
            changed.UnionWith(overLimit);
        }

        OnChange?.Invoke();
    }

    /// <summary>Returns the objects for which <see cref="Find"/> may have changed since the last call.</summary>
    public HashSet<ObjectKey> TakeChanges()
    {
        lock (gate)
        {
            var taken = changed;
            changed = [];
            return taken;
        }
    }

    /// <summary>Runs one task for each tracked object until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var requests = new SemaphoreSlim(MaxConcurrentRequests);
        var trackers = new Dictionary<Entry, (CancellationTokenSource Stop, Task Task)>();
        try
        {
            while (true)
            {
                List<Entry> current;
                lock (gate)
                    current = [.. entries.Values];
                await StopAsync([.. trackers.Keys.Except(current)]);
                foreach (var entry in current.Where(entry => !trackers.ContainsKey(entry)))
                {
                    var stop = new CancellationTokenSource();
                    var task = Supervisor.RunAsync(
                        $"{kind.Kind} {entry.Key}", token => TrackAsync(entry, requests, token), time, logger,
                        stop.Token);
                    trackers.Add(entry, (stop, task));
                }

                await entryChanges.Reader.ReadAsync(cancellationToken);
            }
        }
        finally
        {
            await StopAsync([.. trackers.Keys]);
        }

        async Task StopAsync(List<Entry> stopped)
        {
            foreach (var entry in stopped)
            {
                trackers.Remove(entry, out var tracker);
                await tracker.Stop.CancelAsync();
                await tracker.Task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                tracker.Stop.Dispose();
            }
        }
    }

    private async Task TrackAsync(Entry entry, SemaphoreSlim requests, CancellationToken cancellationToken)
    {
        while (true)
        {
            await requests.WaitAsync(cancellationToken);
            try
            {
                OnResponse(entry, await client.GetAsync(kind, entry.Key, cancellationToken));
            }
            finally
            {
                requests.Release();
            }

            if (entry.Content != ObjectContent.Pending && !OnlyPolls)
                await WatchIfPossibleAsync(entry, cancellationToken);
            TimeSpan interval;
            lock (gate)
                interval = entry.Content == ObjectContent.Pending ? RetryInterval : GetPollInterval();
            await Task.Delay(interval, time, cancellationToken);
        }
    }

    private string? FindLimitError(string ns)
    {
        if (NamespaceLimit is var (count, error) && entries.Keys.Count(key => key.Namespace == ns) >= count)
            return error;
        return entries.Count >= MaxObjects ? $"the controller already tracks {MaxObjects} {kind.Plural}" : null;
    }

    private TimeSpan GetPollInterval() =>
        TimeSpan.FromTicks(Math.Max(MinPollInterval.Ticks, PollSpacing.Ticks * entries.Count));

    /// <summary>Stores a response. The last content is kept while the API server is unavailable.</summary>
    private void OnResponse(Entry entry, ApiResult<T> result)
    {
        if (result.TryGet(out var received, out var error))
        {
            entry.LastError = null;
            SetContent(entry, getContent(received));
            return;
        }

        if (error.Reason == ApiErrorReason.NotFound)
        {
            SetContent(entry, ObjectContent.NotFound);
            return;
        }

        if (entry.LastError != error.Reason)
            Log.NamedObjectReadFailed(logger, kind.Kind, entry.Key, error.Message);
        entry.LastError = error.Reason;
        if (error.Reason is ApiErrorReason.Internal or ApiErrorReason.Unreadable)
            entry.ServerErrors++;
        var hasFailed = !error.IsTransient || entry.ServerErrors >= MaxServerErrors;
        if (hasFailed && entry.Content.Entries is null)
            SetContent(entry, ObjectContent.FromError(error.Message));
    }

    /// <summary>Watches an object until canceled, or returns immediately if there are too many watches.</summary>
    private async Task WatchIfPossibleAsync(Entry entry, CancellationToken cancellationToken)
    {
        try
        {
            if (Interlocked.Increment(ref watchCount) > MaxWatches)
                return;
            var scope = new InformerScope(entry.Key.Namespace, FieldSelector: $"metadata.name={entry.Key.Name}");
            var informer = new Informer<T>(client, kind, scope, time, logger);
            await Supervisor.RunTogetherAsync(
                cancellationToken, [informer.RunAsync, token => CopyChangesAsync(informer, entry, token)]);
        }
        finally
        {
            Interlocked.Decrement(ref watchCount);
        }
    }

    private async Task CopyChangesAsync(Informer<T> informer, Entry entry, CancellationToken cancellationToken)
    {
        using var signal = new LoopSignal(time);
        using var changes = new ChangeDetector(signal.Set);
        changes.Watch(informer);
        await informer.WaitForSyncAsync(cancellationToken);
        while (true)
        {
            var exists = informer.Store.TryGet(entry.Key, out var current);
            SetContent(entry, exists ? getContent(current!) : ObjectContent.NotFound);

            // An object that did not fit is retried, because other objects may have been removed.
            do
                await signal.WaitAsync(null, cancellationToken);
            while (!changes.ConsumeChanges() && entry.Content.Error is null);
        }
    }

    /// <summary>Stores the content of a tracked object, as if the API server had returned it.</summary>
    internal void SetContent(ObjectKey key, ObjectContent content)
    {
        lock (gate)
            SetContent(entries[key], content);
    }

    private void SetContent(Entry entry, ObjectContent content)
    {
        lock (gate)
        {
            if (entries.GetValueOrDefault(entry.Key) != entry)
                return;
            var ns = entry.Key.Namespace;
            if (sizesByNamespace.GetValueOrDefault(ns) - entry.Content.Size + content.Size > MaxNamespaceSize)
                content = ObjectContent.FromError($"the referenced {kind.Plural} of namespace {ns} exceed 16 MiB");
            if (content.IsEquivalentTo(entry.Content))
                return;
            ChangeSize(ns, content.Size - entry.Content.Size);
            entry.Content = content;
            changed.Add(entry.Key);
        }

        OnChange?.Invoke();
    }

    private void ChangeSize(string ns, long difference)
    {
        sizesByNamespace[ns] = sizesByNamespace.GetValueOrDefault(ns) + difference;
        if (sizesByNamespace[ns] == 0)
            sizesByNamespace.Remove(ns);
    }

    private sealed class Entry(ObjectKey key)
    {
        public ObjectKey Key => key;

        public ObjectContent Content { get; set; } = ObjectContent.Pending;

        public bool DelaysFirstSnapshot { get; set; }

        public int ServerErrors { get; set; }

        public ApiErrorReason? LastError { get; set; }
    }
}
