using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Clarion.CommandLine;
using Clarion.Output;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;

namespace Clarion.Tests.Integration.Commands.Migrate.Verify;

/// <summary>Runs <c>clarion migrate verify</c> against real nginx servers with planted differences.</summary>
[NeedsTools]
public sealed class VerifyNginxTests : IAsyncDisposable
{
    private const string Site = $"https://{NginxPair.Host}";
    private const string BasicAuth = "auth_basic staff; auth_basic_user_file page;";
    private const string Sso = "return 302 https://id.example/start?client_id=shop&state=$request_id&flow=$request_id;";
    private const string HttpsOnly = "if ($scheme = http) { return 308 https://$host$request_uri; }";
    private const string NoCertificate = "ssl_reject_handshake on;";
    private const string DefaultHsts = "add_header Strict-Transport-Security 'max-age=31536000; includeSubDomains';";

    private readonly NginxPair nginx = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => nginx.DisposeAsync();

    [Theory]
    [InlineData(BasicAuth, "", "/api", "requires a login")]
    [InlineData(BasicAuth, "return 302 /dashboard;", "/api", "requires a login")]
    [InlineData(Sso, "", "/api", "requires a login")]
    [InlineData(Sso, "return 302 /login;", "/api", "requires a login")]
    [InlineData("return 302 /gate/$request_id;", "", "/api", "possibly to a login")]
    [InlineData("return 302 https://id.example/;", "return 302 /home;", "/api", "possibly to a login")]
    [InlineData("deny all;", "return 401;", "/api", "application's own")]
    [InlineData(Sso, "return 401;", "/api", "application's own")]
    [InlineData("deny all;", "", "/api", "403")]
    [InlineData("location /api { deny all; }", "location /api/ { deny all; }", "/api-keys", "403")]
    [InlineData("location ~* ^/api { deny all; }", "location /api { deny all; }", "/API", "403")]
    [InlineData("location = /api/ { return 404; }", "", "/api/", "404")]
    [InlineData("ssl_verify_client on; ssl_client_certificate site;", "", "/api", "400")]
    [InlineData("ssl_reject_handshake on;", "", "/api", "TLS handshake")]
    [InlineData("return 444;", "", "/api", "connection")]
    public async Task A_request_that_only_the_old_proxy_refuses_exits_with_1(
        string old, string replacement, string path, string cause)
    {
        await nginx.StartAsync(old, replacement);

        var run = await RunAsync($"--path {path} --exclude-path /api/clarion-verify");

        run.AssertExitCode(1, cause);
        run.AssertDifference("exposed", Site + path, cause);
    }

    [Theory]
    [InlineData(HttpsOnly, "", 1, "requires HTTPS")]
    [InlineData("", "return 502;", 5, "responds with 502")]
    [InlineData("", Sso, 5, "redirects instead")]
    [InlineData("", "ssl_reject_handshake on;", 5, "does not respond over HTTPS")]
    [InlineData(BasicAuth, "deny all;", 5, "responds with 403")]
    [InlineData(BasicAuth, "return 404;", 5, "instead of checking access")]
    [InlineData(BasicAuth, "auth_basic guests; auth_basic_user_file page;", 6, "www-authenticate")]
    [InlineData("add_header Strict-Transport-Security max-age=9;", "", 6, "strict-transport-security")]
    [InlineData("add_header Set-Cookie 'a=1; Secure';", "add_header Set-Cookie a=1;", 6, "cookie")]
    [InlineData("return 301 /a;", "return 301 /b;", 6, "redirect target")]
    [InlineData("return 301 /a;", "return 308 /a;", 6, "status differs")]
    [InlineData(Sso, "return 302 https://id.example/start?client_id=other;", 6, "client_id")]
    [InlineData(DefaultHsts, "", 0, "headers.hsts")]
    [InlineData(DefaultHsts, "add_header Strict-Transport-Security max-age=0;", 6, "headers.hsts")]
    [InlineData(BasicAuth, """add_header WWW-Authenticate 'Basic realm="staff", charset="UTF-8"' always; return 401;""",
        0, "")]
    [InlineData("add_header WWW-Authenticate Bearer;" + Sso, Sso, 0, "")]
    [InlineData("add_header Access-Control-Allow-Origin *;", "", 0, "")]
    [InlineData("deny all;", HttpsOnly + "deny all;", 0, "before it redirects")]
    [InlineData("deny all;", HttpsOnly, 1, "403")]
    [InlineData("return 302 /a;", "absolute_redirect off; return 302 /a;", 0, "")]
    public async Task The_exit_code_names_the_kind_of_difference(
        string old, string replacement, int exitCode, string phrase)
    {
        await nginx.StartAsync(old, replacement);

        (await RunAsync()).AssertExitCode(exitCode, phrase);
    }

    [Theory]
    [InlineData("/API", 400, "AmbiguousRequest", 0, "deliberately refuses")]
    [InlineData("/api/", 400, "AmbiguousRequest", 0, "deliberately refuses")]
    [InlineData("/api", 400, "AmbiguousRequest", 5, "400 AmbiguousRequest")]
    [InlineData("/API", 400, "", 5, "responds with 400.")]
    [InlineData("/api/", 404, "NoRoute", 5, "404 NoRoute. No rule matches")]
    [InlineData("/api", 502, "PodFailed", 5, "NetworkPolicies")]
    public async Task The_reason_names_the_cause_and_excuses_only_an_ambiguous_invented_path(
        string path, int status, string reason, int exitCode, string phrase)
    {
        await nginx.StartAsync("", $"location = {path} {{ {FormatLocalReply(status, reason)} }}");

        (await RunAsync("--path /api")).AssertExitCode(exitCode, phrase);
    }

    [Theory]
    [InlineData("deny all;", 0)]
    [InlineData("", 5)]
    public async Task A_source_check_before_the_HTTPS_redirect_passes_if_both_proxies_deny(string old, int exitCode)
    {
        await nginx.StartAsync(HttpsOnly + old, FormatLocalReply(403, "SourceNotAllowed"));

        (await RunAsync()).AssertExitCode(exitCode, "before it redirects");
    }

    [Theory]
    [InlineData("https://$host/api", 0)]
    [InlineData("http://www.$host/api", 0)]
    [InlineData("http://$host/api", 6)]
    public async Task A_final_slash_is_ignored_only_in_a_redirect_to_another_origin(string target, int exitCode)
    {
        static string Redirect(string url) => $"location = /api/ {{ if ($scheme = http) {{ return 308 {url}; }} }}";
        await nginx.StartAsync(Redirect(target), Redirect($"{target}/"));

        (await RunAsync("--path /api/")).AssertExitCode(exitCode);
    }

    [Theory]
    [InlineData("", NoCertificate, 0, "default certificate")]
    [InlineData(HttpsOnly, NoCertificate, 5, "default certificate")]
    [InlineData(HttpsOnly, "", 0, "")]
    public async Task Losing_a_placeholder_certificate_breaks_only_a_site_that_needs_HTTPS(
        string both, string replacement, int exitCode, string phrase)
    {
        await nginx.StartAsync(both, both + replacement, oldCertificate: "backend");

        (await RunAsync()).AssertExitCode(exitCode, phrase);
    }

    [Theory]
    [InlineData(403, 0)]
    [InlineData(200, 5)]
    public async Task Refusing_an_unknown_host_fails_only_if_the_old_proxy_serves_it(int oldStatus, int exitCode)
    {
        await nginx.StartAsync($"if ($host !~ shop) {{ return {oldStatus}; }}", "if ($host !~ shop) { return 404; }");

        (await RunAsync("--path /")).AssertExitCode(exitCode, "Unknown host");
    }

    [Theory]
    [InlineData("internal", 404, 0, "IngressClass/internal")]
    [InlineData("internal", 200, 1, "wiki.tls.example")]
    [InlineData("nginx", 404, 4, "Neither proxy served")]
    public async Task A_class_that_neither_proxy_serves_is_not_covered(
        string className, int newStatus, int exitCode, string phrase)
    {
        await nginx.StartAsync("if ($host ~ wiki) { return 404; }", $"if ($host ~ wiki) {{ return {newStatus}; }}");
        var file = nginx.WriteFile(
            "wiki.yaml",
            $"kind: Ingress\nspec: {{ingressClassName: {className}, rules: [{{host: wiki.tls.example}}]}}");

        (await RunAsync(file)).AssertExitCode(exitCode, phrase);
    }

    [Theory]
    [InlineData("backend", 5, "wrong hostname")]
    [InlineData("renewed", 6, "The certificate differs")]
    public async Task Another_certificate_is_reported(string certificate, int exitCode, string phrase)
    {
        await nginx.StartAsync("", "", certificate);

        (await RunAsync()).AssertExitCode(exitCode, phrase);
    }

    [Theory]
    [InlineData("", 0, "Source ranges that include this machine")]
    [InlineData(Sso, 0, "")]
    [InlineData("add_header Content-Security-Policy \"script-src 'nonce-$request_id'\";", 0, "")]
    [InlineData("return 404;", 4, "Neither proxy served")]
    [InlineData("return 444;", 4, "Neither proxy served")]
    [InlineData(HttpsOnly + "ssl_reject_handshake on;", 4, "Neither proxy served")]
    [InlineData("if ($scheme = http) { return 503; }", 4, "failed on both")]
    [InlineData("if ($connection ~ [02468]$) { return 500; }", 4, "flaky")]
    public async Task Equal_proxies_succeed_only_with_meaningful_responses(string both, int exitCode, string phrase)
    {
        await nginx.StartAsync(both, both);

        (await RunAsync()).AssertExitCode(exitCode, phrase);
    }

    [Theory]
    [InlineData("if ($host !~ shop) { return 404; }", "", "Unknown host")]
    [InlineData("deny all;", "if ($connection !~ [01]$) { return 403; }", "403")]
    public async Task Serving_an_unknown_host_or_only_some_attempts_exits_with_1(
        string old, string replacement, string phrase)
    {
        await nginx.StartAsync(old, replacement);

        (await RunAsync("--path /")).AssertExitCode(1, phrase);
    }

    [Fact]
    public async Task The_first_429_stops_the_run()
    {
        await nginx.StartAsync("return 429;", "");

        (await RunAsync()).AssertExitCode(4, "with 429");

        Assert.Single(await nginx.ReadRequestsAsync());
    }

    [Fact]
    public async Task Requests_are_paced_and_have_no_cookies_and_follow_no_redirects()
    {
        const string Redirect = "add_header Set-Cookie a=1; return 302 /next;";
        await nginx.StartAsync(Redirect, Redirect);
        var time = new RecordingTime();

        var run = await CliRun.RunAsync(GetArguments("--yes --rate 100 --path /api-keys"), time: time);

        run.AssertExitCode(0, "Comparing request 1 of 2");
        Assert.Equal(Enumerable.Repeat("GET /api-keys - -", 4), await nginx.ReadRequestsAsync());
        Assert.Equal(4, time.Delays.Count(delay => delay == TimeSpan.FromMilliseconds(10)));
    }

    [Theory]
    [InlineData("--rate 1000", 2, "add --yes")]
    [InlineData("--dry-run --yes", 0, "/api-keys")]
    [InlineData("--yes --host typo.example", 4, "no requests")]
    [InlineData("--yes --exclude-path cron", 2, "Invalid value")]
    public async Task No_request_is_sent_without_a_confirmed_plan(string options, int exitCode, string phrase)
    {
        await nginx.StartAsync("", "");

        (await CliRun.RunAsync(GetArguments(options), input: "y\n")).AssertExitCode(exitCode, phrase);

        Assert.Empty(await nginx.ReadRequestsAsync());
    }

    [Theory]
    [InlineData("y\n", 0)]
    [InlineData("\n", 2)]
    public async Task The_prompt_defaults_to_no(string reply, int expected)
    {
        await nginx.StartAsync("", "");
        var terminal = new Terminal(new StringReader(reply), TextWriter.Null, TextWriter.Null) { CanPrompt = true };

        var exitCode = await CliRun.InvokeAsync(
            GetArguments("--rate 1000"), new Invocation(terminal, TimeProvider.System, "clarion"), Cancellation);

        Assert.Equal(expected, exitCode);
        Assert.Equal(expected == 0, (await nginx.ReadRequestsAsync()).Length > 0);
    }

    [Fact]
    public async Task An_unreachable_proxy_or_two_names_for_one_proxy_fail()
    {
        await nginx.StartAsync("", "");
        var alias = nginx.NewAddress.Replace("127.0.0.1", "localhost", StringComparison.Ordinal);
        var closed = $"127.0.0.1:{FreePorts.Closed},1";

        (await CliRun.RunAsync(GetArguments("--yes", old: alias))).AssertExitCode(2, "same address");
        (await CliRun.RunAsync(GetArguments("--yes", old: closed))).AssertExitCode(3, "Cannot connect");

        Assert.Empty(await nginx.ReadRequestsAsync());
    }

    [Fact]
    public async Task An_unreadable_file_makes_the_result_inconclusive()
    {
        await nginx.StartAsync("", "");

        var run = await CliRun.RunAsync(GetArguments($"--yes --rate 1000 {nginx.WriteFile("bad.yaml", "a: [")}"));

        run.AssertExitCode(4, "bad.yaml");
    }

    [Fact]
    public async Task Hostile_text_controls_neither_the_shell_nor_the_terminal()
    {
        const string Path = @"/a';echo$(id)`id`\e[2J\r\n{b}";
        const string Encoded = "/a';echo$(id)%60id%60%1B%5B2J%0D%0A%7Bb%7D";
        await nginx.StartAsync("add_header X-Frame-Options '\e[2J';", "");

        var text = await CliRun.RunAsync(GetArguments("--yes --rate 1000", Path));
        var json = await CliRun.RunAsync(GetArguments("--yes --rate 1000 -o json", Path));
        var difference = json.AssertDifference("other", Site + Encoded, "x-frame-options");
        await Command.Bash($"{difference["newCommand"]}").RunOrThrowAsync(Cancellation);

        Assert.DoesNotContain('\e', text.ToString());
        var requests = await nginx.ReadRequestsAsync();
        Assert.Equal($"GET {Encoded} - -", requests[0]);
        Assert.Equal(requests[0], requests[^1]);
    }

    [Fact]
    public async Task A_proxy_that_hangs_ends_the_run_as_inconclusive()
    {
        await nginx.StartAsync("", "");
        var ports = FreePorts.Take(2);
        using var listener = new TcpListener(IPAddress.Loopback, ports[1]);
        listener.Start();

        var run = await CliRun.RunAsync(
            GetArguments("--yes -o json --path /api-keys", old: $"127.0.0.1:{ports[0]},{ports[1]}"));

        run.AssertExitCode(4, "has sent no response");
    }

    [Theory]
    [InlineData("", 0, "redirects only browsers")]
    [InlineData("add_header WWW-Authenticate Bearer always;", 1, "another login")]
    public async Task Sign_in_that_replaces_a_redirect_to_a_login_is_a_note(string challenge, int exitCode, string text)
    {
        await nginx.StartAsync(Sso, challenge + FormatLocalReply(401, "Unauthenticated"));

        (await RunAsync()).AssertExitCode(exitCode, text);
    }

    [Theory]
    [InlineData("any", "does not skip the login")]
    [InlineData("all", "The path requires a login")]
    public async Task Login_that_only_Clarion_requires_names_satisfy_any(string satisfy, string advice)
    {
        await nginx.StartAsync("", FormatLocalReply(401, "Unauthenticated"));
        var annotation = $"nginx.ingress.kubernetes.io/satisfy: {satisfy}";

        var run = await CliRun.RunAsync(GetArguments("--yes --rate 1000 -o json --path /api", annotations: annotation));

        run.AssertExitCode(5, advice);
    }

    private static string FormatLocalReply(int status, string reason) =>
        $"add_header Proxy-Status 'clarion; error=http_request_error; details=\"{reason}\"' always; return {status};";

    private Task<CliRun> RunAsync(string filter = "--path /api-keys") =>
        CliRun.RunAsync(GetArguments($"--yes --rate 1000 -o json {filter}"));

    private string[] GetArguments(string options, string path = "/api", string? old = null, string annotations = "")
    {
        var file = nginx.WriteFile("ingress.yaml", $$"""
            kind: Ingress
            metadata: {name: shop, namespace: shop, annotations: { {{annotations}} } }
            spec:
              ingressClassName: nginx
              rules:
              - host: {{NginxPair.Host}}
                http: {paths: [{path: "{{path}}", pathType: Prefix}]}
            """);
        return $"migrate verify {file} --old {old ?? nginx.OldAddress} --new {nginx.NewAddress} {options}".Split(' ');
    }

    private sealed class RecordingTime : TimeProvider
    {
        public ConcurrentQueue<TimeSpan> Delays { get; } = new();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Delays.Enqueue(dueTime);
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
