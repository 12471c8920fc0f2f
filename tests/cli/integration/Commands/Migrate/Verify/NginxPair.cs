using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Processes.Differential;

namespace Clarion.Tests.Integration.Commands.Migrate.Verify;

/// <summary>Runs nginx with two servers, which stand for the old and the new proxy of one site.</summary>
internal sealed class NginxPair : IAsyncDisposable
{
    public const string Host = "shop.tls.example";

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-verify-");
    private readonly int[] ports = FreePorts.Take(5);
    private RunningCommand? nginx;

    public string OldAddress => $"127.0.0.1:{ports[0]},{ports[1]}";

    public string NewAddress => $"127.0.0.1:{ports[2]},{ports[3]}";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Starts the servers with additional directives. By default, they respond with 200.</summary>
    public async Task StartAsync(
        string oldDirectives, string newDirectives, string newCertificate = "site", string oldCertificate = "site")
    {
        using var chains = new CertificateChains();
        using var otherChains = new CertificateChains();
        WriteFile("site", $"{chains.GetPem("site")}\n{chains.GetKeyPem("site")}");
        WriteFile("backend", $"{chains.GetPem("backend")}\n{chains.GetKeyPem("backend")}");
        WriteFile("renewed", $"{otherChains.GetPem("site")}\n{otherChains.GetKeyPem("site")}");
        WriteFile("page", "page");
        var configuration = WriteFile("nginx.conf", $$"""
            daemon off; master_process off; pid nginx.pid; error_log stderr emerg;
            events {}
            http {
                client_body_temp_path temp; fastcgi_temp_path temp; proxy_temp_path temp;
                scgi_temp_path temp; uwsgi_temp_path temp; root .; port_in_redirect off;
                log_format requests '$request_method $request_uri $http_cookie $http_authorization';
                access_log access.log requests;
                {{FormatServer(0, oldCertificate, oldDirectives)}}
                {{FormatServer(2, newCertificate, newDirectives)}}
                server { listen 127.0.0.1:{{ports[4]}}; access_log off; }
            }
            """);
        nginx = new Command("nginx", "-p", folder.FullName, "-c", configuration).Start();
        await Eventually.WaitUntilAsync(
            "nginx listens", TimeSpan.FromMinutes(1),
            _ => Task.FromResult(nginx.HasExited || File.Exists(Path.Combine(folder.FullName, "nginx.pid"))),
            Cancellation);
        Assert.False(nginx.HasExited, nginx.Error);
    }

    /// <summary>Reads the log through nginx, whose only process has then logged all earlier requests.</summary>
    public async Task<string[]> ReadRequestsAsync()
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var log = await client.GetStringAsync(new Uri($"http://127.0.0.1:{ports[4]}/access.log"), Cancellation);
        return log.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    public string WriteFile(string name, string content)
    {
        var path = Path.Combine(folder.FullName, name);
        File.WriteAllText(path, content);
        return path;
    }

    public async ValueTask DisposeAsync()
    {
        if (nginx is not null)
            await nginx.DisposeAsync();
        folder.Delete(recursive: true);
    }

    private string FormatServer(int portIndex, string certificate, string directives) => $$"""
        server {
            listen 127.0.0.1:{{ports[portIndex]}}; listen 127.0.0.1:{{ports[portIndex + 1]}} ssl;
            ssl_certificate {{certificate}}; ssl_certificate_key {{certificate}};
            location / { try_files /page =500; }
            {{directives}}
        }
        """;
}
