using System.Net;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Exchanges;

/// <summary>Tests the body and the <c>Proxy-Status</c> header of the proxy's own errors.</summary>
public sealed class LocalErrorTests : ProxyTest
{
    private const string Line = "503 Service Unavailable: NoReadyPod (request ID a-1)\n";

    [Theory]
    [InlineData("none", "503 Service Unavailable", "NoReadyPod", "destination_unavailable")]
    [InlineData("dead", "502 Bad Gateway", "PodFailed", "connection_refused")]
    [InlineData(null, "500 Internal Server Error", "NoBackend", "proxy_configuration_error")]
    public async Task Error_has_only_the_reason_and_the_request_ID(
        string? backend, string status, string reason, string type)
    {
        await ServeAsync(CreateRuleFor(backend));

        var (headers, body) = await SendAsync("GET");

        Assert.Equal($"{status}: {reason} (request ID a-1)\n", body);
        Assert.Contains($"Proxy-Status: clarion; error={type}; details=\"{reason}\"; request-id=\"a-1\"", headers);
        Assert.Contains("Content-Type: text/plain; charset=utf-8", headers);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("\"<script>", 1)]
    [InlineData("a", 129)]
    public async Task Missing_or_unsafe_request_ID_is_replaced_and_logged(string text, int count)
    {
        await ServeAsync(CreateRule() with { Hostnames = ["b.example"] });

        var (_, body) = await SendAsync("GET", id: string.Concat(Enumerable.Repeat(text, count)));

        Assert.Matches(@"^404 Not Found: NoRoute \(request ID [0-9a-f]{32}\)\n$", body);
        Assert.Single(Logs.Lines, line => line.EndsWith(body.Split('(', ')')[1], StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("HEAD", "text/plain")]
    [InlineData("POST", "application/grpc")]
    public async Task HEAD_and_gRPC_get_the_header_without_a_body(string method, string contentType)
    {
        await ServeAsync(CreateRuleFor("none"));

        var (headers, body) = await SendAsync(method, $"Content-Type: {contentType}");

        Assert.Empty(body);
        Assert.Contains(headers, IsProxyStatus);
    }

    [Theory]
    [InlineData("none", "Sec-Fetch-Mode: navigate", "Site unavailable")]
    [InlineData("dead", "Accept: text/html,*/*", "Site unavailable")]
    [InlineData(null, "Sec-Fetch-Mode: navigate", "Site not working")]
    [InlineData("none", "Sec-Fetch-Mode: cors\r\nAccept: text/html", null)]
    [InlineData("none", "Accept: application/json", null)]
    public async Task Only_a_browser_that_shows_the_response_gets_a_page(string? backend, string header, string? title)
    {
        await ServeAsync(CreateRuleFor(backend));

        var (headers, body) = await SendAsync("GET", header);

        Assert.Contains(headers, IsProxyStatus);
        Assert.Contains($"Content-Type: text/{(title is null ? "plain" : "html")}; charset=utf-8", headers);
        Assert.Matches(title is null ? "^503 .*\n$" : $"(?s)viewport.*<h1>{title}</h1>.*request ID a-1", body);
    }

    [Theory]
    [InlineData(100, "100 bytes")]
    [InlineData(1_048_576, "1 MiB")]
    [InlineData(10_000_000, "9.5 MiB")]
    public async Task Page_for_a_large_upload_has_the_limit(long limit, string text)
    {
        await ServeAsync(new ProxyPolicy { MaxBodyBytes = limit });

        var (_, body) = await SendAsync(
            "POST", "Accept: text/html\r\nContent-Length: 20000000\r\nExpect: 100-continue");

        Assert.Contains($"at most {text}.", body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Page_for_a_rate_limit_has_the_wait_whichever_status_it_uses()
    {
        var limit = new RateLimitRule(1, TimeSpan.FromHours(24), 1, new LimitKey(null) { StatusCode = 503 });
        await ServeAsync(new ProxyPolicy { RateLimits = [limit] });
        await SendAsync("GET");

        var (_, body) = await SendAsync("GET", "Accept: text/html");

        Assert.Matches("(?s)Too many requests.*Try again in 24 hours", body);
    }

    [Fact]
    public async Task Error_is_readable_over_HTTP2_with_compression()
    {
        await ServeAsync(new ProxyPolicy { Compression = new CompressionRule(MinBytes: 1) }, CreateRuleFor("none"));
        Client.DefaultRequestVersion = HttpVersion.Version20;
        Client.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        Client.DefaultRequestHeaders.Add("Accept-Encoding", "gzip");
        Client.DefaultRequestHeaders.Add("X-Request-ID", "a-1");

        using var response = await Client.GetAsync(new Uri($"http://127.0.0.1:{Port}/"), Cancellation);

        Assert.Equal(Line, await response.Content.ReadAsStringAsync(Cancellation));
        Assert.Empty(response.Content.Headers.ContentEncoding);
    }

    [Theory]
    [InlineData(null, "Sorry")]
    [InlineData("dead", Line)]
    public async Task Error_page_replaces_only_the_body_if_it_is_available(string? pageBackend, string expected)
    {
        var page = new ResponseContent { Body = "Sorry", Backend = pageBackend };
        await ServeAsync(new ProxyPolicy { ErrorPages = [new ErrorPageRule([503], page)] }, CreateRuleFor("none"));

        var (headers, body) = await SendAsync("GET");

        Assert.Equal(expected, body);
        Assert.Contains(headers, IsProxyStatus);
    }

    [Fact]
    public async Task Direct_response_is_unchanged()
    {
        await ServeAsync(new ProxyPolicy { DirectResponse = new DirectResponseRule(503, null) });

        var (headers, body) = await SendAsync("GET");

        Assert.Equal("HTTP/1.1 503 Service Unavailable", headers[0]);
        Assert.Empty(body);
        Assert.DoesNotContain(headers, IsProxyStatus);
    }

    [Fact]
    public async Task Exception_in_a_filter_becomes_an_error_without_its_message()
    {
        var content = new ResponseContent("text", ContentType: "invalid\n");
        await ServeAsync(new ProxyPolicy { DirectResponse = new DirectResponseRule(200, content) });

        var (_, body) = await SendAsync("GET");

        Assert.Equal("500 Internal Server Error: Failure (request ID a-1)\n", body);
        Assert.Contains(Logs.Lines, line => line.Contains(nameof(InvalidOperationException), StringComparison.Ordinal));
    }

    private static bool IsProxyStatus(string header) => header.StartsWith("Proxy-Status:", StringComparison.Ordinal);

    private static HttpRule CreateRuleFor(string? backend) =>
        CreateRule() with { Backends = [new WeightedBackend(backend, 1, [])] };

    private async Task<(string[] Headers, string Body)> SendAsync(
        string method, string header = "Accept: */*", string id = "a-1")
    {
        var response = await SendRawAsync(
            $"{method} / HTTP/1.1\r\nHost: a.example\r\nX-Request-ID: {id}\r\n{header}\r\nConnection: close\r\n\r\n");
        var parts = response.Split("\r\n\r\n", 2);
        return (parts[0].Split("\r\n"), parts[1]);
    }
}
