using Clarion.Testing.Network;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests <c>satisfy: any</c>. The LAN is 127.1.0.0/16.</summary>
public sealed class SatisfyTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";
    private const string Lan = "allowlist-source-range=127.1.0.0/16";
    private const string Basic = "auth-type=basic|auth-secret=users";
    private const string External = "auth-url=http://auth.a.svc/";

    [Theory]
    [NeedsTools]
    [InlineData(Basic, "auth_basic Site; auth_basic_user_file users;")]
    [InlineData(External, "auth_request /auth;")]
    [InlineData($"{Basic}|{External}", "auth_basic Site; auth_basic_user_file users; auth_request /auth;")]
    public async Task Logins_with_an_allow_list_respond_like_nginx(string login, string directives)
    {
        await StartServiceAsync("a/auth", handler: context =>
        {
            context.Response.StatusCode = int.TryParse(context.Request.Headers["X-Verdict"], out var code) ? code : 401;
            return Task.CompletedTask;
        });
        PutSite(["satisfy=any", Lan, .. login.Split('|')]);
        var folder = Directory.CreateTempSubdirectory("clarion-satisfy-");
        try
        {
            await CompareAsync(folder.FullName, directives);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    [Covers("satisfy")]
    public async Task Client_needs_either_an_allowed_address_or_the_login()
    {
        PutSite(["satisfy=any", Lan, .. Basic.Split('|')]);

        await AssertOutcomesAsync($"{Shop} -> 401");
        Assert.Equal("a/web", await GetOutcomeAsync(Shop, LogIn));
        ClientAddress = "127.1.0.5";
        await AssertOutcomesAsync($"{Shop} -> a/web");
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Fact]
    public async Task Only_login_without_an_allow_list_is_required()
    {
        PutSite(["satisfy=any", .. Basic.Split('|')]);

        Assert.Equal(("401", "a/web"), (await GetOutcomeAsync(Shop), await GetOutcomeAsync(Shop, LogIn)));
    }

    [Theory]
    [InlineData(Lan)]
    [InlineData($"{Lan}|{Basic}|denylist-source-range=127.1.0.9")]
    [InlineData($"{Lan}|{Basic}|configuration-snippet=deny 127.1.0.9;")]
    [InlineData($"allowlist-source-range=127.1/16x|{Basic}")]
    [InlineData($"{Lan}|auth-type=digest|auth-secret=users")]
    public async Task Other_combinations_fail_closed(string annotations)
    {
        await StartServiceAsync("a/auth");
        ClientAddress = "127.1.0.5";

        PutSite(["satisfy=any", .. annotations.Split('|')]);

        Assert.Equal("500", await GetOutcomeAsync(Shop, LogIn));
    }

    private async Task CompareAsync(string folder, string directives)
    {
        var port = FreePorts.Take(1)[0];
        await File.WriteAllTextAsync($"{folder}/users", $"ann:{PasswordHash}", Cancellation);
        await using var nginx = TestNginx.Start(folder, $$"""
            server {
                listen 127.0.0.1:{{port}};
                location / { satisfy any; allow 127.1.0.0/16; deny all; {{directives}} empty_gif; }
                location = /auth {
                    if ($http_x_verdict = 200) { return 200; }
                    if ($http_x_verdict = 403) { return 403; }
                    return 401;
                }
            }
            """);
        await Eventually.WaitUntilAsync(
            "nginx listens", TimeSpan.FromMinutes(1), _ => Task.FromResult(File.Exists($"{folder}/nginx.pid")),
            Cancellation);
        Action<HttpRequestMessage>[] credentials =
        [
            _ => { }, LogIn, Header("Authorization", "Basic YW5uOng="), Header("X-Verdict", "200"),
            Header("X-Verdict", "403"),
        ];
        foreach (var address in new[] { "127.1.0.5", "127.2.0.5" })
        {
            ClientAddress = address;
            using var client = LoopbackClient.CreateHttpClient(address, port);
            foreach (var configure in credentials)
            {
                using var request = new HttpRequestMessage(HttpMethod.Get, Shop);
                configure(request);
                using var expected = await client.SendAsync(request, Cancellation);
                using var actual = await SendAsync(Shop, configure);
                Assert.True(
                    expected.StatusCode == actual.StatusCode,
                    $"From {address}, nginx has {expected.StatusCode} and the proxy {actual.StatusCode}: {request}");
            }
        }
    }
}
