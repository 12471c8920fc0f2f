using System.Collections.Concurrent;
using System.Net.WebSockets;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Filters.Selection;

/// <summary>Tests the upgrade and connection reuse settings of <see cref="UpstreamRule"/>.</summary>
public sealed class UpstreamFilterTests : ProxyTest
{
    [Theory]
    [InlineData("WebSocket", true)]
    [InlineData("spdy", false)]
    [InlineData(null, false)]
    public async Task Only_allowed_upgrades_are_relayed(string? allowed, bool isRelayed)
    {
        var settings = new UpstreamRule { AllowedUpgrades = allowed is null ? [] : [allowed] };
        await ServeAsync(new ProxyPolicy { Upstream = settings });
        using var socket = new ClientWebSocket();
        socket.Options.CollectHttpResponseDetails = true;

        await socket.ConnectAsync(new Uri($"ws://127.0.0.1:{Port}/"), Cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.Equal(isRelayed ? 101 : 403, (int)socket.HttpStatusCode);
    }

    [Fact]
    public async Task Backend_is_offered_only_the_allowed_protocols()
    {
        await ServeAsync(new ProxyPolicy { Upstream = new UpstreamRule { AllowedUpgrades = ["spdy"] } });
        Client.DefaultRequestHeaders.Add("Connection", "Upgrade");
        Client.DefaultRequestHeaders.Add("Upgrade", "other, SPDY/3.1");

        using var response = await GetAsync("/");

        var echo = await response.Content.ReadAsStringAsync(Cancellation);
        Assert.Contains("\nUpgrade: SPDY/3.1\n", echo, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, ReuseMode.Never, 3)]
    [InlineData(true, ReuseMode.Never, 3)]
    [InlineData(true, ReuseMode.Safe, 1)]
    public async Task Connection_reuse_can_be_disabled(bool usesHttp2, ReuseMode mode, int expectedConnections)
    {
        var connections = new ConcurrentDictionary<string, bool>();
        await using var backend = await TestBackend.StartAsync(context =>
        {
            connections.TryAdd(context.Connection.Id, true);
            return Task.CompletedTask;
        });
        // The rule's policy sets another member, which must not hide the Gateway's setting.
        Policies["a/gateway"] = new ProxyPolicy { Upstream = new UpstreamRule { ReuseConnections = mode } };
        Policies["a/rule"] = new ProxyPolicy { Upstream = new UpstreamRule { ReadTimeout = TimeSpan.FromHours(1) } };
        var rule = CreateRule() with { Backends = [new WeightedBackend("b", 1, [], usesHttp2)], Policies = ["a/rule"] };
        var endpoints = new Dictionary<string, IReadOnlyList<string>>
        {
            ["b"] = [usesHttp2 ? backend.Http2Endpoint : backend.Endpoint],
        };
        var port = CreatePort(rule) with { Policies = ["a/gateway"] };
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot([port], endpoints) { Policies = Policies });

        for (var i = 0; i < 3; i++)
        {
            using var response = await GetAsync("/");
            Assert.True(response.IsSuccessStatusCode);
        }

        Assert.Equal(expectedConnections, connections.Count);
    }

    [Theory]
    [InlineData("HEAD", "", ReuseMode.Safe, 3)]
    [InlineData("HEAD", "", ReuseMode.Always, 1)]
    [InlineData("GET", "{}", ReuseMode.Safe, 3)]
    [InlineData("GET", "{}", ReuseMode.Always, 1)]
    public async Task Only_a_route_that_opts_in_reuses_a_connection_after_HEAD_or_an_unusual_body(
        string method, string body, ReuseMode mode, int expectedConnections)
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        var connections = new ConcurrentDictionary<string, bool>();
        rig.Policies["a/policy"] = new ProxyPolicy { Upstream = new UpstreamRule { ReuseConnections = mode } };
        rig.Rule = rig.Rule with { Policies = ["a/policy"] };
        var endpoint = await rig.ServeAsync(async connection =>
        {
            connections.TryAdd(connection.Id, true);
            await connection.ReadBodyAsync();
            // A response that overtakes the end of the proxy's upload task also closes the connection.
            await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, Cancellation);
            await connection.SendHeadersAsync(200);
        });

        for (var i = 0; i < 3; i++)
        {
            using var request = new HttpRequestMessage(new HttpMethod(method), "/");
            request.Content = new StringContent(body);
            using var response = await rig.Client.SendAsync(request, Cancellation);
        }

        Assert.Equal(expectedConnections, connections.Count);
        rig.Rule = rig.Rule with { Policies = null };
        await rig.SetEndpointsAsync(endpoint.Address);
        await rig.GetStringAsync();
        Assert.Equal(expectedConnections + 1, connections.Count);
    }
}
