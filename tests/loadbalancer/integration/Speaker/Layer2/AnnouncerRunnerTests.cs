using System.Collections.Immutable;
using Clarion.Announcing.Layer2;
using Clarion.Neighbors.Interfaces;
using Clarion.Primitives;
using Clarion.Speaker.Layer2;
using Clarion.Testing.Clocks;
using Clarion.Testing.Logging;

namespace Clarion.Tests.Integration.Speaker.Layer2;

/// <summary>Tests how <see cref="AnnouncerRunner"/> creates announcers and passes addresses to them.</summary>
public sealed class AnnouncerRunnerTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Runner_keeps_the_announcer_when_the_new_exclusion_list_is_equal()
    {
        var announcerExclusions = System.Threading.Channels.Channel.CreateUnbounded<InterfaceExclusion>();
        AnnouncerRunner? runner = null;
        runner = new AnnouncerRunner(
            (exclusion, onOutcome) =>
            {
                announcerExclusions.Writer.TryWrite(exclusion);
                // Queue an equal exclusion list here, so that the runner reads it before the test can set another list.
                runner!.SetExclusion(exclusion.Union(InterfaceExclusion.None));
                return new FakeAnnouncer(exclusion, ["eth0"], onOutcome);
            },
            _ => { }, TimeProvider.System, new CapturingLogger());
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        runner.Announce(CreateAddresses());
        runner.SetExclusion(CreateExclusion("^a"));
        var runTask = runner.RunAsync(stop.Token);

        Assert.Equal(CreateExclusion("^a"),
            await announcerExclusions.Reader.ReadAsync(Cancellation).AsTask().WaitAsync(WaitTimeout, Cancellation));
        runner.SetExclusion(CreateExclusion("^b"));
        Assert.Equal(CreateExclusion("^b"),
            await announcerExclusions.Reader.ReadAsync(Cancellation).AsTask().WaitAsync(WaitTimeout, Cancellation));

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => runTask);
        Assert.Equal(0, announcerExclusions.Reader.Count);
    }

    [Fact]
    public async Task Newer_address_list_wins_when_it_arrives_while_an_older_list_is_being_applied()
    {
        var announcer = new FakeAnnouncer(InterfaceExclusion.Default, ["eth0"], _ => { });
        AnnouncerRunner? runner = null;
        runner = new AnnouncerRunner(
            (_, _) => new InterceptingAnnouncer(announcer, () => runner!.Announce(CreateAddresses("10.7.0.2"))),
            _ => { }, TimeProvider.System, new CapturingLogger());
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        runner.Announce(CreateAddresses("10.7.0.1"));
        runner.SetExclusion(InterfaceExclusion.Default);

        var runTask = runner.RunAsync(stop.Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => runTask);
        Assert.Equal("10.7.0.2", Assert.Single(announcer.View.Outcomes).Key.ToString());
    }

    [Fact]
    public async Task Slow_start_of_the_announcer_counts_as_a_lost_link_only_after_a_timeout()
    {
        var time = new ManualTime();
        var announcer = new FakeAnnouncer(InterfaceExclusion.Default, ["eth0"], _ => { }) { IsStarting = true };
        var runner = new AnnouncerRunner((_, _) => announcer, _ => { }, time, new CapturingLogger());
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        runner.Announce(CreateAddresses("10.7.0.1"));
        runner.SetExclusion(InterfaceExclusion.Default);
        var runTask = runner.RunAsync(stop.Token);
        await announcer.Started.WaitAsync(WaitTimeout, Cancellation);

        time.Advance(TimeSpan.FromSeconds(5));
        Assert.True(runner.HasLink);
        time.Advance(TimeSpan.FromSeconds(5));
        Assert.False(runner.HasLink);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => runTask);
    }

    private static SnapshotDictionary<IpAddress, AnnouncedAddress> CreateAddresses(params string[] addresses) =>
        addresses.Select(IpAddress.ParseOrThrow).ToSnapshotDictionary(ip => ip, ip => new AnnouncedAddress(ip, []));

    private static InterfaceExclusion CreateExclusion(string pattern) =>
        InterfaceExclusion.TryParse([pattern], out var exclusion, out var error)
            ? exclusion : throw new ArgumentException(error);

    /// <summary>
    /// Wraps an announcer and runs a callback just before the announcer receives its first address list.
    /// </summary>
    private sealed class InterceptingAnnouncer(FakeAnnouncer announcer, Action beforeFirstAnnounce) : IAnnouncer
    {
        private Action? pendingCallback = beforeFirstAnnounce;

        public string? NotReadyReason => announcer.NotReadyReason;

        public Instant LastIteration => announcer.LastIteration;

        public AnnouncerView View => announcer.View;

        public void Announce(SnapshotDictionary<IpAddress, AnnouncedAddress> addresses)
        {
            Interlocked.Exchange(ref pendingCallback, null)?.Invoke();
            announcer.Announce(addresses);
        }

        public void Reannounce(ImmutableArray<IpAddress> addresses) => announcer.Reannounce(addresses);

        public Task RunAsync(CancellationToken cancellationToken) => announcer.RunAsync(cancellationToken);
    }
}
