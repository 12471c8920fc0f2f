using Clarion.Announcing.Layer2.Responders;
using Clarion.Neighbors.Frames;
using Clarion.Primitives;
using Clarion.Speaker.Layer2.Reporting;
using Clarion.Testing.Logging;

namespace Clarion.Tests.Integration.Speaker.Layer2;

/// <summary>Tests the log messages about frames that the announcer does not answer.</summary>
public sealed class FrameReporterTests
{
    [Fact]
    public void Dropped_frames_are_reported_until_a_minute_after_the_last_drop()
    {
        using var log = new CapturingLogger();
        var reporter = new FrameReporter(log);
        var frames = new UnansweredFrames();

        Assert.False(IsDropping(second: 0, drops: 0));
        Assert.True(IsDropping(second: 1, drops: 3));
        Assert.True(IsDropping(second: 50, drops: 1));
        Assert.True(IsDropping(second: 100, drops: 0));
        Assert.False(IsDropping(second: 111, drops: 0));

        bool IsDropping(int second, int drops)
        {
            frames.AddDropped(drops);
            reporter.Report(frames, Instant.Zero + TimeSpan.FromSeconds(second));
            return reporter.IsDropping;
        }
    }

    [Fact]
    public void Reporter_logs_invalid_frames_and_floods_once_each_and_ignores_ARP_replies()
    {
        using var log = new CapturingLogger();
        var reporter = new FrameReporter(log);
        var frames = new UnansweredFrames();
        for (var i = 0; i < 2; i++)
        {
            frames.Increment(DropReason.NotArpRequest);
            frames.Increment(DropReason.HopLimitNot255);
            frames.AddDropped(10);
            reporter.Report(frames, Instant.Zero);
        }

        Assert.Collection(
            log.Lines,
            line => Assert.Contains("HopLimitNot255", line.Text, StringComparison.Ordinal),
            line => Assert.Contains("flood", line.Text, StringComparison.Ordinal));
    }
}
