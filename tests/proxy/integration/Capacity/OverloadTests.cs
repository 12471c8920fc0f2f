using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Runtime.CompilerServices;
using System.Text;
using Clarion.Api.Gateways;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Capacity;

/// <summary>Tests that the proxy sheds the load that exhausts its capacity, and serves all other load.</summary>
public sealed class OverloadTests() : ProxyTest(memoryBytes: MemoryBytes)
{
    private const int MemoryBytes = 8 << 20;
    private const int MaxRequests = MemoryBytes / 4 / MemoryCosts.Request;
    private const string Attacker = "127.0.0.3";
    private const string Innocent = "127.0.0.2";

    private readonly StalledBackend stalled = new();
    private readonly int otherPort = FreePorts.Take(1)[0];

    private ProxyCapacity Capacity => Proxy.Capacity;

    private static HttpRule StalledRule =>
        new("noisy/stalled", ["stalled"], [new HttpRouteMatch()], [], [new WeightedBackend("stalled", 1, [])]);

    public override ValueTask DisposeAsync()
    {
        stalled.Dispose();
        return base.DisposeAsync();
    }

    [Theory]
    [InlineData(Attack.IncompleteHeaderBlock, 60)]
    [InlineData(Attack.RejectedStreams, 3)]
    [InlineData(Attack.CompressedTrailers, 3)]
    [InlineData(Attack.IncompleteRequestLine, 150)]
    [InlineData(Attack.IncompleteHeaders, 60)]
    public async Task Client_that_exceeds_the_memory_budget_loses_its_connections(Attack attack, int connections)
    {
        await ApplyAsync(StalledRule);
        using var idleSocket = await LoopbackClient.ConnectAsync(Innocent, Port);
        await idleSocket.SendAsync("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n"u8.ToArray(), Cancellation);
        using (var traffic = new HostileTraffic())
        {
            await traffic.SendAsync(attack, Attacker, Port, "stalled", connections);
            await WaitUntilAsync(() => GetShedCount("out_of_memory") > 0);
            await WaitUntilAsync(() => Capacity.Connections.Budget.UsedBytes <= MemoryBytes);
            await idleSocket.SendAsync("\r\n"u8.ToArray(), Cancellation);
            using var reader = new StreamReader(new NetworkStream(idleSocket));
            Assert.StartsWith("HTTP/1.1 200", await reader.ReadToEndAsync(Cancellation), StringComparison.Ordinal);
        }

        Assert.Contains(
            $"(out_of_memory), most recently from client {Attacker}", string.Concat(Logs.Warnings),
            StringComparison.Ordinal);
        await Proxy.ApplySnapshotAsync(RoutingSnapshot.Empty);
        await WaitUntilAsync(() => Capacity.Connections.Budget.UsedBytes == 0 && Capacity.Requests.Used == 0);
    }

    [Fact]
    public async Task Decoded_headers_count_toward_the_limit_on_requests()
    {
        const int Length = 60_000;
        await ApplyAsync(StalledRule);
        using var socket = await LoopbackClient.ConnectAsync(Attacker, Port);

        var request = $"GET / HTTP/1.1\r\nHost: stalled\r\nX-Large: {new string('x', Length)}\r\n\r\n";
        await socket.SendAsync(Encoding.ASCII.GetBytes(request), Cancellation);

        await WaitUntilAsync(() => Capacity.Requests.Used > Length * sizeof(char));
    }

    [Theory]
    [InlineData("one client")]
    [InlineData("many clients")]
    [InlineData("source NAT")]
    [InlineData("authorization server")]
    public async Task Stalled_backend_leaves_capacity_for_another_site(string scenario)
    {
        var server = new AuthServer("stalled", new HttpExternalAuth("HTTP", new BackendReference("")));
        await ApplyAsync(StalledRule with { AuthServers = scenario == "authorization server" ? [server] : null });
        var sockets = new List<Socket>();
        for (var i = 0; i < MaxRequests; i++)
        {
            var source = scenario == "many clients" ? $"127.0.1.{i}" : Attacker;
            sockets.Add(await LoopbackClient.ConnectAsync(source, Port));
            await sockets[^1].SendAsync("GET / HTTP/1.1\r\nHost: stalled\r\n\r\n"u8.ToArray(), Cancellation);
        }

        await WaitUntilAsync(() => Logs.Lines.Any(line => line.Contains("Overloaded", StringComparison.Ordinal)));
        Assert.InRange(Capacity.Requests.Used, 0, Capacity.Limits.RequestBytes * 85 / 100);
        using var client = LoopbackClient.CreateHttpClient(scenario == "source NAT" ? Attacker : Innocent, Port);
        using var response = await client.GetAsync("http://a/", Cancellation);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        sockets.ForEach(socket => socket.Dispose());
        await WaitUntilAsync(() => Capacity.Requests.Used == 0);
    }

    /// <param name="method">The HPACK index of GET, whose response is not read, or of POST, whose body stalls.</param>
    [Theory]
    [InlineData(0x82)]
    [InlineData(0x83)]
    public async Task Stalled_clients_are_evicted_for_a_visitor_of_the_same_site_and_address(byte method)
    {
        const int Count = MaxRequests + 10;
        var isUpload = method == 0x83;
        // The backend echoes the header, so that the response does not fit in Kestrel's buffer.
        var padding = new HttpHeaderFilter(Set: [new("X-Padding", new string('x', 100_000))]);
        await ServeAsync(new ProxyPolicy { RequestHeaders = padding }, CreateRule() with { BuffersBody = true });
        using var client = LoopbackClient.CreateHttpClient(Attacker, Port);
        using var webSocket = new ClientWebSocket();
        await webSocket.ConnectAsync(new Uri("ws://b/"), client, Cancellation);
        await client.GetStringAsync("http://b/", Cancellation);
        var visitorConnections = Capacity.Connections.All.ToList();
        byte[] request =
        [
            .. Http2Frames.Preface,
            // SETTINGS_INITIAL_WINDOW_SIZE is 0.
            .. Http2Frames.Encode(4, 0, 0, [0, 4, 0, 0, 0, 0]),
            .. Http2Frames.Encode(1, isUpload ? (byte)4 : (byte)5, 1, [method, 0x86, 0x84, 1, 1, (byte)'b']),
        ];
        var sockets = new List<Socket>();

        for (var i = 0; i < Count; i++)
        {
            sockets.Add(await LoopbackClient.ConnectAsync(Attacker, Port));
            await sockets[^1].SendAsync(request, Cancellation);
            await client.GetStringAsync("http://b/", Cancellation);
        }

        // A request can end while its connection still holds the response, so its eviction is not in the access log.
        await WaitUntilAsync(() => isUpload
            ? Logs.Lines.Any(line => line.Contains("reason Evicted", StringComparison.Ordinal))
            : GetShedCount("out_of_memory") > 0);
        // The client would hide the loss of its keep-alive connection, unless a request were in flight.
        Assert.All(visitorConnections, connection => Assert.Null(connection.ClosedReason));
        await webSocket.SendAsync(new byte[1], WebSocketMessageType.Binary, true, Cancellation);
        Assert.Equal(1, (await webSocket.ReceiveAsync(new byte[1], Cancellation)).Count);
        webSocket.Abort();
        sockets.ForEach(socket => socket.Close(timeout: 0));
        await WaitUntilAsync(() => Capacity.Requests.Used == 0);
    }

    [Fact]
    public async Task Stalled_backends_of_many_namespaces_leave_capacity_for_another_site()
    {
        const int Namespaces = 8;
        var rules = Enumerable.Range(0, Namespaces)
            .Select(i => StalledRule with { Route = $"n{i}/www", Hostnames = [$"n{i}"] });
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort([.. rules, CreateRule()])],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["pod"] = [Backend.Endpoint],
                ["stalled"] = [stalled.Endpoint],
            }));
        using var client = LoopbackClient.CreateHttpClient(Attacker, Port);
        var sockets = new List<Socket>();

        for (var i = 0; i < 2 * MaxRequests; i++)
        {
            var request = $"GET / HTTP/1.1\r\nHost: n{i * Namespaces / (2 * MaxRequests)}\r\n\r\n";
            sockets.Add(await LoopbackClient.ConnectAsync(Attacker, Port));
            await sockets[^1].SendAsync(Encoding.ASCII.GetBytes(request), Cancellation);
            await client.GetStringAsync("http://a/", Cancellation);
        }

        Assert.InRange(GetShedCount("too_many_requests"), 1, long.MaxValue);
        sockets.ForEach(socket => socket.Dispose());
    }

    [Fact]
    public async Task Stalled_mirror_drops_copies_without_failing_requests()
    {
        await ApplyAsync(StalledRule with
        {
            Backends = [new WeightedBackend("pod", 1, [])],
            Mirrors = [new Mirror("stalled", 1, 1)],
        });
        using var client = LoopbackClient.CreateHttpClient(Innocent, Port);
        for (var i = 0; i < MaxRequests / 4; i++)
            await client.GetStringAsync("http://stalled/", Cancellation);
        await WaitUntilAsync(() => GetShedCount("too_many_mirrored_requests") >= MaxRequests / 8);
    }

    [Fact]
    public async Task Connections_to_a_stalled_TCP_backend_leave_capacity_for_another_site()
    {
        await ApplyAsync(StalledRule, PortProtocol.Tcp);
        var sockets = new List<Socket>();
        for (var i = 0; i < MaxRequests; i++)
            sockets.Add(await LoopbackClient.ConnectAsync(Attacker, otherPort));
        await WaitUntilAsync(() => GetShedCount("too_many_requests") > 0);
        Assert.Equal(HttpStatusCode.OK, (await GetAsync("/")).StatusCode);
        sockets.ForEach(socket => socket.Dispose());
    }

    [Fact]
    public async Task Idle_streams_of_a_few_addresses_make_room_for_the_visitors_of_their_site()
    {
        await ServeAsync(CreateRule());
        var sockets = new List<ClientWebSocket>();
        var status = HttpStatusCode.SwitchingProtocols;
        while (status == HttpStatusCode.SwitchingProtocols)
            status = await OpenAsync($"127.0.2.{1 + (sockets.Count % 3)}");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);

        // These visitors need half of what the three addresses hold. Each attempt has a new address, because the
        // quota can hash an address to the counter of a large share.
        var visitors = sockets.Count / 2;
        for (var i = 1; i <= visitors; i++)
        {
            await Eventually.WaitUntilAsync(
                $"visitor {i} of {visitors} is admitted", TimeSpan.FromSeconds(30),
                _ => OpenAsync($"127.1.{sockets.Count / 256}.{sockets.Count % 256}"),
                result => result == HttpStatusCode.SwitchingProtocols, Cancellation);
        }

        sockets.ForEach(socket => socket.Dispose());

        async Task<HttpStatusCode> OpenAsync(string source)
        {
            using var client = LoopbackClient.CreateHttpClient(source, Port);
            var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true } };
            sockets.Add(socket);
            try
            {
                await socket.ConnectAsync(new Uri("ws://a/"), client, Cancellation);
            }
            catch (WebSocketException) when (socket.HttpStatusCode != 0)
            {
                // The status describes the rejection.
            }

            return socket.HttpStatusCode;
        }
    }

    [Fact]
    public async Task Relayed_connections_leave_the_reserve_for_uploads()
    {
        await ApplyAsync(StalledRule, PortProtocol.Tcp);
        using var upload = await LoopbackClient.ConnectAsync(Innocent, Port);
        var headers = "POST / HTTP/1.1\r\nHost: stalled\r\nContent-Length: 1\r\n\r\n"u8.ToArray();
        await upload.SendAsync(headers, Cancellation);
        await WaitUntilAsync(() => Capacity.Requests.Used > 0);
        var request = Capacity.Connections.All.Single().GetRequests().Single();
        var sockets = new List<Socket>();

        for (var i = 0; i < MaxRequests; i++)
            sockets.Add(await LoopbackClient.ConnectAsync(Attacker, otherPort));

        await WaitUntilAsync(() => GetShedCount("too_many_requests") > 0);
        Assert.NotEqual(0, request.AdmittedBytes);
        sockets.ForEach(socket => socket.Dispose());
    }

    [Fact]
    public async Task UDP_sessions_do_not_use_the_capacity_for_requests()
    {
        await ApplyAsync(StalledRule, PortProtocol.Udp);
        var proxy = new IPEndPoint(IPAddress.Loopback, otherPort);
        await WaitUntilAsync(() =>
        {
            for (var i = 1; i <= MaxRequests; i++)
            {
                using var client = new UdpClient(new IPEndPoint(IPAddress.Parse($"127.0.1.{i}"), 0));
                client.Send("x"u8, proxy);
            }

            return Statistics.Capacity.ShedCounts.Count > 0;
        });
        Assert.Equal(0, Capacity.Requests.Used);
        Assert.InRange(Capacity.UdpSessions.Used, 1, Capacity.Limits.RequestBytes / 4);
        Assert.Equal(["too_many_sessions"], Statistics.Capacity.ShedCounts.Keys);
        Assert.Equal(HttpStatusCode.OK, (await GetAsync("/")).StatusCode);
    }

    [Fact]
    public async Task Response_headers_that_an_Http2_stream_keeps_stay_charged()
    {
        const int Length = 60_000;
        var header = new HttpHeaderFilter(Set: [new("X-Large", new string('x', Length))]);
        await ServeAsync(new ProxyPolicy { ResponseHeaders = header });
        Client.DefaultRequestVersion = HttpVersion.Version20;
        Client.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;

        await Client.GetStringAsync($"http://127.0.0.1:{Port}/", Cancellation);

        await WaitUntilAsync(() => Capacity.Connections.All.Any(connection =>
            !connection.HasRequests && connection.ChargedBytes - connection.BufferBytes > Length * sizeof(char)));
    }

    [Fact]
    public async Task Ordinary_requests_leave_no_charge_behind()
    {
        await ApplyAsync(StalledRule);
        using var client = LoopbackClient.CreateHttpClient(Innocent, Port);
        client.DefaultRequestVersion = HttpVersion.Version20;
        client.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        for (var i = 0; i < 300; i++)
        {
            client.DefaultRequestHeaders.Clear();
            client.DefaultRequestHeaders.Add("Cookie", $"a={i}; b={new string('x', 10_000)}");
            client.DefaultRequestHeaders.Add("X-Other", new string('x', 10_000));
            await client.GetStringAsync($"http://a/{i}/{new string('x', 2_000)}", Cancellation);
        }

        Assert.Empty(Statistics.Capacity.ShedCounts);
        Assert.InRange(Capacity.Connections.Budget.UsedBytes, 1, MemoryBytes / 16);
    }

    private static async Task WaitUntilAsync(
        Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string text = "") =>
        await Eventually.WaitUntilAsync(
            text, TimeSpan.FromSeconds(30), _ => Task.FromResult(condition()), Cancellation);

    private long GetShedCount(string reason) => Statistics.Capacity.ShedCounts.GetValueOrDefault(reason);

    private Task ApplyAsync(HttpRule noisyRule, PortProtocol streamProtocol = PortProtocol.Tcp)
    {
        var streamListener = new GatewayListener("stream", "", [])
        {
            Streams = [new StreamRule("noisy/stream", [""], [new WeightedBackend("stalled", 1, [])])],
        };
        return Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [
                CreatePort(noisyRule, CreateRule()),
                new GatewayPort("noisy/front", otherPort, otherPort, [streamListener], streamProtocol),
            ],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["pod"] = [Backend.Endpoint],
                ["stalled"] = [stalled.Endpoint],
            }));
    }
}
