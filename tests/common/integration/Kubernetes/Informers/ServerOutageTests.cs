using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Waiting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Kubernetes.Informers;

/// <summary>
/// Verifies informers against a kube-apiserver that is killed, frozen, terminated or restored from a backup.
/// </summary>
[NeedsApiServer]
public sealed class ServerOutageTests(DedicatedApiServerFixture api)
    : IClassFixture<DedicatedApiServerFixture>, IAsyncLifetime
{
    private LocalApiServer server = null!;
    private KubernetesClient writer = null!;
    private string ns = "";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        server = api.Server;
        ns = await server.CreateNamespaceAsync(Cancellation);
        writer = KubernetesClient.Connect(
            server.CreateConfiguration(), TimeProvider.System, NullLoggerFactory.Instance);
    }

    public ValueTask DisposeAsync() => writer?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Fact]
    public async Task Informer_resumes_after_the_server_is_killed_and_restarted()
    {
        await CreateOrPatchAsync("a", "1");
        await CreateOrPatchAsync("unchanged", "1");
        await using var watcher = StartInformer();
        await watcher.Feed.WaitUntilAsync(feed => feed.IsSynced, Cancellation);
        await server.KillServerAsync();
        Assert.Equal(2, watcher.Informer.Store.Count);
        Assert.True(watcher.Informer.IsSynced);

        await server.StartServerAsync();
        await CreateOrPatchAsync("a", "2");
        await watcher.Feed.WaitUntilAsync(feed => GetValue(feed, "a") == "2", Cancellation);
        Assert.Single(watcher.Feed.Changes, change => change.Key.Name == "unchanged");

        // A relist delivers its objects before it completes and clears the error.
        await Eventually.WaitUntilAsync(
            "the informer is healthy", TimeSpan.FromSeconds(60), _ => Task.FromResult(watcher.Informer.ErrorMessage),
            error => error is null, Cancellation);
    }

    [Fact]
    public async Task Informer_accepts_older_resource_versions_after_the_server_is_restored_from_a_backup()
    {
        await CreateOrPatchAsync("old", "1");
        await CreateOrPatchAsync("changed", "1");
        var backup = await server.BackUpAsync();
        for (var value = 2; value <= 200; value++)
            await CreateOrPatchAsync("changed", $"{value}");
        await CreateOrPatchAsync("created-later", "1");
        await DeleteAsync("old");
        await using var watcher = StartInformer();
        await watcher.Feed.WaitUntilAsync(feed => feed.IsSynced, Cancellation);
        Assert.Equal(["changed", "created-later"], GetNames(watcher));

        await server.RestoreAsync(backup);
        await watcher.Feed.WaitUntilAsync(
            feed =>
                (GetValue(feed, "old"), GetValue(feed, "changed"), GetValue(feed, "created-later")) == ("1", "1", null),
            Cancellation);

        // Restore again. Before the informer reconnects, write until the server's resourceVersion exceeds the
        // informer's.
        await CreateOrPatchAsync("created-later", "2");
        await watcher.Feed.WaitUntilAsync(feed => GetValue(feed, "created-later") == "2", Cancellation);
        await server.RestoreAsync(backup);
        for (var value = 0; value < 50; value++)
            await CreateOrPatchAsync("other", $"{value}");
        await watcher.Feed.WaitUntilAsync(
            feed => GetValue(feed, "other") == "49" && GetValue(feed, "created-later") is null, Cancellation);
    }

    [Fact]
    public async Task Informer_resumes_after_the_server_is_frozen_and_thawed()
    {
        await using var watcher = StartInformer();
        await watcher.Feed.WaitUntilAsync(feed => feed.IsSynced, Cancellation);
        server.FreezeServer();
        var timedOutResult =
            await writer.CreateAsync(Kinds.ConfigMap, CreateConfigMap("a"), TimeSpan.FromSeconds(1), Cancellation);
        Assert.Equal(ApiErrorReason.Timeout, timedOutResult.Error!.Reason);
        server.ThawServer();
        await CreateOrPatchAsync("b", "1");
        await watcher.Feed.WaitUntilAsync(feed => GetValue(feed, "b") == "1", Cancellation);
    }

    [Fact]
    public async Task Informer_resumes_after_the_server_is_terminated_and_restarted()
    {
        await using var watcher = StartInformer();
        await watcher.Feed.WaitUntilAsync(feed => feed.IsSynced, Cancellation);
        await server.TerminateServerAsync();

        // A terminating server keeps its connections open for a minute with idle watches. New requests are refused or
        // get a 503 response.
        var result =
            await watcher.Client.CreateAsync(
                Kinds.ConfigMap, CreateConfigMap("x"), TimeSpan.FromSeconds(30), Cancellation);
        Assert.True(result.Error is { Reason: ApiErrorReason.Unreachable or ApiErrorReason.ServiceUnavailable });
        await server.KillServerAsync();
        await server.StartServerAsync();
        await CreateOrPatchAsync("b", "1");
        await watcher.Feed.WaitUntilAsync(feed => GetValue(feed, "b") == "1", Cancellation);
    }

    private ConfigMap CreateConfigMap(string name) =>
        new() { Metadata = new Api.Meta.ObjectMeta() { Namespace = ns, Name = name } };

    private string? GetValue(InformerFeed<ConfigMap> feed, string name) =>
        feed.View.GetValueOrDefault(new Api.Meta.ObjectKey(ns, name))?.Data?.GetValueOrDefault("value");

    private static IEnumerable<string> GetNames(RunningInformer<ConfigMap> watcher) =>
        watcher.Feed.View.Keys.Select(key => key.Name).Order(StringComparer.Ordinal);

    private RunningInformer<ConfigMap> StartInformer() => new(
        server.CreateConfiguration(), Kinds.ConfigMap, new InformerScope(
            ns, null, "metadata.name!=kube-root-ca.crt"));

    private Task CreateOrPatchAsync(string name, string value)
    {
        var body = $$"""
            {"metadata": {"namespace": "{{ns}}", "name": "{{name}}"}, "data": {"value": "{{value}}"} }
            """;
        return writer.CreateOrPatchAsync(Kinds.ConfigMap, new Api.Meta.ObjectKey(ns, name), body, Cancellation);
    }

    private async Task DeleteAsync(string name) =>
        Assert.True(
            (await writer.DeleteAsync(Kinds.ConfigMap, new Api.Meta.ObjectKey(ns, name), null, Cancellation))
                .IsSuccess);
}
