using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Clarion.Gateway.Proxy.Http;
using Clarion.Routing.Snapshots;

namespace Clarion.Gateway.Proxy.Endpoints;

/// <summary>
/// An HTTP client for all endpoints that share the same TLS settings. It is never disposed: after it falls out of use,
/// its connections close after one idle minute.
/// </summary>
internal sealed class Upstream
{
    /// <summary>The combined timeout for the TCP and TLS handshakes.</summary>
    public static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(3);

    private readonly BackendTlsSettings? tls;
    private readonly SslStreamCertificateContext? clientCertificate;

    /// <param name="tls">The TLS settings, or null for cleartext.</param>
    /// <param name="clientCertificate">The client certificate for mutual TLS, or null to present none.</param>
    public Upstream(BackendTlsSettings? tls, SslStreamCertificateContext? clientCertificate)
    {
        this.tls = tls;
        this.clientCertificate = clientCertificate;
        Http = new HttpMessageInvoker(new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            UseCookies = false,
            ActivityHeadersPropagator = null,
            ConnectTimeout = HandshakeTimeout,
            EnableMultipleHttp2Connections = true,
            ConnectCallback = ConnectAsync,
            // Latin-1 passes header bytes above 127 through unchanged.
            RequestHeaderEncodingSelector = (_, _) => Encoding.Latin1,
            ResponseHeaderEncodingSelector = (_, _) => Encoding.Latin1,
        });
    }

    /// <summary>The client. It accepts only <see cref="EndpointRequest"/> messages.</summary>
    public HttpMessageInvoker Http { get; }

    /// <summary>The URI scheme for requests to the endpoints.</summary>
    public string Scheme => tls is null ? "http" : "https";

    /// <summary>
    /// Performs the TLS handshake on a connection to an endpoint, or returns the connection if TLS is not used.
    /// </summary>
    /// <param name="protocol">The protocol to negotiate with ALPN, or null to negotiate none.</param>
    /// <exception cref="IOException">The handshake or the certificate validation failed.</exception>
    public async Task<Stream> SecureAsync(
        Stream connection, SslApplicationProtocol? protocol, CancellationToken cancellationToken)
    {
        if (tls is null)
            return connection;
        try
        {
            return await EndpointConnector.StartTlsAsync(
                connection, BackendTlsOptions.Create(tls, clientCertificate, protocol), cancellationToken);
        }
        catch (Exception exception)
            when (exception is System.Security.Authentication.AuthenticationException or CryptographicException)
        {
            throw new IOException(exception.Message, exception);
        }
    }

    private async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var timeout = ((EndpointRequest)context.InitialRequestMessage).Endpoint.ConnectTimeout;
        var socket = await EndpointConnector.ConnectAsync(context.DnsEndPoint, timeout, cancellationToken);
        return await SecureAsync(
            new NetworkStream(socket, ownsSocket: true),
            context.InitialRequestMessage.Version.Major > 1
                ? SslApplicationProtocol.Http2 : SslApplicationProtocol.Http11,
            cancellationToken);
    }
}

/// <summary>
/// An HTTP request that carries its endpoint, so that the connect callback can use the endpoint's timeout.
/// </summary>
/// <param name="target">The path and query, which are sent without further canonicalization.</param>
internal sealed class EndpointRequest(HttpMethod method, Upstream upstream, BackendEndpoint endpoint, string target)
    : HttpRequestMessage(
        method,
        new Uri(
            $"{upstream.Scheme}://{endpoint.Address}{RequestTarget.EscapeNonAscii(target)}",
            new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true }))
{
    public BackendEndpoint Endpoint => endpoint;
}
