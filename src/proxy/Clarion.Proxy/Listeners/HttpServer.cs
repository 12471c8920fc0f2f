using Clarion.Hosting.Http;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Requests;
using Clarion.Proxy.Transport.Kestrel;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Clarion.Proxy.Listeners;

/// <summary>A Kestrel server that terminates HTTP on the connections that the dispatcher hands over.</summary>
internal sealed class HttpServer : IDisposable
{
    /// <summary>
    /// The limit on the number of request headers. Over HTTP/2, browsers send each cookie as a separate header.
    /// </summary>
    private const int MaxHeaderCount = 1_000;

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

    private readonly VirtualEndPoint http1 = new("HTTP/1.1");
    private readonly VirtualEndPoint http2 = new("HTTP/2");
    private readonly ClientConnections connections;
    private readonly TimeProvider time;
    private readonly IHost host;
    private readonly IServer kestrel;

    /// <summary>The token of <see cref="StopAsync"/>. Once it is canceled, no connection may linger.</summary>
    private CancellationToken stopToken;

    /// <param name="maxHeaderBytes">
    /// The size limit for the request line and, separately, for the headers, in bytes.
    /// </param>
    /// <param name="connections">
    /// The registry of open client connections. The server unregisters each connection when it closes.
    /// </param>
    public HttpServer(int maxHeaderBytes, ClientConnections connections, TimeProvider time)
    {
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
        KestrelThreads.SchedulePipesOnLoops(kestrel);
    }

    public Task StartAsync(HttpProxy proxy) => kestrel.StartAsync(proxy, CancellationToken.None);

    /// <summary>Passes a connection to Kestrel, which owns the socket after this method succeeds.</summary>
    public ValueTask HandOverAsync(DownstreamConnection downstream, bool isHttp2, CancellationToken cancellationToken)
    {
        var client = downstream.Connection;
        if (isHttp2)
            client.Charge(MemoryCosts.Http2Connection);
        var mask = isHttp2 ? null : new RequestLineMask(client.Charge);
        var connection = new SocketConnection(client.Socket, new MeteredMemoryPool(client), isHttp2, mask)
        {
            CanLingerAfterAbort = () => !isHttp2 && !client.HasRequests && !stopToken.IsCancellationRequested,
        };
        connection.Features.Set(downstream);
        return (isHttp2 ? http2 : http1).HandOverAsync(connection, cancellationToken);
    }

    /// <summary>Stops the server and waits for the requests in flight.</summary>
    /// <param name="cancellationToken">Aborts the remaining requests when canceled.</param>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        stopToken = cancellationToken;
        return kestrel.StopAsync(cancellationToken);
    }

    public void Dispose() => host.Dispose();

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
        options.Listen(http1, endpoint => endpoint.Protocols = HttpProtocols.Http1);
        options.Listen(http2, endpoint => endpoint.Protocols = HttpProtocols.Http2);
    }

    /// <summary>Connection middleware that makes a connection current, and unregisters it at its end.</summary>
    private ConnectionDelegate TrackConnection(ConnectionDelegate next) => async context =>
    {
        var connection = (SocketConnection)context;
        var client = connection.Features.Get<DownstreamConnection>()!.Connection;
        ClientConnection.Current = client;
        try
        {
            await WaitForEndAsync(next(connection), client, connection.ConnectionClosed);
            await LingeringClose.RunAsync(connection, client.Socket, time);
        }
        finally
        {
            // After a protocol error, Kestrel does not wait for the streams that it has queued on the thread pool.
            // Queue behind them, so that their headers stay charged until they have run.
            if (connection.IsHttp2)
                await Task.Yield();
            connections.Remove(client);
        }
    };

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
}
