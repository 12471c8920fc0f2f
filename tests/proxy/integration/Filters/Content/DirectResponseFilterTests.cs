using System.Net;
using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Filters.Content;

public sealed class DirectResponseFilterTests : ContentFilterTest
{
    [Theory]
    [InlineData("GET", 503, "Geschlossen: Umbau in Köln", "27")]
    [InlineData("HEAD", 200, "", "27")]
    [InlineData("GET", 204, "", null)]
    public async Task Inline_body_is_sent_without_a_route(string method, int status, string body, string? length)
    {
        var content = new ResponseContent("Geschlossen: Umbau in Köln");
        Policies["a/port"] = new ProxyPolicy { DirectResponse = new DirectResponseRule(status, content) };
        await ServeAsync(CreatePort() with { Policies = ["a/port"] });

        using var response = await SendAsync("/", [], method);

        Assert.Equal(status, (int)response.StatusCode);
        Assert.Equal(length, GetHeader(response, "Content-Length"));
        Assert.Equal(body, await ReadAsync(response));
        await WaitForLogAsync("DirectResponse");
        Assert.Empty(Logs.Warnings);
    }

    [Theory]
    [InlineData("pod", false)]
    [InlineData("http2", true)]
    public async Task Backend_provides_the_body_but_not_the_status(string backend, bool usesHttp2)
    {
        var content = new ResponseContent(Backend: backend, Path: "/closed.html") { UsesHttp2 = usesHttp2 };
        await ServeAsync(new ProxyPolicy { DirectResponse = new DirectResponseRule(410, content) });

        using var response = await SendAsync("/", [], "DELETE");

        Assert.Equal(HttpStatusCode.Gone, response.StatusCode);
        Assert.StartsWith("GET /closed.html\n", await ReadAsync(response), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("pod", "secret")]
    [InlineData("dead", "503 Service Unavailable: AuthFailed ")]
    public async Task Direct_response_does_not_bypass_the_external_auth_of_a_route(string server, string expected)
    {
        var policy = new ProxyPolicy { DirectResponse = new DirectResponseRule(200, new ResponseContent("secret")) };
        var authServer = new AuthServer(server, new HttpExternalAuth("HTTP", new BackendReference("auth")));
        await ServeAsync(policy, CreateRule() with { AuthServers = [authServer] });

        using var response = await GetAsync("/");

        Assert.StartsWith(expected, await ReadAsync(response), StringComparison.Ordinal);
    }
}
