using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Clarion.Hosting.Http;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Clarion.Hub.Http;

/// <summary>The TLS listener: HTTP/1.1 and HTTP/2 on one port.</summary>
internal sealed class HubListener : IAsyncDisposable
{
    // What is in flight ends at once, watches before; who still writes then is cut off.
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(2);

    private readonly SmallServer server;
    private readonly ServiceProvider services;

    private HubListener(SmallServer server, ServiceProvider services, Uri address) =>
        (this.server, this.services, Address) = (server, services, address);

    /// <summary>Where clients on this machine connect.</summary>
    public Uri Address { get; }

    /// <exception cref="HubStartException">The address or port cannot be had.</exception>
    public static async Task<HubListener> StartAsync(
        HubOptions options,
        X509Certificate2 certificate,
        HubApplication application,
        CancellationToken cancellationToken)
    {
        var services = KestrelServices.Create();
        ListenOptions? endpoint = null;
        void Configure(KestrelServerOptions kestrel)
        {
            kestrel.ApplicationServices = services;
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.Limits.MinRequestBodyDataRate = null;
            kestrel.Limits.MinResponseDataRate = null;
            kestrel.Limits.Http2.MaxStreamsPerConnection = HubLimits.StreamsPerConnectionMax;
            kestrel.Listen(options.Listen, options.Port, listen => endpoint = listen.UseHttps(certificate));
        }

        try
        {
            var transport = services.GetRequiredService<IConnectionListenerFactory>();
            var server = await SmallServer.StartAsync(transport, Configure, application.HandleAsync, cancellationToken);
            return new(server, services, AddressOf(options.Listen, endpoint!.IPEndPoint!.Port));
        }
        catch (Exception problem)
        {
            await services.DisposeAsync();
            if (problem is not (IOException or SocketException))
                throw;
            throw new HubStartException(
                $"Cannot listen on {options.Listen} port {options.Port}: {problem.Message.TrimEnd('.')}. "
                + "Is another Hub running? Name another port (--port) or address (--listen)");
        }
    }

    public async ValueTask DisposeAsync()
    {
        using var limit = new CancellationTokenSource(StopLimit);
        await server.StopAsync(limit.Token);
        await server.DisposeAsync();
        await services.DisposeAsync();
    }

    private static Uri AddressOf(IPAddress listen, int port)
    {
        var address = listen.Equals(IPAddress.Any) ? IPAddress.Loopback
            : listen.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback
            : listen;
        return new UriBuilder(Uri.UriSchemeHttps, address.ToString(), port).Uri;
    }
}
