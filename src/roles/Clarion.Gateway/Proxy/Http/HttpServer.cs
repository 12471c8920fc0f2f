using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Clarion.Gateway.Proxy.Accepting;
using Clarion.Gateway.Proxy.Pods;
using Clarion.Hosting.Http;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Gateway.Proxy.Http;

/// <summary>Kestrel, speaking HTTP and TLS on connections that were accepted elsewhere.</summary>
internal sealed class HttpServer : IDisposable
{
    /// <summary>Over HTTP/2 browsers send each cookie by itself.</summary>
    private const int HeadersMax = 1_000;

    /// <summary>What a client may have sent that its pod has not taken yet; the kernel keeps more.</summary>
    private const int UnreadMax = 128 * 1024;

    private readonly VirtualEndPoint http1 = new("HTTP/1.1");
    private readonly VirtualEndPoint http2 = new("HTTP/2");
    private readonly VirtualEndPoint tls = new("TLS");
    private readonly SocketConnectionContextFactory contexts = new(
        new()
        {
            UnsafePreferInlineScheduling = true,
            MaxReadBufferSize = UnreadMax,
            // 4 KB for each idle connection save a system call for each request.
            WaitForDataBeforeAllocatingBuffer = false,
        },
        NullLogger.Instance);

    private readonly Func<ServedSnapshot> current;
    private readonly ClientConnections connections;
    private readonly IHost host;
    private readonly IServer kestrel;

    /// <param name="headLengthMax">Of a request's line, and of its headers, in bytes.</param>
    /// <param name="current">The snapshot in force.</param>
    /// <param name="connections">Told of those that end.</param>
    public HttpServer(int headLengthMax, Func<ServedSnapshot> current, ClientConnections connections)
    {
        (this.current, this.connections) = (current, connections);
        // Others may read a line end elsewhere.
        AppContext.SetSwitch("Microsoft.AspNetCore.Server.Kestrel.DisableHttp1LineFeedTerminators", true);
        var builder = KestrelHost.CreateBuilder(options => Configure(options, headLengthMax));
        builder.Services.Replace(ServiceDescriptor.Singleton<IConnectionListenerFactory>(new VirtualTransport()));
        host = builder.Build();
        // The proxy starts the server directly, because it reuses its own request context and needs no middleware.
        kestrel = host.Services.GetRequiredService<IServer>();
    }

    /// <summary>HTTP/2 without negotiation begins so (RFC 9113 section 3.4).</summary>
    private static ReadOnlySpan<byte> Http2Preface => "PRI * HTTP/2.0\r\n"u8;

    public Task StartAsync(HttpProxy proxy) => kestrel.StartAsync(proxy, CancellationToken.None);

    /// <summary>The connection is the server's once this has returned.</summary>
    public async Task HandOverAsync(
        Socket client, DownstreamConnection downstream, PortProtocol protocol, CancellationToken cancellationToken)
    {
        var endpoint = protocol == PortProtocol.Tls ? tls
            : await FirstBytes.ReadAsync<bool>(client, TryFindHttp2, cancellationToken) ? http2 : http1;
        var connection = contexts.Create(client);
        connection.Features.Set(downstream with { Closed = connection.ConnectionClosed });
        try
        {
            await endpoint.HandOverAsync(connection, cancellationToken);
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    /// <summary>Lets requests end.</summary>
    /// <param name="cancellationToken">Ends those that are left.</param>
    public Task StopAsync(CancellationToken cancellationToken) => kestrel.StopAsync(cancellationToken);

    public void Dispose()
    {
        host.Dispose();
        contexts.Dispose();
    }

    private static bool TryFindHttp2(ReadOnlySpan<byte> said, out bool isHttp2)
    {
        isHttp2 = said.StartsWith(Http2Preface);
        return isHttp2 || !Http2Preface.StartsWith(said);
    }

    private void Configure(KestrelServerOptions options, int headLengthMax)
    {
        // A proxy does not know how much a backend takes, nor how long.
        options.Limits.MaxRequestBodySize = null;
        options.Limits.MinRequestBodyDataRate = null;
        // Counts only while the client does not read what there is.
        options.Limits.MinResponseDataRate = new(240, TimeSpan.FromSeconds(60));
        options.Limits.MaxRequestLineSize = headLengthMax;
        options.Limits.MaxRequestHeadersTotalSize = headLengthMax;
        options.Limits.MaxRequestHeaderCount = HeadersMax;
        options.Limits.Http2.MaxRequestHeaderFieldSize = headLengthMax;
        options.RequestHeaderEncodingSelector = _ => System.Text.Encoding.Latin1;
        options.ResponseHeaderEncodingSelector = _ => System.Text.Encoding.Latin1;
        options.ConfigureEndpointDefaults(endpoint => endpoint.Use(Follow));
        options.Listen(http1, endpoint => endpoint.Protocols = HttpProtocols.Http1);
        options.Listen(http2, endpoint => endpoint.Protocols = HttpProtocols.Http2);
        options.Listen(tls, endpoint =>
        {
            endpoint.Protocols = HttpProtocols.Http1AndHttp2;
            endpoint.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = TlsOptionsOf });
        });
    }

    /// <summary>Notices when the server has done with a connection.</summary>
    private ConnectionDelegate Follow(ConnectionDelegate next) => async connection =>
    {
        try
        {
            await next(connection);
        }
        finally
        {
            connections.Remove(connection.Features.Get<IConnectionSocketFeature>()!.Socket);
        }
    };

    /// <summary>Shows a client the certificate of the listener that it asks for, and asks for its own.</summary>
    private ValueTask<SslServerAuthenticationOptions> TlsOptionsOf(TlsHandshakeCallbackContext client)
    {
        var port = client.Connection.Features.Get<DownstreamConnection>()!.ProxyPort;
        var host = client.ClientHelloInfo.ServerName;
        var snapshot = current();
        if (snapshot.Find(port)?.Table.FindListener(host) is not { } listener
            || snapshot.CertificateOf(listener) is not { } certificate)
            throw new AuthenticationException($"no listener is for '{host}'");
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = certificate,
            ApplicationProtocols = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11],
        };
        if (listener.Clients is { } wanted)
        {
            options.ClientCertificateRequired = true;
            options.CertificateChainPolicy = TrustedCas.PolicyOf(wanted.Authorities);
            options.RemoteCertificateValidationCallback = (_, shown, _, errors) =>
                wanted.AllowsAny || (shown is not null && errors == SslPolicyErrors.None);
            // Another port may have let the client in without.
            options.AllowTlsResume = false;
        }

        return new(options);
    }
}
