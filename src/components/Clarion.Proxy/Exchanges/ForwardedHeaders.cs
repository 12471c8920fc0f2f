using System.Collections.Frozen;
using System.Globalization;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Addresses;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Exchanges;

/// <summary>
/// Maintains the headers that describe the client: <c>X-Forwarded-*</c>, <c>X-Real-IP</c> and <c>Client-Cert</c>.
/// Incoming values are accepted only from the Gateway's trusted proxies.
/// </summary>
internal static class ForwardedHeaders
{
    public const string ForHeader = "X-Forwarded-For";
    public const string ProtoHeader = "X-Forwarded-Proto";
    public const string ClientCertificateHeader = "Client-Cert";

    private const string CommonPrefix = "X-Forwarded-";
    private const string HostHeader = "X-Forwarded-Host";
    private const string PortHeader = "X-Forwarded-Port";
    private const string RealIPHeader = "X-Real-IP";

    /// <summary>
    /// The headers that applications trust because this proxy, ingress-nginx or a common nginx or HAProxy configuration
    /// sets or removes them. A CGI program would use <c>Proxy</c> as its HTTP proxy (CVE-2016-5385).
    /// </summary>
    private static readonly FrozenSet<string> ReservedNames = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "Forwarded", RealIPHeader, ClientCertificateHeader, "Client-Cert-Chain", "X-Client-Verify", "X-Client-DN",
        "X-Scheme", "X-Original-URI", "X-Original-URL", "X-Original-Method", "X-Sent-From", "Proxy");

    /// <summary>The prefixes of further reserved headers, including those of Envoy and Traefik.</summary>
    private static readonly string[] ReservedPrefixes =
        [CommonPrefix, "X-Original-Forwarded-", "X-Envoy-", "SSL-Client-", "X-SSL-", "X-Client-Cert"];

    /// <summary>Returns whether only a proxy may set a header, so that a client's value must be removed.</summary>
    /// <param name="name">A name that <see cref="HeaderRules.NormalizeName"/> has normalized.</param>
    public static bool IsReserved(string name)
    {
        foreach (var prefix in ReservedPrefixes)
        {
            if (name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))
                return true;
        }

        return ReservedNames.Contains(name);
    }

    /// <summary>Returns whether a header is one that this proxy sets to describe the client.</summary>
    public static bool DescribesClient(string name) =>
        name.StartsWith(CommonPrefix, StringComparison.OrdinalIgnoreCase)
        || name.StartsWith("SSL-Client-", StringComparison.OrdinalIgnoreCase)
        || name.Equals(RealIPHeader, StringComparison.OrdinalIgnoreCase)
        || name.Equals(ClientCertificateHeader, StringComparison.OrdinalIgnoreCase);

    /// <summary>Formats a certificate for the <c>Client-Cert</c> header (RFC 9440, section 2.1).</summary>
    public static string FormatCertificate(X509Certificate certificate) =>
        $":{Convert.ToBase64String(certificate.GetRawCertData())}:";

    /// <summary>
    /// Returns whether a header is accepted from a trusted proxy. Only headers that every proxy sets qualify, because a
    /// proxy may pass other headers through from its client unchanged.
    /// </summary>
    public static bool IsAcceptedFromTrustedProxy(string name) =>
        name.Equals(ForHeader, StringComparison.OrdinalIgnoreCase)
            || name.Equals(ProtoHeader, StringComparison.OrdinalIgnoreCase);

    /// <summary>Sets the headers of a request from which the client's own copies have been removed.</summary>
    /// <param name="isFromTrustedProxy">Whether the connection comes from a trusted proxy.</param>
    public static void Set(Exchange exchange, bool isFromTrustedProxy)
    {
        var request = exchange.Context.Request;
        var headers = request.Headers;
        var connection = exchange.Downstream;
        // An HTTP/2 client chooses the scheme of its request, so only the scheme of the connection is reliable.
        request.Scheme = connection.Scheme;
        if (isFromTrustedProxy)
        {
            AppendToChain(exchange);
        }
        else
        {
            headers[ForHeader] = connection.Peer.Text;
            headers[ProtoHeader] = connection.Scheme;
            headers[PortHeader] = connection.DestinationPortText;
        }

        headers[HostHeader] = headers.Host;
        headers[RealIPHeader] = exchange.Client.Text;
        if (connection.ClientCertificateHeader is { } certificate)
            headers[ClientCertificateHeader] = certificate;
    }

    /// <summary>
    /// Takes the client address and scheme from a trusted proxy's headers, and appends that proxy to the chain.
    /// </summary>
    private static void AppendToChain(Exchange exchange)
    {
        var request = exchange.Context.Request;
        var headers = request.Headers;
        var peer = exchange.Downstream.Peer.Text;
        var chain = headers[ForHeader].ToString();
        exchange.Client = FindClient(chain, exchange.Port.TrustedProxies ?? []);
        headers[ForHeader] = chain.Length == 0 ? peer : $"{chain}, {peer}";
        headers[PortHeader] = FindPortOfTrustedProxy(headers) ?? exchange.Downstream.DestinationPortText;
        if (headers[ProtoHeader] == "https")
            request.Scheme = "https";
        headers.TryAdd(ProtoHeader, request.Scheme);
    }

    /// <summary>
    /// Returns the port of the URL that the client requested from a trusted proxy, or null if that proxy reports no
    /// scheme. Many proxies pass their client's <c>X-Forwarded-Port</c> through, so that header is not used.
    /// </summary>
    private static string? FindPortOfTrustedProxy(IHeaderDictionary headers)
    {
        var scheme = headers[ProtoHeader].ToString();
        if (scheme is not ("http" or "https"))
            return null;
        if (new HostString(headers.Host).Port is int port and > 0 and <= IPEndPoint.MaxPort)
            return port.ToString(CultureInfo.InvariantCulture);
        return scheme == "https" ? "443" : "80";
    }

    /// <summary>
    /// Returns the rightmost untrusted address in <c>X-Forwarded-For</c>. Entries to the left of it are ignored,
    /// because that client may have forged them.
    /// </summary>
    private static ClientAddress? FindClient(ReadOnlySpan<char> chain, IReadOnlyList<Prefix> trustedProxies)
    {
        while (chain.Length > 0)
        {
            var comma = chain.LastIndexOf(',');
            // Treat an invalid entry as an unspecified address, so that it does not inherit the trusted proxy's
            // permissions.
            var address = IPEndPoint.TryParse(chain[(comma + 1)..].Trim(), out var hop) ? hop.Address : IPAddress.Any;
            if (comma <= 0 || !SourceRanges.IsAllowed(trustedProxies, address))
                return new ClientAddress(address);
            chain = chain[..comma];
        }

        return null;
    }
}
