using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Transport;

/// <summary>Tests the event loop and TLS with peers that misbehave at every point of a connection.</summary>
public sealed class HostilePeerTests : ProxyTest
{
    private const string Body = "0123456789";

    /// <summary>The backend echoes the body after it has read all of it, so no chunk boundary divides it.</summary>
    private const string Request = "POST / HTTP/1.1\r\nHost: a.example\r\nX-Action: later\r\n"
        + $"Connection: close\r\nContent-Length: 10\r\n\r\n{Body}";

    public static MatrixTheoryData<PortProtocol, Tampering> Interruptions => new(
        [PortProtocol.Http, PortProtocol.Tls], [Tampering.HalfClose, Tampering.Close, Tampering.Reset]);

    [Theory]
    [Slow]
    [MemberData(nameof(Interruptions))]
    [InlineData(PortProtocol.Tls, Tampering.Corrupt)]
    public async Task Client_that_fails_at_any_byte_completes_no_other_request_and_leaves_nothing_behind(
        PortProtocol protocol, Tampering tampering)
    {
        var bodies = new ConcurrentQueue<string>();
        await using var backend = await TestBackend.StartAsync(async context =>
        {
            using var reader = new StreamReader(context.Request.Body);
            bodies.Enqueue(await reader.ReadToEndAsync(Cancellation));
        });
        await ServeAsync(protocol, backend.Endpoint);

        var position = 0;
        while (await SendAsync(protocol, tampering, position) is (HasTampered: true, _))
            position += GetStride(protocol);

        Assert.InRange(position, Request.Length, int.MaxValue);
        // TLS ignores the version in the header of the first record, so corrupting it has no effect.
        Assert.InRange(bodies.Count, 1, tampering == Tampering.Corrupt ? 3 : 1);
        Assert.All(bodies, body => Assert.Equal(Body, body));
        await WaitUntilAllIsReleasedAsync();
    }

    [Theory]
    [Slow]
    [InlineData(PortProtocol.Http)]
    [InlineData(PortProtocol.Tls)]
    public async Task Request_can_be_split_at_any_byte(PortProtocol protocol)
    {
        await ServeAsync(protocol, Backend.Endpoint);
        for (var (position, hasTampered) = (0, true); hasTampered; position += GetStride(protocol))
        {
            (hasTampered, var response) = await SendAsync(protocol, Tampering.Split, position);
            Assert.Contains(Body, response, StringComparison.Ordinal);
        }
    }

    [Theory]
    [Slow]
    [InlineData("Content-Length: 10\r\n\r\n0123456789")]
    [InlineData("Transfer-Encoding: chunked\r\n\r\na\r\n0123456789\r\n0\r\n\r\n")]
    public async Task Endpoint_that_fails_at_any_byte_never_causes_a_complete_response(string rest)
    {
        var response = Encoding.ASCII.GetBytes($"HTTP/1.1 200 OK\r\n{rest}");
        var (tampering, position) = (Tampering.Close, 0);
        using var backend = new LoopbackListener(async socket =>
        {
            await using var stream = new TamperingStream(socket, tampering, position);
            _ = await stream.ReadAsync(new byte[4_096], Cancellation);
            await stream.WriteAsync(response, Cancellation);
        });
        await ServeAsync(PortProtocol.Http, backend.Endpoint);

        foreach (var next in (Tampering[])[Tampering.HalfClose, Tampering.Close, Tampering.Reset])
        {
            for ((tampering, position) = (next, 0); position < response.Length; position++)
                Assert.NotEqual(Body, await TryGetBodyAsync());
        }

        Assert.Equal(Body, await TryGetBodyAsync());
    }

    [Theory]
    [InlineData(PortProtocol.Http, 1)]
    [InlineData(PortProtocol.Http, 2)]
    [InlineData(PortProtocol.Tls, 1)]
    [InlineData(PortProtocol.Tls, 2)]
    public async Task Data_stays_with_its_client_despite_full_buffers_and_reused_descriptors(
        PortProtocol protocol, int httpVersion)
    {
        await using var backend = await TestBackend.StartAsync(async context =>
        {
            using var copy = new MemoryStream();
            await context.Request.Body.CopyToAsync(copy);
            await context.Response.Body.WriteAsync(copy.ToArray());
        });
        await ServeAsync(protocol, backend.Endpoint);

        await Task.WhenAll(Enumerable.Range(0, 8).Select(async seed =>
        {
            var random = new Random(seed);
            for (var i = 0; i < 6; i++)
            {
                using var client = CreateSlowClient(httpVersion);
                var data = new byte[random.Next(1 << random.Next(8, 22))];
                random.NextBytes(data);
                var uri = new Uri($"{(protocol == PortProtocol.Tls ? "https" : "http")}://a.example/");
                using var content = new ByteArrayContent(data);
                var posting = client.PostAsync(uri, content, Cancellation);
                await SendAsync(protocol, Tampering.Reset, random.Next(Request.Length));
                using var response = await posting;
                Assert.Equal(data, await response.Content.ReadAsByteArrayAsync(Cancellation));
            }
        }));
        await WaitUntilAllIsReleasedAsync();
    }

    [Fact]
    public async Task Error_response_with_unread_input_does_not_end_in_a_reset()
    {
        await ServeAsync(PortProtocol.Http, Backend.Endpoint);
        var response = await SendRawAsync($"GET / HTTP/1.1\r\nInvalid\r\n{new string('x', 20_000)}");

        Assert.StartsWith("HTTP/1.1 400", response, StringComparison.Ordinal);
    }

    /// <summary>A read stops at urgent data although the socket is not empty, and no further event follows.</summary>
    [Fact]
    public async Task Urgent_data_does_not_stall_a_connection()
    {
        await ServeAsync(PortProtocol.Http, Backend.Endpoint);
        using var socket = await LoopbackClient.ConnectAsync("127.0.0.1", Port);
        var request = Encoding.ASCII.GetBytes(Request);
        await socket.SendAsync(request.AsMemory(..20), Cancellation);
        await socket.SendAsync("!"u8.ToArray(), SocketFlags.OutOfBand, Cancellation);
        await socket.SendAsync(request.AsMemory(20..), Cancellation);

        using var reader = new StreamReader(new NetworkStream(socket));
        Assert.Contains(Body, await reader.ReadToEndAsync(Cancellation), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Data_before_the_FIN_of_an_upgraded_connection_reaches_the_endpoint()
    {
        const string Upgrade = "Connection: Upgrade\r\nUpgrade: example\r\n\r\n";
        var receivedLength = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var backend = new LoopbackListener(async socket =>
        {
            await using var stream = new NetworkStream(socket, ownsSocket: true);
            _ = await stream.ReadAsync(new byte[4_096], Cancellation);
            await stream.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 101 OK\r\n{Upgrade}"), Cancellation);
            using var received = new MemoryStream();
            await Record.ExceptionAsync(() => stream.CopyToAsync(received, Cancellation));
            receivedLength.SetResult(received.Length);
        });
        await ServeAsync(PortProtocol.Http, backend.Endpoint);
        using var client = await LoopbackClient.ConnectAsync("127.0.0.1", Port);
        await client.SendAsync(Encoding.ASCII.GetBytes($"GET / HTTP/1.1\r\nHost: a\r\n{Upgrade}"), Cancellation);
        await client.ReceiveAsync(new byte[4_096], Cancellation);

        await client.SendAsync(new byte[100_000], Cancellation);
        client.Shutdown(SocketShutdown.Send);

        Assert.Equal(100_000, await receivedLength.Task.WaitAsync(Cancellation));
    }

    /// <summary>A handshake has too many bytes to try each one. An odd stride reaches every kind of field.</summary>
    private static int GetStride(PortProtocol protocol) => protocol == PortProtocol.Tls ? 3 : 1;

    private static SslClientAuthenticationOptions CreateTlsOptions() => new()
    {
        TargetHost = "a.example",
        AllowTlsResume = false,
        RemoteCertificateValidationCallback = (_, presented, _, _) => presented is not null,
    };

    private Task ServeAsync(PortProtocol protocol, string endpoint)
    {
        using var authority = new TestCertificateAuthority();
        var listener = new GatewayListener("web", "", [CreateRule()], protocol == PortProtocol.Tls ? ["site"] : null);
        return Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [new GatewayPort("a/front", Port, Port, [listener], protocol)],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [endpoint] })
        {
            Certificates = new Dictionary<string, TlsCertificate> { ["site"] = authority.Issue("a.example") },
        });
    }

    /// <summary>Sends <see cref="Request"/>, and waits for the end of the connection.</summary>
    private async Task<(bool HasTampered, string Response)> SendAsync(
        PortProtocol protocol, Tampering tampering, int position)
    {
        var socket = await LoopbackClient.ConnectAsync("127.0.0.1", Port);
        socket.NoDelay = true;
        await using var raw = new TamperingStream(socket, tampering, position);
        try
        {
            await using Stream stream = protocol == PortProtocol.Tls ? new SslStream(raw) : raw;
            if (stream is SslStream tls)
                await tls.AuthenticateAsClientAsync(CreateTlsOptions(), Cancellation);
            await stream.WriteAsync(Encoding.ASCII.GetBytes(Request), Cancellation);
            using var reader = new StreamReader(stream);
            var response = await reader.ReadToEndAsync(Cancellation);
            return (raw.HasTampered, response);
        }
        catch (Exception exception) when (exception is IOException or AuthenticationException or SocketException
            or ObjectDisposedException)
        {
            return (raw.HasTampered, "");
        }
    }

    /// <returns>The body of a complete response with status 200, or null.</returns>
    private async Task<string?> TryGetBodyAsync()
    {
        try
        {
            using var response = await GetAsync("/");
            // Every complete body is reported as the expected one, so that a truncated body fails the test.
            return response.StatusCode == HttpStatusCode.OK ? Body : null;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    /// <summary>Creates a client whose small receive buffer makes the proxy's writes partial.</summary>
    private HttpClient CreateSlowClient(int httpVersion) => new(new SocketsHttpHandler
    {
        SslOptions = CreateTlsOptions(),
        InitialHttp2StreamWindowSize = 8 << 20,
        ConnectCallback = async (_, token) =>
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 16 * 1024 };
            await socket.ConnectAsync(IPAddress.Loopback, Port, token);
            return new NetworkStream(socket, ownsSocket: true);
        },
    })
    {
        DefaultRequestVersion = httpVersion == 1 ? HttpVersion.Version11 : HttpVersion.Version20,
        DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
    };

    private Task<long> WaitUntilAllIsReleasedAsync() => Eventually.WaitUntilAsync(
        "all connections have ended and have released their memory", TimeSpan.FromMinutes(1),
        _ => Task.FromResult(Proxy.Capacity.Connections.All.Count() + Proxy.Capacity.Connections.Budget.UsedBytes),
        total => total == 0, Cancellation);
}
