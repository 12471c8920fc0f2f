using System.Net;
using System.Net.Security;
using System.Text;
using Clarion.Kubernetes.Credentials;

namespace Clarion.Kubernetes.Client;

/// <summary>Creates the HTTP handler that connects to the API server with one HTTP/2 connection over TLS.</summary>
internal static class SocketTransport
{
    public static SocketsHttpHandler Create(
        ClientConfiguration configuration, ServerCertificateValidator validator, Action onConnected) =>
        new SocketsHttpHandler()
        {
            AllowAutoRedirect = false,
            AutomaticDecompression =
                configuration.IsCompressionDisabled ? DecompressionMethods.None : DecompressionMethods.GZip,
            ConnectTimeout = ClientLimits.ConnectTimeout,
            EnableMultipleHttp2Connections = false,
            KeepAlivePingDelay = ClientLimits.PingDelay,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.Always,
            KeepAlivePingTimeout = ClientLimits.PingTimeout,
            PlaintextStreamFilter = (context, _) =>
            {
                onConnected();
                return ValueTask.FromResult(context.PlaintextStream);
            },
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
            RequestHeaderEncodingSelector = (_, _) => Encoding.UTF8,
            UseCookies = false,
            Proxy = CreateProxy(configuration),
            UseProxy = configuration.Proxy is not null,
            SslOptions = CreateSslOptions(configuration, validator),
        };

    private static SslClientAuthenticationOptions CreateSslOptions(
        ClientConfiguration configuration, ServerCertificateValidator validator)
    {
        var options = new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = ServerCertificateValidator.CreateOfflinePolicy(),
            RemoteCertificateValidationCallback =
                (_, certificate, chain, errors) => validator.Validate(certificate, chain, errors),
        };
        if (configuration.ClientCertificate is { } certificate)
        {
            options.ClientCertificateContext =
                SslStreamCertificateContext.Create(certificate, configuration.ClientCertificateChain, offline: true);
        }
        else if (configuration.Exec?.LatestCredential is { Certificate: { } issued } credential)
        {
            options.ClientCertificateContext =
                SslStreamCertificateContext.Create(issued, credential.Intermediates, offline: true);
        }

        return options;
    }

    private static WebProxy? CreateProxy(ClientConfiguration configuration)
    {
        if (configuration.Proxy is not { } address)
            return null;
        var proxy = new WebProxy(address);
        if (address.UserInfo.Split(':') is [{ Length: > 0 } name, .. var password])
        {
            proxy.Credentials = new NetworkCredential(
                Uri.UnescapeDataString(name), Uri.UnescapeDataString(string.Join(':', password)));
        }

        return proxy;
    }
}
