using System.IO.Compression;
using System.Text;
using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Filters.Content;

public sealed class CompressionFilterTests() : ContentFilterTest(MemoryBytes)
{
    /// <summary>A budget that leaves 4 MiB for encoders.</summary>
    private const long MemoryBytes = 64 * 1024 * 1024;

    private const string AcceptGzip = "Accept-Encoding: gzip";

    private static readonly ProxyPolicy Policy = new() { Compression = new CompressionRule() };

    private static readonly string Text = string.Concat(Enumerable.Range(0, 20_000).Select(i => $"<p>Line {i}</p>\n"));

    [Theory]
    [InlineData("gzip", false, true)]
    [InlineData("gzip", true, false)]
    [InlineData("br", false, false)]
    [InlineData("br", true, true)]
    public async Task Compressed_response_decodes_to_the_original(string coding, bool usesHttp2, bool hasLength)
    {
        await ServeAppAsync(Policy, context => RespondAsync(context, Text, hasLength), usesHttp2);

        // The later requests reuse the connection, which must get its original body back.
        foreach (var accepted in (string[])[coding, "identity", coding])
        {
            using var response = await SendAsync("/", [$"Accept-Encoding: {accepted}"], usesHttp2: usesHttp2);
            var bytes = await response.Content.ReadAsByteArrayAsync(Cancellation);

            var isCompressed = accepted == coding;
            Assert.Equal("Accept-Encoding", GetHeader(response, "Vary"));
            Assert.Equal(isCompressed ? "W/\"1\"" : "\"1\"", GetHeader(response, "ETag"));
            Assert.Equal(isCompressed ? null : "bytes", GetHeader(response, "Accept-Ranges"));
            Assert.Equal(isCompressed, bytes.Length < Text.Length / 3);
            using var reader = Decode(response, new MemoryStream(bytes));
            Assert.Equal(Text, await reader.ReadToEndAsync(Cancellation));
        }
    }

    [Fact]
    public async Task Coding_follows_the_weights_of_the_client()
    {
        await ServeAppAsync(Policy, context => RespondAsync(context, Text[..2_000]));
        (string Accepted, string? Expected)[] cases =
        [
            ("gzip, deflate, br", "br"), ("br;q=0.5, GZIP", "gzip"), ("*", "br"), ("*, br; q=0", "gzip"),
            ("gzip;q=0", null), ("gzip;q=0.5, identity", null), ("zstd", null), ("gzip;q=NaN", null),
        ];

        foreach (var (accepted, expected) in cases)
        {
            using var response = await SendAsync("/", [$"Accept-Encoding: {accepted}"]);
            Assert.Equal((accepted, expected), (accepted, GetHeader(response, "Content-Encoding")));
        }
    }

    [Theory]
    [InlineData(200, "Content-Type", "image/png")]
    [InlineData(200, "Content-Type", "text/event-stream; charset=utf-8")]
    [InlineData(200, "Content-Encoding", "zstd")]
    [InlineData(200, "Cache-Control", "public, no-transform")]
    [InlineData(206, "Content-Range", "bytes 0-99999/200000")]
    public async Task Ineligible_response_is_unchanged(int status, string name, string value)
    {
        await ServeAppAsync(Policy, context =>
        {
            context.Response.StatusCode = status;
            context.Response.Headers[name] = value;
            return RespondAsync(context, Text[..100_000]);
        });

        using var response = await SendAsync("/", [AcceptGzip]);

        Assert.Null(GetHeader(response, "Vary"));
        Assert.Equal("100000", GetHeader(response, "Content-Length"));
        Assert.Equal(Text[..100_000], await ReadAsync(response));
    }

    [Theory]
    [InlineData("GET / HTTP/1.1", true)]
    [InlineData("HEAD / HTTP/1.1", false)]
    [InlineData("GET / HTTP/1.0", false)]
    [InlineData("GET / HTTP/1.1\r\nContent-Type: application/grpc-web", false)]
    [InlineData("GET / HTTP/1.1\r\nUpgrade: websocket\r\nConnection: Upgrade", false)]
    [InlineData("GET / HTTP/1.1\r\nCache-Control: no-transform", false)]
    public async Task Request_decides_whether_compression_is_possible(string start, bool isCompressed)
    {
        await ServeAppAsync(Policy, context => RespondAsync(context, Text[..2_000]));

        var response = await SendRawAsync($"{start}\r\nHost: a\r\n{AcceptGzip}\r\nConnection: close\r\n\r\n");

        Assert.Equal(!isCompressed, response.Contains("Content-Length: 2000", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("application/custom", 10, "gzip")]
    [InlineData("application/custom", 9, null)]
    [InlineData("text/html", 10, null)]
    public async Task Policy_selects_the_types_and_the_minimum_size(string type, int length, string? expected)
    {
        var policy = new ProxyPolicy { Compression = new CompressionRule(["application/*"], MinBytes: 10) };
        await ServeAppAsync(policy, context =>
        {
            context.Response.ContentType = type;
            return RespondAsync(context, Text[..length]);
        });

        using var response = await SendAsync("/", [AcceptGzip]);

        Assert.Equal(expected, GetHeader(response, "Content-Encoding"));
        using var reader = await DecodeAsync(response);
        Assert.Equal(Text[..length], await reader.ReadToEndAsync(Cancellation));
    }

    [Fact]
    public async Task Not_modified_response_confirms_the_weak_validator()
    {
        await ServeAppAsync(Policy, context =>
        {
            context.Response.StatusCode = StatusCodes.Status304NotModified;
            context.Response.Headers.ETag = "\"1\"";
            return Task.CompletedTask;
        });

        using var response = await SendAsync("/", [AcceptGzip, "If-None-Match: W/\"1\""]);

        Assert.Equal("W/\"1\"", GetHeader(response, "ETag"));
        Assert.Equal("Accept-Encoding", GetHeader(response, "Vary"));
        Assert.Null(GetHeader(response, "Content-Encoding"));
    }

    [Theory]
    [InlineData("gzip", false)]
    [InlineData("br", false)]
    [InlineData("gzip", true)]
    public async Task Data_arrives_while_the_backend_pauses_and_truncation_stays_visible(string coding, bool usesHttp2)
    {
        var received = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await ServeAppAsync(Policy, AbortLaterAsync, usesHttp2);

        using var response = await SendAsync("/", [$"Accept-Encoding: {coding}"], usesHttp2: usesHttp2);
        using var reader = await DecodeAsync(response);

        Assert.Equal(coding, GetHeader(response, "Content-Encoding"));
        Assert.Equal("first", await reader.ReadLineAsync(Cancellation));
        received.SetResult();
        await Assert.ThrowsAnyAsync<IOException>(() => reader.ReadToEndAsync(Cancellation));

        async Task AbortLaterAsync(HttpContext context)
        {
            await RespondAsync(context, "first\n", hasLength: false);
            await received.Task.WaitAsync(context.RequestAborted);
            context.Abort();
        }
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public async Task Http2_body_that_contradicts_its_length_is_aborted(int declaredLength)
    {
        var headersReceived = new TaskCompletionSource();
        using var endpoint = new ScriptedEndpoint(isHttp2: true, certificate: null, async connection =>
        {
            // This is a HEADERS frame for stream 1, with ":status: 200" and a one-digit "content-length".
            await connection.SendRawAsync($"\0\0\u0004\u0001\u0004\0\0\0\u0001\u0088\u005c\u0001{declaredLength}");
            await headersReceived.Task;
            await connection.SendDataAsync("text");
            await connection.EndBodyAsync();
        });
        var rule = CreateRule() with { Backends = [new WeightedBackend("raw", 1, [], UsesHttp2: true)] };
        Policies["a/port"] = new ProxyPolicy { Compression = new CompressionRule(["*/*"], MinBytes: 1) };
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(rule) with { Policies = ["a/port"] }],
            new Dictionary<string, IReadOnlyList<string>> { ["raw"] = [endpoint.Address] })
        {
            Policies = Policies,
        });
        Client.DefaultRequestHeaders.Add("Accept-Encoding", "gzip");

        using var response = await Client.GetAsync(
            new Uri($"http://127.0.0.1:{Port}/"), HttpCompletionOption.ResponseHeadersRead, Cancellation);
        headersReceived.SetResult();

        await Assert.ThrowsAsync<HttpRequestException>(() => response.Content.ReadAsByteArrayAsync(Cancellation));
        await WaitForLogAsync("does not match its Content-Length");
    }

    [Theory]
    [InlineData("", 20)]
    [InlineData("text", 24)]
    public async Task Stream_ends_properly_and_keeps_its_trailers(string text, int minBytes)
    {
        var received = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await ServeAppAsync(Policy, EndLaterAsync, usesHttp2: true);

        using var response = await SendAsync("/", [AcceptGzip], usesHttp2: true);
        received.SetResult();
        var bytes = await response.Content.ReadAsByteArrayAsync(Cancellation);

        // A gzip member ends with the length of its data (RFC 1952, section 2.3).
        Assert.InRange(bytes.Length, minBytes, 40);
        Assert.Equal(text.Length, BitConverter.ToInt32(bytes, bytes.Length - 4));
        Assert.Equal(["yes"], response.TrailingHeaders.GetValues("X-Last"));

        async Task EndLaterAsync(HttpContext context)
        {
            await RespondAsync(context, text, hasLength: false);
            await received.Task.WaitAsync(context.RequestAborted);
            context.Response.AppendTrailer("X-Last", "yes");
        }
    }

    [Fact]
    public async Task Responses_beyond_the_encoder_limit_are_uncompressed_until_an_encoder_is_released()
    {
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await ServeAppAsync(Policy, async context =>
        {
            await RespondAsync(context, "text", hasLength: false);
            await end.Task.WaitAsync(context.RequestAborted);
        });

        var responses = new List<HttpResponseMessage>();
        for (var i = 0; i < 8; i++)
            responses.Add(await SendAsync("/", [AcceptGzip]));
        end.SetResult();

        // The capacity is enough for six encoders, and one client can use two thirds of it.
        Assert.Equal(4, responses.Count(response => GetHeader(response, "Content-Encoding") is not null));
        foreach (var response in responses)
        {
            using var reader = await DecodeAsync(response);
            Assert.Equal("text", await reader.ReadToEndAsync(Cancellation));
        }

        await WaitForLogAsync("too_many_encoders");
        using var later = await SendAsync("/", [AcceptGzip]);
        Assert.Equal("gzip", GetHeader(later, "Content-Encoding"));
    }

    [Theory]
    [InlineData("no-store", "gzip")]
    [InlineData("no-transform", null)]
    public async Task Compression_follows_error_pages_and_response_headers(string cacheControl, string? expected)
    {
        Policies["a/port"] = Policy with
        {
            ErrorPages = [new ErrorPageRule([404], new ResponseContent(Text))],
            ResponseHeaders = new HttpHeaderFilter(Set: [new("Cache-Control", cacheControl)]),
        };
        await ServeAsync(CreatePort() with { Policies = ["a/port"] });

        using var response = await SendAsync("/", [AcceptGzip]);

        Assert.Equal(expected, GetHeader(response, "Content-Encoding"));
        using var reader = await DecodeAsync(response);
        Assert.Equal(Text, await reader.ReadToEndAsync(Cancellation));
    }

    private static async Task RespondAsync(HttpContext context, string text, bool hasLength = true)
    {
        var response = context.Response;
        response.ContentType ??= "text/html; charset=utf-8";
        response.ContentLength = hasLength ? text.Length : null;
        response.Headers.ETag = "\"1\"";
        response.Headers.AcceptRanges = "bytes";
        await response.Body.WriteAsync(Encoding.ASCII.GetBytes(text), context.RequestAborted);
        await response.Body.FlushAsync(context.RequestAborted);
    }

    private static async Task<StreamReader> DecodeAsync(HttpResponseMessage response) =>
        Decode(response, await response.Content.ReadAsStreamAsync(Cancellation));

    private static StreamReader Decode(HttpResponseMessage response, Stream body) =>
        GetHeader(response, "Content-Encoding") switch
        {
            "gzip" => new StreamReader(new GZipStream(body, CompressionMode.Decompress)),
            "br" => new StreamReader(new BrotliStream(body, CompressionMode.Decompress)),
            _ => new StreamReader(body),
        };
}
