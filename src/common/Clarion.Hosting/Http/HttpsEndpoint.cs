using System.Net;
using System.Security.Authentication;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Clarion.Hosting.Http;

/// <summary>A port of a <see cref="SimpleHttpServer"/> that requires TLS 1.3.</summary>
/// <param name="address">The address to bind, or null for all addresses.</param>
public sealed class HttpsEndpoint(IPAddress? address, int port, HttpsConnectionAdapterOptions httpsOptions)
{
    public void Listen(KestrelServerOptions options)
    {
        httpsOptions.SslProtocols = SslProtocols.Tls13;
        SimpleHttpServer.Listen(options, address, port, endpoint => endpoint.UseHttps(httpsOptions));
    }
}
