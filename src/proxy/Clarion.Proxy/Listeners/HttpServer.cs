using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Clarion.Distribution;
using Clarion.Hosting.Http;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Cpu;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Protocols.Tls;
using Clarion.Proxy.Requests;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Clarion.Proxy.Listeners;

/// <summary>A Kestrel server that terminates TLS and HTTP on the connections that the dispatcher hands over.</summary>
internal sealed class HttpServer : IDisposable
{
    /// <summary>
    /// The limit on the number of request headers. Over HTTP/2, browsers send each cookie as a separate header.
    /// </summary>
    private const int MaxHeaderCount = 1_000;

    /// <summary>
    /// The limit on client data that is buffered but not yet forwarded. The kernel buffers additional data.
    /// </summary>
    private const int MaxReadBufferBytes = 128 * 1024;

    /// <summary>The HTTP/2 flow-control window of a request body, which limits what one upload can buffer.</summary>
    private const int StreamWindowBytes = 512 * 1024;

    /// <summary>
    /// The HTTP/2 flow-control window of a connection. Kestrel sends a WINDOW_UPDATE only when half of the window has
    /// been consumed, so stalled streams block the others unless they all fit into the other half. The memory budget,
    /// not this window, limits what a connection can buffer.
    /// </summary>
    private const int ConnectionWindowBytes = 2 * (HeaderMeter.MaxStreams + 1) * StreamWindowBytes;

    /// <summary>How long Kestrel may take to finish a connection after its socket has closed.</summary>
    private static readonly TimeSpan AbandonDelay = TimeSpan.FromSeconds(2);

    /// <summary>The silence that ends <see cref="LingerAsync"/>. It is nginx's <c>lingering_timeout</c>.</summary>
    private static readonly TimeSpan LingerTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LingerPollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The ALPN name of HTTP/1.0. A client that offers only unknown names fails the handshake.</summary>
    private static readonly SslApplicationProtocol Http10 = new("http/1.0");

    private readonly VirtualEndPoint http1 = new("HTTP/1.1");
    private readonly VirtualEndPoint http2 = new("HTTP/2");
    private readonly VirtualEndPoint tls = new("TLS");
    private readonly Func<ServedSnapshot> getSnapshot;
    private readonly ClientConnections connections;
    private readonly TimeProvider time;
    private readonly Action<string> onError;
    private readonly IHost host;
    private readonly IServer kestrel;
    private volatile bool isStopping;

    /// <param name="maxHeaderBytes">
    /// The size limit for the request line and, separately, for the headers, in bytes.
    /// </param>
    /// <param name="getSnapshot">Returns the active snapshot.</param>
    /// <param name="connections">
    /// The registry of open client connections. The server unregisters each connection when it closes.
    /// </param>
    /// <param name="onError">Called with the <see cref="CloseReason"/> for a rejected handshake.</param>
    public HttpServer(
        int maxHeaderBytes, Func<ServedSnapshot> getSnapshot, ClientConnections connections, TimeProvider time,
        Action<string> onError)
    {
        this.onError = onError;
        this.getSnapshot = getSnapshot;
        this.connections = connections;
        this.time = time;
        // Reject a bare LF as a line terminator. Other proxies may parse it differently, which allows request
        // smuggling.
        AppContext.SetSwitch("Microsoft.AspNetCore.Server.Kestrel.DisableHttp1LineFeedTerminators", true);
        var builder = KestrelHost.CreateBuilder(options => Configure(options, maxHeaderBytes));
        builder.Services.Replace(ServiceDescriptor.Singleton<IConnectionListenerFactory>(new VirtualTransport()));
        host = builder.Build();
        // The proxy starts the server directly, because it reuses its own request context and needs no middleware.
        kestrel = host.Services.GetRequiredService<IServer>();
    }

    /// <summary>The start of the connection preface for HTTP/2 with prior knowledge (RFC 9113, section 3.4).</summary>
    private static ReadOnlySpan<byte> Http2Preface => "PRI * HTTP/2.0\r\n"u8;

    public Task StartAsync(HttpProxy proxy) => kestrel.StartAsync(proxy, CancellationToken.None);

    /// <summary>Passes a connection to Kestrel, which owns the socket after this method succeeds.</summary>
    public async Task HandOverAsync(
        Socket client, DownstreamConnection downstream, PortProtocol protocol, CancellationToken cancellationToken)
    {
        var endpoint = tls;
        if (protocol != PortProtocol.Tls)
        {
            var isHttp2 = await FirstBytes.PeekAsync<bool>(client, TryDetectHttp2, cancellationToken);
            endpoint = isHttp2 ? http2 : http1;
        }

        // Each connection has its own transport, because a transport has one memory pool for all its connections.
        var transport = new MeteredMemoryPool(downstream.Connection).CreateTransport(new SocketConnectionFactoryOptions
        {
            IOQueueCount = 0,
            UnsafePreferInlineScheduling = true,
            MaxReadBufferSize = MaxReadBufferBytes,
            // This costs 4 KB per idle connection and saves one system call per request.
            WaitForDataBeforeAllocatingBuffer = false,
        });
        var connection = transport.Create(client);
        connection.Features.Set(transport);
        downstream.Connection.SetAbortAction(connection.Abort);
        connection.Features.Set(downstream with { Closed = connection.ConnectionClosed });
        try
        {
            await endpoint.HandOverAsync(connection, cancellationToken);
        }
        catch
        {
            await connection.DisposeAsync();
            transport.Dispose();
            throw;
        }
    }

    /// <summary>Stops the server and waits for the requests in flight.</summary>
    /// <param name="cancellationToken">Aborts the remaining requests when canceled.</param>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        isStopping = true;
        return kestrel.StopAsync(cancellationToken);
    }

    public void Dispose() => host.Dispose();

    private static bool TryDetectHttp2(ReadOnlySpan<byte> received, out bool isHttp2)
    {
        isHttp2 = received.StartsWith(Http2Preface);
        return isHttp2 || !Http2Preface.StartsWith(received);
    }

    private void Configure(KestrelServerOptions options, int maxHeaderBytes)
    {
        // ClientBody enforces each route's size limit and timeout.
        options.Limits.MaxRequestBodySize = null;
        options.Limits.MinRequestBodyDataRate = null;
        // ClientConnections enforces each route's send timeout.
        options.Limits.MinResponseDataRate = null;
        options.Limits.MaxRequestLineSize = maxHeaderBytes;
        options.Limits.MaxRequestHeadersTotalSize = maxHeaderBytes;
        options.Limits.MaxRequestHeaderCount = MaxHeaderCount;
        options.Limits.Http2.MaxStreamsPerConnection = HeaderMeter.MaxStreams;
        options.Limits.Http2.InitialStreamWindowSize = StreamWindowBytes;
        options.Limits.Http2.InitialConnectionWindowSize = ConnectionWindowBytes;
        options.Limits.Http2.MaxRequestHeaderFieldSize = maxHeaderBytes;
        // A proxy that terminates TLS may send ":scheme: https" over cleartext. ForwardedHeaders replaces the value.
        options.AllowAlternateSchemes = true;
        options.RequestHeaderEncodingSelector = name => ClientConnection.Current!.Headers.Encoding.Select(name);
        options.ResponseHeaderEncodingSelector = _ => System.Text.Encoding.Latin1;
        options.ConfigureEndpointDefaults(endpoint => endpoint.Use(TrackConnection));
        options.Listen(http1, endpoint => ConfigureHttp(endpoint, HttpProtocols.Http1));
        options.Listen(http2, endpoint => ConfigureHttp(endpoint, HttpProtocols.Http2));
        options.Listen(tls, endpoint =>
        {
            ConfigureTls(endpoint);
            ConfigureHttp(endpoint, HttpProtocols.Http1AndHttp2);
        });
    }

    /// <summary>Adds the TLS layer, whose encrypted input is scheduled separately from the decrypted input.</summary>
    private void ConfigureTls(ListenOptions endpoint)
    {
        endpoint.Use(next => connection =>
        {
            var encryptedInput = ScheduledPipeReader.Attach(connection);
            encryptedInput.IsInTlsHandshake = true;
            connection.Features.Set(encryptedInput);
            PeerChainLimits.OnRejected.Value = _ => onError(CloseReason.ChainTooExpensive);
            return next(connection);
        });
        endpoint.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = GetTlsOptions });
        endpoint.Use(next => connection =>
        {
            connection.Features.Get<ScheduledPipeReader>()!.IsInTlsHandshake = false;
            var client = ClientConnection.Current!;
            client.Charge(-MemoryCosts.TlsHandshake);
            var handshake = connection.Features.Get<ITlsHandshakeFeature>()!;
            var grant = client.Grant! with
            {
                Negotiated = new NegotiatedTls(handshake.Protocol, handshake.NegotiatedCipherSuite),
                Handshake = connection.Features.Get<HttpsHandshake>(),
            };
            return AccessReview.TryGrant(client, grant, getSnapshot) ? next(connection) : Task.CompletedTask;
        });
    }

    private static void ConfigureHttp(ListenOptions endpoint, HttpProtocols protocols)
    {
        endpoint.Protocols = protocols;
        endpoint.Use(next => connection =>
        {
            var negotiated = connection.Features.Get<ITlsApplicationProtocolFeature>()?.ApplicationProtocol ?? default;
            var input = ScheduledPipeReader.Attach(connection);
            input.IsHttp2 = protocols == HttpProtocols.Http2
                || negotiated.Span.SequenceEqual(SslApplicationProtocol.Http2.Protocol.Span);
            connection.Features.Set(input);
            return next(connection);
        });
    }

    /// <summary>Connection middleware that makes a connection current, and unregisters it at its end.</summary>
    private ConnectionDelegate TrackConnection(ConnectionDelegate next) => async connection =>
    {
        var client = connection.Features.Get<DownstreamConnection>()!.Connection;
        ClientConnection.Current = client;
        try
        {
            await WaitForEndAsync(next(connection), client, connection.ConnectionClosed);
            if (isStopping && connection.Features.Get<ScheduledPipeReader>() is { IsHttp2: true })
                await LingerAsync(client);
        }
        finally
        {
            // After a protocol error, Kestrel does not wait for the streams that it has queued on the thread pool.
            // Queue behind them, so that their headers stay charged until they have run.
            await Task.Yield();
            connections.Remove(client);
            connection.Features.Get<SocketConnectionContextFactory>()!.Dispose();
        }
    };

    /// <summary>
    /// Keeps a finished connection open until it is silent or the shutdown aborts it. An HTTP/2 client sends window
    /// updates while it reads. A closed socket would respond with a reset, and discard the end of the last response.
    /// </summary>
    private static async Task LingerAsync(ClientConnection client)
    {
        while (client.Socket.Connected && client.GetIdleTime() < LingerTimeout)
            await Task.Delay(LingerPollInterval, RealTime.Clock);
    }

    /// <summary>
    /// Waits until Kestrel has finished a connection, or until the socket is closed and no request is in flight.
    /// </summary>
    /// <remarks>
    /// When a client resets HTTP/2 streams faster than Kestrel can process them, Kestrel aborts the connection but can
    /// wait forever for streams whose requests have already ended. The symptom matches dotnet/aspnetcore#51307. The
    /// connection would keep its share of the memory budget, and would delay a shutdown.
    /// </remarks>
    private async Task WaitForEndAsync(Task processing, ClientConnection client, CancellationToken closed)
    {
        await processing.WaitAsync(closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!processing.IsCompleted)
        {
            await processing.WaitAsync(AbandonDelay, time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!processing.IsCompleted && !client.HasRequests)
                return;
        }

        await processing;
    }

    /// <summary>Selects the listener's certificate by SNI, and configures client certificate validation.</summary>
    private ValueTask<SslServerAuthenticationOptions> GetTlsOptions(TlsHandshakeCallbackContext handshake)
    {
        var downstream = handshake.Connection.Features.Get<DownstreamConnection>()!;
        // The server name that SslStream reports is not usable, because it decodes xn-- labels to Unicode.
        var host = downstream.Hello!.ServerName;
        var snapshot = getSnapshot();
        if (snapshot.FindPort(downstream.ProxyPort) is not var (port, table)
            || TlsListeners.Find(port, table, host) is not { } listener
            || snapshot.CreateTlsOptions(port, listener, downstream.Hello, time.GetUtcNow()) is not { } options)
            throw new AuthenticationException($"No listener can complete a handshake for server name \"{host}\".");
        var connection = downstream.Connection;
        connection.Charge(MemoryCosts.Tls + MemoryCosts.TlsHandshake);
        var recorded = new HttpsHandshake(host, listener.ClientValidation);
        // The handshake joins the grant when it completes. An earlier review would not find the client's certificate.
        handshake.Connection.Features.Set(recorded);
        options.ApplicationProtocols = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11, Http10];
        if (listener.ClientValidation is { } clientValidation)
        {
            options.ClientCertificateRequired = true;
            options.CertificateChainPolicy = TrustedCas.CreateChainPolicy(clientValidation.CaCertificates);
            options.RemoteCertificateValidationCallback = (_, clientCertificate, chain, errors) =>
            {
                connection.Charge(recorded.Record(clientCertificate, chain, errors));
                // With an error page, ClientCertificateFilter redirects the clients that are not accepted.
                return ClientIdentity.IsAccepted(recorded.GetIdentity(clientValidation), clientValidation)
                    || clientValidation.Options?.ErrorPageUrl is not null;
            };
            // A resumed session could come from another port that did not require a client certificate.
            options.AllowTlsResume = false;
        }

        return new ValueTask<SslServerAuthenticationOptions>(options);
    }
}
