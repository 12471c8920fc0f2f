using System.Text.RegularExpressions;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Paths;

/// <summary>
/// Asks real servers which path their applications see for a request target. Each server responds with one path per
/// line. Tomcat and IIS are modeled, without any code of the proxy.
/// </summary>
internal sealed partial class PathOracles : IAsyncDisposable
{
    private const string WsgiApplication = """
        def application(environ, start_response):
            start_response("200 OK", [])
            return [environ["PATH_INFO"].encode("latin-1")]
        """;

    private const string NodeApplication = """
        const readers = [
          target => new URL("http://a" + target).pathname,
          target => new URL(target, "http://a").pathname,
          // A target such as //user@host has no path, which an application may read as the root.
          target => require("url").parse(target).pathname ?? "/",
        ];
        const read = (reader, target) => {
          try {
            const path = decodeURIComponent(reader(target));
            return [path, require("path").posix.normalize(path)];
          } catch {
            return ["", ""];
          }
        };
        require("http").createServer({ keepAliveTimeout: 600000 }, (request, response) => {
          response.end(readers.flatMap(reader => read(reader, request.url)).join("\n"));
        }).listen(Number(process.argv[2]), "127.0.0.1");
        """;

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-paths-");
    private readonly HttpClient client =
        new() { DefaultRequestHeaders = { { "Authorization", RawTargetClient.Authorization } } };

    private readonly Dictionary<string, string> endpoints = [];
    private readonly List<IAsyncDisposable> servers = [];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [GeneratedRegex(";[^/]*")]
    private static partial Regex Parameters { get; }

    [GeneratedRegex(@"[/\\]\.\.?([/\\;]|$)")]
    private static partial Regex DotSegment { get; }

    [GeneratedRegex("^//+[^/]*")]
    private static partial Regex Authority { get; }

    /// <summary>Node.js ends such a host early, and returns a path that does not start with a slash.</summary>
    [GeneratedRegex(@"^//[^/]+@[^/]*[^/\w.@]")]
    private static partial Regex InvalidAuthority { get; }

    public static bool HasHiddenDotSegment(string decodedPath) => DotSegment.IsMatch(decodedPath);

    /// <summary>Tries the steps of servers in every order, which includes more than any real server does.</summary>
    public static bool CanLeaveRoot(string target)
    {
        var seen = new HashSet<string> { target };
        var pending = new Queue<string>(seen);
        while (pending.TryDequeue(out var path))
        {
            if (ResolveWithoutMerging(path) is not { } resolved || InvalidAuthority.IsMatch(path))
                return true;
            string[] results =
            [
                resolved, Parameters.Replace(path, ""), Authority.Replace(path, ""), path.Replace('\\', '/'),
                path.Replace("//", "/", StringComparison.Ordinal),
                .. "./;\\".Select(character =>
                    path.Replace(Uri.HexEscape(character), $"{character}", StringComparison.OrdinalIgnoreCase)),
            ];
            foreach (var result in results.Where(seen.Add))
                pending.Enqueue(result);
        }

        return false;
    }

    public async Task StartAsync()
    {
        var kestrel = await TestBackend.StartAsync(context => context.Response.WriteAsync(context.Request.Path.Value!));
        servers.Add(kestrel);
        endpoints["Kestrel"] = kestrel.Endpoint;
        var configuration = $$"""
            daemon off; master_process off; pid nginx.pid; error_log stderr emerg;
            events {}
            http {
                access_log off; client_body_temp_path temp; fastcgi_temp_path temp; proxy_temp_path temp;
                scgi_temp_path temp; uwsgi_temp_path temp;
                server { listen 127.0.0.1:{{AddPort("nginx")}}; return 200 $uri; }
                server { listen 127.0.0.1:{{AddPort("unmerged nginx")}}; merge_slashes off; return 200 $uri; }
            }
            """;
        Start("nginx", "-p", folder.FullName, "-c", WriteFile("nginx.conf", configuration));
        Start("node", "--no-deprecation", WriteFile("server.js", NodeApplication), $"{AddPort("Node.js")}");
        WriteFile("server.py", WsgiApplication);
        Start(
            "gunicorn", $"--bind=127.0.0.1:{AddPort("gunicorn")}", "--threads=2", "--keep-alive=600", "--timeout=0",
            "--log-level=critical", "server:application");
        await Eventually.WaitUntilAsync(
            "all servers respond", TimeSpan.FromMinutes(2),
            async _ => await Record.ExceptionAsync(() => InterpretAsync("/")) is null, Cancellation);
    }

    /// <summary>Returns the paths by the name of their interpretation. Servers that refuse are omitted.</summary>
    public async Task<Dictionary<string, string>> InterpretAsync(string target)
    {
        var paths = new Dictionary<string, string>
        {
            ["Tomcat"] = Resolve(Uri.UnescapeDataString(Parameters.Replace(target, ""))),
            ["IIS"] = Resolve(Uri.UnescapeDataString(target).Replace('\\', '/')),
        };
        var bodies = await Task.WhenAll(endpoints.Values.Select(endpoint => GetAsync(endpoint, target)));
        foreach (var (server, body) in endpoints.Keys.Zip(bodies))
        {
            foreach (var (index, path) in (body ?? "").Split('\n').Index().Where(line => line.Item.Length > 0))
                paths[index == 0 ? server : $"{server} (line {index + 1})"] = path;
        }

        if (paths.TryGetValue("nginx", out var decoded))
            paths["Tomcat behind nginx"] = Resolve(Parameters.Replace(decoded, ""));
        return paths;
    }

    /// <summary>Sends a target exactly as it is spelled. Returns the body, or null for an error status.</summary>
    public async Task<string?> GetAsync(string endpoint, string target)
    {
        var options = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
        using var response = await client.GetAsync(new Uri($"http://{endpoint}{target}", options), Cancellation);
        return response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync(Cancellation) : null;
    }

    public async ValueTask DisposeAsync()
    {
        client.Dispose();
        foreach (var server in servers)
            await server.DisposeAsync();
        folder.Delete(recursive: true);
    }

    /// <summary>Merges slashes and resolves dot segments, as the runtime does for file names.</summary>
    private static string Resolve(string path) => Path.GetFullPath(path);

    /// <returns>The path without dot segments, or null if it climbs above the root.</returns>
    private static string? ResolveWithoutMerging(string path)
    {
        var segments = new Stack<string>();
        foreach (var segment in path.Split('/').Skip(1).Where(segment => segment != "."))
        {
            if (segment != "..")
                segments.Push(segment);
            else if (!segments.TryPop(out _))
                return null;
        }

        return $"/{string.Join('/', segments.Reverse())}";
    }

    private int AddPort(string server)
    {
        var port = FreePorts.Take(1)[0];
        endpoints[server] = $"127.0.0.1:{port}";
        return port;
    }

    private string WriteFile(string name, string content)
    {
        var path = Path.Combine(folder.FullName, name);
        File.WriteAllText(path, content);
        return path;
    }

    private void Start(string program, params string[] arguments) => servers.Add(
        new Command(program, arguments) { WorkingDirectory = folder.FullName }.Start());
}
