using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

public sealed class RateLimitFilterTests : AccessFilterTest
{
    [Fact]
    public async Task Client_over_its_burst_gets_429_until_a_token_is_added()
    {
        await ServeAsync(CreateLimit(burst: 2));
        Assert.Equal(200, await GetStatusAsync(First));
        Assert.Equal(200, await GetStatusAsync(First));
        Time.Advance(TimeSpan.FromSeconds(20.5));
        var rejected = await SendAsync(First);
        Assert.Equal(429, rejected.Status);
        Assert.Equal("40", rejected["Retry-After"]);
        Assert.Equal(200, await GetStatusAsync(Second));
        Time.Advance(TimeSpan.FromSeconds(40));
        Assert.Equal(200, await GetStatusAsync(First));
        Assert.Equal(429, await GetStatusAsync(First));
    }

    [Fact]
    public async Task Buckets_survive_unrelated_edits_and_are_dropped_with_the_policy()
    {
        await ServeAsync(CreateLimit());
        Assert.Equal(200, await GetStatusAsync(First));
        await ServeAsync(CreateLimit() with { MaxBodyBytes = 5 });
        Assert.Equal(429, await GetStatusAsync(First));
        Policies.Clear();
        await ServeAsync(CreateRule());
        await ServeAsync(CreateLimit());
        Assert.Equal(200, await GetStatusAsync(First));
    }

    [Fact]
    public async Task Header_identifies_a_client_and_a_missing_or_repeated_header_does_not_bypass_the_limit()
    {
        await ServeAsync(CreateLimit(key: new LimitKey("X-Key")));
        var longKey = $"X-Key: {new string('k', 20_000)}";
        Assert.Equal(200, await GetStatusAsync(First, longKey + "1"));
        Assert.Equal(200, await GetStatusAsync(First, longKey + "2"));
        Assert.Equal(429, await GetStatusAsync(Second, longKey + "1"));
        Assert.Equal(200, await GetStatusAsync(First));
        Assert.Equal(429, await GetStatusAsync(First));
        Assert.Equal(429, await GetStatusAsync(First, "X-Key: a", "X-Key: b"));
        Assert.Equal(200, await GetStatusAsync(Second));
    }

    [Fact]
    public async Task IPv6_clients_share_the_bucket_of_their_64_bit_prefix()
    {
        var port = CreatePort(CreateRule() with { Policies = AddPolicy(CreateLimit()) });
        await ServeAsync(port with { TrustedProxies = ParseRanges("127.0.0.0/8") });
        Assert.Equal(200, await GetStatusAsync(First, "X-Forwarded-For: 2001:db8::1"));
        Assert.Equal(429, await GetStatusAsync(First, "X-Forwarded-For: 2001:db8::ffff:2"));
        Assert.Equal(200, await GetStatusAsync(First, "X-Forwarded-For: 2001:db8:0:1::1"));
    }

    [Fact]
    public async Task Exempt_client_is_not_limited_and_the_status_code_is_configurable()
    {
        await ServeAsync(CreateLimit(key: new LimitKey(null, 503, ParseRanges($"{First}/32"))));
        foreach (var source in new[] { First, First, Second })
            Assert.Equal(200, await GetStatusAsync(source));
        Assert.Equal(503, await GetStatusAsync(Second));
    }

    [Fact]
    public async Task All_limits_apply_and_a_rejected_request_takes_no_token()
    {
        await ServeBothAsync(CreateLimit(burst: 2), CreateLimit(key: new LimitKey("X-Key")));
        Assert.Equal(200, await GetStatusAsync(First, "X-Key: a"));
        Assert.Equal(429, await GetStatusAsync(First, "X-Key: a"));
        Assert.Equal(200, await GetStatusAsync(First, "X-Key: b"));
        Assert.Equal(429, await GetStatusAsync(First, "X-Key: c"));
    }

    private static ProxyPolicy CreateLimit(int burst = 1, LimitKey? key = null) =>
        new() { RateLimits = [new RateLimitRule(1, TimeSpan.FromMinutes(1), burst, key ?? new LimitKey())] };
}
