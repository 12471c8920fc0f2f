using Clarion.Neighbors.Frames;
using Clarion.Speaker.Layer2.Reporting;
using Clarion.Speaker.Layer2.Responders;
using Clarion.Testing.Logging;

namespace Clarion.Tests.Integration.Speaker;

/// <summary>Tests the log messages about frames that the announcer does not answer.</summary>
public sealed class FrameReporterTests
{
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
            reporter.Report(frames);
        }

        Assert.Collection(
            log.Lines,
            line => Assert.Contains("HopLimitNot255", line.Text, StringComparison.Ordinal),
            line => Assert.Contains("flood", line.Text, StringComparison.Ordinal));
    }
}
