using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Speaker;
using Clarion.Testing.Logging;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Speaker.Lifecycle;

/// <summary>Tests the order in which a speaker stops its loops.</summary>
public sealed class SpeakerShutdownTests(EmbeddedApiServerFixture api)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Shutdown_keeps_announcing_until_all_other_loops_have_stopped()
    {
        var log = new CapturingLogger();
        var options = new SpeakerOptions(new Primitives.NodeName("a"), "speaker-a", "metallb-system");
        var configuration = new ClientConfiguration { Server = new Uri("http://127.0.0.1:1") };
        await using var client = KubernetesClient.Connect(configuration, TimeProvider.System, log);
        using var speaker = SpeakerFactory.Create(
            options, client, TimeProvider.System, log,
            _ => (exclusion, onOutcome) => new FakeAnnouncer(exclusion, ["eth0"], onOutcome),
            (_, _) => new FakeGossip());
        using var stop = new CancellationTokenSource();
        var slowLoop = new TaskCompletionSource();
        var announcerToken = CancellationToken.None;
        speaker.AddLoop("slow", _ => slowLoop.Task);
        speaker.AddLoop(new("answers", token =>
        {
            announcerToken = token;
            return Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, token);
        })
        {
            StopsLast = true,
        });

        var runTask = speaker.RunAsync(stop.Token);
        await stop.CancelAsync();
        Assert.False(announcerToken.IsCancellationRequested);
        slowLoop.SetResult();
        await runTask;
        Assert.True(announcerToken.IsCancellationRequested);
    }

    [Fact]
    public async Task Shutdown_stops_the_announcer_after_the_other_loops()
    {
        await using var cluster = await Cluster.StartAsync(await api.GetServerAsync(), Cancellation, "a");
        var announcerCreated = new TaskCompletionSource<FakeAnnouncer>(
            TaskCreationOptions.RunContinuationsAsynchronously);
        using var speaker = SpeakerFactory.Create(
            new SpeakerOptions(new Primitives.NodeName(cluster.GetNodeName("a")), "speaker-a", cluster.Namespace),
            cluster.Client, TimeProvider.System,
            new CapturingLogger(),
            _ => (exclusion, onOutcome) =>
            {
                var announcer = new FakeAnnouncer(exclusion, ["eth0"], onOutcome);
                announcerCreated.TrySetResult(announcer);
                return announcer;
            },
            (_, _) => new FakeGossip());
        using var stop = new CancellationTokenSource();
        var announcerToken = CancellationToken.None;
        var wasAnnouncing = false;
        speaker.AddLoop("other", async token =>
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            wasAnnouncing = !announcerToken.IsCancellationRequested;
        });

        var runTask = speaker.RunAsync(stop.Token);
        announcerToken = await (await announcerCreated.Task.WaitAsync(Cancellation)).Started.WaitAsync(Cancellation);
        await stop.CancelAsync();
        await runTask;
        Assert.True(wasAnnouncing);
        Assert.True(announcerToken.IsCancellationRequested);
    }
}
