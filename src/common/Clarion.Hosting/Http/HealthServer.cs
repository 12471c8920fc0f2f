using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Hosting.Metrics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Clarion.Hosting.Http;

/// <summary>
/// Serves the kubelet's liveness and readiness probes. <c>/healthz</c> returns 200 while the component's loops are
/// running, and <c>/readyz</c> returns 200 while the component is also ready. The body of a 503 response gives the
/// reason.
/// </summary>
/// <param name="checkLiveness">
/// Returns null if the component is healthy, otherwise a description of what is stuck.
/// </param>
/// <param name="checkReadiness">
/// Returns null if the component is ready, otherwise a description of what it is waiting for.
/// </param>
/// <param name="logger">Receives a warning if the port cannot be bound.</param>
/// <param name="publicMetrics">
/// Metrics to serve without authentication at <c>/metrics</c>, for a component that cannot verify tokens. Null disables
/// the path.
/// </param>
public sealed class HealthServer(
    Func<string?> checkLiveness, Func<string?> checkReadiness, ILogger logger, MetricsText? publicMetrics = null)
{
    /// <summary>
    /// The connection limit, which is enough for the kubelet and a few scrapers. A limit is needed because any client
    /// can connect, and each connection uses memory.
    /// </summary>
    internal const int MaxConnections = 16;

    private const string LivenessPath = "/healthz";
    private const string ReadinessPath = "/readyz";

    /// <summary>Gets the handlers of further paths. Each handler must authorize its requests.</summary>
    public Dictionary<string, RequestDelegate> Handlers { get; } = new(StringComparer.Ordinal);

    /// <summary>Gets a delay that precedes each request. With the connection limit, it bounds their rate.</summary>
    public Func<CancellationToken, Task> Throttle { get; init; } = _ => Task.CompletedTask;

    /// <summary>Serves requests until canceled. Retries if the port cannot be bound.</summary>
    /// <param name="address">
    /// The address to bind, or null for all addresses. A speaker uses loopback because it runs in the host's network
    /// namespace.
    /// </param>
    /// <param name="port">The port, from 1 to 65535.</param>
    /// <param name="pod">
    /// The pod name, which is also used to name the Unix socket that <see cref="ProbePodAsync"/> connects to. An empty
    /// string disables the socket.
    /// </param>
    /// <param name="cancellationToken">Stops the server.</param>
    public Task RunAsync(IPAddress? address, int port, string pod, CancellationToken cancellationToken)
    {
        var tcpServer = ServeAsync(
            options => SimpleHttpServer.Listen(options, address, port, _ => { }),
            error => Log.HealthListenFailed(logger, address?.ToString() ?? "any address", port, error));
        return pod.Length == 0 ? tcpServer : Task.WhenAll(tcpServer, ServeAsync(
            options => options.Listen(GetSocketEndPoint(pod)),
            error => Log.HealthListenFailed(logger, pod, 0, error)));

        Task ServeAsync(Action<KestrelServerOptions> listen, Action<string> onListenFailed) =>
            SimpleHttpServer.RunAsync(
                options =>
                {
                    ConnectionLimit.Apply(options, MaxConnections);
                    listen(options);
                },
                async context =>
                {
                    await Throttle(context.RequestAborted);
                    await HandleAsync(context);
                },
                onListenFailed,
                cancellationToken);
    }

    /// <summary>
    /// Checks the readiness of the component in a pod through its Unix socket. With host networking, the TCP port may
    /// still belong to the pod that is being replaced.
    /// </summary>
    /// <returns>Null if the component is ready, otherwise the reason why it is not.</returns>
    public static async Task<string?> ProbePodAsync(string pod, CancellationToken cancellationToken)
    {
        using var socket = UnixSocket.Create();
        try
        {
            await socket.ConnectAsync(GetSocketEndPoint(pod), cancellationToken);
        }
        catch (SocketException exception)
        {
            return $"cannot connect to the health socket of pod {pod}: {exception.Message}";
        }

        await using var stream = new NetworkStream(socket);
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"GET {ReadinessPath} HTTP/1.0\r\n\r\n"), cancellationToken);
        using var reader = new StreamReader(stream);
        var response = await reader.ReadToEndAsync(cancellationToken);
        return response.Split(' ').ElementAtOrDefault(1) == "200" ? null : response.Split("\r\n\r\n")[^1].Trim();
    }

    /// <summary>Returns a socket address in the Linux abstract namespace, which needs no writable directory.</summary>
    private static UnixDomainSocketEndPoint GetSocketEndPoint(string pod) => UnixSocket.CreateAddress($"clarion/{pod}");

    private Task HandleAsync(HttpContext context)
    {
        if (publicMetrics is not null && context.Request.Path.Value == MetricsServer.Path)
            return MetricsServer.WriteMetricsAsync(context, publicMetrics);
        if (Handlers.TryGetValue(context.Request.Path.Value ?? "", out var handler))
            return handler(context);
        var (code, text) = context.Request.Path.Value switch
        {
            LivenessPath => CreateResponse(checkLiveness()),
            ReadinessPath => CreateResponse(checkLiveness() ?? checkReadiness()),
            _ => (StatusCodes.Status404NotFound, $"not found; try {LivenessPath} or {ReadinessPath}"),
        };
        context.Response.StatusCode = code;
        return context.Response.WriteAsync(text + "\n", context.RequestAborted);
    }

    private static (int Code, string Text) CreateResponse(string? error) => error is null
        ? (StatusCodes.Status200OK, "ok") : (StatusCodes.Status503ServiceUnavailable, error);
}
