using Clarion.Proxy.Filters.Access.BasicAuth;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

public sealed class BasicAuthFilterTests : AccessFilterTest
{
    // libxcrypt created the bcrypt hashes, and OpenSSL the APR1 hashes.
    [Theory]
    [InlineData("$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW", "U*U")]
    [InlineData("$2y$05$abcdefghijklmnopqrstuuMpLhh66NJUQMuZ6FwRQX0sqAEKeWcKW", "U*U")]
    [InlineData("$apr1$abcdefgh$T64oOxnD8c28.dQa.2Lty1", "open sesame")]
    [InlineData("$apr1$xy$WjpRfsHAFH60lU4yjo9fO.", "pässword that is longer than sixteen bytes")]
    [InlineData("{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=", "password")]
    public async Task Only_the_right_user_with_the_right_password_is_accepted(string hash, string password)
    {
        await ServeAsync(CreatePolicy(hash));
        Assert.Equal(200, await GetStatusAsync(First, Basic("ann", password)));
        Assert.Equal(401, await GetStatusAsync(First, Basic("ann", password + "x")));
        Assert.Equal(401, await GetStatusAsync(First, Basic("ann", "")));
        Assert.Equal(401, await GetStatusAsync(First, Basic("ann", new string('x', 300))));
        Assert.Equal(401, await GetStatusAsync(First, Basic("ann", $"{password}\0{password}")));
        Assert.Equal(401, await GetStatusAsync(First, Basic("bob", password)));
    }

    [Theory]
    [InlineData("X-Other: 1")]
    [InlineData("Authorization: Basic")]
    [InlineData("Authorization: Basic !!!")]
    [InlineData("Authorization: Basic YW5u")]
    [InlineData("Authorization: Bearer YW5uOmE=")]
    [InlineData("Authorization: Basic YW5uOmE=\r\nAuthorization: Basic Ym9iOmE=")]
    public async Task Request_without_usable_credentials_gets_a_challenge(string header)
    {
        var rule = CreateBasicAuth(("ann", "a")).BasicAuth! with { Realm = "Büro \"€\"\r\n" };
        await ServeAsync(new ProxyPolicy { BasicAuth = rule });
        var reply = await SendAsync(First, header);
        Assert.Equal(401, reply.Status);
        Assert.Equal("Basic realm=\"Büro \\\"€\\\"\", charset=\"UTF-8\"", reply["WWW-Authenticate"]);
    }

    [Theory]
    [InlineData("secret")]
    [InlineData("$2y$31$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW")]
    public async Task Unsupported_or_too_expensive_hash_fails_closed_and_is_logged(string hash)
    {
        await ServeAsync(CreatePolicy(hash));
        Assert.Equal(401, await GetStatusAsync(First, Basic("ann", "secret")));
        Assert.Contains(Logs.Warnings, line => line.Contains("a/policy rejects user ann", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Changed_password_invalidates_the_cache()
    {
        await ServeAsync(CreateBasicAuth(("ann", "old")));
        Assert.Equal(200, await GetStatusAsync(First, Basic("ann", "old")));
        await ServeAsync(CreateBasicAuth(("ann", "new")));
        Assert.Equal(401, await GetStatusAsync(First, Basic("ann", "old")));
        Assert.Equal(200, await GetStatusAsync(First, Basic("ann", "new")));
    }

    [Fact]
    public async Task Gateway_and_route_must_both_accept_the_user()
    {
        await ServeBothAsync(CreateBasicAuth(("ann", "a"), ("bob", "b")), CreateBasicAuth(("ann", "a"), ("eve", "e")));
        Assert.Equal(200, await GetStatusAsync(First, Basic("ann", "a")));
        Assert.Equal(401, await GetStatusAsync(First, Basic("bob", "b")));
        Assert.Equal(401, await GetStatusAsync(First, Basic("eve", "e")));
    }

    [Fact]
    public async Task Guesses_are_slowed_down_and_lock_out_no_user_at_the_same_address()
    {
        await ServeAsync(CreateBasicAuth(("ann", "a"), ("bob", "b")));
        // With this offset, no periodic timer of the proxy is due at the same time as a delayed response.
        Time.Advance(TimeSpan.FromMilliseconds(7));
        for (var i = 0; i < PasswordVerifier.MaxFailuresPerMinute; i++)
            Assert.Equal(401, await GetStatusAsync(First, Basic("ann", $"guess {i}")));
        Assert.Equal(200, await GetStatusAsync(First, Basic("bob", "b")));

        var interval = TimeSpan.FromMinutes(1) / PasswordVerifier.MaxFailuresPerMinute;
        for (var i = 0; i < 3 * PasswordVerifier.MaxFailuresPerMinute; i++)
        {
            var guess = GetStatusAsync(First, Basic("ann", "guess"));
            await Time.WaitForTimerAsync(delay => delay == interval, Cancellation);
            Assert.Equal(200, await GetStatusAsync(First, Basic("ann", "a")));
            Assert.Equal(200, await GetStatusAsync(First, Basic("bob", "b")));
            Assert.False(guess.IsCompleted);
            Time.Advance(interval);
            Assert.Equal(401, await guess);
        }
    }

    private static ProxyPolicy CreatePolicy(string hash) =>
        new() { BasicAuth = new BasicAuthRule("Site", new Dictionary<string, string> { ["ann"] = hash }) };
}
