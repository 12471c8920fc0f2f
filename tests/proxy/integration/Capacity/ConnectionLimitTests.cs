using System.Net;
using System.Net.Sockets;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Capacity;

/// <summary>Tests which connections of a single address the proxy closes at its connection limit.</summary>
public sealed class ConnectionLimitTests : ProxyTest
{
    private const int Limit = 50;
    private const string Tunnel = "127.0.0.2";

    private readonly ManualTime time;

    public ConnectionLimitTests()
        : this(new ManualTime())
    {
    }

    private ConnectionLimitTests(ManualTime time)
        : base(time, maxConnections: Limit) => this.time = time;

    [Fact]
    public async Task Keep_alive_connections_are_closed_before_older_ones_that_have_sent_no_request_yet()
    {
        await ServeAsync(CreateRule());
        var connections = Proxy.Capacity.Connections;
        var visitors = new List<Socket>();
        for (var i = 0; i < Limit * 2 / 5; i++)
            visitors.Add(await LoopbackClient.ConnectAsync(Tunnel, Port));
        await WaitUntilAsync("the visitors are accepted", () => connections.Count == visitors.Count);
        var accepted = connections.All.ToList();
        time.Advance(TimeSpan.FromSeconds(1));

        var clients = Enumerable.Range(0, Limit).Select(_ => LoopbackClient.CreateHttpClient(Tunnel, Port)).ToList();
        foreach (var client in clients)
        {
            Assert.Equal(HttpStatusCode.OK, (await client.GetAsync("http://a/", Cancellation)).StatusCode);
            await WaitUntilAsync("the request has ended", () => !connections.All.Any(item => item.HasRequests));
        }

        Assert.Equal(visitors.Count, Statistics.Errors["too_many_connections"]);
        Assert.All(accepted, connection => Assert.Null(connection.ClosedReason));
        clients.ForEach(client => client.Dispose());
        visitors.ForEach(socket => socket.Dispose());
    }

    private static async Task WaitUntilAsync(string description, Func<bool> condition) =>
        await Eventually.WaitUntilAsync(
            description, TimeSpan.FromSeconds(30), _ => Task.FromResult(condition()), Cancellation);
}
