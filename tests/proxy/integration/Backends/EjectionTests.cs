using System.Net;
using System.Net.WebSockets;
using Clarion.Testing.Clocks;
using Clarion.Testing.Network;

namespace Clarion.Tests.Integration.Proxy.Backends;

/// <summary>Tests that a client cannot eject working endpoints. The clock is stopped, so an ejection lasts.</summary>
public sealed class EjectionTests
{
    private const int HostileRequests = 10;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("handshake", UpstreamProtocol.Http1)]
    [InlineData("upload", UpstreamProtocol.Http1)]
    [InlineData("upgrade", UpstreamProtocol.Http2OverTls)]
    public async Task Failure_that_the_client_provokes_does_not_eject_the_endpoint(
        string attack, UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol, time: new ManualTime());
        var rejectsUploads = attack == "upload";
        var victim = rig.CreateEndpoint(
            connection => rejectsUploads ? connection.CloseAsync() : connection.RespondAsync("victim"));
        var other = rig.CreateEndpoint(connection => connection.RespondAsync("other"));
        // With the closed port, the victim gets all requests without being the majority of the endpoints.
        await rig.SetEndpointsAsync(victim.Address, $"127.0.0.1:{FreePorts.Closed}");

        for (var i = 0; i < HostileRequests; i++)
            Assert.Equal(HttpStatusCode.BadGateway, await AttackAsync(rig, attack));

        rejectsUploads = false;
        await rig.SetEndpointsAsync(victim.Address, other.Address);
        Assert.Equal(2, await CountServingEndpointsAsync(rig));
    }

    [Fact]
    public async Task Endpoint_that_aborts_complete_uploads_is_ejected()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1, time: new ManualTime());
        var broken = rig.CreateEndpoint(async connection =>
        {
            await connection.ReadBodyAsync();
            await connection.CloseAsync();
        });
        var other = rig.CreateEndpoint(connection => connection.RespondAsync("other"));
        await rig.SetEndpointsAsync(broken.Address, $"127.0.0.1:{FreePorts.Closed}");

        for (var i = 0; i < HostileRequests; i++)
        {
            using var response = await rig.PostAsync(1);
            Assert.Equal(HttpStatusCode.BadGateway, response.StatusCode);
        }

        await rig.SetEndpointsAsync(broken.Address, other.Address);
        Assert.Equal(1, await CountServingEndpointsAsync(rig));
    }

    [Fact]
    public async Task Request_that_fails_on_most_endpoints_ejects_none()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1, time: new ManualTime());
        var isHostile = true;
        string[] addresses =
        [
            .. Enumerable.Range(0, 3).Select(index => rig.CreateEndpoint(
                connection => isHostile ? connection.CloseAsync() : connection.RespondAsync($"{index}")).Address),
        ];
        await rig.SetEndpointsAsync(addresses[..2]);

        for (var i = 0; i < HostileRequests; i++)
        {
            using var response = await rig.GetAsync();
            Assert.Equal(HttpStatusCode.BadGateway, response.StatusCode);
        }

        isHostile = false;
        await rig.SetEndpointsAsync(addresses);
        Assert.Equal(3, await CountServingEndpointsAsync(rig));
    }

    private static async Task<int> CountServingEndpointsAsync(UpstreamRig rig)
    {
        var names = new HashSet<string>();
        for (var i = 0; i < 100; i++)
            names.Add(await rig.GetStringAsync());
        return names.Count;
    }

    private static async Task<HttpStatusCode> AttackAsync(UpstreamRig rig, string attack)
    {
        var client = rig.CreateClient();
        if (attack == "handshake")
        {
            using var socket = new ClientWebSocket();
            socket.Options.HttpVersion = HttpVersion.Version20;
            socket.Options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact;
            socket.Options.CollectHttpResponseDetails = true;
            await Assert.ThrowsAsync<WebSocketException>(
                () => socket.ConnectAsync(new Uri($"ws://{rig.ProxyAddress}/"), client, Cancellation));
            return socket.HttpStatusCode;
        }

        client.DefaultRequestHeaders.Add("Connection", "Upgrade");
        client.DefaultRequestHeaders.Add("Upgrade", "SPDY/3.1");
        using var response = attack == "upload"
            ? await rig.PostAsync(8 << 20)
            : await client.GetAsync(new Uri("/", UriKind.Relative), Cancellation);
        return response.StatusCode;
    }
}
