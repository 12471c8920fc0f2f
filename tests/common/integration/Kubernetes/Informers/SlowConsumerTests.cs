using System.Globalization;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Kubernetes.Informers;
using Clarion.Testing.Kubernetes;

namespace Clarion.Tests.Integration.Kubernetes.Informers;

/// <summary>
/// Verifies memory use when a real kube-apiserver sends many events and a subscriber does not consume them.
/// </summary>
[NeedsApiServer]
[Collection(nameof(ProcessMemoryTests))]
public sealed class SlowConsumerTests(ApiServerFixture api)
{
    private const int EventCount = 50_000;
    private const int ObjectCount = 100;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Stalled_subscriber_holds_one_entry_per_object_after_fifty_thousand_events()
    {
        var server = await api.GetApiServerAsync();
        var ns = await api.CreateNamespaceAsync(Cancellation);
        await using var watcher = new RunningInformer<ConfigMap>(
            server.CreateConfiguration(), Kinds.ConfigMap, new InformerScope(ns, "slow"));
        using var slowSubscription = watcher.Informer.Subscribe(() => { });
        using var signal = new SemaphoreSlim(0);
        using var fastSubscription = watcher.Informer.Subscribe(() => signal.Release());
        await watcher.Informer.WaitForSyncAsync(Cancellation);
        await WriteAsync(server, ns, 0, ObjectCount);
        await TakeUntilAsync(fastSubscription, signal, ObjectCount);
        var heapBytesBefore = GC.GetTotalMemory(forceFullCollection: true);

        // Write directly to etcd, because sending these writes through the API server would take a minute.
        await WriteAsync(server, ns, ObjectCount, EventCount);
        await TakeUntilAsync(fastSubscription, signal, EventCount);
        var growthBytes = GC.GetTotalMemory(forceFullCollection: true) - heapBytesBefore;

        // The API server ends a watch that falls behind. A relist can then deliver the last object before the others.
        await watcher.StopAsync();
        Assert.Equal(ObjectCount, slowSubscription.Count);
        Assert.True(growthBytes < 8_000_000, $"The heap grew by {growthBytes:n0} bytes after {EventCount:n0} events.");
        while (slowSubscription.TryTake(out var change))
        {
            Assert.True(watcher.Informer.Store.TryGet(change.Key, out var newest));
            Assert.Same(newest, change.After);
        }
    }

    private static int GetNumber(ConfigMap map) => int.Parse(map.Data!["n"], CultureInfo.InvariantCulture);

    /// <summary>Consumes and discards changes until the one with the given number arrives.</summary>
    private static async Task TakeUntilAsync(Subscription<ConfigMap> fastSubscription, SemaphoreSlim signal, int number)
    {
        while (true)
        {
            while (fastSubscription.TryTake(out var change))
            {
                if (GetNumber(change.After!) == number)
                    return;
            }

            await signal.WaitAsync(Cancellation);
        }
    }

    /// <summary>
    /// Writes the objects numbered <c>firstNumber</c> to <c>lastNumber</c>. Objects in one transaction share a
    /// revision, so a watch that resumes in the middle of a transaction misses the rest. The last object therefore gets
    /// its own transaction, so that the watch always receives it.
    /// </summary>
    private static async Task WriteAsync(LocalApiServer server, string ns, int firstNumber, int lastNumber)
    {
        for (var batchStart = firstNumber; batchStart < lastNumber; batchStart += ObjectCount)
            await server.PutIntoEtcdAsync(Enumerable.Range(batchStart, ObjectCount).Select(CreateEntry), Cancellation);
        await server.PutIntoEtcdAsync([CreateEntry(lastNumber)], Cancellation);

        (string Key, string Json) CreateEntry(int number)
        {
            var name = $"m{number % ObjectCount}";
            var filler = new string('x', 500);
            var json = $$"""
                {"kind":"ConfigMap","apiVersion":"v1",
                 "metadata":{"name":"{{name}}","namespace":"{{ns}}","uid":"{{name}}","labels":{"slow":""} },
                 "data":{"n":"{{number}}","filler":"{{filler}}"} }
                """;
            return ($"/registry/configmaps/{ns}/{name}", json);
        }
    }
}
