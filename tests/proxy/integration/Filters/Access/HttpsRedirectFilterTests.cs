using Clarion.Primitives;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

public sealed class HttpsRedirectFilterTests : ProxyTest
{
    [Theory]
    [InlineData("/a%2Fb?c=d", "http", true, true)]
    [InlineData("/", "https", true, false)]
    [InlineData("/", "https", false, true)]
    [InlineData("/.well-known/acme-challenge/token", "http", false, false)]
    [InlineData("/.well-known/acme-challenge/..%2F..%2Fadmin", "http", false, true)]
    [InlineData("/.well-known/acme-challenges", "http", false, true)]
    public async Task Cleartext_request_is_redirected_unless_it_is_a_challenge_or_a_trusted_proxy_used_HTTPS(
        string target, string forwardedScheme, bool isTrusted, bool isRedirected)
    {
        Assert.True(Prefix.TryParse("127.0.0.0/8", out var loopback));
        Policies["a/policy"] = new ProxyPolicy { RedirectsToHttps = true };
        await ServeAsync(CreatePort(CreateRule()) with
        {
            Policies = ["a/policy"],
            TrustedProxies = isTrusted ? [loopback] : null,
        });

        var response = await SendRawAsync($"GET {target} HTTP/1.1\r\nHost: a.example:8080\r\n"
            + $"X-Forwarded-Proto: {forwardedScheme}\r\nConnection: close\r\n\r\n");

        var lines = response.Split("\r\n");
        Assert.Equal(isRedirected ? "HTTP/1.1 308 Permanent Redirect" : "HTTP/1.1 200 OK", lines[0]);
        Assert.Equal(isRedirected, lines.Contains($"Location: https://a.example{target}"));
    }
}
