namespace Clarion.Api.Vocabulary;

/// <summary>
/// The specific causes of failed requests and connections. The values appear in the logs, in the <c>cause</c> metric
/// label and in <c>clarion explain</c>.
/// </summary>
public static class FailureCause
{
    /// <summary>The backend has no ready endpoint.</summary>
    public const string NoEndpoints = "NoEndpoints";

    /// <summary>The request took so long to arrive that its backend has left the configuration.</summary>
    public const string BackendRemoved = "BackendRemoved";

    /// <summary>The rule has no valid backend.</summary>
    public const string InvalidBackend = "InvalidBackend";

    /// <summary>The backend's DNS name does not exist (NXDOMAIN) or has no address.</summary>
    public const string DnsNameNotFound = "DnsNameNotFound";

    /// <summary>The DNS servers did not respond to the query for the backend's name, or returned an error.</summary>
    public const string DnsError = "DnsError";

    /// <summary>All addresses of the backend's DNS name are blocked.</summary>
    public const string ForbiddenAddress = "ForbiddenAddress";

    /// <summary>The backend's DNS name leads back to a Gateway.</summary>
    public const string RequestLoop = "RequestLoop";

    /// <summary>The endpoint rejected the TCP connection.</summary>
    public const string ConnectionRefused = "ConnectionRefused";

    /// <summary>The endpoint did not reply to the TCP handshake.</summary>
    public const string ConnectTimeout = "ConnectTimeout";

    /// <summary>The network has no route to the endpoint, or a firewall rejected the connection.</summary>
    public const string Unreachable = "Unreachable";

    /// <summary>The proxy has no file descriptor, local port or socket memory for another connection.</summary>
    public const string OutOfSockets = "OutOfSockets";

    /// <summary>The endpoint's certificate does not contain a name that the BackendTLSPolicy requires.</summary>
    public const string CertificateNameMismatch = "CertificateNameMismatch";

    /// <summary>The endpoint's certificate does not chain to a trusted CA.</summary>
    public const string CertificateUntrusted = "CertificateUntrusted";

    /// <summary>The endpoint's certificate has expired or is not valid yet.</summary>
    public const string CertificateExpired = "CertificateExpired";

    /// <summary>The endpoint accepted the TCP connection, but did not complete the TLS handshake in time.</summary>
    public const string TlsHandshakeTimeout = "TlsHandshakeTimeout";

    /// <summary>TLS failed for another reason, such as a cleartext endpoint or a rejected client certificate.</summary>
    public const string TlsError = "TlsError";

    /// <summary>The Service port is declared as HTTP/2, but the endpoint does not support that protocol.</summary>
    public const string Http2NotSupported = "Http2NotSupported";

    /// <summary>The endpoint reset the TCP connection or the HTTP/2 stream.</summary>
    public const string ConnectionReset = "ConnectionReset";

    /// <summary>The endpoint closed the connection before the response was complete.</summary>
    public const string ConnectionClosed = "ConnectionClosed";

    /// <summary>The endpoint stopped acknowledging packets on an established connection.</summary>
    public const string EndpointSilent = "EndpointSilent";

    /// <summary>The endpoint's response violates the protocol or exceeds a size limit.</summary>
    public const string InvalidResponse = "InvalidResponse";

    /// <summary>The rule's <c>request</c> or <c>backendRequest</c> timeout expired.</summary>
    public const string RouteTimeout = "RouteTimeout";

    /// <summary>The endpoint sent no data within the policy's read timeout.</summary>
    public const string ReadTimeout = "ReadTimeout";

    /// <summary>The endpoint accepted no data within the policy's send timeout.</summary>
    public const string SendTimeout = "SendTimeout";

    /// <summary>The authorization server did not respond in time.</summary>
    public const string AuthTimeout = "AuthTimeout";

    /// <summary>The client gave up while the proxy was waiting for an endpoint or an authorization server.</summary>
    public const string NoResponse = "NoResponse";

    /// <summary>A rule or a login redirects the client to the URL that it has requested.</summary>
    public const string RedirectLoop = "RedirectLoop";

    /// <summary>The endpoint redirects the client to the URL that it has requested.</summary>
    public const string EndpointRedirectLoop = "EndpointRedirectLoop";

    /// <summary>The status 502, 503 or 504 came from the endpoint or from the authorization server.</summary>
    public const string UpstreamStatus = "UpstreamStatus";
}
