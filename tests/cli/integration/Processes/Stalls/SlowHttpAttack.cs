using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Processes.Stalls;

/// <summary>
/// Attacks the proxy with slowhttptest. The control is nginx with the same open file limit, which shows that a proxy
/// can pass. Slow headers and bodies are sent to the bystander's own application.
/// </summary>
internal sealed class SlowHttpAttack : IDisposable
{
    private static readonly Dictionary<string, string[]> Modes = new()
    {
        ["slowhttptest/headers"] = ["-H", "-i", "2"],
        ["slowhttptest/body"] = ["-B", "-i", "2", "-s", "1000000"],
        ["slowhttptest/read"] = ["-X", "-n", "2", "-w", "512", "-y", "1024"],
    };

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-stalls-");

    public static IEnumerable<string> Scenarios =>
        Modes.Keys.SelectMany(mode => new[] { $"{mode}:clarion", $"{mode}:nginx" });

    public async Task RunAsync(string scenario)
    {
        var program = TestTools.GetProgram("slowhttptest");
        var parts = scenario.Split(':');
        var mode = parts[0];
        using var downloads = new StallingServer(ServerScripts.LargeResponse, IPAddress.Loopback);
        await using var rig = await StallRig.CreateAsync(new StallState(mode, StallRoute.Buffered, ClientScripts.Get));
        var target = mode == "slowhttptest/read" ? downloads.Endpoint : rig.Application.Endpoint;
        await using var nginx = parts[1] == "nginx" ? StartNginx(rig, target) : null;
        await (nginx is null ? rig.StartProxyAsync(target) : rig.Bystander.StartAsync());

        var url = $"http://127.0.0.1:{rig.Routes.HttpPort}/";
        await AssertIsRoutedAsync(url);
        string[] options = ["-c", $"{ClientScript.Many}", "-r", "2000", "-u", url];
        await using var attack = new Command("stdbuf", ["--output=L", program, .. Modes[mode], .. options]).Start();
        await Eventually.WaitUntilAsync(
            "slowhttptest has opened its connections and holds many of them", TimeSpan.FromMinutes(2),
            async _ =>
            {
                await rig.Bystander.VisitAsync();
                return (Open: ReadCount(attack.Output, "connected"), Closed: ReadCount(attack.Output, "closed"));
            },
            counts => counts.Open >= 200 && counts.Open + counts.Closed >= ClientScript.Many * 9 / 10,
            TestContext.Current.CancellationToken);

        await rig.AssertUnharmedAsync();
    }

    public void Dispose() => folder.Delete(recursive: true);

    private static async Task AssertIsRoutedAsync(string url)
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var response = await client.GetAsync(
            url, HttpCompletionOption.ResponseHeadersRead, TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    /// <summary>Returns a number from the latest status report, which contains ANSI color codes.</summary>
    private static int ReadCount(string output, string name)
    {
        var text = Regex.Replace(output, @"\e\[[\d;]*m", "");
        var match = Regex.Match(text, $@"{name}:\s*(\d+)", RegexOptions.RightToLeft);
        return match.Success ? int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture) : 0;
    }

    /// <summary>Starts nginx with the connection limit and the buffering of ingress-nginx.</summary>
    private RunningCommand StartNginx(StallRig rig, string target)
    {
        var certificate = StallRoutes.Certificate;
        File.WriteAllText(Path.Combine(folder.FullName, "site.pem"), $"{certificate.Chain}\n{certificate.Key}");
        File.WriteAllText(Path.Combine(folder.FullName, "nginx.conf"), $$"""
            daemon off; master_process off; pid nginx.pid; error_log stderr emerg;
            events { worker_connections 16384; }
            http {
                client_body_temp_path temp; fastcgi_temp_path temp; proxy_temp_path temp;
                scgi_temp_path temp; uwsgi_temp_path temp; access_log off;
                map $host $endpoint {
                    {{Bystander.Host}} {{rig.Application.Endpoint}};
                    {{Bystander.WebSocketHost}} {{rig.Echo.Endpoint}};
                    default {{target}};
                }
                server {
                    listen 127.0.0.1:{{rig.Routes.HttpPort}} backlog=4096 sndbuf=64k;
                    listen 127.0.0.1:{{rig.Routes.TlsPort}} ssl http2;
                    ssl_certificate site.pem; ssl_certificate_key site.pem;
                    proxy_http_version 1.1; proxy_buffering off; proxy_read_timeout 1h;
                    proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection $http_connection;
                    location / { proxy_pass http://$endpoint; }
                }
            }
            """);
        return new Command(
            "prlimit", $"--nofile={StallRig.OpenFileLimit}",
            TestTools.GetProgram("nginx"), "-p", folder.FullName, "-c", "nginx.conf").Start();
    }
}
