using Clarion.Linux.Streams;
using Clarion.Primitives;
using Clarion.Speaker.Bgp;

namespace Clarion.Tests.Integration.Speaker.Bgp;

/// <summary>Tests the probable cause that the kernel's counters add to the error of a BGP session.</summary>
public sealed class DroppedSegmentMonitorTests
{
    [Fact]
    public void Cause_expires_when_the_drops_stop_although_the_session_stays_down()
    {
        var counters = default(DroppedSegments);
        var monitor = new DroppedSegmentMonitor(() => counters);
        counters = counters with { Md5Mismatch = 1 };

        Assert.Contains("MD5", Diagnose(minute: 0), StringComparison.Ordinal);
        Assert.Contains("MD5", Diagnose(minute: 2), StringComparison.Ordinal);
        Assert.Equal("refused", Diagnose(minute: 3));

        string? Diagnose(int minute) =>
            monitor.Diagnose(isUp: false, "refused", Instant.Zero + TimeSpan.FromMinutes(minute));
    }
}
