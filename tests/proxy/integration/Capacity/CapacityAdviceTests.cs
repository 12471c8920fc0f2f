using System.Net;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Telemetry;

namespace Clarion.Tests.Integration.Proxy.Capacity;

public sealed class CapacityAdviceTests
{
    [Theory]
    [InlineData(1024, "too_many_requests", "the proxy's open file limit")]
    [InlineData(1024, "too_many_connections", "the proxy's open file limit")]
    [InlineData(1024, "out_of_memory", "the proxy's memory limit")]
    [InlineData(1_073_741_816, "too_many_requests", "the proxy's memory limit")]
    [InlineData(int.MaxValue, "too_many_connections", "the number of proxies")]
    public void Log_names_the_limit_that_causes_load_shedding(int openFiles, string reason, string limit)
    {
        using var logs = new TestLogs();
        using var statistics = new RequestStatistics(TimeProvider.System);
        using var capacity = new ProxyCapacity(
            ProxyLimits.Create(384 << 20, openFiles), statistics, TimeProvider.System, logs);

        capacity.ReportShedding(reason, IPAddress.Loopback, "shop");

        Assert.Contains($"raise {limit}", Assert.Single(logs.Warnings), StringComparison.Ordinal);
    }

    /// <summary>The size of the streams decides which limit they reach first.</summary>
    [Theory]
    [InlineData(2_000, 340, "the proxy's memory limit")]
    [InlineData(3_600, 130, "the proxy's open file limit")]
    public void Streams_are_refused_because_of_the_fuller_limit(int connections, long usedMebibytes, string limit) =>
        Assert.StartsWith(
            limit,
            ProxyLimits.Create(480 << 20, 15_000)
                .DescribeLimitToRaise("too_many_requests", usedMebibytes << 20, connections),
            StringComparison.Ordinal);
}
