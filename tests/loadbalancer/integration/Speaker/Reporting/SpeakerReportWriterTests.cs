using System.Threading.Channels;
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
    public async Task Report_is_stale_during_a_slow_write_and_current_after_it()
    {
        var ns = await api.CreateNamespaceAsync(Cancellation);
        await using var client = InterceptingHandler.CreateClient(
            await api.GetServerAsync(), InterceptingHandler.Delay(TimeSpan.FromSeconds(12)));
        var time = TimeProvider.System;
        var pods = new Informer<Pod>(client, Kinds.Pod, new InformerScope(ns), time, NullLogger.Instance);
        var staleness = Channel.CreateUnbounded<bool>();
        var options = new SpeakerOptions(new NodeName("a"), "speaker-a", ns);
        var writer = new SpeakerReportWriter(
            () => new SpeakerReport(), pods, client, options, time, NullLogger.Instance)
        {
            OnStalenessChanged = isStale => staleness.Writer.TryWrite(isStale),
        };
        using var stop = new TimeoutSource(TimeSpan.FromMinutes(1), time, Cancellation);
        var run = writer.RunAsync(stop.Token);

        Assert.True(await staleness.Reader.ReadAsync(stop.Token));
        Assert.False(await staleness.Reader.ReadAsync(stop.Token));

        Assert.Null((await client.GetAsync(Kinds.SpeakerReport, new Api.Meta.ObjectKey(ns, "a"), Cancellation)).Error);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
    }
}
