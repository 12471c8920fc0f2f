using System.Net;
using System.Net.Sockets;
using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;

namespace Clarion.Tests.Integration.Proxy.Telemetry;

/// <summary>Tests that the proxy also reports the failures that produce no error response.</summary>
public sealed class HiddenFailureTests : IAsyncDisposable
{
    /// <summary>The number of requests after which a random choice has certainly tried both endpoints.</summary>
    private const int MaxRequests = 100;

    private readonly UpstreamRig rig = new(UpstreamProtocol.Http1);
    private readonly string closedAddress = $"127.0.0.1:{FreePorts.Closed}";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => rig.DisposeAsync();

    [Fact]
    public async Task Failover_of_a_TCP_connection_is_reported()
    {
        rig.StreamProtocol = PortProtocol.Tcp;
        var healthy = rig.CreateEndpoint(connection => connection.SendRawAsync("hello\n"));
        await rig.SetEndpointsAsync(closedAddress, healthy.Address);
        await RepeatUntilReportedAsync(async () =>
        {
            using var client = await rig.SendRawAsync("hello\r\n\r\n");
            Assert.Equal("hello", await client.ReadLineAsync(Cancellation));
        });
        await AssertReportedAsync("Retried");
    }

    [Fact]
    public async Task Failover_of_a_request_is_reported()
    {
        var healthy = rig.CreateEndpoint(connection => connection.RespondAsync("hello"));
        await rig.SetEndpointsAsync(closedAddress, healthy.Address);
        await RepeatUntilReportedAsync(rig.GetStringAsync);
        await AssertReportedAsync("Retried");
    }

    [Fact]
    public async Task Failover_of_an_authorization_request_is_reported()
    {
        var healthy = rig.CreateEndpoint(connection => connection.SendHeadersAsync(200));
        rig.OtherBackends["auth"] = [closedAddress, healthy.Address];
        var server = new AuthServer("auth", new HttpExternalAuth("HTTP", new BackendReference("")), false);
        rig.Rule = rig.Rule with { AuthServers = [server] };
        await rig.ServeAsync(connection => connection.RespondAsync("hello"));
        await RepeatUntilReportedAsync(rig.GetStringAsync);
        await AssertReportedAsync("Retried");
    }

    [Fact]
    public async Task Failure_of_a_mirror_is_reported()
    {
        rig.OtherBackends["mirror"] = [closedAddress];
        rig.Rule = rig.Rule with { Mirrors = [new Mirror("mirror", 1, 1)] };
        await rig.ServeAsync(connection => connection.RespondAsync("hello"));
        Assert.Equal("hello", await rig.GetStringAsync());
        await AssertReportedAsync("MirrorFailed");
    }

    [Fact]
    public async Task Closed_UDP_port_is_reported()
    {
        rig.StreamProtocol = PortProtocol.Udp;
        await rig.SetEndpointsAsync(closedAddress);
        using var client = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        await client.SendAsync(new byte[1], rig.ProxyAddress, Cancellation);
        await AssertReportedAsync("");
    }

    [Theory]
    [InlineData("pod", "NoEndpoints")]
    [InlineData(null, "InvalidBackend")]
    public async Task Datagram_without_an_endpoint_is_reported(string? backend, string cause)
    {
        rig.StreamProtocol = PortProtocol.Udp;
        rig.Rule = rig.Rule with { Backends = [new WeightedBackend(backend, 1, [])] };
        await rig.SetEndpointsAsync();
        using var client = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        await client.SendAsync(new byte[1], rig.ProxyAddress, Cancellation);
        await rig.WaitForLogAsync($"UDPRoute a/www failed with cause {cause}, endpoint none,");
        Assert.Equal(1, Assert.Single(rig.Statistics.Failures.Measure()).Value);
    }

    private async Task RepeatUntilReportedAsync(Func<Task> send)
    {
        for (var i = 0; i < MaxRequests && !rig.Logs.Warnings.Any(); i++)
            await send();
    }

    private async Task AssertReportedAsync(string reason)
    {
        await rig.WaitForLogAsync($"a/www failed with cause ConnectionRefused, endpoint {closedAddress},");
        Assert.Contains(
            rig.Statistics.Failures.Measure(),
            series => series.Tags.ToArray().Select(tag => tag.Value)
                .SequenceEqual(["a/www", reason, "ConnectionRefused"]));
    }
}
