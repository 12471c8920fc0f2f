using System.Net.Sockets;
using System.Text;
using Clarion.Proxy.Filters.Selection;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Filters;

public sealed class BodyBufferFilterTests : ProxyTest
{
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
        using var upload = await StartUploadAsync(Chunk);
        await WaitForUsageAsync(used => used > 0);

        var status = ReadStatusAsync(upload);
        await time.ExpireAsync(status, BodyBufferFilter.IdleTimeout, Cancellation);

        Assert.Equal("408", await status);
        await WaitForUsageAsync(used => used == 0);
    }

    [Fact]
    public async Task Stalled_uploads_of_one_namespace_leave_room_for_another()
    {
        await ServeAsync(CreatePort(Rule, Rule with { Route = "b/www", Hostnames = ["b.example"] }));
        using var first = await StartUploadAsync(CreateChunk(640));
        await WaitForUsageAsync(used => used == 640 * 1024);
        using var second = await StartUploadAsync(CreateChunk(256));
        Assert.Equal("503", await ReadStatusAsync(second));

        using var other = await StartUploadAsync(CreateChunk(256) + CreateChunk(0), "b.example", "127.0.0.2");
        Assert.Equal("200", await ReadStatusAsync(other));

        first.Close(timeout: 0);
        await WaitForUsageAsync(used => used == 0);
    }

    private static string CreateChunk(int kibibytes) =>
        $"{kibibytes * 1024:x}\r\n{new string('a', kibibytes * 1024)}\r\n";

    private static async Task<string?> ReadStatusAsync(Socket socket)
    {
        using var reader = new StreamReader(new NetworkStream(socket));
        return (await reader.ReadLineAsync(Cancellation))?.Split(' ')[1];
    }

    private async Task<Socket> StartUploadAsync(string chunks, string host = "a.example", string client = "127.0.0.1")
    {
        var socket = await LoopbackClient.ConnectAsync(client, Port);
        var request = $"POST / HTTP/1.1\r\nHost: {host}\r\nTransfer-Encoding: chunked\r\n\r\n{chunks}";
        await socket.SendAsync(Encoding.ASCII.GetBytes(request), Cancellation);
        return socket;
    }

    private Task<long> WaitForUsageAsync(Func<long, bool> isExpected) => Eventually.WaitUntilAsync(
        "the buffers have the expected size", TimeSpan.FromMinutes(1),
        _ => Task.FromResult(Proxy.Capacity.Bodies.Used), isExpected, Cancellation);
}
