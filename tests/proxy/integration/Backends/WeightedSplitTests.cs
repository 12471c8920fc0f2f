using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Backends;

/// <summary>Tests that a weighted split spreads each backend's share over all of its endpoints.</summary>
[Slow]
public sealed class WeightedSplitTests : ManualTimeProxyTest
{
    private const int EndpointsPerBackend = 5;
    private const int EndpointCount = 2 * EndpointsPerBackend;
    private const int SampleCount = 2_000;

    private static readonly WeightedBackend[] Backends = [new("stable", 80, []), new("canary", 20, [])];

    private readonly int[] counts = new int[EndpointCount];
    private readonly List<TestBackend> servers = [];

    /// <summary>
    /// Asserts that a count is within six standard deviations of a binomial distribution's mean. A correct proxy fails
    /// this check less than once in ten million runs.
    /// </summary>
    internal static void AssertShare(int count, int sampleCount, double share)
    {
        var tolerance = 6 * Math.Sqrt(sampleCount * share * (1 - share));
        Assert.InRange(count, (sampleCount * share) - tolerance, (sampleCount * share) + tolerance);
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        foreach (var server in servers)
            await server.DisposeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Http_and_grpc_requests_reach_every_endpoint_in_proportion(bool isGrpc)
    {
        await StartHttpServersAsync();
        var rule = CreateRule() with
        {
            IsGrpc = isGrpc, Backends = [.. Backends.Select(backend => backend with { UsesHttp2 = isGrpc })],
        };
        await ServeAsync(
            CreatePort(rule), [.. servers.Select(server => isGrpc ? server.Http2Endpoint : server.Endpoint)]);
        await SendRequestsAsync();
        AssertSplit();
    }

    [Fact]
    public async Task Mirrored_requests_reach_every_endpoint_of_the_mirror()
    {
        await StartHttpServersAsync();
        var rule = CreateRule()
            with { Backends = [new WeightedBackend("stable", 1, [])], Mirrors = [new Mirror("canary", 1, 2)] };
        await ServeAsync(CreatePort(rule), [.. servers.Select(server => server.Endpoint)]);
        await SendRequestsAsync();
        // Copies are sent after the response, so the last ones may still be in flight.
        await Eventually.WaitUntilAsync(
            "every endpoint of the mirror receives its share", TimeSpan.FromSeconds(30),
            _ => Task.FromResult(Record.Exception(AssertMirrorShares)?.Message), error => error is null, Cancellation);

        void AssertMirrorShares() => Assert.All(
            counts[EndpointsPerBackend..], count => AssertShare(count, SampleCount, 0.5 / EndpointsPerBackend));
    }

    [Fact]
    public async Task Retries_are_spread_evenly_over_the_other_endpoints()
    {
        await StartHttpServersAsync(failingIndex: 0);
        var rule = CreateRule()
            with { Backends = [new WeightedBackend("stable", 1, [])], Retry = new RetryRule([503], 1, TimeSpan.Zero) };
        await ServeAsync(CreatePort(rule), [.. servers.Select(server => server.Endpoint)]);
        await SendRequestsAsync(3 * SampleCount);
        Assert.All(
            counts[1..EndpointsPerBackend],
            count => AssertShare(count, 3 * SampleCount, 1.0 / (EndpointsPerBackend - 1)));
    }

    [Fact]
    public async Task Tcp_connections_reach_every_endpoint_in_proportion()
    {
        var backends = Enumerable.Range(0, EndpointCount).Select(index => new TcpBackend($"{index}")).ToList();
        try
        {
            await ServeAsync(CreateStreamPort(PortProtocol.Tcp), [.. backends.Select(endpoint => endpoint.Endpoint)]);
            for (var i = 0; i < SampleCount; i++)
            {
                using var client = new TcpClient(AddressFamily.InterNetwork);
                await client.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
                using var reader = new StreamReader(client.GetStream(), Encoding.ASCII);
                client.Client.Shutdown(SocketShutdown.Send);
                counts[int.Parse(await reader.ReadToEndAsync(Cancellation), null)]++;
            }
        }
        finally
        {
            backends.ForEach(endpoint => endpoint.Dispose());
        }

        AssertSplit();
    }

    [Fact]
    public async Task Udp_clients_reach_every_endpoint_in_proportion()
    {
        var backends = Enumerable.Range(0, EndpointCount)
            .Select(_ => new UdpClient(new IPEndPoint(IPAddress.Loopback, 0))).ToList();
        try
        {
            await ServeAsync(
                CreateStreamPort(PortProtocol.Udp),
                [.. backends.Select(endpoint => $"{endpoint.Client.LocalEndPoint}")]);
            var receiveTasks = backends.Select(endpoint => endpoint.ReceiveAsync(Cancellation).AsTask()).ToList();
            for (var i = 0; i < SampleCount; i++)
            {
                // A distinct source address makes each client a new session, even if the kernel reuses a port.
                var source = new IPAddress([127, 1, (byte)(i / 256), (byte)(i % 256)]);
                using var client = new UdpClient(new IPEndPoint(source, 0));
                await client.SendAsync(new byte[1], new IPEndPoint(IPAddress.Loopback, Port), Cancellation);
                var index = receiveTasks.IndexOf(
                    await Task.WhenAny(receiveTasks).WaitAsync(TimeSpan.FromSeconds(60), Cancellation));
                counts[index]++;
                receiveTasks[index] = backends[index].ReceiveAsync(Cancellation).AsTask();
            }
        }
        finally
        {
            backends.ForEach(endpoint => endpoint.Dispose());
        }

        AssertSplit();
    }

    private void AssertSplit()
    {
        Assert.All(counts[..EndpointsPerBackend], count => AssertShare(count, SampleCount, 0.8 / EndpointsPerBackend));
        Assert.All(counts[EndpointsPerBackend..], count => AssertShare(count, SampleCount, 0.2 / EndpointsPerBackend));
        AssertShare(counts[EndpointsPerBackend..].Sum(), SampleCount, 0.2);
    }

    private GatewayPort CreateStreamPort(PortProtocol protocol)
    {
        var listener = new GatewayListener("stream", "", []) { Streams = [new StreamRule("a/stream", [""], Backends)] };
        return new GatewayPort("a/front", Port, Port, [listener], protocol);
    }

    private async Task StartHttpServersAsync(int? failingIndex = null)
    {
        foreach (var index in Enumerable.Range(0, EndpointCount))
        {
            servers.Add(await TestBackend.StartAsync(context =>
            {
                Interlocked.Increment(ref counts[index]);
                if (index == failingIndex)
                    context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
                return Task.CompletedTask;
            }));
        }
    }

    private async Task SendRequestsAsync(int count = SampleCount)
    {
        for (var i = 0; i < count; i++)
        {
            // Rules of a GRPCRoute match only this content type. Other rules ignore it.
            using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{Port}/");
            request.Content = new StringContent("", Encoding.UTF8, "application/grpc");
            using var response = await Client.SendAsync(request, Cancellation);
            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        }
    }

    private Task ServeAsync(GatewayPort port, string[] endpoints) => Proxy.ApplySnapshotAsync(new RoutingSnapshot(
        [port],
        new Dictionary<string, IReadOnlyList<string>>
        {
            ["stable"] = endpoints[..EndpointsPerBackend],
            ["canary"] = endpoints[EndpointsPerBackend..],
        }));
}
