using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <summary>An nginx process that serves a batch of trials.</summary>
internal sealed class NginxFront : IAsyncDisposable
{
    private const string StreamModule = "/usr/lib/nginx/modules/ngx_stream_module.so";

    private static readonly string[] Timeouts =
        ["client_body_timeout", "proxy_read_timeout", "proxy_send_timeout", "grpc_read_timeout", "grpc_send_timeout"];

    private readonly string folder;
    private readonly RunningCommand process;

    public NginxFront(Site site, FrontPorts ports, IReadOnlyList<Trial> trials)
    {
        TestTools.RequirePrograms("nginx");
        if (!File.Exists(StreamModule))
        {
            throw new MissingPrerequisiteException(
                $"{StreamModule} is missing. On Debian or Ubuntu, run sudo tests/rigs/runner/packages proxy.");
        }

        folder = Directory.CreateTempSubdirectory("clarion-comparison-").FullName;
        var http = trials.Index().Where(entry => entry.Item.Combination.UsesHttpPorts).ToList();
        var streams = trials.Index().Except(http);
        Write("site.crt", site.Pem.Chain);
        Write("site.key", site.Pem.Key);
        Write("nginx.conf", File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Comparison/nginx.conf")));
        Write("http.conf", $$"""
            {{string.Concat(http.Select(entry => FormatUpstream(entry.Index, entry.Item, "keepalive 320;")))}}
            server {
                listen 127.0.0.1:{{ports.Http}};
                listen 127.0.0.1:{{ports.H2c}} http2;
                listen 127.0.0.1:{{ports.Https}} ssl http2;
                {{string.Concat(http.Select(entry => FormatLocation(entry.Index, entry.Item.Combination)))}}
            }
            """);
        Write("stream.conf", string.Concat(streams.Select(entry =>
            FormatUpstream(entry.Index, entry.Item, "")
            + FormatStreamServer(entry.Index, entry.Item.Combination, ports.GetStreamPort(entry.Index)))));
        process = new Command("nginx", "-p", folder, "-c", Path.Combine(folder, "nginx.conf")).Start();
    }

    /// <summary>Waits for the PID file, which nginx writes after it has opened its ports.</summary>
    public async Task WaitUntilListeningAsync(CancellationToken cancellation)
    {
        await Eventually.WaitUntilAsync(
            "nginx listens", TimeSpan.FromMinutes(2),
            _ => Task.FromResult(process.HasExited || File.Exists(Path.Combine(folder, "nginx.pid"))), cancellation);
        AssertRunning();
    }

    public void AssertRunning() => Assert.False(process.HasExited, $"nginx has exited.\n{process.Error}");

    public async ValueTask DisposeAsync()
    {
        await process.DisposeAsync();
        Directory.Delete(folder, recursive: true);
    }

    private static string FormatUpstream(int index, Trial trial, string settings)
    {
        var servers = trial.EndpointPorts.Select(port => $"server 127.0.0.1:{port} max_fails=0; ");
        return $"upstream trial-{index} {{ {string.Concat(servers)}{settings} }}\n";
    }

    private static string FormatLocation(int index, Combination combination)
    {
        var pass = combination.Backend switch
        {
            BackendProtocol.Http => "proxy_pass http",
            BackendProtocol.Https => "proxy_pass https",
            _ => "grpc_pass grpc",
        };
        var timeouts = combination.HasShortTimeouts
            ? string.Concat(Timeouts.Select(name => $"{name} {Combination.ShortTimeout.Seconds}s; "))
            : "";
        return $"location {FrontPorts.GetPath(index)} {{ {timeouts}{pass}://trial-{index}; }}\n";
    }

    private static string FormatStreamServer(int index, Combination combination, int port)
    {
        var options = combination.Route switch
        {
            RouteKind.TlsTerminate => " ssl",
            RouteKind.TlsPassthrough => "; ssl_preread on",
            RouteKind.Udp => " udp",
            _ => "",
        };
        return $"server {{ listen 127.0.0.1:{port}{options}; proxy_pass trial-{index}; }}\n";
    }

    private void Write(string name, string content) => File.WriteAllText(Path.Combine(folder, name), content);
}
