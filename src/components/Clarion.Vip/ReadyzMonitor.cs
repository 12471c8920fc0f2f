using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Clarion.Membership.ControlPlane;
using Microsoft.Extensions.Logging;

namespace Clarion.Vip;

/// <summary>Checks <c>/readyz</c> of the local API server.</summary>
/// <remarks>
/// The request goes to the loopback address, because a server that listens only on the node IP cannot serve the VIP.
/// </remarks>
internal sealed class ReadyzMonitor(int port, TimeProvider time, ILogger logger) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Uri url = new($"https://127.0.0.1:{port}/readyz");
    private readonly ApiServerHealthTracker tracker = new();
    private readonly HttpClient client = new(new SocketsHttpHandler
    {
        UseProxy = false,
        AllowAutoRedirect = false,
        ConnectTimeout = TimeSpan.FromSeconds(5),

        // The request has no credentials and stays on this node, so the agent needs no CA.
        SslOptions = { RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null },
    })
    {
        Timeout = TimeSpan.FromSeconds(1),
    };

    private volatile StrongBox<ApiServerHealth>? health;
    private bool hasLoggedDenial;

    /// <summary>The latest health, or null before the first check has ended. Any thread may read it.</summary>
    public ApiServerHealth? Health => health?.Value;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        var isFirstCheck = true;
        do
        {
            var (result, detail) = await CheckAsync(cancellationToken);

            // The first check includes a TLS handshake, so one timeout must not make a restarted owner hand over.
            if (isFirstCheck && result == ReadyzResult.Failed)
                (result, detail) = await CheckAsync(cancellationToken);
            isFirstCheck = false;
            var current = tracker.Record(result, Instant.Now(time));
            if (current.Level != Health?.Level)
                Log.LevelChanged(logger, current.Level, url, detail);
            health = new StrongBox<ApiServerHealth>(current);
        }
        while (await timer.WaitForNextTickAsync(cancellationToken));
    }

    public void Dispose() => client.Dispose();

    private async Task<(ReadyzResult Result, string Detail)> CheckAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var response = await client.GetAsync(url, cancellationToken);

            // A server that is starting returns 403 until it has loaded RBAC, so only 401 is inconclusive.
            var isDenied = response.StatusCode == HttpStatusCode.Unauthorized;
            if (isDenied && !hasLoggedDenial)
                Log.ReadyzDenied(logger, url);
            hasLoggedDenial |= isDenied;
            var hasPassed = isDenied || response.StatusCode == HttpStatusCode.OK;
            return (hasPassed ? ReadyzResult.Passed : ReadyzResult.Failed, $"status {(int)response.StatusCode}");
        }
        catch (HttpRequestException exception)
        {
            var cause = exception.GetBaseException();
            var isRefused = cause is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
            return (isRefused ? ReadyzResult.ConnectionRefused : ReadyzResult.Failed, cause.Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (ReadyzResult.Failed, "timeout");
        }
    }
}
