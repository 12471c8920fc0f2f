using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Clarion.Api.Views;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Filters.Selection;

public sealed class BodyBufferFilterTests : ProxyTest
{
    private const string Chunked = "Transfer-Encoding: chunked";
    private const string Chunk = "5\r\nhello\r\n";

    private const long MemoryBytes = 8 * 1024 * 1024;

    private static readonly HttpRule Rule = CreateRule() with { BuffersBody = true };

    private readonly ManualTime time;
    private readonly TestDisk disk;
    private int backendRequests;
    private long? declaredLength;

    public BodyBufferFilterTests()
        : this(new ManualTime(), new TestDisk())
    {
    }

    private BodyBufferFilterTests(ManualTime time, TestDisk disk)
        : base(time, memoryBytes: MemoryBytes, disk: disk)
    {
        this.time = time;
        this.disk = disk;
    }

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
    public async Task Stalled_upload_times_out_and_releases_its_file()
    {
        await ServeAsync(Rule);
        using var upload = await StartUploadAsync(CreateChunk(16));
        await WaitForUsageAsync(used => used > 0);

        var status = ReadStatusAsync(upload);
        await time.ExpireAsync(status, ClientBody.DefaultTimeout, Cancellation);

        Assert.Equal("408", await status);
        await WaitForUsageAsync(used => used == 0 && disk.LastFile!.IsClosed);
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
    [InlineData("allow list", "403")]
    [InlineData("size limit", "413")]
    [InlineData("no backend", "500")]
    public async Task Rejection_instead_of_100_Continue_closes_the_connection(string cause, string status)
    {
        await ServeAsync(cause switch
        {
            "allow list" => Rule with { Policies = AllowOnly() },
            "size limit" => Rule with { Policies = AddPolicy(new ProxyPolicy { MaxBodyBytes = 1 }) },
            _ => Rule with { Backends = [] },
        });
        using var upload = await StartUploadAsync("", "Expect: 100-continue\r\nContent-Length: 5");

        var lines = await ReadHeadersAsync(upload);

        Assert.Equal(status, lines[0].Split(' ')[1]);
        Assert.Contains("Connection: close", lines);
    }

    [Fact]
    public async Task Upload_after_100_Continue_keeps_the_connection()
    {
        await ServeAsync(Rule);
        using var upload = await StartUploadAsync("", "Expect: 100-continue\r\nContent-Length: 5");
        Assert.Equal("100", await ReadStatusAsync(upload));

        await SendAsync(upload, "hello");

        var lines = await ReadHeadersAsync(upload);
        Assert.Equal("HTTP/1.1 200 OK", lines[0]);
        Assert.DoesNotContain("Connection: close", lines);
    }

    [Fact]
    public async Task Paused_uploads_beyond_the_memory_budget_all_complete_and_occupy_no_backend()
    {
        const int Count = 10;
        await using var backend = await ServeDigestsAsync();
        var uploads = new List<Socket>();
        for (var i = 1; i <= Count; i++)
        {
            uploads.Add(await StartUploadAsync(CreateChunk(1536)));
            await WaitForReceivedBytesAsync(i * 1536 * 1024);
            time.Advance(TimeSpan.FromSeconds(5));
            Assert.Equal(0, backendRequests);
        }

        foreach (var upload in uploads)
        {
            await SendAsync(upload, CreateChunk(0));
            Assert.Equal("200", await ReadStatusAsync(upload));
            upload.Dispose();
        }
    }

    [Theory]
    [InlineData(1, "408")]
    [InlineData(40, "200")]
    public async Task Upload_times_out_only_if_it_stays_far_below_the_minimum_rate(int kibibytes, string status)
    {
        const int Pauses = 13;
        await ServeAsync(Rule);
        // A fast start gives no credit.
        using var upload = await StartUploadAsync(CreateChunk(100));

        for (var i = 0; i < Pauses; i++)
        {
            await WaitForReceivedBytesAsync((100 + (i * kibibytes)) * 1024);
            time.Advance(TimeSpan.FromSeconds(50));
            await SendAsync(upload, CreateChunk(kibibytes));
        }

        if (status == "200")
            await SendAsync(upload, CreateChunk(0));
        Assert.Equal(status, await ReadStatusAsync(upload).WaitAsync(TimeSpan.FromSeconds(30), Cancellation));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public async Task Body_of_any_size_arrives_unchanged(int version, bool hasLength)
    {
        await using var backend = await ServeDigestsAsync();
        Client.DefaultRequestVersion = version == 1 ? HttpVersion.Version11 : HttpVersion.Version20;
        Client.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;

        foreach (var length in (int[])[0, 1, 16_383, 16_384, 16_385, 600_000, 3_000_000, 5])
        {
            var bytes = RandomNumberGenerator.GetBytes(length);
            using var body = new ByteArrayContent(bytes) { Headers = { ContentLength = hasLength ? length : null } };
            using var response = await Client.PostAsync($"http://127.0.0.1:{Port}/", body, Cancellation);
            Assert.Equal(SHA256.HashData(bytes), await response.Content.ReadAsByteArrayAsync(Cancellation));
            Assert.Equal(length, declaredLength ?? 0);
        }
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1_000_000, false)]
    [InlineData(100_000_000, true)]
    public async Task Without_room_a_body_with_a_length_is_streamed_and_a_chunked_body_is_refused(
        int diskBytes, bool failsWrites)
    {
        disk.Bytes = diskBytes;
        disk.FailsWrites = failsWrites;
        await using var backend = await ServeDigestsAsync();
        var bytes = RandomNumberGenerator.GetBytes(3_000_000);
        using var chunked = new ByteArrayContent(bytes) { Headers = { ContentLength = null } };
        using var sized = new ByteArrayContent(bytes);

        using var refused = await Client.PostAsync($"http://127.0.0.1:{Port}/", chunked, Cancellation);
        using var streamed = await Client.PostAsync($"http://127.0.0.1:{Port}/", sized, Cancellation);

        Assert.Equal(HttpStatusCode.InsufficientStorage, refused.StatusCode);
        Assert.Matches("--min-free-disk-percent", await refused.Content.ReadAsStringAsync(Cancellation));
        Assert.Equal(SHA256.HashData(bytes), await streamed.Content.ReadAsByteArrayAsync(Cancellation));
        Assert.Equal(1, backendRequests);
        Assert.Matches(
            failsWrites ? "No space left.* is writable" : "share of the disk.* --min-free-disk-percent",
            string.Concat(Logs.Warnings));
        await WaitForUsageAsync(used => used == 0);
    }

    [Theory]
    [InlineData(50, "200")]
    [InlineData(70, "503")]
    public async Task Upload_uses_the_addresses_of_a_removed_backend_for_only_a_minute(int seconds, string status)
    {
        await ServeAsync(new ProxyPolicy { BodyTimeout = TimeSpan.FromMinutes(5) }, Rule);
        using var upload = await StartUploadAsync(Chunk);
        await WaitForReceivedBytesAsync(5);

        await ServeOnlyAsync("other");
        time.Advance(TimeSpan.FromSeconds(seconds));
        await SendAsync(upload, CreateChunk(0));

        Assert.Equal(status, await ReadStatusAsync(upload));
    }

    [Fact]
    public async Task Uploads_for_a_removed_backend_do_not_mark_the_route_as_failing()
    {
        await ServeAsync(new ProxyPolicy { BodyTimeout = TimeSpan.FromMinutes(5) }, Rule);
        var uploads = await Task.WhenAll(
            Enumerable.Range(0, FailingRouteView.MinFailures).Select(_ => StartUploadAsync(Chunk)));
        await WaitForReceivedBytesAsync(5 * uploads.Length);

        await ServeOnlyAsync("other");
        time.Advance(TimeSpan.FromSeconds(70));
        foreach (var upload in uploads)
        {
            await SendAsync(upload, CreateChunk(0));
            Assert.Equal("503", await ReadStatusAsync(upload));
            upload.Dispose();
        }

        await WaitForFailuresAsync("BackendRemoved", uploads.Length);
        Assert.Empty(Statistics.FailingRoutes.Find());
    }

    [Fact]
    public async Task Upload_is_not_mirrored_to_the_old_addresses_of_a_removed_backend()
    {
        var rule = Rule with { Mirrors = [new Mirror("partial", 1, 1)] };
        await ServeAsync(new ProxyPolicy { BodyTimeout = TimeSpan.FromMinutes(5) }, rule);
        using var upload = await StartUploadAsync(Chunk);
        await WaitForReceivedBytesAsync(5);

        await ServeOnlyAsync("pod");
        time.Advance(TimeSpan.FromSeconds(70));
        await SendAsync(upload, CreateChunk(0));

        Assert.Equal("200", await ReadStatusAsync(upload));
        await WaitForFailuresAsync("BackendRemoved", 1);
    }

    [Fact]
    public async Task Upload_goes_to_the_endpoints_that_are_ready_when_it_ends()
    {
        await ServeAsync(Rule);
        using var upload = await StartUploadAsync(Chunk);
        await WaitForReceivedBytesAsync(5);

        await using var replacement = await ServeDigestsAsync();
        await SendAsync(upload, CreateChunk(0));

        Assert.Equal("200", await ReadStatusAsync(upload));
        Assert.Equal(1, backendRequests);
    }

    [Fact]
    public async Task Upload_reaches_a_backend_that_was_removed_and_added_again()
    {
        await ServeAsync(new ProxyPolicy { BodyTimeout = TimeSpan.FromMinutes(5) }, Rule);
        using var upload = await StartUploadAsync(Chunk);
        await WaitForReceivedBytesAsync(5);

        await ServeOnlyAsync("other");
        await using var replacement = await ServeDigestsAsync();
        time.Advance(TimeSpan.FromSeconds(70));
        await SendAsync(upload, CreateChunk(0));

        Assert.Equal("200", await ReadStatusAsync(upload));
        Assert.Equal(1, backendRequests);
    }

    [Fact]
    public async Task Buffering_ends_after_the_timeout_of_the_rule()
    {
        await ServeAsync(Rule with { Timeout = TimeSpan.FromSeconds(10) });
        using var upload = await StartUploadAsync(Chunk);
        await WaitForReceivedBytesAsync(5);

        time.Advance(TimeSpan.FromSeconds(11));

        Assert.Equal("504", await ReadStatusAsync(upload).WaitAsync(TimeSpan.FromSeconds(30), Cancellation));
        await WaitForFailuresAsync("RouteTimeout", 1);
    }

    [Fact]
    public async Task File_that_has_lost_data_fails_the_request()
    {
        await using var backend = await ServeDigestsAsync();
        using var upload = await StartUploadAsync(CreateChunk(16));
        await WaitForUsageAsync(_ => disk.LastFile is { } file && RandomAccess.GetLength(file) == 16 * 1024);

        RandomAccess.SetLength(disk.LastFile!, 100);
        await SendAsync(upload, CreateChunk(0));

        Assert.Equal("500", await ReadStatusAsync(upload));
    }

    [Theory]
    [InlineData(1, 10)]
    [InlineData(1, 4_000_000)]
    [InlineData(2, 10)]
    [InlineData(2, 4_000_000)]
    public async Task Route_adds_the_length_to_a_body_that_has_none(int httpVersion, int length)
    {
        await using var backend = await ServeDigestsAsync(CreateRule());
        var body = RandomNumberGenerator.GetBytes(length);
        using var request = new HttpRequestMessage(HttpMethod.Put, $"http://127.0.0.1:{Port}/");
        request.Version = httpVersion == 2 ? HttpVersion.Version20 : HttpVersion.Version11;
        request.VersionPolicy = HttpVersionPolicy.RequestVersionExact;
        request.Content = new ByteArrayContent(body) { Headers = { ContentLength = null } };

        using var response = await Client.SendAsync(request, Cancellation);

        Assert.Equal(SHA256.HashData(body), await response.Content.ReadAsByteArrayAsync(Cancellation));
        Assert.Equal(length, declaredLength);
    }

    [Theory]
    [InlineData("Content-Length: 100", "pod", null)]
    [InlineData(Chunked, "http2", null)]
    [InlineData(Chunked, "pod", false)]
    public async Task Route_streams_the_other_bodies(string headers, string backend, bool? policyBuffers)
    {
        var rule = CreateRule() with { Backends = [new WeightedBackend(backend, 1, [], backend == "http2")] };
        var policy = new ProxyPolicy { Upstream = new UpstreamRule { BuffersBody = policyBuffers } };
        var json = JsonSerializer.Serialize(policy, SnapshotJson.Default.ProxyPolicy);
        await ServeAsync(JsonSerializer.Deserialize(json, SnapshotJson.Default.ProxyPolicy)!, rule);

        using var upload = await StartUploadAsync(Chunk, headers);

        Assert.Equal("200", await ReadStatusAsync(upload));
    }

    [Theory]
    [InlineData(false, false, Chunked)]
    [InlineData(false, true, "Content-Length: 5")]
    [InlineData(true, false, Chunked)]
    public async Task Policy_overrides_the_default_of_the_rule(bool ruleBuffers, bool policyBuffers, string framing)
    {
        var policy = new ProxyPolicy { Upstream = new UpstreamRule { BuffersBody = policyBuffers } };
        await ServeAsync(policy, Rule with { BuffersBody = ruleBuffers });

        var response = await SendRawAsync(
            $"POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n{Chunked}\r\n\r\n{Chunk}{CreateChunk(0)}");

        // The backend echoes the headers that it has received, with bare line feeds.
        Assert.Contains($"\n{framing}\n", response, StringComparison.Ordinal);
    }

    private static string CreateChunk(int kibibytes) =>
        $"{kibibytes * 1024:x}\r\n{new string('a', kibibytes * 1024)}\r\n";

    private static async Task<string> ReadStatusAsync(Socket socket) =>
        (await ReadHeadersAsync(socket))[0].Split(' ')[1];

    /// <summary>Returns the status line and the header lines of the next response.</summary>
    private static async Task<List<string>> ReadHeadersAsync(Socket socket)
    {
        using var reader = new StreamReader(new NetworkStream(socket));
        var lines = new List<string>();
        while (await reader.ReadLineAsync(Cancellation) is { Length: > 0 } line)
            lines.Add(line);
        return lines;
    }

    private static async Task SendAsync(Socket socket, string text) =>
        await socket.SendAsync(Encoding.ASCII.GetBytes(text), Cancellation);

    private async Task<Socket> StartUploadAsync(string chunks, string headers = Chunked)
    {
        var socket = await LoopbackClient.ConnectAsync("127.0.0.1", Port);
        await SendAsync(socket, $"POST / HTTP/1.1\r\nHost: a.example\r\n{headers}\r\n\r\n{chunks}");
        return socket;
    }

    /// <summary>Serves a backend that responds with the SHA-256 digest of each body.</summary>
    private async Task<TestBackend> ServeDigestsAsync(HttpRule? rule = null)
    {
        var backend = await TestBackend.StartAsync(async context =>
        {
            Interlocked.Increment(ref backendRequests);
            declaredLength = context.Request.ContentLength;
            await context.Response.Body.WriteAsync(await SHA256.HashDataAsync(context.Request.Body));
        });
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(rule ?? Rule)],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [backend.Endpoint] }));
        return backend;
    }

    /// <summary>Applies a snapshot that has no rule and only one backend.</summary>
    private Task ServeOnlyAsync(string backend) => Proxy.ApplySnapshotAsync(new RoutingSnapshot(
        [CreatePort()], new Dictionary<string, IReadOnlyList<string>> { [backend] = [Backend.Endpoint] }));

    private Task<long> WaitForFailuresAsync(string cause, int count) => Eventually.WaitUntilAsync(
        $"the route reports {cause}", TimeSpan.FromSeconds(30),
        _ => Task.FromResult(Statistics.Failures.GetRecent(["HTTPRoute/a/www"]).Failures!
            .Where(failure => failure.Cause == cause).Sum(failure => (long)failure.Count)),
        actual => actual == count, Cancellation);

    private Task<long> WaitForReceivedBytesAsync(long bytes) => Eventually.WaitUntilAsync(
        $"the proxy has received {bytes} bytes", TimeSpan.FromMinutes(1),
        _ => Task.FromResult(Proxy.Capacity.Connections.All.SelectMany(connection => connection.GetRequests())
            .Sum(request => ((Exchange)request).BodyBytesRead)),
        received => received == bytes, Cancellation);

    private Task<long> WaitForUsageAsync(Func<long, bool> isExpected) => Eventually.WaitUntilAsync(
        "the buffers have the expected size", TimeSpan.FromMinutes(1),
        _ => Task.FromResult(Proxy.Capacity.Bodies.Used), isExpected, Cancellation);
}
