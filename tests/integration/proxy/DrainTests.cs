using Clarion.Proxy;

namespace Clarion.Tests.Integration.Proxy;

/// <summary>Tests for how long a terminating proxy accepts new connections.</summary>
public sealed class DrainTests : ManualTimeProxyTest
{
    [Fact]
    public async Task Drain_continues_until_no_connection_has_arrived_for_the_quiet_period()
    {
        await ServeAsync(CreateRule());
        var drain = Proxy.DrainAsync();

        for (var period = 0; period < 3; period++)
        {
            await ConnectAndEndQuietPeriodAsync();
            await WaitForNextQuietPeriodAsync(drain);
        }

        Time.Advance(ProxyServer.QuietPeriod);
        await drain.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);
    }

    [Fact]
    public async Task Clients_cannot_extend_the_drain_beyond_its_limit()
    {
        await ServeAsync(CreateRule());
        var drain = Proxy.DrainAsync();

        for (var period = 1; period < ProxyServer.MaxDrainDelay / ProxyServer.QuietPeriod; period++)
        {
            await ConnectAndEndQuietPeriodAsync();
            await WaitForNextQuietPeriodAsync(drain);
        }

        await ConnectAndEndQuietPeriodAsync();
        await drain.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);
    }

    private async Task ConnectAndEndQuietPeriodAsync()
    {
        var response = await SendRawAsync("GET / HTTP/1.0\r\nHost: a\r\n\r\n");
        Assert.StartsWith("HTTP/1.1 200", response, StringComparison.Ordinal);
        Time.Advance(ProxyServer.QuietPeriod);
    }

    private async Task WaitForNextQuietPeriodAsync(Task drain)
    {
        await Task.WhenAny(drain, Time.WaitForTimerAsync(delay => delay == ProxyServer.QuietPeriod, Cancellation));
        Assert.False(drain.IsCompleted);
    }
}
