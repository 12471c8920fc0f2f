using System.Net;
using System.Net.Sockets;
using Clarion.Proxy.Backends.Dns;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Filters.Access.ServedUrls;
using Clarion.Proxy.Tls;
using Clarion.Routing.Addresses;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Creates the clients for key sets and identity providers. A tenant chooses the URLs, so a client protects against
/// server-side request forgery (SSRF): it checks each resolved address before it connects, and follows neither
/// redirects nor the URLs in certificates.
/// </summary>
/// <param name="dns">Resolves names. The system resolver would block a thread for each slow name.</param>
/// <param name="getSnapshot">Returns the active snapshot, or is null if every name is resolved with DNS.</param>
internal sealed class GuardedHttpClients(
    AccessOptions options, DnsBackends dns, Func<ServedSnapshot>? getSnapshot = null)
{
    /// <summary>The size limit of a response. Key sets that include certificate chains have about 20 KB.</summary>
    public const int MaxResponseBytes = Routing.Snapshots.JwksLimits.MaxBytes;

    /// <summary>The limit on the connections of one client to one server. Further requests wait.</summary>
    private const int MaxConnections = 16;

    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns a sentence about an exception from a request that had the <see cref="Timeout"/>.</summary>
    public static string DescribeFailure(Exception exception) => exception is OperationCanceledException
        ? $"No response arrived within {Timeout.TotalSeconds}s."
        : exception.GetBaseException().Message;

    /// <summary>Creates a client. Policies must not share one, because they can have different permissions.</summary>
    /// <param name="privateRanges">The ranges in which private addresses are allowed, or null for none.</param>
    /// <param name="caCertificates">The trusted CAs in PEM format, or null for the system trust store.</param>
    /// <param name="ns">The namespace of the policy.</param>
    public HttpClient Create(IReadOnlyList<Prefix>? privateRanges, string? caCertificates, string ns)
    {
        var cas = caCertificates ?? options.JwksCaCertificates;
        HttpMessageHandler handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            UseCookies = false,
            ActivityHeadersPropagator = null,
            ConnectCallback = (context, token) => ConnectAsync(context, privateRanges ?? [], token),
            ConnectTimeout = Timeout,
            MaxConnectionsPerServer = MaxConnections,
            PooledConnectionLifetime = TimeSpan.FromMinutes(1),
            SslOptions = { CertificateChainPolicy = TrustedCas.CreateChainPolicy(cas) },
        };
        if (getSnapshot is not null)
        {
            var mayUseAnyAddress = privateRanges?.Any(range => range.Length == 0) == true;
            handler = new ServedUrlHandler(new ServedUrlFinder(ns, mayUseAnyAddress, cas), getSnapshot, handler);
        }

        return new HttpClient(handler)
        {
            MaxResponseContentBufferSize = MaxResponseBytes,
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
