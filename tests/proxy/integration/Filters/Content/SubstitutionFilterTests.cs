using System.IO.Compression;
using System.Net;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Filters.Content;

public sealed class SubstitutionFilterTests : AnnotationTest
{
    private const string Url = "http://shop.example/";
    private const string Banner = "configuration-snippet=sub_filter </body> <p>test</p></body>;";

    [Fact]
    public async Task Stream_is_held_back_only_by_the_start_of_a_text()
    {
        var rest = new TaskCompletionSource();
        await ServeAsync(Banner, async response =>
        {
            await response.WriteAsync("<body>a</BO");
            await rest.Task;
            await response.WriteAsync("DY></bo");
        });

        using var client = await CreateClientAsync();
        await using var body = await client.GetStreamAsync(Url, Cancellation);
        var start = new byte["<body>a".Length];
        await body.ReadExactlyAsync(start, Cancellation);
        rest.SetResult();
        using var reader = new StreamReader(body);

        Assert.Equal("<body>a", Encoding.ASCII.GetString(start));
        Assert.Equal("<p>test</p></body></bo", await reader.ReadToEndAsync(Cancellation));
    }

    /// <summary>The whole result has 800 MB, and the client leaves after the first megabytes.</summary>
    [Fact]
    public async Task Replacements_that_multiply_a_body_wait_for_the_client()
    {
        var snippet = $"configuration-snippet=sub_filter_once off; sub_filter a {new string('b', 4_000)};";
        await ServeAsync(snippet, response => WriteAsync(response, new string('a', 200_000)));

        using (var client = await CreateClientAsync())
        {
            await using var body = await client.GetStreamAsync(Url, Cancellation);
            var start = new byte[2_000_000];
            await body.ReadExactlyAsync(start, Cancellation);
            Assert.Equal(-1, start.IndexOfAnyExcept((byte)'b'));
        }

        var line = await AccessLog.ReadNextAsync();
        Assert.InRange((long)JsonNode.Parse(line)!["bytesOut"]!, 2_000_000, 100_000_000);
    }

    [Fact]
    public async Task Result_is_compressed_and_has_no_header_of_the_original()
    {
        var text = new string('a', 5_000);
        Cluster.PutPolicy("a/small", "site", "compression: {}");
        await ServeAsync(Banner, response => WriteAsync(response, $"{text}</body>"));

        using var response = await SendAsync(Url, Header("Accept-Encoding", "gzip"));
        using var reader = new StreamReader(
            new GZipStream(await response.Content.ReadAsStreamAsync(Cancellation), CompressionMode.Decompress));
        using var head = await SendAsync(Url, request => request.Method = HttpMethod.Head);

        Assert.Equal($"{text}<p>test</p></body>", await reader.ReadToEndAsync(Cancellation));
        Assert.Null(response.Headers.ETag);
        Assert.Null(head.Headers.ETag);
        Assert.False(head.Content.Headers.NonValidated.Contains("Content-Length"));
    }

    [Theory]
    [InlineData(200, "Content-Encoding", "custom")]
    [InlineData(200, "Content-Type", "text/plain")]
    [InlineData(206, "Content-Range", "bytes 0-6/20")]
    public async Task Encoded_body_other_type_and_range_are_unchanged(int status, string header, string value)
    {
        await ServeAsync(Banner, response =>
        {
            response.StatusCode = status;
            response.Headers[header] = value;
            return WriteAsync(response, "</body>");
        });

        using var response = await SendAsync(Url);

        Assert.Equal("</body>", await response.Content.ReadAsStringAsync(Cancellation));
        Assert.NotNull(response.Headers.ETag);
    }

    [Fact]
    public async Task WebSocket_is_unchanged_but_a_page_that_declines_the_upgrade_is_not()
    {
        const string Snippet = "configuration-snippet=sub_filter a b; sub_filter_types *;";
        await ServeAsync(Snippet, response => WriteAsync(response, "a"));
        Put("a/socket", "Prefix /socket web", Snippet);
        using var client = await CreateClientAsync();
        using var socket = new ClientWebSocket();
        var reply = new byte[1];

        await socket.ConnectAsync(new Uri("ws://shop.example/socket"), client, Cancellation);
        await socket.SendAsync("a"u8.ToArray(), WebSocketMessageType.Text, endOfMessage: true, Cancellation);
        await socket.ReceiveAsync(reply, Cancellation);

        Assert.Equal("a"u8.ToArray(), reply);
        Assert.Equal(["b"], await GetLinesAsync(Url, Header("Connection", "Upgrade") + Header("Upgrade", "websocket")));
    }

    [Fact]
    public async Task Truncated_response_stays_truncated()
    {
        var received = new TaskCompletionSource();
        await ServeAsync(Banner, async response =>
        {
            response.ContentLength = 100;
            await response.WriteAsync("a</body>");
            await received.Task;
            response.HttpContext.Abort();
        });

        using var client = await CreateClientAsync();
        using var response = await client.GetAsync(Url, HttpCompletionOption.ResponseHeadersRead, Cancellation);
        received.SetResult();

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        await Assert.ThrowsAsync<HttpRequestException>(() => response.Content.ReadAsStringAsync(Cancellation));
    }

    [Fact]
    public async Task Other_Ingress_inherits_the_texts_of_a_server_snippet_unless_it_has_its_own()
    {
        const string Snippet = "server-snippet=sub_filter a b; sub_filter_once off;";
        await ServeAsync(Snippet, response => WriteAsync(response, "aacc"));
        Put("a/heir", "Prefix /heir page");
        Put("a/own", "Prefix /own page", "configuration-snippet=sub_filter c d;");

        Assert.Equal(["bbcc"], await GetLinesAsync($"{Url}heir"));
        Assert.Equal(["aadd"], await GetLinesAsync($"{Url}own"));
    }

    private static Task WriteAsync(HttpResponse response, string text)
    {
        response.ContentLength = text.Length;
        return response.WriteAsync(text);
    }

    private async Task ServeAsync(string snippet, Func<HttpResponse, Task> respond)
    {
        await StartServiceAsync("a/page", handler: context =>
        {
            context.Response.ContentType = "text/html";
            context.Response.Headers.ETag = "\"1\"";
            return respond(context.Response);
        });
        Put("a/site", "Prefix / page", snippet);
    }
}
