using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Proxy.Backends.Dns;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Tls;
using Clarion.Routing.Addresses;

namespace Clarion.Proxy.Filters.Access.Jwt;

/// <summary>
/// Downloads key sets. A tenant chooses the URL, so the client protects against server-side request forgery (SSRF): it
/// checks each resolved address before it connects, and follows neither redirects nor the URLs in certificates.
/// </summary>
/// <param name="dns">Resolves names. The system resolver would block a thread for each slow name.</param>
internal sealed class JwksClient(AccessOptions options, DnsBackends dns, TimeProvider time)
{
    /// <summary>The size limit of a key set. Sets that include certificate chains have about 20 KB.</summary>
    internal const int MaxBytes = Routing.Snapshots.JwksLimits.MaxBytes;

    /// <summary>The limit on the concurrent downloads of all policies.</summary>
    private const int MaxDownloads = 64;

    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public Quota Downloads { get; } = new(MaxDownloads);

    /// <param name="privateRanges">The ranges in which private addresses are allowed, or null for none.</param>
    /// <returns>The keys, or a set with the cause of the failure.</returns>
    public async Task<SigningKeySet> DownloadAsync(string? url, IReadOnlyList<Prefix>? privateRanges = null)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || uri.Scheme != Uri.UriSchemeHttps)
            return SigningKeySet.CreateFailure("The URL is not an absolute HTTPS URL.");
        using var timeoutSource = new CancellationTokenSource(Timeout, time);
        try
        {
            using var http = CreateHttpClient(privateRanges ?? []);
            using var response = await http.GetAsync(uri, timeoutSource.Token);
            if (response.StatusCode != HttpStatusCode.OK)
                return SigningKeySet.CreateFailure($"The server responded with status {(int)response.StatusCode}.");
            var content = await response.Content.ReadAsByteArrayAsync(timeoutSource.Token);
            // The response can complete on the loop.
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

    /// <summary>Each download has its own client, so that it cannot use a connection of another policy.</summary>
    private HttpClient CreateHttpClient(IReadOnlyList<Prefix> privateRanges)
    {
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            UseCookies = false,
            ActivityHeadersPropagator = null,
            ConnectCallback = (context, token) => ConnectAsync(context, privateRanges, token),
            ConnectTimeout = Timeout,
            SslOptions = { CertificateChainPolicy = TrustedCas.CreateChainPolicy(options.JwksCaCertificates) },
        };
        return new HttpClient(handler)
        {
            MaxResponseContentBufferSize = MaxBytes,
            DefaultRequestHeaders = { { "User-Agent", "clarion" }, { "Accept", "application/json, */*" } },
        };
    }

    private async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext context, IReadOnlyList<Prefix> privateRanges, CancellationToken cancellationToken)
    {
        var host = context.DnsEndPoint.Host.TrimEnd('.');
        var result = await dns.ResolveAsync(host).WaitAsync(cancellationToken);
        if (result.Failure is { } failure)
            throw new IOException(failure.Detail);
        if (result.Addresses.Any(address => dns.IsApiServer(address, context.DnsEndPoint.Port)))
            throw new IOException($"Host {host} resolves to the API server. {Destinations.ControlPlaneRemedy}");
        var byKind = result.Addresses.ToLookup(dns.Classify);
        IPAddress[] allowed =
        [
            .. byKind[DestinationKind.Public],
            .. byKind[DestinationKind.Private].Where(address => SourceRanges.IsAllowed(privateRanges, address)),
        ];
        if (allowed.Length == 0)
        {
            throw new IOException(byKind[DestinationKind.Private].FirstOrDefault() is { } address
                ? $"{address} is a private address or belongs to a Gateway. {Destinations.ConsentRemedy}."
                : $"Host {host} has only loopback, link-local or metadata addresses, or those of this proxy: "
                    + $"{string.Join(", ", result.Addresses)}.");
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
