using System.Net;
using Clarion.Proxy;
using Clarion.Proxy.Filters.Selection;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Proxy.Filters.Selection;

/// <summary>Tests session persistence (<c>sessionPersistence</c>).</summary>
public sealed class SessionTests : ManualTimeProxyTest
{
    private static readonly SessionRule CookieSession = new(
        "id", new byte[16], "/x", true, TimeSpan.FromHours(1), TimeSpan.FromMinutes(1));

    private readonly List<TestBackend> backends = [];

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        foreach (var name in new[] { "a", "b", "c" })
            backends.Add(
                await TestBackend.StartAsync(context => context.Response.WriteAsync(name, context.RequestAborted)));
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        foreach (var backend in backends)
            await backend.DisposeAsync();
    }

    [Theory]
    [InlineData(null)]
    [InlineData("/")]
    public async Task Session_keeps_its_endpoint_across_proxies_until_the_endpoint_is_removed(string? cookiePath)
    {
        var session = new SessionRule("id", new byte[16], cookiePath);
        await using var otherProxy = new ProxyServer(NullLogger.Instance, new RequestStatistics(Time), Time);
        var port = FreePorts.Take(1)[0];
        await otherProxy.ApplySnapshotAsync(CreateSnapshot(port, session, backends));
        await Proxy.ApplySnapshotAsync(CreateSnapshot(Port, session, backends));
        var (firstBackend, token) = await SendAsync(Port, cookiePath, "");
        Assert.NotEqual("", token);
        for (var i = 0; i < 10; i++)
            Assert.Equal((firstBackend, ""), await SendAsync(i % 2 == 0 ? Port : port, cookiePath, token));

        await Proxy.ApplySnapshotAsync(
            CreateSnapshot(Port, session, backends.Where((_, i) => "abc"[i] != firstBackend[0])));
        var (nextBackend, newToken) = await SendAsync(Port, cookiePath, token);
        Assert.NotEqual(firstBackend, nextBackend);
        Assert.NotEqual("", newToken);
        Assert.Equal((nextBackend, ""), await SendAsync(Port, cookiePath, newToken));
    }

    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(59, 0.5, true)]
    [InlineData(61, 0.5, false)]
    [InlineData(30, 1.5, false)]
    public async Task Session_expires_after_its_absolute_or_idle_timeout(
        int ageMinutes, double idleMinutes, bool isValid)
    {
        // The third endpoint belongs to a backend with weight 0, so only an existing session can reach it.
        await Proxy.ApplySnapshotAsync(CreateSnapshot(Port, CookieSession, backends.Take(2), backends[2]));
        var now = Time.GetUtcNow();
        var token = new SessionToken(
            backends[2].Endpoint, now.AddMinutes(-ageMinutes).ToUnixTimeMilliseconds(),
            now.AddMinutes(-idleMinutes).ToUnixTimeMilliseconds()).Encrypt(CookieSession.Key);
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{Port}/");
        request.Headers.Add("Cookie", $"one=1; id={token}");
        using var response = await Client.SendAsync(request, Cancellation);
        Assert.Equal(isValid, await response.Content.ReadAsStringAsync(Cancellation) == "c");
        var cookie = Assert.Single(response.Headers.GetValues("Set-Cookie"));
        Assert.Contains("; Path=/x; HttpOnly; SameSite=Lax; Max-Age=", cookie, StringComparison.Ordinal);
        Assert.Equal(isValid ? 60 - ageMinutes : 60, Math.Ceiling(int.Parse(cookie.Split('=')[^1], null) / 60.0));
    }

    /// <param name="retired">The endpoints of a backend with weight 0.</param>
    private static RoutingSnapshot CreateSnapshot(
        int port, SessionRule session, IEnumerable<TestBackend> ready, params TestBackend[] retired)
    {
        var rule = CreateRule() with
        {
            Session = session,
            Backends = [new WeightedBackend("pod", 1, []), new WeightedBackend("retired", 0, [])],
        };
        return new RoutingSnapshot(
            [new GatewayPort("a/front", port, port, [new GatewayListener("http", "", [rule])])],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["pod"] = [.. ready.Select(backend => backend.Endpoint)],
                ["retired"] = [.. retired.Select(backend => backend.Endpoint)],
            });
    }

    /// <returns>The name of the responding backend, and the new session token or an empty string.</returns>
    private async Task<(string Pod, string Token)> SendAsync(int port, string? cookiePath, string token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{port}/");
        if (token.Length > 0)
            request.Headers.Add(cookiePath is null ? "id" : "Cookie", cookiePath is null ? token : $"id={token}");
        using var response = await Client.SendAsync(request, Cancellation);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        var header = response.Headers.TryGetValues(cookiePath is null ? "id" : "Set-Cookie", out var values)
            ? values.Single()
            : "";
        return (
            await response.Content.ReadAsStringAsync(Cancellation),
            header.Split(';')[0].Replace("id=", "", StringComparison.Ordinal));
    }
}
