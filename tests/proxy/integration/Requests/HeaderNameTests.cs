using Clarion.Api.Gateways;
using Clarion.Primitives;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Requests;

/// <summary>Checks that no spelling of a header name gets past a rule or a filter for that header.</summary>
public sealed class HeaderNameTests : ProxyTest
{
    /// <summary>The punctuation that RFC 9110 allows in a name, apart from the hyphen.</summary>
    private const string Punctuation = "_.!#$%&'*+^`|~";

    [Fact]
    public async Task Names_with_underscores_or_other_punctuation_are_dropped_by_default()
    {
        await ServeAsync(CreateRule());

        var response = await SendHeadersAsync([.. GetSpellings("X-Any: dropped"), "X-Other: kept"]);

        Assert.Contains("X-Other: kept", response, StringComparison.Ordinal);
        Assert.DoesNotContain("dropped", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Filter_sets_and_removes_every_spelling_of_a_header(bool allowsUnderscores)
    {
        var changes = new HttpHeaderFilter(
            Set: [new("X-Role", "guest"), new("X_Team", "none")], Remove: ["X-Admin", "X_Debug"]);
        var rule = CreateRule() with { Policies = AddPolicy(new ProxyPolicy { RequestHeaders = changes }) };
        await ServeAsync(CreatePort(rule) with { AllowsUnderscores = allowsUnderscores });

        string[] headers = ["x-role: forged", "X-TEAM: forged", "X-Admin: forged", "X-Debug: forged"];
        foreach (var header in headers.SelectMany(GetSpellings).Concat(headers))
        {
            var response = await SendHeadersAsync(header);

            Assert.Contains("X-Role: guest", response, StringComparison.Ordinal);
            Assert.Contains("X_Team: none", response, StringComparison.Ordinal);
            Assert.DoesNotContain("forged", response, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Allowed_name_keeps_its_spelling_and_never_joins_the_header_with_hyphens()
    {
        await ServeAsync(CreatePort(CreateRule()) with { AllowsUnderscores = true });

        var response = await SendHeadersAsync("api_key: mine", "X_Role: forged", "X-Role: guest");

        Assert.Contains("api_key: mine", response, StringComparison.Ordinal);
        Assert.Contains("X-Role: guest", response, StringComparison.Ordinal);
        Assert.DoesNotContain("forged", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rule_matches_every_allowed_spelling_of_a_header()
    {
        var denied = CreateRule() with
        {
            Matches = [new HttpRouteMatch { Headers = [new("X-Role", "admin")] }],
            Policies = AllowOnly(),
        };
        await ServeAsync(CreatePort(denied, CreateRule()) with { AllowsUnderscores = true });

        foreach (var header in GetSpellings("X-Role: admin"))
            Assert.StartsWith("HTTP/1.1 403", await SendHeadersAsync(header), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("X-Forwarded-For")]
    [InlineData("X-Forwarded-Proto")]
    [InlineData("CF-Connecting-IP")]
    [InlineData("Content-Length")]
    [InlineData("Transfer-Encoding")]
    public async Task Header_that_the_proxy_interprets_has_only_one_spelling(string name)
    {
        Assert.True(Prefix.TryParse("127.0.0.0/8", out var loopback));
        await ServeAsync(CreatePort(CreateRule()) with
        {
            AllowsUnderscores = true, TrustedProxies = [loopback], ClientIPHeader = "CF-Connecting-IP",
        });

        var response = await SendHeadersAsync([.. GetSpellings($"{name}: 192.0.2.9")]);

        Assert.StartsWith("HTTP/1.1 200", response, StringComparison.Ordinal);
        Assert.DoesNotContain("192.0.2.9", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Forwarded_headers_of_a_request_do_not_depend_on_earlier_requests_of_the_connection()
    {
        var changes = new HttpHeaderFilter(Add: [new("X-Forwarded-For", "filter")]);
        await ServeAsync(new ProxyPolicy { RequestHeaders = changes });

        var responses = await SendRawAsync("GET / HTTP/1.1\r\nHost: first\r\nX-Once: first\r\n\r\n"
            + "GET / HTTP/1.1\r\nHost: second\r\nConnection: close\r\n\r\n");

        var second = responses[responses.LastIndexOf("HTTP/1.1 200", StringComparison.Ordinal)..];
        Assert.Contains(
            "X-Forwarded-For: 127.0.0.1,filter\nX-Forwarded-Host: second\n", second, StringComparison.Ordinal);
        Assert.DoesNotContain("first", second, StringComparison.Ordinal);
    }

    private static IEnumerable<string> GetSpellings(string header) =>
        Punctuation.Select(character => header.Replace('-', character));

    private Task<string> SendHeadersAsync(params string[] headers) =>
        SendRawAsync($"GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n{string.Join("\r\n", headers)}\r\n\r\n");
}
