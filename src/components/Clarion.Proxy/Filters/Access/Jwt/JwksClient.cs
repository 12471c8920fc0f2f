using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Clarion.Proxy.Backends.Dns;
using Clarion.Proxy.Capacity;

namespace Clarion.Proxy.Filters.Access.Jwt;

/// <summary>
/// Downloads key sets. A tenant chooses the URL, so the client protects against server-side request forgery (SSRF): it
/// checks each resolved address before it connects, and follows neither redirects nor the URLs in certificates.
/// </summary>
internal sealed class JwksClient : IDisposable
{
    /// <summary>The size limit of a key set. Sets that include certificate chains have about 20 KB.</summary>
    internal const int MaxBytes = Routing.Snapshots.JwksLimits.MaxBytes;

    /// <summary>The limit on the concurrent downloads of all policies.</summary>
    private const int MaxDownloads = 64;

    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly AccessOptions options;
    private readonly DnsBackends dns;
    private readonly TimeProvider time;
    private readonly Lazy<HttpClient> http;

    /// <param name="dns">Resolves names. The system resolver would block a thread for each slow name.</param>
    public JwksClient(AccessOptions options, DnsBackends dns, TimeProvider time)
    {
        this.dns = dns;
        this.options = options;
        this.time = time;
        http = new Lazy<HttpClient>(CreateHttpClient);
    }

    public Quota Downloads { get; } = new(MaxDownloads);

    /// <returns>The keys, or a set with the cause of the failure.</returns>
    public async Task<SigningKeySet> DownloadAsync(string? url)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || uri.Scheme != Uri.UriSchemeHttps)
            return SigningKeySet.CreateFailure("The URL is not an absolute HTTPS URL.");
        using var timeoutSource = new CancellationTokenSource(Timeout, time);
        try
        {
            using var response = await http.Value.GetAsync(uri, timeoutSource.Token);
            if (response.StatusCode != HttpStatusCode.OK)
                return SigningKeySet.CreateFailure($"The server responded with status {(int)response.StatusCode}.");
            var content = await response.Content.ReadAsByteArrayAsync(timeoutSource.Token);
            // The response can complete on a socket thread.
            return await Task.Run(() => SigningKeySet.Parse(Encoding.UTF8.GetString(content)));
        }
        catch (OperationCanceledException)
        {
            return SigningKeySet.CreateFailure($"No response arrived within {Timeout.TotalSeconds}s.");
        }
        catch (Exception exception)
        {
            return SigningKeySet.CreateFailure(exception.GetBaseException().Message);
        }
    }

    public void Dispose()
    {
        if (http.IsValueCreated)
            http.Value.Dispose();
    }

    private HttpClient CreateHttpClient()
    {
        var chainPolicy = new X509ChainPolicy
        {
            DisableCertificateDownloads = true,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        if (options.JwksCaCertificates is { } caCertificates)
        {
            chainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            chainPolicy.CustomTrustStore.ImportFromPem(caCertificates);
        }

        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            UseCookies = false,
            ActivityHeadersPropagator = null,
            ConnectCallback = ConnectAsync,
            ConnectTimeout = Timeout,
            PooledConnectionLifetime = TimeSpan.Zero,
            SslOptions = { CertificateChainPolicy = chainPolicy },
        };
        return new HttpClient(handler)
        {
            MaxResponseContentBufferSize = MaxBytes,
            DefaultRequestHeaders = { { "User-Agent", "clarion" }, { "Accept", "application/json, */*" } },
        };
    }

    private async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var host = context.DnsEndPoint.Host.TrimEnd('.');
        var result = await dns.ResolveAsync(host).WaitAsync(cancellationToken);
        if (result.Failure is { } failure)
            throw new IOException(failure.Detail);
        var resolved = result.Addresses;
        var allowed = resolved.Where(address => !options.IsForbiddenAddress(address)).ToArray();
        if (allowed.Length == 0)
        {
            throw new IOException(
                $"Host {host} has only loopback, link-local or metadata addresses: {string.Join(", ", resolved)}.");
        }

        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(allowed, context.DnsEndPoint.Port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
