using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Kubernetes.Informers;
using Clarion.Primitives;
using Clarion.Speaker.Lifecycle;
using Clarion.Testing.Clocks;
using Clarion.Testing.Logging;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Speaker.Lifecycle;

public sealed class SnapshotFileTests : IAsyncDisposable
{
    private const int RestoredEventId = 1395;
    private const int IgnoredEventId = 1396;
    private const int WriteFailedEventId = 1397;

    private static readonly ClientConfiguration UnreachableServer = new() { Server = new Uri("http://127.0.0.1:1") };

    private readonly string folder = Directory.CreateTempSubdirectory("clarion-snapshot-").FullName;
    private readonly CapturingLogger log = new();
    private readonly KubernetesClient client;

    public SnapshotFileTests() => client = KubernetesClient.Connect(UnreachableServer, TimeProvider.System, log);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string SnapshotPath => Path.Combine(folder, "snapshot");

    [Fact]
    public async Task Snapshot_is_restored_at_startup_when_the_API_server_is_unavailable()
    {
        await using (var firstRun = new TestComponent(this))
        {
            firstRun.Sync(
                CreateConfigMap("a", "zwei\nZeilen ü"), CreateConfigMap("b", "1"), CreateUnreadableConfigMap("c"));
            await firstRun.WaitForSaveAsync();
            firstRun.Claims = firstRun.Claims.SetItem(IpAddress.ParseOrThrow("fd00::1"), new NodeName("n2"));
            firstRun.Sync(CreateConfigMap("a", "2"), CreateConfigMap("b", "1"), CreateUnreadableConfigMap("c"));
            firstRun.Time.Advance(SnapshotFile.SaveInterval);
            await firstRun.WaitForSaveAsync();
        }

        await using var secondRun = new TestComponent(this);
        Assert.False(secondRun.ConfigMaps.IsSynced);
        await secondRun.ExpireSyncTimeoutAsync(RestoredEventId);
        Assert.True(secondRun.ConfigMaps.IsSynced && secondRun.Secrets.IsSynced);
        Assert.Equal(["a 2 ", "b 1 ", "c  data"], secondRun.DescribeConfigMaps());
        Assert.Equal("[fd00::1, n2]", Assert.Single(secondRun.Claims).ToString());
        Assert.Single(log.GetMessages(RestoredEventId));
        Assert.Empty(log.GetMessages(IgnoredEventId));
        secondRun.Sync(CreateConfigMap("b", "3"));
        Assert.Equal(["b 3 "], secondRun.DescribeConfigMaps());
    }

    [Fact]
    public async Task Snapshot_is_not_restored_when_the_API_server_responds()
    {
        await using (var firstRun = new TestComponent(this))
        {
            firstRun.Sync(CreateConfigMap("a", "1"));
            await firstRun.WaitForSaveAsync();
        }

        await using var secondRun = new TestComponent(this);
        secondRun.Sync();
        await secondRun.WaitForSaveAsync();
        Assert.Empty(secondRun.DescribeConfigMaps());
        Assert.Empty(log.GetMessages(RestoredEventId));
    }

    [Theory]
    [InlineData("wrong cluster")]
    [InlineData("truncated")]
    [InlineData("changed")]
    [InlineData("wrong format")]
    public async Task Invalid_snapshot_is_ignored_and_logged_once(string defect)
    {
        await using (var firstRun = new TestComponent(
            this, defect == "wrong cluster" ? "other-cluster" : "this-cluster"))
        {
            firstRun.Sync(CreateConfigMap("a", "1"));
            await firstRun.WaitForSaveAsync();
        }

        var bytes = await System.IO.File.ReadAllBytesAsync(SnapshotPath, Cancellation);
        if (defect == "changed")
            bytes[^6] ^= 1;
        await System.IO.File.WriteAllBytesAsync(SnapshotPath, defect switch
        {
            "truncated" => bytes[..^20],
            "wrong format" => "services: []"u8.ToArray(),
            _ => bytes,
        }, Cancellation);

        await using var secondRun = new TestComponent(this);
        await secondRun.ExpireSyncTimeoutAsync(IgnoredEventId);
        Assert.False(secondRun.ConfigMaps.IsSynced);
        Assert.Empty(log.GetMessages(RestoredEventId));
        Assert.Single(log.GetMessages(IgnoredEventId));
    }

    [Fact]
    public async Task Full_disk_is_logged_once_and_keeps_the_previous_snapshot()
    {
        await using var component = new TestComponent(this);
        component.Sync(CreateConfigMap("a", "1"));
        await component.WaitForSaveAsync();
        var savedBytes = await System.IO.File.ReadAllBytesAsync(SnapshotPath, Cancellation);
        System.IO.File.CreateSymbolicLink($"{SnapshotPath}.new", "/dev/full");
        foreach (var value in new[] { "2", "3" })
        {
            component.Sync(CreateConfigMap("a", value));
            component.Time.Advance(SnapshotFile.SaveInterval);
            await component.WaitForSaveAsync();
        }

        Assert.Single(log.GetMessages(WriteFailedEventId));
        Assert.Equal(savedBytes, await System.IO.File.ReadAllBytesAsync(SnapshotPath, Cancellation));
    }

    [Fact]
    public async Task Snapshot_is_not_rewritten_when_nothing_has_changed()
    {
        await using var component = new TestComponent(this);
        component.Sync(CreateConfigMap("a", "1"));
        await component.WaitForSaveAsync();
        System.IO.File.Delete(SnapshotPath);
        component.Time.Advance(SnapshotFile.SaveInterval);
        await component.WaitForSaveAsync();
        Assert.False(System.IO.File.Exists(SnapshotPath));
    }

    [Fact]
    public async Task Pending_changes_are_saved_as_soon_as_the_API_server_becomes_unavailable()
    {
        await using var component = new TestComponent(this);
        component.Sync(CreateConfigMap("a", "1"));
        await component.WaitForSaveAsync();
        System.IO.File.Delete(SnapshotPath);
        component.Sync(CreateConfigMap("a", "2"));
        component.Time.Advance(SnapshotFile.CheckInterval);
        await component.WaitForSaveAsync();
        Assert.False(System.IO.File.Exists(SnapshotPath));

        await component.LoseApiServerAsync();
        component.Time.Advance(SnapshotFile.CheckInterval);
        await component.WaitForSaveAsync();
        Assert.True(System.IO.File.Exists(SnapshotPath));
    }

    public async ValueTask DisposeAsync()
    {
        await client.DisposeAsync();
        log.Dispose();
        Directory.Delete(folder, recursive: true);
    }

    private static ConfigMap CreateConfigMap(string name, string value) => new()
    {
        Metadata = new Api.Meta.ObjectMeta() { Namespace = "t", Name = name, ResourceVersion = value },
        Data = new Dictionary<string, string> { ["v"] = value },
    };

    private static ConfigMap CreateUnreadableConfigMap(string name) =>
        new ConfigMap() { Metadata = new Api.Meta.ObjectMeta() { Namespace = "t", Name = name, Unreadable = "data" } };

    /// <summary>
    /// One run of a component that watches ConfigMaps and Secrets. The test supplies the objects instead of an API
    /// server.
    /// </summary>
    private sealed class TestComponent : IAsyncDisposable
    {
        private readonly CancellationTokenSource stop = new();
        private readonly CapturingLogger log;
        private Task runTask;

        public TestComponent(SnapshotFileTests test, string owner = "this-cluster")
        {
            log = test.log;
            ConfigMaps = new Informer<ConfigMap>(
                test.client, Kinds.ConfigMap, InformerScope.All, TimeProvider.System, test.log);
            Secrets = new Informer<Secret>(test.client, Kinds.Secret, InformerScope.All, TimeProvider.System, test.log);
            runTask = new SnapshotFile(test.SnapshotPath, owner, [ConfigMaps, Secrets], Time, test.log)
            {
                GetClaims = () => Claims,
                OnClaimsRestored = restored => Claims = restored,
            }.RunAsync(stop.Token);
        }

        public SnapshotDictionary<IpAddress, NodeName> Claims { get; set; } =
            SnapshotDictionary<IpAddress, NodeName>.Empty;

        public ManualTime Time { get; } = new();

        public Informer<ConfigMap> ConfigMaps { get; }

        public Informer<Secret> Secrets { get; }

        public void Sync(params ConfigMap[] maps)
        {
            ConfigMaps.Cache.BeginRelist();
            foreach (var map in maps)
                ConfigMaps.Cache.Put(map);
            ConfigMaps.Cache.CompleteRelist();
            Secrets.Cache.BeginRelist();
            Secrets.Cache.CompleteRelist();
        }

        /// <summary>Returns the name, the value and the unreadable field of each cached ConfigMap.</summary>
        public IEnumerable<string> DescribeConfigMaps() => ConfigMaps.Store.Objects
            .Select(map => $"{map.Metadata.Name} {map.Data?["v"]} {map.Metadata.Unreadable}")
            .Order(StringComparer.Ordinal);

        /// <summary>Waits until any pending save has finished.</summary>
        public Task WaitForSaveAsync() =>
            Time.WaitForTimerAsync(span => span == SnapshotFile.CheckInterval, Cancellation);

        public async Task LoseApiServerAsync()
        {
            runTask = Task.WhenAll(runTask, ConfigMaps.RunAsync(stop.Token), Secrets.RunAsync(stop.Token));
            await Eventually.WaitUntilAsync(
                "both informers have failed", TimeSpan.FromSeconds(30),
                _ => Task.FromResult(ConfigMaps.ErrorMessage is not null && Secrets.ErrorMessage is not null),
                Cancellation);
        }

        /// <summary>Advances the clock past the sync timeouts and waits for a log event.</summary>
        public async Task ExpireSyncTimeoutAsync(int eventId)
        {
            Time.Advance(SnapshotFile.SyncTimeout);
            await Time.WaitForTimerAsync(
                span => span == SnapshotFile.SlowSyncTimeout - SnapshotFile.SyncTimeout, Cancellation);
            Time.Advance(SnapshotFile.SlowSyncTimeout);
            await log.WaitForMessageAsync(eventId, "", Cancellation);
        }

        public async ValueTask DisposeAsync()
        {
            await stop.CancelAsync();
            await runTask.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            stop.Dispose();
        }
    }
}
