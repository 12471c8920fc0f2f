using System.Collections.Concurrent;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Reports;
using Clarion.Kubernetes.Informers;
using Clarion.Primitives;
using Clarion.Speaker;
using Clarion.Speaker.Reporting;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Speaker.Reporting;

[Slow]
public sealed class SpeakerReportWriterTests(EmbeddedApiServerFixture api)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Report_is_not_stale_during_a_slow_first_attempt() =>
        Assert.Empty(await GetStalenessChangesAsync(failsOnce: false));

    [Fact]
    public async Task Report_is_stale_during_a_slow_retry_and_current_after_it() =>
        Assert.Equal([true, false], await GetStalenessChangesAsync(failsOnce: true));

    /// <summary>Runs a writer until it has stored its report with a write that takes 12 s.</summary>
    private async Task<List<bool>> GetStalenessChangesAsync(bool failsOnce)
    {
        var ns = await api.CreateNamespaceAsync(Cancellation);
        var delay = InterceptingHandler.Delay(TimeSpan.FromSeconds(12));
        var attempts = 0;
        var isWritten = false;
        await using var client = InterceptingHandler.CreateClient(
            await api.GetServerAsync(), async (request, forward, cancellationToken) =>
            {
                if (Interlocked.Increment(ref attempts) == 1 && failsOnce)
                    return new HttpResponseMessage(System.Net.HttpStatusCode.Forbidden);
                var response = await delay(request, forward, cancellationToken);
                Volatile.Write(ref isWritten, true);
                return response;
            });
        var time = TimeProvider.System;
        var pods = new Informer<Pod>(client, Kinds.Pod, new InformerScope(ns), time, NullLogger.Instance);
        var changes = new ConcurrentQueue<bool>();
        var nextIteration = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var options = new SpeakerOptions(new NodeName("a"), "speaker-a", ns);
        var writer = new SpeakerReportWriter(BuildReport, pods, client, options, time, NullLogger.Instance)
        {
            OnStalenessChanged = changes.Enqueue,
        };
        using var stop = new TimeoutSource(TimeSpan.FromMinutes(1), time, Cancellation);
        var run = writer.RunAsync(stop.Token);

        await nextIteration.Task.WaitAsync(stop.Token);

        Assert.Null((await client.GetAsync(Kinds.SpeakerReport, new Api.Meta.ObjectKey(ns, "a"), Cancellation)).Error);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
        return [.. changes];

        SpeakerReport BuildReport()
        {
            if (Volatile.Read(ref isWritten))
                nextIteration.TrySetResult();
            return new SpeakerReport();
        }
    }
}
