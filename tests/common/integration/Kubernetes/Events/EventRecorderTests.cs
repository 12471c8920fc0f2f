using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Kubernetes.Events;
using Clarion.Kubernetes.Informers;
using Clarion.Testing.Clocks;
using Clarion.Testing.Logging;

namespace Clarion.Tests.Integration.Kubernetes.Events;

public abstract class EventRecorderTests(ServerFixture api) : IAsyncLifetime
{
    private readonly CapturingLogger log = new();
    private readonly CancellationTokenSource stop = new();
    private RunningInformer<Event> informer = null!;
    private EventRecorder recorder = null!;
    private Task runTask = Task.CompletedTask;
    private string ns = "";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var server = await api.GetServerAsync();
        ns = await api.CreateNamespaceAsync(Cancellation);
        informer = new RunningInformer<Event>(server.CreateConfiguration(), Kinds.Event, new InformerScope());
        var source = new EventSource { Component = "metallb-controller", Host = "n1" };
        recorder = new EventRecorder(informer.Client, source, TimeProvider.System, log);
        runTask = recorder.RunAsync(stop.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await runTask;
        if (informer is not null)
            await informer.DisposeAsync();
        stop.Dispose();
        log.Dispose();
        GC.SuppressFinalize(this);
    }

    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : EventRecorderTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : EventRecorderTests(api);

    [Fact]
    public async Task Event_contains_the_reason_message_source_and_involved_object()
    {
        recorder.Record(
            CreateServiceReference("u1"), EventSeverity.Warning, "AllocationFailed", "no pool has an address left");
        var storedEvent = await WaitForEventAsync("web", 1);
        Assert.Equal(
            ("Warning", "AllocationFailed", "no pool has an address left", 1),
            (storedEvent.Type, storedEvent.Reason, storedEvent.Message, storedEvent.Count));
        Assert.Equal(("Service", "web", ns, "u1"), (
            storedEvent.InvolvedObject.Kind,
            storedEvent.InvolvedObject.Name,
            storedEvent.InvolvedObject.Namespace,
            storedEvent.InvolvedObject.Uid));
        Assert.Equal(("metallb-controller", "n1"), (storedEvent.Source.Component, storedEvent.Source.Host));
        Assert.StartsWith("web.", storedEvent.Metadata.Name, StringComparison.Ordinal);
        Assert.Equal(storedEvent.FirstTimestamp, storedEvent.LastTimestamp);
    }

    [Fact]
    public async Task Identical_events_are_aggregated_with_a_count()
    {
        for (var version = 1; version <= 3; version++)
            recorder.Record(
                CreateServiceReference("u1") with { ResourceVersion = $"{version}" }, EventSeverity.Normal,
                "IPAllocated",
                "10.89.0.200");
        recorder.Record(CreateServiceReference("u1"), EventSeverity.Normal, "IPAllocated", "10.89.0.201");
        var aggregatedEvent = await WaitForEventAsync("web", 3);
        Assert.Equal("10.89.0.200", aggregatedEvent.Message);
        await informer.Feed.WaitUntilAsync(feed => FilterByNamespace(feed.View.Values).Count() == 2, Cancellation);
    }

    [Fact]
    public async Task Event_is_recreated_after_it_expires()
    {
        recorder.Record(CreateServiceReference("u1"), EventSeverity.Normal, "IPAllocated", "10.89.0.200");
        var first = await WaitForEventAsync("web", 1);
        Assert.True((await informer.Client.DeleteAsync(Kinds.Event, first.Metadata.Key, null, Cancellation)).IsSuccess);
        await informer.Feed.WaitUntilAsync(feed => !FilterByNamespace(feed.View.Values).Any(), Cancellation);
        recorder.Record(CreateServiceReference("u1"), EventSeverity.Normal, "IPAllocated", "10.89.0.200");
        Assert.NotEqual(first.Metadata.Name, (await WaitForEventAsync("web", 1)).Metadata.Name);
    }

    [Fact]
    public async Task Event_for_a_cluster_scoped_object_is_written_to_the_default_namespace()
    {
        var node = new ObjectReference { ApiVersion = "v1", Kind = "Node", Name = ns };
        recorder.Record(node, EventSeverity.Normal, "Test", "node event");
        bool IsMatch(Event e) => e.InvolvedObject.Name == ns && e.Metadata.Namespace == "default";
        await informer.Feed.WaitUntilAsync(feed => feed.View.Values.Any(IsMatch), Cancellation);
    }

    [Fact]
    public async Task Events_are_rate_limited_per_object()
    {
        for (var number = 0; number < EventRateLimiter.Burst + 10; number++)
            recorder.Record(CreateServiceReference("u1"), EventSeverity.Normal, "Test", $"number {number}");
        recorder.Record(
            CreateServiceReference("u1") with { Name = "other" }, EventSeverity.Normal, "Test", "last event");
        await WaitForEventAsync("other", 1);
        Assert.Equal(EventRateLimiter.Burst + 1, FilterByNamespace(informer.Feed.View.Values).Count());
        Assert.Equal(10, recorder.DroppedCount);
    }

    [Fact]
    public async Task Long_message_is_truncated_at_a_character_boundary()
    {
        recorder.Record(CreateServiceReference("u1"), EventSeverity.Normal, "Test", "x" + new string('ä', 600));
        var storedEvent = await WaitForEventAsync("web", 1);
        Assert.Equal("x" + new string('ä', 510) + "…", storedEvent.Message);
    }

    [Fact]
    public void Rate_limiter_refills_by_one_event_every_five_minutes()
    {
        var time = new ManualTime();
        var rateLimiter = new EventRateLimiter(time);
        for (var number = 0; number < EventRateLimiter.Burst; number++)
            Assert.True(rateLimiter.TryAcquire(CreateServiceReference("u1")));
        Assert.False(rateLimiter.TryAcquire(CreateServiceReference("u1")));
        time.Advance(EventRateLimiter.RefillInterval);
        Assert.True(rateLimiter.TryAcquire(CreateServiceReference("u1")));
        Assert.False(rateLimiter.TryAcquire(CreateServiceReference("u1")));
    }

    [Fact]
    public void Writes_for_different_objects_are_paced_after_a_burst()
    {
        var time = new ManualTime();
        var rateLimiter = new EventRateLimiter(time);
        time.Advance(TimeSpan.FromHours(1));
        var start = time.GetUtcNow();

        for (var number = 0; number < EventRateLimiter.WriteBurst + (10 * EventRateLimiter.WritesPerSecond); number++)
            time.Advance(rateLimiter.ReserveWrite());

        Assert.Equal(10, (time.GetUtcNow() - start).TotalSeconds, precision: 2);
    }

    [Fact]
    public async Task Identical_queued_events_are_merged_into_one_write()
    {
        const int Count = EventRecorder.QueueCapacity * 2;
        await stop.CancelAsync();
        await runTask;
        for (var number = 0; number < Count; number++)
            recorder.Record(CreateServiceReference("u1"), EventSeverity.Normal, "Test", "x");
        Assert.Equal(0, recorder.DroppedCount);

        using var stopRecorder = new CancellationTokenSource();
        var recorderTask = recorder.RunAsync(stopRecorder.Token);
        await WaitForEventAsync("web", Count);
        await stopRecorder.CancelAsync();
        await recorderTask;
    }

    [Fact]
    public void Warning_replaces_a_normal_event_in_a_full_queue()
    {
        var queue = new EventQueue(capacity: 2);
        bool Add(EventSeverity severity, string reason) => queue.Add(
            new PendingEvent(new EventContent(CreateServiceReference("u1"), severity, reason, ""), null, default));

        Assert.True(Add(EventSeverity.Warning, "A"));
        Assert.True(Add(EventSeverity.Normal, "B"));
        Assert.False(Add(EventSeverity.Warning, "C"));
        Assert.False(Add(EventSeverity.Warning, "D"));

        Assert.Equal("A", queue.Take()?.Content.Reason);
        Assert.Equal("C", queue.Take()?.Content.Reason);
        Assert.Null(queue.Take());
    }

    [Fact]
    public void Namespace_that_fills_the_queue_cannot_displace_the_events_of_another()
    {
        var queue = new EventQueue(capacity: 4);
        void Add(string tenant, EventSeverity severity, string reason)
        {
            var service = new ObjectReference { ApiVersion = "v1", Kind = "Service", Namespace = tenant, Name = "web" };
            queue.Add(new PendingEvent(new EventContent(service, severity, reason, ""), null, default));
        }

        Add("quiet", EventSeverity.Normal, "Before");
        for (var number = 0; number < 10; number++)
            Add("noisy", EventSeverity.Warning, $"Flood{number}");
        Add("quiet", EventSeverity.Warning, "After");

        var reasons = Enumerable.Range(0, 4).Select(_ => queue.Take()!.Content.Reason).ToList();
        Assert.Equal(["Before", "Flood1", "Flood2", "After"], reasons);
        Assert.Null(queue.Take());
    }

    [Fact]
    public async Task Record_drops_events_instead_of_blocking_when_the_queue_is_full()
    {
        using var server = new ScriptedServer();
        await using var client = server.CreateClient(TimeProvider.System);
        var stalledRecorder = new EventRecorder(
            client, new EventSource() { Component = "c" }, TimeProvider.System, log);
        for (var number = 0; number < EventRecorder.QueueCapacity + 5; number++)
            stalledRecorder.Record(CreateServiceReference($"u{number}"), EventSeverity.Normal, "Test", "x");
        Assert.Equal(5, stalledRecorder.DroppedCount);
        Assert.Single(log.GetMessages(1020));
    }

    [Fact]
    public async Task Forbidden_events_are_dropped_with_one_log_line_and_later_events_are_written()
    {
        const string ForbiddenJson = """{"message":"no","reason":"Forbidden","code":403}""";
        const string CreatedEventJson =
            """
            {"involvedObject":{"kind":"Service","name":"web"},"reason":"B","message":"m","type":"Normal","source":{}}
            """;
        using var server = new ScriptedServer();
        var time = new ManualTime();
        await using var client = server
            .Then(403, ForbiddenJson)
            .Then(403, ForbiddenJson)
            .ThenConnectionFailure()
            .Then(201, CreatedEventJson)
            .CreateClient(time);
        var scriptedRecorder = new EventRecorder(client, new EventSource() { Component = "c" }, time, log);
        using var stopRecorder = new CancellationTokenSource();
        var recorderTask = scriptedRecorder.RunAsync(stopRecorder.Token);
        scriptedRecorder.Record(CreateServiceReference("u1"), EventSeverity.Normal, "A", "m");
        scriptedRecorder.Record(CreateServiceReference("u2"), EventSeverity.Normal, "A", "m");
        scriptedRecorder.Record(CreateServiceReference("u1"), EventSeverity.Normal, "B", "m");
        for (var request = 0; request < 4; request++)
            await time.AdvanceUntilAsync(
                server.WaitForRequestAsync(Cancellation), TimeSpan.FromSeconds(1), Cancellation);
        await stopRecorder.CancelAsync();
        await recorderTask;
        Assert.Contains("Cannot write Event A for web", Assert.Single(log.GetMessages(1021)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Event_is_not_duplicated_if_the_response_to_its_creation_is_lost()
    {
        await using var client = InterceptingHandler.CreateClient(
            await api.GetServerAsync(), InterceptingHandler.LoseFirstResponses());
        var retryingRecorder = new EventRecorder(
            client, new EventSource() { Component = "c" }, TimeProvider.System, log);
        using var stopRecorder = new CancellationTokenSource();
        var recorderTask = retryingRecorder.RunAsync(stopRecorder.Token);

        retryingRecorder.Record(CreateServiceReference("u1"), EventSeverity.Normal, "IPAllocated", "10.89.0.200");
        retryingRecorder.Record(CreateServiceReference("u1"), EventSeverity.Normal, "IPAllocated", "10.89.0.200");
        await WaitForEventAsync("web", 2);
        await stopRecorder.CancelAsync();
        await recorderTask;

        Assert.Single(FilterByNamespace(informer.Feed.View.Values));
        Assert.Empty(log.GetMessages(1021));
    }

    private ObjectReference CreateServiceReference(string uid) => new()
    {
        ApiVersion = "v1",
        Kind = "Service",
        Namespace = ns,
        Name = "web",
        Uid = uid,
    };

    private IEnumerable<Event> FilterByNamespace(IEnumerable<Event> events) =>
        events.Where(e => e.Metadata.Namespace == ns);

    private async Task<Event> WaitForEventAsync(string name, int count)
    {
        bool IsMatch(Event e) => e.InvolvedObject.Name == name && e.Count == count;
        await informer.Feed.WaitUntilAsync(feed => FilterByNamespace(feed.View.Values).Any(IsMatch), Cancellation);
        return FilterByNamespace(informer.Feed.View.Values).First(IsMatch);
    }
}
