using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.CommandLine;
using Clarion.Inspection.Logs;
using Clarion.Output;
using static Clarion.Tests.Integration.Support.LoggingCluster;

namespace Clarion.Tests.Integration.Commands.Logs;

public sealed class LogsCommandTests
{
    private const string Started =
        """{"ts":"2026-01-01T11:00:00.000Z","level":"info","msg":"Started","id":1,"status":"x"}""";

    private const string NginxOption = "--access-log-format=ingress-nginx";

    [Theory]
    [InlineData("lines", "", null)]
    [InlineData("lines-80", "", 80)]
    [InlineData("lines-140", "", 140)]
    [InlineData("site-80", "www.example.com", 80)]
    [InlineData("json", "--tail 3 -o json", null)]
    [InlineData("yaml", "--tail 2 -o yaml", null)]
    [InlineData("top-80", "--top client", 80)]
    [InlineData("top-agent-80", "--top agent", 80)]
    [InlineData("top-agent-60", "--top agent", 60)]
    [InlineData("lines-60", "", 60)]
    [InlineData("top-json", "--top status --since 35s -o json", null)]
    public async Task Output_is_as_recorded(string name, string arguments, int? width)
    {
        await using var cluster = await StartWithTrafficAsync();
        Golden.Verify(name, $"{await RunAsync(cluster, arguments, width)}");
    }

    [Theory]
    [InlineData("", "a b c d e f")]
    [InlineData("www.example.com", "a c d f")]
    [InlineData("*.example.com", "a b c d f")]
    [InlineData("intranet", "e")]
    [InlineData("https://www.example.com/c?x=1", "c")]
    [InlineData("--status 5xx", "d")]
    [InlineData("--status 401,404,5XX", "b d e")]
    [InlineData("--client 2001:db8:0::7", "c")]
    [InlineData("--client 198.51.100.0/24,2001:db8::/32", "b c")]
    [InlineData("--user Ann@example.com", "c")]
    [InlineData("--path /d", "d")]
    [InlineData("--slower-than 1s", "d f")]
    [InlineData("--since 45s", "c d e f")]
    [InlineData("--until 45s", "a b")]
    [InlineData("--since 11:59:10 --until 2026-01-01T12:59:30+01:00", "b c d")]
    [InlineData("--since 23:00", "a b c d e f")]
    [InlineData("--node n1", "b d f")]
    [InlineData("www.example.com --tail 2", "d f")]
    [InlineData("www.example.com --status 404", "")]
    public async Task Filters_select_requests_of_all_proxies_in_order(string arguments, string expected)
    {
        await using var cluster = await StartWithTrafficAsync();

        var run = await RunAsync(cluster, arguments);

        Assert.Equal(0, run.ExitCode);
        Assert.Equal(expected, GetPaths(run.Output));
        Assert.Equal(expected.Length == 0, run.Error.Contains("No request matches.", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("client", "192.0.2.1", 5)]
    [InlineData("user", null, 6)]
    [InlineData("path", "/a", 2)]
    [InlineData("agent", "curl/8.14.1", 6)]
    [InlineData("status", "200", 4)]
    [InlineData("backend", "store/web:80", 5)]
    [InlineData("host", "www.example.com", 5)]
    public async Task Top_counts_by_each_field(string field, string? value, int requests)
    {
        await using var cluster = await StartWithTrafficAsync();
        cluster.Log(First, 1, "/a?page=2");

        var json = JsonNode.Parse((await RunAsync(cluster, $"--top {field} --path / -o json")).Output)!;

        Assert.Equal((value, requests), ((string?)json["top"]![0]![field], (int)json["top"]![0]!["requests"]!));
        Assert.Equal((7, 0), ((int)json["totals"]!["requests"]!, (int)json["totals"]!["maxError"]!));
    }

    [Fact]
    public async Task Top_shows_the_peak_of_a_burst_next_to_a_client_that_polls_steadily()
    {
        await using var cluster = await StartAsync();
        for (var second = 900; second > 0; second--)
        {
            cluster.Log(First, second, "/health");
            for (var i = 0; second == 600 && i < 300; i++)
                cluster.Log(i % 2 == 0 ? First : Second, second, "/login", """ "client":"203.0.113.9","status":429 """);
        }

        var run = await RunAsync(cluster, "--top client --since 15m");

        Assert.Matches(
            @"900 +75% +0 +0 +1/s .* 192.0.2.1\n +300 +25% +300 +0 +300/s +11:50:00 +203.0.113.9", run.Output);
    }

    [Theory]
    [InlineData("--status 99", "Invalid value \"99\" for --status.")]
    [InlineData("--status 5x", "Invalid value \"5x\" for --status.")]
    [InlineData("--client me", "Invalid value \"me\" for --client.")]
    [InlineData("--since yesterday", "Invalid value \"yesterday\" for --since.")]
    [InlineData("--top ip", "Use client, user, path, agent, status, backend or host.")]
    [InlineData("--path cart", "Start the path with a slash.")]
    [InlineData("--tail 10001", "Use an integer from 0 to 10000.")]
    [InlineData("-f --until 1m", "--until cannot be combined with --follow.")]
    [InlineData("--since 5m --until 15m", "Swap them.")]
    [InlineData("a.example/x --path /y", "The URL has a path.")]
    [InlineData("a..example", "Invalid host")]
    public async Task Invalid_arguments_are_usage_errors(string arguments, string message)
    {
        await using var cluster = await StartAsync();

        var run = await RunAsync(cluster, arguments);

        Assert.Equal(2, run.ExitCode);
        Assert.Contains(message, run.Error, StringComparison.Ordinal);
        Assert.Empty(cluster.Api.Requests);
    }

    [Fact]
    public async Task Follow_option_can_precede_the_host()
    {
        await using var cluster = await StartAsync();
        var run = await RunAsync(cluster, "-f www.example.com --until 1m");
        Assert.Contains("--until cannot be combined with --follow.", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("--top agent")]
    [InlineData("--top path")]
    [InlineData("-o json")]
    [InlineData("-o yaml")]
    public async Task Text_of_a_client_cannot_control_the_terminal_or_add_a_line(string arguments)
    {
        await using var cluster = await StartAsync();
        const string Hostile = @"\u001b[2J\u009b\r\nforged\u0007";
        cluster.Log(First, 5, $"/{Hostile}", $""" "userAgent":"{Hostile}","user":"{Hostile}","host":"{Hostile}" """);

        var run = await RunAsync(cluster, arguments);

        Assert.Contains("forged", run.Output, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"[\p{Cc}-[\n]]|\nforged", run.Output);
    }

    [Fact]
    public async Task Every_line_fits_a_narrow_terminal_unless_it_is_verbose()
    {
        await using var cluster = await StartWithTrafficAsync();
        cluster.Log(First, 1, $"/{new string('界', 500)}", """ "status":503,"cause":"NoReadyEndpoints" """);

        var run = await RunAsync(cluster, "", 80);

        var lines = Regex.Replace(run.Output + run.Error, @"\e\[\d+m", "").Split('\n');
        Assert.All(lines, line => Assert.InRange(TextWidth.Measure(line), 0, 80));
        Assert.Contains(lines, line => line.EndsWith("…  NoReadyEndpoints", StringComparison.Ordinal));
        Assert.Contains(new string('界', 500), (await RunAsync(cluster, "-v", 80)).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--since 10m", false)]
    [InlineData("--since 30m", true)]
    [InlineData("--until 30m", true)]
    public async Task Reach_is_that_of_the_shortest_log_whatever_the_window(string arguments, bool isTooShort)
    {
        await using var cluster = await StartAsync();
        cluster.LogText(First, 3600, Started);
        cluster.Kubelet.Write(Second, Now.AddMinutes(-20).ToOffset(TimeSpan.FromHours(-5)), Started);
        cluster.Log(Second, 5, "/a");

        var run = await RunAsync(cluster, arguments);

        Assert.StartsWith(
            "The logs of 2 proxies reach back to 11:40:00 UTC (20m ago). Only some go on to 11:00:00 UTC (60m ago).\n",
            run.Error, StringComparison.Ordinal);
        Assert.Equal(isTooShort, run.Error.Contains("Earlier requests can be missing", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Log_that_has_just_been_rotated_reaches_back_only_to_now()
    {
        await using var cluster = await StartAsync();
        cluster.LogText(First, 3600, Started);
        var run = await RunAsync(cluster, "--top client --since 15m");
        Assert.Matches(@"back to 12:00:00 UTC \(0s ago\).*\nEarlier requests can be missing", run.Error);
    }

    [Fact]
    public async Task Requests_before_a_restart_are_included_once()
    {
        await using var cluster = await StartAsync();
        cluster.Log(First, 20, "/a");
        cluster.Kubelet.Restart(First);
        cluster.Log(First, 10, "/b");

        // In CrashLoopBackOff, the current log is the same as the previous one.
        cluster.Log(Second, 5, "/c");
        cluster.Kubelet.Restart(Second);
        cluster.Log(Second, 5, "/c");
        cluster.Api.Set($"Pod/{First}/status/containerStatuses", "[{restartCount: 1}]")
            .Set($"Pod/{Second}/status/containerStatuses", "[{restartCount: 3}]");

        Assert.Equal("a b c", GetPaths((await RunAsync(cluster, "")).Output));
    }

    [Fact]
    public async Task Dropped_and_damaged_lines_are_reported_and_the_rest_is_read()
    {
        await using var cluster = await StartAsync();
        cluster.Log(First, 30, "/a");
        cluster.LogText(First, 25, """{"ts":"2026-01-01T11:59:35.000Z","msg":"Dropped","id":1519,"lines":"40"}""");
        cluster.LogText(Second, 25, """{"ts":"2026-01-01T11:59:35.000Z","msg":"Dropped","id":1519,"lines":"2"}""");
        cluster.LogText(First, 24, """{"ts":"2026-01-01T11:59:36.000Z","id":1520,"method":"GE""");
        cluster.LogText(First, 23, """{"ts":"now","id":1520}""");
        cluster.LogText(First, 22, "Unhandled exception.");
        cluster.LogText(First, 21, new string('x', 3 * KubeletLogReader.MaxLineBytes));
        cluster.Log(First, 10, "/b");

        var run = await RunAsync(cluster, "");

        Assert.Equal("a b", GetPaths(run.Output));
        Assert.Matches("42 requests are missing, because the proxies dropped.*\nSkipped 4 lines", run.Error);
    }

    [Theory]
    [InlineData("--access-log-format=off", false, "The access log is off on 1 of 2 proxies.", 0)]
    [InlineData("--access-log-format=off", true, "The access log is off on all proxies.", 1)]
    [InlineData("--access-log=false", true, "The access log is off on all proxies.", 1)]
    public async Task Log_that_is_off_is_reported(string argument, bool isEverywhere, string message, int exitCode)
    {
        await using var cluster = await StartAsync();
        cluster.SetArgument(First, argument);
        cluster.SetArgument(Second, isEverywhere ? argument : "--access-log");

        var run = await RunAsync(cluster, "");

        Assert.Contains(message, run.Error, StringComparison.Ordinal);
        Assert.Equal(exitCode, run.ExitCode);
    }

    [Fact]
    public async Task Empty_log_of_another_version_may_be_off()
    {
        await using var cluster = await StartAsync();
        Assert.DoesNotContain("Older proxies", (await RunAsync(cluster, "")).Error, StringComparison.Ordinal);
        cluster.Api.Set($"Pod/{First}/spec/containers", "[{name: proxy, image: 'clarion:v0.0.1'}]");
        Assert.Contains("Older proxies", (await RunAsync(cluster, "")).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ww.example.com", "No Ingress or route has the host ww.example.com.\n")]
    [InlineData("quiet.example.com", "The access log is off for paths of Ingress/store/quiet, by enable-access-log")]
    [InlineData("api.example.com", "ago).\nNo request matches.\n")]
    public async Task Empty_result_for_a_host_is_explained(string host, string message)
    {
        await using var cluster = await StartAsync();
        cluster.AddSite("quiet", "quiet.example.com", "web", "nginx.ingress.kubernetes.io/enable-access-log: 'false'");
        cluster.Log(First, 5, "/a");
        Assert.Contains(message, (await RunAsync(cluster, host)).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unreachable_node_makes_the_result_inconclusive()
    {
        await using var cluster = await StartWithTrafficAsync();
        cluster.Kubelet.UnreachablePods.Add(Second);

        var run = await RunAsync(cluster, "");

        Assert.Equal((4, "a c e"), (run.ExitCode, GetPaths(run.Output)));
        Assert.Matches("Requests of 1 of 2 proxies are missing.*gateway-proxy-2.*no route to host", run.Error);
    }

    [Theory]
    [InlineData("pods/log", "", "grant verb \"get\" on resource \"pods/log\"")]
    [InlineData("pods/log", "-f", "in namespace clarion-gateway with a Role")]
    [InlineData("pods", "", "Cannot list the proxy pods.")]
    public async Task Missing_permission_is_named(string resource, string arguments, string message)
    {
        await using var cluster = await StartWithTrafficAsync();
        cluster.Api.Forbid(resource);

        var run = await RunAsync(cluster, arguments);

        Assert.Equal((3, ""), (run.ExitCode, run.Output));
        Assert.Contains(message, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Logs_need_neither_the_token_nor_the_pod_proxy()
    {
        await using var cluster = await StartWithTrafficAsync();
        cluster.Api.Forbid("secrets", "pods/proxy", "ingresses", "services", "nodes");
        Assert.Equal("a c d f", GetPaths((await RunAsync(cluster, "www.example.com")).Output));
    }

    [Fact]
    public async Task Cluster_without_proxies_is_reported()
    {
        await using var cluster = await StartAsync();
        cluster.Api.Remove("Pod", First).Set($"Pod/{Second}/status/phase", "Pending");

        var run = await RunAsync(cluster, "");

        Assert.Equal(1, run.ExitCode);
        Assert.StartsWith("clarion: No proxy is running.", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Host_selects_lines_in_the_nginx_format_by_upstream_and_states_what_that_includes()
    {
        await using var cluster = await StartAsync();
        cluster.AddSite("blog", "blog.example.com", "web");
        cluster.SetArgument(First, NginxOption);
        cluster.LogText(First, 30, FormatNginx("11:59:30", "/a", "store-web-80"));
        cluster.LogText(First, 19.4, FormatNginx("11:59:40", "/c", "store-web-80"));
        cluster.LogText(First, 10, FormatNginx("11:59:50", "/x", "store-api-80"));
        cluster.Log(Second, 19.7, "/b");

        var run = await RunAsync(cluster, "www.example.com");

        Assert.Equal("a b c", GetPaths(run.Output));
        Assert.Matches("has no host.*upstream store-web-80. They include those for blog.example.com.", run.Error);
        Assert.DoesNotContain("no host", (await RunAsync(cluster, "")).Error, StringComparison.Ordinal);

        cluster.Api.Forbid("secrets");
        run = await RunAsync(cluster, "www.example.com");
        Assert.Equal("b", GetPaths(run.Output));
        Assert.Contains("its requests cannot be selected", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Large_logs_are_merged_completely_and_in_order()
    {
        const int Lines = 100_000;
        await using var cluster = await StartAsync();
        for (var i = 0; i < Lines; i++)
        {
            var time = Now.AddMilliseconds(i - Lines);
            cluster.Kubelet.Write(
                i % 3 == 0 ? First : Second, time,
                $$"""{"ts":"{{time:O}}","id":1520,"method":"GET","target":"/{{i}}","status":200}""");
        }

        var run = await RunAsync(cluster, "");

        Assert.Equal(string.Join(' ', Enumerable.Range(0, Lines)), GetPaths(run.Output));
    }

    /// <summary>Returns the paths of the printed requests, without their slashes.</summary>
    internal static string GetPaths(string output) =>
        string.Join(' ', Regex.Matches(output, @"(?:GET|POST) [^/]*/(\w+)").Select(match => match.Groups[1].Value));

    private static string FormatNginx(string time, string path, string upstream) =>
        $"192.0.2.1 - - [01/Jan/2026:{time} +0000] \"GET {path} HTTP/1.1\" 200 5 \"-\" \"curl\" 80 0.002 "
        + $"[{upstream}] [] 10.244.1.5:8080 5 0.001 200 4f2a";

    private static async Task<LoggingCluster> StartWithTrafficAsync()
    {
        var cluster = await StartAsync();
        cluster.LogText(First, 3600, Started);
        cluster.LogText(Second, 3590, Started);
        cluster.Log(First, 60, "/a");
        cluster.Log(Second, 50, "/b/v1/orders", """
            "method":"POST","host":"api.example.com","status":401,"client":"198.51.100.20","reason":"Unauthenticated",
            "backend":null
            """);
        cluster.Log(First, 40, "/c/account/settings/notifications", """
            "host":"WWW.example.com.:8443","client":"2001:db8::7","user":"ann@example.com","micros":48000,
            "userAgent":"Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0"
            """);
        cluster.Log(Second, 30, "/d", """ "status":504,"micros":30000400,"cause":"RouteTimeout" """);
        cluster.Log(First, 20, "/e", """ "host":"intranet","status":404,"reason":"NoRoute","backend":null """);
        cluster.Log(First, 15, "", """
            "msg":"Connection","id":1518,"method":null,"host":null,"target":null,"status":null,"userAgent":null,
            "protocol":"TCP","route":"store/postgres","backend":"store/db:5432","micros":250000,"bytesIn":7
            """);
        cluster.Log(Second, 10, "/f/video.mp4", """ "micros":6000000,"incomplete":true,"futureField":[1] """);
        return cluster;
    }

    /// <param name="width">The width of a terminal with colors, or null for a pipe.</param>
    private static async Task<CliRun> RunAsync(LoggingCluster cluster, string arguments, int? width = null)
    {
        var output = new StringWriter();
        var error = new StringWriter();
        var terminal = new Terminal(TextReader.Null, output, error)
        {
            IsTerminal = width is not null,
            HasColors = width is not null,
            Width = width,
        };
        string[] words = [.. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)];
        var exitCode = await CliRun.InvokeAsync(
            ["logs", .. words, "--kubeconfig", cluster.Api.KubeconfigPath],
            new Invocation(terminal, CreateTime(), Invocation.ExecutableName), TestContext.Current.CancellationToken);
        return new CliRun(exitCode, output.ToString(), error.ToString());
    }
}
