using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Clarion.Hosting.Http;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Clarion.EmbeddedApiServer.Http;

/// <summary>The TLS listener of the embedded API server. It serves HTTP/1.1 and HTTP/2 on one port.</summary>
internal sealed class ApiServerListener : IAsyncDisposable
{
    // A short timeout is enough, because watches are canceled before the listener stops and other requests finish
    // quickly. Connections that are still active after the timeout are aborted.
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(2);

    private readonly SimpleHttpServer server;

    private ApiServerListener(SimpleHttpServer server, Uri address)
    {
        this.server = server;
        Address = address;
    }

    /// <summary>The URL for clients on this host.</summary>
    public Uri Address { get; }

    /// <exception cref="EmbeddedApiServerStartException">The address or port cannot be bound.</exception>
    public static async Task<ApiServerListener> StartAsync(
        EmbeddedApiServerOptions options,
        X509Certificate2 certificate,
        ApiRequestDispatcher dispatcher,
        CancellationToken cancellationToken)
    {
        ListenOptions? endpoint = null;
        void Configure(KestrelServerOptions kestrel)
        {
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.Limits.MinRequestBodyDataRate = null;
            kestrel.Limits.MinResponseDataRate = null;
            kestrel.Limits.Http2.MaxStreamsPerConnection = ApiServerLimits.MaxStreamsPerConnection;
            kestrel.Listen(options.ListenAddress, options.Port, listen => endpoint = listen.UseHttps(certificate));
        }

        try
        {
            var server = await SimpleHttpServer.StartAsync(Configure, dispatcher.HandleAsync, cancellationToken);
            return new ApiServerListener(server, GetLocalUrl(options.ListenAddress, endpoint!.IPEndPoint!.Port));
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            throw new EmbeddedApiServerStartException(
                $"Cannot listen on {options.ListenAddress} port {options.Port}: {exception.Message.TrimEnd('.')}. "
                + "Choose another port with --port or another address with --listen.");
        }
    }

    public async ValueTask DisposeAsync()
    {
        using var timeout = new CancellationTokenSource(ShutdownTimeout);
        await server.StopAsync(timeout.Token);
        await server.DisposeAsync();
    }

    private static Uri GetLocalUrl(IPAddress listenAddress, int port)
    {
        var address = listenAddress;
        if (listenAddress.Equals(IPAddress.Any))
            address = IPAddress.Loopback;
        else if (listenAddress.Equals(IPAddress.IPv6Any))
            address = IPAddress.IPv6Loopback;
        return new UriBuilder(Uri.UriSchemeHttps, address.ToString(), port).Uri;
    }
}
