using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Filters;

public sealed class BodyBufferFilterTests : ProxyTest
{
    private const string Chunked = "Transfer-Encoding: chunked";
    private const string Chunk = "5\r\nhello\r\n";

    /// <summary>A budget that leaves 1 MiB for bodies.</summary>
    private const long MemoryBytes = 8 * 1024 * 1024;

    private static readonly HttpRule Rule = CreateRule() with { BuffersBody = true };

    private readonly ManualTime time;

    public BodyBufferFilterTests()
        : this(new ManualTime())
    {
    }

    private BodyBufferFilterTests(ManualTime time)
        : base(time, memoryBytes: MemoryBytes) => this.time = time;

    [Fact]
    public async Task Denied_client_is_rejected_before_its_body_ends()
    {
        await ServeAsync(Rule with { Policies = AllowOnly() });
        using var upload = await StartUploadAsync(Chunk);

        Assert.Equal("403", await ReadStatusAsync(upload));
    }

    [Theory]
    [InlineData(Chunk + Chunk, "413")]
    [InlineData(Chunk + "invalid\r\n", "400")]
    public async Task Oversized_or_malformed_body_is_rejected(string chunks, string status)
    {
        await ServeAsync(new ProxyPolicy { MaxBodyBytes = 9 }, Rule);
        using var upload = await StartUploadAsync(chunks);

        Assert.Equal(status, await ReadStatusAsync(upload));
    }

    [Fact]
    public async Task Stalled_upload_times_out_and_releases_its_memory()
    {
        await ServeAsync(Rule);
        using var upload = await StartUploadAsync(CreateChunk(16));
        await WaitForUsageAsync(used => used > 0);

        var status = ReadStatusAsync(upload);
        await time.ExpireAsync(status, ClientBody.DefaultTimeout, Cancellation);

        Assert.Equal("408", await status);
        await WaitForUsageAsync(used => used == 0);
    }

    [Theory]
    [InlineData(true, "403")]
    [InlineData(false, "100")]
    public async Task Access_checks_precede_100_Continue(bool isDenied, string status)
    {
        await ServeAsync(Rule with { Policies = isDenied ? AllowOnly() : null });
        using var upload = await StartUploadAsync("", "Expect: 100-continue\r\nContent-Length: 5");
        Assert.Equal(status, await ReadStatusAsync(upload));
    }

    [Theory]
    [InlineData("Content-Length: 100")]
    [InlineData("Content-Length: 9000000000")]
    [InlineData("Content-Length: 100\r\nContent-Type: application/grpc")]
    [InlineData(Chunked)]
    public async Task Stalled_upload_occupies_neither_the_backend_nor_a_buffer(string headers)
    {
        await ServeAsync(Rule);
        using var upload = await StartUploadAsync(Chunk, headers);
        await Eventually.WaitUntilAsync(
            "the request is admitted", TimeSpan.FromMinutes(1),
            _ => Task.FromResult(Proxy.Capacity.Requests.Used > 0), Cancellation);
        Assert.Equal(0, Proxy.Capacity.Bodies.Used);

        // The backend responds with 200 as soon as it receives a part of a body.
        var status = ReadStatusAsync(upload);
        await time.ExpireAsync(status, ClientBody.DefaultTimeout, Cancellation);

        Assert.Equal("408", await status);
    }

    [Theory]
    [InlineData(0, Chunked)]
    [InlineData(5, "Content-Length: 524288")]
    public async Task Full_buffers_abort_a_stalled_upload_or_stream_the_new_body(int stalledSeconds, string framing)
    {
        await ServeAsync(Rule);
        using var first = await StartUploadAsync(CreateChunk(640));
        await WaitForUsageAsync(used => used == 640 * 1024);
        time.Advance(TimeSpan.FromSeconds(stalledSeconds));

        var response = await SendRawAsync(
            $"POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nx-action: later\r\n{Chunked}\r\n\r\n"
            + CreateChunk(512) + CreateChunk(0));

        // The backend echoes the headers that it has received, with bare line feeds.
        Assert.Contains($"\n{framing}\n", response, StringComparison.Ordinal);
        await WaitForUsageAsync(used => used == (stalledSeconds == 0 ? 640 * 1024 : 0));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public async Task Body_of_any_size_arrives_unchanged(int version, bool hasLength)
    {
        await using var backend = await TestBackend.StartAsync(async context =>
            await context.Response.Body.WriteAsync(await SHA256.HashDataAsync(context.Request.Body)));
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(Rule)], new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [backend.Endpoint] }));
        Client.DefaultRequestVersion = version == 1 ? HttpVersion.Version11 : HttpVersion.Version20;
        Client.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;

        foreach (var length in (int[])[0, 1, 16_383, 16_384, 16_385, 600_000, 3_000_000, 5])
        {
            var bytes = RandomNumberGenerator.GetBytes(length);
            using var body = new ByteArrayContent(bytes) { Headers = { ContentLength = hasLength ? length : null } };
            using var response = await Client.PostAsync($"http://127.0.0.1:{Port}/", body, Cancellation);
            Assert.Equal(SHA256.HashData(bytes), await response.Content.ReadAsByteArrayAsync(Cancellation));
        }
    }

    private static string CreateChunk(int kibibytes) =>
        $"{kibibytes * 1024:x}\r\n{new string('a', kibibytes * 1024)}\r\n";

    private static async Task<string?> ReadStatusAsync(Socket socket)
    {
        using var reader = new StreamReader(new NetworkStream(socket));
        return (await reader.ReadLineAsync(Cancellation))?.Split(' ')[1];
    }

    private async Task<Socket> StartUploadAsync(string chunks, string headers = Chunked)
    {
        var socket = await LoopbackClient.ConnectAsync("127.0.0.1", Port);
        var request = $"POST / HTTP/1.1\r\nHost: a.example\r\n{headers}\r\n\r\n{chunks}";
        await socket.SendAsync(Encoding.ASCII.GetBytes(request), Cancellation);
        return socket;
    }

    private Task<long> WaitForUsageAsync(Func<long, bool> isExpected) => Eventually.WaitUntilAsync(
        "the buffers have the expected size", TimeSpan.FromMinutes(1),
        _ => Task.FromResult(Proxy.Capacity.Bodies.Used), isExpected, Cancellation);
}
