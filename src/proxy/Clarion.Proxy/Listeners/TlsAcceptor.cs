using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Tls;
using Clarion.Proxy.Transport;
using Clarion.Routing.Snapshots;
using Clarion.Tls;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Listeners;

/// <summary>Performs the TLS handshakes of HTTPS listeners, and of TLS listeners that terminate TLS.</summary>
/// <param name="getSnapshot">Returns the active snapshot.</param>
/// <param name="onError">Called with the <see cref="CloseReason"/> for a failed handshake.</param>
internal sealed partial class TlsAcceptor(
    Func<ServedSnapshot> getSnapshot, TimeProvider time, ILogger logger, Action<string> onError) : IDisposable
{
    /// <summary>The value of nginx. A browser pauses the handshake while its user chooses a certificate.</summary>
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(60);

    private readonly SslFactory factory = new(time);

    public void Dispose() => factory.Dispose();

    /// <summary>Starts TLS on a connection that has a grant, and adds the handshake to the grant.</summary>
    /// <returns>The session, which the socket owns, or null if the connection must be closed.</returns>
    public async Task<TlsSession?> AcceptAsync(ClientConnection connection, ListenerMatch match, ClientHello hello)
    {
        var (snapshot, port, _, listener) = match;
        var handshake =
            listener.Streams is null ? new HttpsHandshake(hello.ServerName, listener.ClientValidation) : null;
        TlsSession? session = null;
        connection.Charge(MemoryCosts.Tls + MemoryCosts.TlsHandshake);
        try
        {
            var options = snapshot.CreateTlsOptions(port, listener, hello, time.GetUtcNow())
                ?? throw new IOException($"Listener {listener.Name} has no usable certificate or TLS settings.");
            options = options with
            {
                SessionScope = $"{port.Gateway} {port.ProxyPort} {hello.ServerName}",
                IsHttp = handshake is not null,
            };
            if (handshake is not null && listener.ClientValidation is { } validation)
                options = AddClientValidation(options, validation, handshake, connection);
            session = new TlsSession(factory, options, new MeteredMemoryPool(connection));
            await HandshakeAsync(connection, session);
            // The handshake joins the grant only now. An earlier review would not find the client's certificate.
            var grant = connection.Grant! with
            {
                Negotiated = new NegotiatedTls(session.Protocol, session.CipherSuite),
                Handshake = handshake,
            };
            if (!AccessReview.TryGrant(connection, grant, getSnapshot))
                throw new IOException("The listener changed during the handshake.");
            await connection.Socket.NextStep();
            connection.Socket.StartTls(session);
            return session;
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            session?.Dispose();
            LogHandshakeFailed(logger, exception, connection.Client.Text, port.Gateway, port.Port);
            if (connection.ClosedReason is null)
                onError(CloseReason.TlsHandshakeFailed);
            return null;
        }
        finally
        {
            connection.Charge(-MemoryCosts.TlsHandshake);
        }
    }

    // Any client can cause this message, so it is not a warning.
    [LoggerMessage(1541, LogLevel.Debug,
        "The TLS handshake of client {Client} failed on Gateway {Gateway}, port {Port}")]
    private static partial void LogHandshakeFailed(
        ILogger logger, Exception exception, string client, string gateway, int port);

    /// <summary>Receives and sends on the loop, and computes in turns of the <see cref="FairScheduler"/>.</summary>
    private async Task HandshakeAsync(ClientConnection connection, TlsSession session)
    {
        var socket = connection.Socket;
        using var timeoutSource = new CancellationTokenSource(HandshakeTimeout, time);
        var timeout = timeoutSource.Token;
        var receive = new SocketOperation<int>(
            socket, (out length) => (length = session.Input.Receive(socket.TryReceive)) != LoopSocket.WouldBlock);
        for (var isFirstFlight = true; ; isFirstFlight = false)
        {
            var isAtEnd = await receive.ReadAsync(timeout) == 0;
            await FairScheduler.Shared.WaitForTurn(connection);
            // Do not compute a signature for a handshake that has been abandoned while it waited.
            timeout.ThrowIfCancellationRequested();
            if (isAtEnd || socket.IsClosed || (isFirstFlight && socket.SeenEvents.HasFlag(SocketEvents.HungUp)))
                throw new IOException("The connection ended during the handshake.");
            try
            {
                if (session.TryHandshake())
                    return;
            }
            finally
            {
                // After a failure, the output is an alert.
                await socket.WriteAsync(session.Output.Data, timeout);
                session.Output.Consume(session.Output.Length);
                session.Output.Trim();
            }
        }
    }

    private TlsServerOptions AddClientValidation(
        TlsServerOptions options, ClientValidation validation, HttpsHandshake handshake, ClientConnection connection)
    {
        return options with
        {
            AcceptsClientChain = AcceptsChain,
            AllowsAnonymousClient = Accepts(null),
            ClientCaNames = TrustedCas.FindNames(validation.CaCertificates),
        };

        // With an error page, ClientCertificateFilter redirects the clients that are not accepted.
        bool Accepts(ClientIdentity? identity) =>
            ClientIdentity.IsAccepted(identity, validation) || validation.Options?.ErrorPageUrl is not null;

        bool AcceptsChain(nint chain)
        {
            if (PeerChainLimits.FindError(chain, out var certificates) is { } error)
            {
                onError(CloseReason.ChainTooExpensive);
                throw new IOException(error);
            }

            connection.Charge(handshake.Record(certificates));
            var identity = handshake.GetIdentity(validation);
            if (Accepts(identity))
                return true;
            return identity?.MissingRootError is { } missingRoot ? throw new IOException(missingRoot) : false;
        }
    }
}
