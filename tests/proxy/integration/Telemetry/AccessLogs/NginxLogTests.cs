using System.Net.Sockets;
using System.Text;
using Clarion.Api.Vocabulary;
using Clarion.Primitives;
using Clarion.Proxy.Telemetry.AccessLogs;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Telemetry.AccessLogs;

/// <summary>Tests the access log with the settings that <c>clarion migrate</c> selects for ingress-nginx.</summary>
public sealed class NginxLogTests() : AccessLogTest(new AccessLogSettings(AccessLogFormat.IngressNginx, true))
{
    private const string Start = "127.0.0.1 - - [01/Jan/2026:00:00:00 +0000] ";

    [Fact]
    [NeedsTools]
    public async Task Line_equals_that_of_nginx_for_any_bytes_in_the_headers()
    {
        var text = string.Concat(Enumerable.Range(1, 255).Except(['\r', '\n']).Select(code => (char)code));
        var request = CreateRequest(
            "POST /a/../%62\"\\?c=\"d",
            $"{LogIn("Zoë\"")}User-Agent: a{text}\r\nReferer: b{text}\r\nX-Request-ID: 7f\r\nContent-Length: 2\r\n")
            + "{}";
        await ServeScriptAsync(
            async connection =>
            {
                await connection.ReadBodyAsync();
                await connection.SendRawAsync("HTTP/1.1 201 Created\r\nContent-Length: 3\r\n\r\nabc");
            },
            ServiceRule with { Policies = AddPolicy(RequireUser("Zoë\"")) });

        await SendRawAsync(request);

        Assert.Equal(await GetLineOfNginxAsync(request), await AccessLog.ReadNextAsync());
    }

    [Fact]
    public async Task Local_reply_names_the_backend_of_its_rule_or_the_default_backend()
    {
        await ServeAsync(RequireUser("ann"), ServiceRule with { Hostnames = ["a.example"] });

        await SendRawAsync(CreateRequest("HEAD /?a", "X-Request-ID: 7f\r\n"));
        await SendRawAsync("HEAD / HTTP/1.0\r\nX-Request-ID: 7f\r\n\r\n");

        Assert.Equal(
            $"""{Start}"HEAD /?a HTTP/1.1" 401 0 "-" "-" 75 0.000 [a-web-80] [] - - - - 7f""",
            await AccessLog.ReadNextAsync());
        Assert.Equal(
            $"""{Start}"HEAD / HTTP/1.0" 404 0 "-" "-" 37 0.000 [upstream-default-backend] [] - - - - 7f""",
            await AccessLog.ReadNextAsync());
    }

    [Fact]
    public async Task Canary_that_cuts_its_response_off_is_the_alternative_upstream_of_a_502()
    {
        await ServeScriptAsync(
            async connection =>
            {
                Time.Advance(TimeSpan.FromMilliseconds(45));
                await connection.SendRawAsync("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nabc");
                await connection.CloseAsync();
            },
            ServiceRule with
            {
                Route = RouteId.ForIngress("a", "www"),
                Backends = [new WeightedBackend("a/main:80 (verified)", 0, []), new WeightedBackend(Service, 1, [])],
            });

        using var client = await StartRequestAsync(CreateRequest("GET /"));

        Assert.Equal(
            $"""{Start}"GET / HTTP/1.1" 502 3 "-" "-" 54 0.045 [a-main-80] [a-web-80] {Address} 3 0.045 200 -""",
            await AccessLog.ReadNextAsync());
    }

    [Fact]
    public async Task Name_of_a_user_cannot_add_fields_or_lines()
    {
        AccessLog.Writer.Write(new AccessLogEntry { Method = "GET", Client = "::1", User = "a [b] \"c\"\n" });

        Assert.StartsWith(
            @"::1 - a\x20[b]\x20\x22c\x22\x0A [01/", await AccessLog.ReadNextAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Connection_has_the_format_of_a_stream()
    {
        AccessLog.Writer.Write(new AccessLogEntry
        {
            Client = "::1", Status = 200, BytesIn = 5, BytesOut = 9, Duration = TimeSpan.FromMilliseconds(61_002),
        });

        Assert.Equal("[::1] [01/Jan/2026:00:00:00 +0000] TCP 200 9 5 61.002", await AccessLog.ReadNextAsync());
    }

    [Fact]
    public Task Line_allocates_no_memory() => AssertNoAllocationAsync();

    /// <summary>Uses ingress-nginx's format, with fixed values for the times and for its own variables.</summary>
    private async Task<string> GetLineOfNginxAsync(string request)
    {
        var folder = Directory.CreateTempSubdirectory().FullName;
        var port = FreePorts.Take(1)[0];
        try
        {
            await using var nginx = TestNginx.Start(folder, $$"""
                log_format main '$remote_addr - $remote_user [01/Jan/2026:00:00:00 +0000] "$request" $status '
                    '$body_bytes_sent "$http_referer" "$http_user_agent" $request_length 0.000 [a-web-80] [] '
                    '$upstream_addr $upstream_response_length 0.000 $upstream_status $http_x_request_id';
                server {
                    listen 127.0.0.1:{{port}};
                    access_log access.log main;
                    location / { proxy_pass http://{{Address}}; }
                }
                """);
            await Eventually.WaitUntilAsync(
                "nginx listens", TimeSpan.FromMinutes(1), _ => Task.FromResult(File.Exists($"{folder}/nginx.pid")),
                Cancellation);
            using var client = await LoopbackClient.ConnectAsync("127.0.0.1", port);
            await client.SendAsync(Encoding.Latin1.GetBytes(request), SocketFlags.None, Cancellation);
            var log = await Eventually.WaitUntilAsync(
                "nginx has logged the request", TimeSpan.FromMinutes(1),
                token => File.ReadAllTextAsync($"{folder}/access.log", token), text => text.EndsWith('\n'),
                Cancellation);
            return log.TrimEnd('\n');
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
