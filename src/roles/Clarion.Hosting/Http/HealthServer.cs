using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Hosting.Metrics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Clarion.Hosting.Http;

/// <summary>
/// Answers the kubelet: <c>/healthz</c> is 200 while the role's loops run, <c>/readyz</c> while it has a complete
/// view. The body says what is missing.
/// </summary>
/// <param name="live">Null when well, else what is stuck.</param>
/// <param name="ready">Null when ready, else what is waited for.</param>
/// <param name="logger">Told when the port cannot be listened on.</param>
/// <param name="open">
/// Told to everybody at <c>/metrics</c>, by a role that cannot find out who asks; null: nothing is.
/// </param>
public sealed class HealthServer(Func<string?> live, Func<string?> ready, ILogger logger, MetricsText? open = null)
{
    /// <summary>The kubelet and a few scrapers. Anybody may connect, and each connection takes memory.</summary>
    internal const int ConnectionsMax = 16;

    private const string Live = "/healthz";
    private const string Ready = "/readyz";

    /// <summary>Listens until cancelled; while that is not possible, it tries again.</summary>
    /// <param name="address">Where: a speaker is on its node's network, so on loopback; null: everywhere.</param>
    /// <param name="port">1 to 65535.</param>
    /// <param name="pod">Who asks by <see cref="AskPodAsync"/>; empty: nobody.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public Task RunAsync(IPAddress? address, int port, string pod, CancellationToken cancellationToken)
    {
        var onPort = ServeAsync(
            options => SmallServer.Listen(options, address, port, _ => { }),
            problem => Log.HealthNotServed(logger, address?.ToString() ?? "any address", port, problem));
        return pod.Length == 0 ? onPort : Task.WhenAll(onPort, ServeAsync(
            options => options.Listen(EndpointOf(pod)), problem => Log.HealthNotServed(logger, pod, 0, problem)));

        Task ServeAsync(Action<KestrelServerOptions> listen, Action<string> tell) => SmallServer.RunAsync(
            options =>
            {
                ConnectionLimit.Apply(options, ConnectionsMax);
                listen(options);
            },
            AnswerAsync, tell, cancellationToken);
    }

    /// <summary>
    /// Asks the role that runs in a pod whether it is ready. On the host's network the port may still be the one of the
    /// pod that is being replaced.
    /// </summary>
    /// <returns>Null when ready, else what is waited for.</returns>
    public static async Task<string?> AskPodAsync(string pod, CancellationToken cancellationToken)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(EndpointOf(pod), cancellationToken);
        }
        catch (SocketException problem)
        {
            return $"nobody answers in pod {pod}: {problem.Message}";
        }

        await using var stream = new NetworkStream(socket);
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"GET {Ready} HTTP/1.0\r\n\r\n"), cancellationToken);
        using var reader = new StreamReader(stream);
        var answer = await reader.ReadToEndAsync(cancellationToken);
        return answer.Split(' ').ElementAtOrDefault(1) == "200" ? null : answer.Split("\r\n\r\n")[^1].Trim();
    }

    /// <summary>Of Linux' abstract names, which need no folder that can be written.</summary>
    private static UnixDomainSocketEndPoint EndpointOf(string pod) => new($"\0clarion/{pod}");

    private Task AnswerAsync(HttpContext context)
    {
        if (open is not null && context.Request.Path.Value == MetricsServer.Path)
            return MetricsServer.AnswerAsync(context, open);
        var (code, text) = context.Request.Path.Value switch
        {
            Live => ReplyTo(live()),
            Ready => ReplyTo(live() ?? ready()),
            _ => (StatusCodes.Status404NotFound, $"not found; try {Live} or {Ready}"),
        };
        context.Response.StatusCode = code;
        return context.Response.WriteAsync(text + "\n", context.RequestAborted);
    }

    private static (int Code, string Text) ReplyTo(string? problem) => problem is null
        ? (StatusCodes.Status200OK, "ok") : (StatusCodes.Status503ServiceUnavailable, problem);
}
