using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

public sealed class ConnectionLimitFilterTests : AccessFilterTest
{
    [Fact]
    public async Task WebSocket_counts_across_snapshots_until_it_ends()
    {
        await ServeAsync(CreateLimit(2));
        using var socket = await OpenWebSocketAsync(First);
        await ServeAsync(CreateLimit(1));
        var rejected = await SendAsync(First);
        Assert.Equal(429, rejected.Status);
        Assert.Equal("1", rejected["Retry-After"]);
        Assert.Equal(200, await GetStatusAsync(Second));
        socket.Abort();
        await WaitUntilAsync(() => GetStatusAsync(First), status => status == 200, "a free slot");
    }

    [Fact]
    public async Task All_limits_apply_and_a_rejected_request_holds_no_slot()
    {
        await ServeBothAsync(CreateLimit(2), CreateLimit(1, "X-Key"));
        using var first = await OpenWebSocketAsync(First, "X-Key: a");
        Assert.Equal(429, await GetStatusAsync(First, "X-Key: a"));
        using var second = await OpenWebSocketAsync(First, "X-Key: b");
        Assert.Equal(429, await GetStatusAsync(First, "X-Key: c"));
    }

    private static ProxyPolicy CreateLimit(int max, string? header = null) =>
        new() { ConnectionLimit = new ConnectionLimitRule(max, new LimitKey(header)) };
}
