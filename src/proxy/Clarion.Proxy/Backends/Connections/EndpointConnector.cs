using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Telemetry;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>Opens TCP and TLS connections to endpoints.</summary>
/// <remarks>
/// An endpoint that does not reply to a SYN is either dead or has a full accept queue. If the caller can try another
/// endpoint, the connector gives up after one short timeout. If the endpoint is the last resort, the connector keeps
/// sending SYNs until the endpoint has accepted no connection at all for several seconds.
/// </remarks>
internal static class EndpointConnector
{
    /// <summary>The number of SYNs that a last resort receives even if it is already known to be silent.</summary>
    private const int MinLastResortSyns = 2;

    /// <summary>The limit on SYNs for one connection, about 30 seconds, while other connections succeed.</summary>
    private const int MaxSyns = 40;

    /// <summary>The timeout if another endpoint is available. A healthy endpoint replies immediately.</summary>
    private static readonly TimeSpan FailoverTimeout = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// The shortest timeout for one SYN to a last resort. A random factor of up to 2 spreads out a burst, which would
    /// otherwise overflow the accept queue again.
    /// </summary>
    private static readonly TimeSpan LastResortSynTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>The longest timeout from a policy. By default, Linux gives up after about two minutes anyway.</summary>
    private static readonly TimeSpan MaxPolicyTimeout = TimeSpan.FromMinutes(10);

    /// <summary>Opens a TCP connection, and marks the endpoint as unreachable on failure.</summary>
    /// <param name="isLastResort">Whether the caller has no other endpoint to try.</param>
    /// <param name="timeout">The connect timeout of a policy, which replaces the built-in timeouts, or null.</param>
    /// <exception cref="UpstreamException">The connection failed.</exception>
    public static async Task<UpstreamSocket> ConnectAsync(
        BackendEndpoint endpoint, bool isLastResort, CancellationToken cancellationToken, TimeSpan? timeout = null)
    {
        Failure failure;
        try
        {
            var socket = timeout is { } limit
                ? await TryConnectWithinAsync(endpoint, limit, cancellationToken)
                : await TryConnectAsync(endpoint, isLastResort, cancellationToken);
            if (socket is not null)
                return socket;
            failure = new Failure(FailureCause.ConnectTimeout, "The endpoint did not reply to the TCP handshake.");
        }
        catch (SocketException exception)
        {
            failure = Failure.FromConnectError(exception);
            if (failure.Cause == FailureCause.ConnectionRefused)
                failure = failure.WithDetail($"The endpoint refused the connection to port {GetPort(endpoint)}.");
        }

        // Other routes share the endpoint, so a timeout that a healthy endpoint can miss must not eject it.
        var wasTooShort = failure.Cause == FailureCause.ConnectTimeout && timeout < FailoverTimeout;
        if (failure.Side != FaultSide.Proxy && !wasTooShort)
            endpoint.MarkUnreachable(failure, isLastResort && timeout is null);
        throw UpstreamException.CreateConnectFailure(failure);
    }

    /// <summary>Performs the TLS handshake as a client. The returned stream owns the connection.</summary>
    /// <exception cref="AuthenticationException">The handshake or the certificate validation failed.</exception>
    public static async Task<SslStream> StartTlsAsync(
        Stream connection, SslClientAuthenticationOptions options, CancellationToken cancellationToken)
    {
        var encrypted = new SslStream(connection);
        try
        {
            await encrypted.AuthenticateAsClientAsync(options, cancellationToken);
            return encrypted;
        }
        catch
        {
            await encrypted.DisposeAsync();
            throw;
        }
    }

    private static string GetPort(BackendEndpoint endpoint) => endpoint.Address.Split(':')[^1];

    /// <returns>The connected socket, or null if the endpoint did not reply.</returns>
    private static async Task<UpstreamSocket?> TryConnectAsync(
        BackendEndpoint endpoint, bool isLastResort, CancellationToken cancellationToken)
    {
        for (var syns = 1; syns <= MaxSyns; syns++)
        {
            var timeout = isLastResort ? LastResortSynTimeout * (1 + Random.Shared.NextDouble()) : FailoverTimeout;
            if (await SendSynAsync(endpoint, timeout, cancellationToken) is { } socket)
            {
                endpoint.OnConnected();
                return socket;
            }

            var isSilent = endpoint.OnSynTimeout();
            if (!isLastResort || endpoint.IsRemoved || (isSilent && syns >= MinLastResortSyns))
                break;
        }

        return null;
    }

    /// <returns>The connected socket, or null if the endpoint did not reply.</returns>
    private static async Task<UpstreamSocket?> TryConnectWithinAsync(
        BackendEndpoint endpoint, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var limit = TimeSpan.FromTicks(Math.Clamp(timeout.Ticks, 0, MaxPolicyTimeout.Ticks));
        var socket = await SendSynAsync(endpoint, limit, cancellationToken);
        if (socket is not null)
            endpoint.OnConnected();
        return socket;
    }

    /// <returns>The connected socket, or null if the timeout expired.</returns>
    private static async Task<UpstreamSocket?> SendSynAsync(
        BackendEndpoint endpoint, TimeSpan timeout, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var socket = UpstreamSocket.BeginConnect(endpoint);
        try
        {
            var connecting = socket.WaitForConnectAsync(cancellationToken).AsTask();
            await connecting.WaitAsync(timeout, endpoint.Time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            // If the proxy itself stalled, the timeout can expire although the kernel has completed the handshake.
            if (!connecting.IsCompleted && socket.IsWaitingForSynAck)
            {
                socket.Dispose();
                await connecting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return null;
            }

            await connecting;
            socket.StartMonitoring();
            return socket;
        }
        catch
        {
            // An orderly close of a canceled connection would leave its port in TIME_WAIT.
            socket.Reset();
            throw;
        }
    }
}
