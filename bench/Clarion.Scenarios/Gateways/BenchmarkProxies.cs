using System.Net;
using System.Net.Sockets;
using Clarion.Distribution;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Scenarios.Gateways;

/// <summary>
/// Starts Clarion's proxy, the minimal Kestrel relay, nginx, HAProxy, Traefik or Caddy, one at a time on the same
/// ports. The proxy runs on core 1, and the backend and the clients share core 0. Every proxy reuses upstream
/// connections, writes no access log and serves the same ECDSA P-256 certificate.
/// </summary>
internal sealed class BenchmarkProxies : IDisposable
{
    private readonly int[] ports = FreePorts.Take(8);

    private BenchmarkProxies()
    {
    }

    /// <summary>
    /// Gets the working directory. It contains the file <c>call</c>, which holds an empty gRPC message.
    /// </summary>
    public string Folder { get; } = Directory.CreateTempSubdirectory("clarion-gateway-").FullName;

    /// <summary>
    /// Gets the HTTP/1.1 port. Like the other ports, it serves <c>/small</c> (100 bytes) and <c>/large</c> (1 MB).
    /// </summary>
    public int Http1Port => ports[0];

    public int Http2Port => ports[1];

    /// <summary>Gets the gRPC port, which also uses HTTP/2 to the backend.</summary>
    public int GrpcPort => ports[2];

    public int TlsPort => ports[3];

    /// <summary>The port for plain TCP forwarding. nginx and Caddy would need additional modules for it.</summary>
    public int TcpPort => ports[4];

    /// <summary>Gets the metrics port of Clarion's proxy.</summary>
    public int MetricsPort => ports[7];

    private string Backend => $"127.0.0.1:{ports[5]}";

    private string Http2Backend => $"127.0.0.1:{ports[6]}";

    public static async Task<BenchmarkProxies> CreateAsync(CancellationToken cancellation)
    {
        var proxies = new BenchmarkProxies();
        await Command.Bash($"cd {proxies.Folder} && head -c 1000000 /dev/zero >large && head -c 5 /dev/zero >call && "
            + "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=bench "
            + "-addext subjectAltName=DNS:bench -keyout site.key -out site").RunOrThrowAsync(cancellation);
        return proxies;
    }

    /// <exception cref="InvalidOperationException">A tool is not on the PATH.</exception>
    public static async Task RequireToolsAsync(string[] tools, CancellationToken cancellation)
    {
        foreach (var tool in tools)
        {
            var lookup = await Command.Bash($"command -v {tool}").RunAsync(cancellation);
            if (!lookup.Succeeded)
            {
                throw new InvalidOperationException(
                    $"{tool} not found on the PATH. Install it as described in docs/benchmarks/method.md.");
            }
        }
    }

    /// <summary>Runs a client command on core 0 and returns its output.</summary>
    public static Task<string> RunClientAsync(string commandLine, CancellationToken cancellation) =>
        Command.Bash($"exec taskset -c 0 {commandLine}").RunOrThrowAsync(cancellation);

    public void Dispose() => Directory.Delete(Folder, recursive: true);

    public Task<RunningCommand> StartBackendAsync(CancellationToken cancellation) => StartAsync(
        core: 0, ports[5], ConfigureNginx("backend", $$"""
            server {
              listen {{Backend}} backlog=4096; listen {{Http2Backend}} http2; root {{Folder}}; sendfile on;
              location = /small { return 200 "{{new string('x', 100)}}"; }
              # The mirror makes nginx wait for the request body, as a gRPC server does.
              location = /call { mirror /small; error_page 405 =200 /small; }
            }
            """), cancellation);

    public Task<RunningCommand> StartNginxAsync(CancellationToken cancellation) => StartAsync(
        core: 1, Http1Port, ConfigureNginx("nginx", $$"""
            upstream pods { server {{Backend}}; keepalive 128; }
            upstream grpc { server {{Http2Backend}}; keepalive 128; }
            server {
              listen 127.0.0.1:{{Http1Port}}; listen 127.0.0.1:{{Http2Port}} http2;
              listen 127.0.0.1:{{TlsPort}} ssl http2;
              ssl_certificate {{Folder}}/site; ssl_certificate_key {{Folder}}/site.key; ssl_protocols TLSv1.3;
              location / {
                proxy_pass http://pods; proxy_http_version 1.1; proxy_set_header Connection "";
                {{FormatNginxHeaders("proxy_set_header")}}
              }
              server_name bench;
            }
            server {
              listen 127.0.0.1:{{GrpcPort}} http2;
              location / { grpc_pass grpc://grpc; {{FormatNginxHeaders("grpc_set_header")}} }
            }
            """), cancellation);

    public Task<RunningCommand> StartHAProxyAsync(CancellationToken cancellation)
    {
        File.WriteAllText($"{Folder}/haproxy.cfg", $"""
            global
              nbthread 1
            defaults
              mode http
              timeout client 1m
              timeout server 1m
              timeout connect 1s
              http-reuse always
            listen web
              bind 127.0.0.1:{Http1Port}
              bind 127.0.0.1:{Http2Port} proto h2
              bind 127.0.0.1:{TlsPort} ssl crt {Folder}/site alpn h2,http/1.1
              option forwardfor
              server one {Backend}
            listen grpc
              bind 127.0.0.1:{GrpcPort} proto h2
              server one {Http2Backend} proto h2
            listen tcp
              mode tcp
              bind 127.0.0.1:{TcpPort}
              server one {Backend}

            """);
        return StartAsync(core: 1, TcpPort, ["haproxy", "-f", $"{Folder}/haproxy.cfg"], cancellation);
    }

    public Task<RunningCommand> StartTraefikAsync(CancellationToken cancellation)
    {
        File.WriteAllText($"{Folder}/traefik.yaml", $$"""
            global: {checkNewVersion: false, sendAnonymousUsage: false}
            log: {level: ERROR}
            serversTransport: {maxIdleConnsPerHost: 128}
            providers:
              file: {filename: {{Folder}}/traefik-routes.yaml, watch: false}
            entryPoints:
              http1: {address: "127.0.0.1:{{Http1Port}}"}
              http2: {address: "127.0.0.1:{{Http2Port}}"}
              grpc: {address: "127.0.0.1:{{GrpcPort}}"}
              tls: {address: "127.0.0.1:{{TlsPort}}"}
              tcp: {address: "127.0.0.1:{{TcpPort}}"}
            """);
        File.WriteAllText($"{Folder}/traefik-routes.yaml", $$"""
            http:
              routers:
                web: {entryPoints: [http1, http2], rule: "PathPrefix(`/`)", service: web}
                tls: {entryPoints: [tls], rule: "PathPrefix(`/`)", service: web, tls: {} }
                grpc: {entryPoints: [grpc], rule: "PathPrefix(`/`)", service: grpc}
              services:
                web:
                  loadBalancer: {servers: [{url: "http://{{Backend}}"}]}
                grpc:
                  loadBalancer: {servers: [{url: "h2c://{{Http2Backend}}"}]}
            tcp:
              routers:
                tcp: {entryPoints: [tcp], rule: "HostSNI(`*`)", service: tcp}
              services:
                tcp:
                  loadBalancer: {servers: [{address: "{{Backend}}"}]}
            tls:
              stores:
                default:
                  defaultCertificate: {certFile: {{Folder}}/site, keyFile: {{Folder}}/site.key}
            """);
        return StartAsync(core: 1, TcpPort, ["traefik", $"--configFile={Folder}/traefik.yaml"], cancellation);
    }

    public Task<RunningCommand> StartCaddyAsync(CancellationToken cancellation)
    {
        File.WriteAllText($"{Folder}/Caddyfile", $$"""
            {
              admin off
              persist_config off
              auto_https off
              default_bind 127.0.0.1
              default_sni bench
              log {
                level ERROR
              }
              servers {
                protocols h1 h2 h2c
              }
            }
            (web) {
              reverse_proxy {{Backend}} {
                transport http {
                  keepalive_idle_conns_per_host 128
                }
              }
            }
            http://:{{Http1Port}}, http://:{{Http2Port}} {
              import web
            }
            https://:{{TlsPort}} {
              tls {{Folder}}/site {{Folder}}/site.key
              import web
            }
            http://:{{GrpcPort}} {
              reverse_proxy h2c://{{Http2Backend}}
            }
            """);
        // Without XDG_DATA_HOME, Caddy would write its state to the user's home folder.
        string[] command = ["env", $"XDG_DATA_HOME={Folder}", "caddy", "run", "--config", $"{Folder}/Caddyfile"];
        return StartAsync(core: 1, Http1Port, command, cancellation);
    }

    /// <summary>Starts bench/Clarion.KestrelRelay, which bench/scenarios has compiled.</summary>
    public Task<RunningCommand> StartKestrelRelayAsync(CancellationToken cancellation) => StartAsync(core: 1, TlsPort,
    [
        Path.Combine(SourceTree.Root, "artifacts", "bench", "relay", "Clarion.KestrelRelay"), Backend, $"{Http1Port}",
        $"{Http2Port}", $"{TlsPort}", $"{Folder}/site", $"{Folder}/site.key",
    ], cancellation);

    public Task<RunningCommand> StartClarionAsync(CancellationToken cancellation) =>
        StartClarionAsync(SourceTree.Program, cancellation);

    public Task<RunningCommand> StartClarionAsync(string executable, CancellationToken cancellation)
    {
        var rule = new HttpRule("a/www", [""], [new()], [], [new WeightedBackend("pods", 1, [])]);
        var httpListener = new GatewayListener("http", "", [rule]);
        var grpcRule = rule with { IsGrpc = true, Backends = [new WeightedBackend("grpc", 1, [], true)] };
        var tcpListener = new GatewayListener("tcp", "", [])
        {
            Streams = [new StreamRule("a/tcp", [""], rule.Backends)],
        };
        var snapshot = new RoutingSnapshot(
            [
                CreatePort(Http1Port, httpListener),
                CreatePort(Http2Port, httpListener),
                CreatePort(GrpcPort, httpListener with { Rules = [grpcRule] }),
                CreatePort(TlsPort, httpListener with { Certificates = ["site"] }, PortProtocol.Tls),
                CreatePort(TcpPort, tcpListener, PortProtocol.Tcp),
            ],
            new Dictionary<string, IReadOnlyList<string>> { ["pods"] = [Backend], ["grpc"] = [Http2Backend] })
        {
            Certificates = new Dictionary<string, TlsCertificate>
            {
                ["site"] = new TlsCertificate(
                    File.ReadAllText($"{Folder}/site"), File.ReadAllText($"{Folder}/site.key")),
            },
        };
        File.WriteAllBytes(
            $"{Folder}/snapshot", SnapshotMessages.Encode(PartitionedSnapshot.Create(snapshot).FullUpdate));
        return StartAsync(core: 1, TcpPort,
        [
            executable, "gateway-proxy", "--controller=127.0.0.1:1", $"--snapshot-file={Folder}/snapshot",
            $"--health-probe-port={MetricsPort}", "--log-level=error",
        ], cancellation);

        static GatewayPort CreatePort(int port, GatewayListener listener, PortProtocol protocol = PortProtocol.Http) =>
            new GatewayPort("a/front", port, port, [listener], protocol);
    }

    /// <summary>Writes a configuration with the given <c>http</c> block, and returns nginx's command line.</summary>
    public string[] ConfigureNginx(string name, string http)
    {
        var basePath = $"{Folder}/{name}";
        File.WriteAllText($"{basePath}.conf", $$"""
            daemon off; master_process off; pid {{basePath}}.pid; error_log {{basePath}}.log;
            events { worker_connections 8192; }
            http {
              access_log off; keepalive_requests 1000000000; client_body_temp_path {{basePath}}-body;
              proxy_temp_path {{basePath}}-temp; fastcgi_temp_path {{basePath}}-1; uwsgi_temp_path {{basePath}}-2;
              scgi_temp_path {{basePath}}-3;
              {{http}}
            }
            """);
        return ["nginx", "-c", $"{basePath}.conf"];
    }

    /// <summary>Starts a server on one core and waits until it listens on a port.</summary>
    public static async Task<RunningCommand> StartAsync(
        int core, int port, string[] commandLine, CancellationToken cancellation)
    {
        var server =
            new Command("taskset", ["-c", $"{core}", .. commandLine]) { TimeLimit = TimeSpan.FromHours(1) }.Start();
        while (!server.HasExited)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, cancellation);
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                await socket.ConnectAsync(IPAddress.Loopback, port, cancellation);
                return server;
            }
            catch (SocketException)
            {
                // The server is not listening yet.
            }
        }

        throw new InvalidOperationException(
            $"{commandLine[0]} exited during startup: {await server.WaitAsync(cancellation)}");
    }

    /// <summary>Returns the directives with which nginx sends the same request headers as Clarion.</summary>
    private static string FormatNginxHeaders(string directive)
    {
        string[] headers =
        [
            "Host $http_host", "X-Forwarded-Host $http_host", "X-Forwarded-For $remote_addr",
            "X-Forwarded-Proto $scheme", "X-Forwarded-Port $server_port", "X-Real-IP $remote_addr",
        ];
        return string.Concat(headers.Select(header => $"{directive} {header}; "));
    }
}
