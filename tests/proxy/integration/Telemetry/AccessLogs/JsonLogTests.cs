using System.Net;
using System.Text.Json.Nodes;
using Clarion.Api.Gateways;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Telemetry.AccessLogs;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Telemetry.AccessLogs;

/// <summary>Tests the access log with its default settings.</summary>
public sealed class JsonLogTests() : AccessLogTest(new AccessLogSettings())
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Line_describes_the_client_and_the_backend_without_queries(bool isHttp2)
    {
        await ServeScriptAsync(
            async connection =>
            {
                await connection.ReadBodyAsync();
                Time.Advance(TimeSpan.FromMilliseconds(250));
                await connection.RespondAsync("hello");
            },
            isHttp2: isHttp2);

        await SendRawAsync(CreateRequest(
            "POST /a?token=1",
            "User-Agent: curl/8\r\nReferer: https://ann:p@ss@b.example/c?code=a@b\r\nContent-Length: 3\r\n")
            + "abc");

        await AccessLog.AssertNextAsync(
            "ts=2026-01-01T00:00:00.250Z level=info msg=Request id=1520 method=POST host=a.example target=/a "
            + $"status=200 incomplete= micros=250000 client=127.0.0.1 route=a/www rule=0 backend={Service} "
            + $"pod={Address} protocol=HTTP/1.1 user= userAgent=curl/8 referer=https://b.example/c bytesIn=3 "
            + "bytesOut=5 backendStatus=200 backendMicros=250000 loginMicros= retries=");
    }

    [Fact]
    public async Task Line_has_the_host_that_the_client_has_sent()
    {
        await ServeAsync(
            CreateRule() with { Filters = [new HttpRouteFilter("URLRewrite", UrlRewrite: new HttpUrlRewrite("b"))] });

        await SendRawAsync(CreateRequest("GET /"));

        await AccessLog.AssertNextAsync("host=a.example status=200");
    }

    [Fact]
    public async Task Invalid_request_has_its_path_and_the_size_of_the_error()
    {
        await ServeAsync(CreateRule());

        var response = await SendRawAsync(CreateRequest("GET /%zz?token=1"));

        await AccessLog.AssertNextAsync(
            $"target=/%zz status=400 bytesOut={response.Split("\r\n\r\n")[1].Length} backendMicros=");
    }

    [Theory]
    [InlineData("pw", "status=200 user=Zoë")]
    [InlineData("wrong", "status=401 user=")]
    public async Task Only_a_verified_user_is_logged(string password, string expected)
    {
        await ServeAsync(RequireUser("Zoë"));

        await SendRawAsync(CreateRequest("GET /", LogIn("Zoë", password)));

        await AccessLog.AssertNextAsync(expected);
    }

    [Fact]
    public async Task Times_of_the_login_server_and_of_each_attempt_are_separate()
    {
        var statuses = new Queue<int>([200, 503, 404]);
        var rule = ServiceRule with
        {
            AuthServers = [new AuthServer(Service, new HttpExternalAuth("HTTP", new BackendReference("")))],
            Retry = new RetryRule([503], 1, TimeSpan.Zero),
        };
        await ServeScriptAsync(
            connection =>
            {
                Time.Advance(TimeSpan.FromMilliseconds(statuses.Peek()));
                return connection.SendHeadersAsync(statuses.Dequeue());
            },
            rule);

        await SendRawAsync(CreateRequest("GET /"));

        await AccessLog.AssertNextAsync("micros=1107000 loginMicros=200000 backendMicros=907000 retries=1 status=404");
    }

    [Fact]
    public async Task Slow_upload_is_not_the_time_of_the_backend()
    {
        await ServeScriptAsync(async connection =>
        {
            await connection.ReadBodyAsync();
            await connection.SendHeadersAsync(204);
        });
        using var client = await StartRequestAsync(CreateRequest("PUT /", "Content-Length: 1\r\n"));
        var exchange = await WaitForExchangeAsync(_ => true);
        await WaitForExchangeAsync(_ => Tick() > TimeSpan.Zero);

        Time.Advance(TimeSpan.FromSeconds(5));
        await client.SendAsync("x"u8.ToArray(), Cancellation);

        var line = JsonNode.Parse(await AccessLog.ReadNextAsync())!;
        Assert.Equal((5, 0), ((int)line["micros"]! / 1_000_000, (int)line["backendMicros"]! / 1_000));

        TimeSpan Tick()
        {
            Time.Advance(TimeSpan.FromTicks(1));
            return exchange.UploadTime;
        }
    }

    [Fact]
    public async Task Size_is_that_of_the_compressed_body()
    {
        await ServeScriptAsync(
            async connection =>
            {
                await connection.SendHeadersAsync(200, "content-type: text/plain\r\ncontent-length: 5000");
                await connection.SendRawAsync(new string('x', 5_000));
            },
            ServiceRule with { Policies = AddPolicy(new ProxyPolicy { Compression = new CompressionRule() }) });
        Client.DefaultRequestHeaders.Add("Accept-Encoding", "gzip");

        using var response = await GetAsync("/");

        var length = (await response.Content.ReadAsByteArrayAsync(Cancellation)).Length;
        Assert.InRange(length, 1, 1_000);
        await AccessLog.AssertNextAsync($"status=200 incomplete= bytesOut={length}");
    }

    [Theory]
    [InlineData(false, false, "status=499 incomplete= backendStatus= bytesOut=0")]
    [InlineData(true, false, "status=499 incomplete= backendStatus= bytesOut=0")]
    [InlineData(false, true, "status=499 incomplete=true backendStatus=200")]
    [InlineData(true, true, "status=499 incomplete=true backendStatus=200")]
    public async Task Client_that_left_is_499(bool isHttp2Client, bool hasResponse, string expected)
    {
        var hasArrived = new TaskCompletionSource();
        await ServeScriptAsync(async connection =>
        {
            if (hasResponse)
                await connection.StartBodyAsync();
            hasArrived.SetResult();
        });
        using var client = new HttpClient(new SocketsHttpHandler { MaxResponseDrainSize = 0 })
        {
            DefaultRequestVersion = isHttp2Client ? HttpVersion.Version20 : HttpVersion.Version11,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        var request = client.GetAsync(
            new Uri($"http://127.0.0.1:{Port}/"), HttpCompletionOption.ResponseHeadersRead, Cancellation);
        await hasArrived.Task.WaitAsync(Cancellation);

        if (hasResponse)
            (await request).Dispose();
        else
            client.CancelPendingRequests();

        await AssertNextAfterDisconnectAsync(expected);
    }

    [Theory]
    [InlineData("content-length: 9\r\n\r\nabc", "status=200 incomplete=true bytesOut=3 cause=ConnectionClosed")]
    [InlineData("transfer-encoding: chunked\r\n\r\nzz\r\n", "status=502 incomplete=true bytesOut=0 backendStatus=200")]
    [InlineData("connection: close\r\n\r\nabc", "status=200 incomplete= bytesOut=3 cause=")]
    public async Task Response_is_incomplete_only_if_the_backend_has_cut_it_off(string rest, string expected)
    {
        await ServeScriptAsync(async connection =>
        {
            await connection.SendRawAsync($"HTTP/1.1 200 OK\r\n{rest}");
            await connection.CloseAsync();
        });

        using var client = await StartRequestAsync(CreateRequest("GET /"));

        await AccessLog.AssertNextAsync(expected);
    }

    [Fact]
    public async Task Client_that_leaves_after_the_last_byte_has_a_complete_response()
    {
        await ServeScriptAsync(
            async connection =>
            {
                await ((ScriptedHttp2Connection)connection).StartBodyAsync("content-length: 3");
                await connection.SendDataAsync("abc");
            },
            isHttp2: true);

        using (var client = await StartRequestAsync(CreateRequest("GET /")))
        {
            await ReceiveUntilAsync(client, "abc");
            await WaitForExchangeAsync(exchange => !exchange.Transfer.IsBlocked);
        }

        await AssertNextAfterDisconnectAsync("status=200 incomplete= bytesOut=3");
    }

    [Fact]
    public async Task WebSocket_has_the_relayed_bytes_and_is_complete_after_a_reset()
    {
        await ServeScriptAsync(async connection =>
        {
            await connection.AcceptWebSocketAsync();
            await connection.ReadStreamByteAsync();
            await connection.SendStreamDataAsync("pong");
        });
        using var client = await StartRequestAsync(
            "GET / HTTP/1.1\r\nHost: a.example\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n");
        await ReceiveUntilAsync(client, "\r\n\r\n");
        await client.SendAsync("x"u8.ToArray(), Cancellation);
        await ReceiveUntilAsync(client, "pong");

        client.Close(timeout: 0);

        await AccessLog.AssertNextAsync("status=101 incomplete= bytesIn=1 bytesOut=4");
    }

    [Fact]
    public async Task Text_of_a_client_stays_in_its_field_and_large_headers_hide_nothing()
    {
        const string Agent = "\",\"status\":1,\"a\":\"\\ \t\e[2J\u007f\u009b\u00ff";
        await ServeAsync(CreateRule());

        await SendRawAsync(CreateRequest("GET /", $"User-Agent: {Agent}\r\nReferer: {new string('x', 5_000)}\r\n"));

        var line = await AccessLog.ReadNextAsync();
        Assert.DoesNotContain(line, char.IsControl);
        Assert.Equal(Agent, (string?)JsonNode.Parse(line)!["userAgent"]);
        Assert.Equal(256, JsonNode.Parse(line)!["referer"]!.ToString().Length);
    }

    [Fact]
    public async Task Name_that_is_shortened_within_a_character_is_still_valid()
    {
        var user = new string('x', 255);

        AccessLog.Writer.Write(new AccessLogEntry { User = $"{user}😀" });

        await AccessLog.AssertNextAsync($"user={user}\ufffd");
    }

    [Fact]
    public Task Line_allocates_no_memory() => AssertNoAllocationAsync();

    [Fact]
    public async Task Dropped_lines_are_reported_once()
    {
        using var logs = new TestLogs();
        await using var fullDisk = new FileStream("/dev/full", FileMode.Open, FileAccess.Write, FileShare.Write, 0);
        using var log = new AccessLog(fullDisk, new AccessLogSettings(), Statistics, logs);
        log.ReportDroppedLines();
        log.Write(default);
        log.Write(default);
        log.Flush();

        log.ReportDroppedLines();
        log.ReportDroppedLines();

        Assert.StartsWith("Dropped 2 lines of the access log", Assert.Single(logs.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("gateway-proxy", AccessLogFormat.Json, false)]
    [InlineData("--access-log --log-level debug", AccessLogFormat.Json, true)]
    [InlineData("--access-log=false", AccessLogFormat.Off, false)]
    [InlineData("--access-log-format=off --access-log", AccessLogFormat.Off, true)]
    [InlineData("--access-log-queries --access-log-format ingress-nginx", AccessLogFormat.IngressNginx, true)]
    public void Settings_are_read_from_the_arguments_of_a_pod(string arguments, AccessLogFormat format, bool queries) =>
        Assert.Equal(new AccessLogSettings(format, queries), AccessLogSettings.FromArguments(arguments.Split(' ')));

    /// <summary>The proxy checks for HTTP/1.1 clients that have disconnected only while the clock advances.</summary>
    private async Task AssertNextAfterDisconnectAsync(string expected)
    {
        var assertion = AccessLog.AssertNextAsync(expected);
        await Time.AdvanceInStepsAsync(assertion, TimeSpan.FromSeconds(0.1), Cancellation);
        await assertion;
    }
}
