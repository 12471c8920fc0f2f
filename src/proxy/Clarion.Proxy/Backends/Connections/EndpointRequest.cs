using System.Net;
using System.Text;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Protocols.Http;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>
/// An HTTP request that carries its endpoint, so that the connect callback can update the endpoint's state.
/// </summary>
/// <param name="target">The path and query, which are sent without further canonicalization.</param>
internal sealed class EndpointRequest(HttpMethod method, Upstream upstream, BackendEndpoint endpoint, string target)
    : HttpRequestMessage(method, CreateUri(upstream.Scheme, endpoint, target))
{
    /// <summary>The limit on response headers and trailers. The HTTP client limits only their total length.</summary>
    private const int MaxHeaderCount = 1_000;

    private int headerCount;

    /// <summary>The meter for the headers and trailers of the response, or null.</summary>
    public ResponseMeter? Meter { get; set; }

    public BackendEndpoint Endpoint { get; private set; } = endpoint;

    /// <summary>The timeout of a policy for the TCP handshake, or null.</summary>
    public TimeSpan? ConnectTimeout { get; set; }

    /// <summary>The timer for the read and send timeouts, which pauses while the request connects, or null.</summary>
    public TransferTimer? Timer { get; set; }

    /// <summary>Whether the sender has no other endpoint to try.</summary>
    public bool IsLastResort { get; set; } = true;

    /// <summary>Whether the request has a dedicated connection, which closes after the response.</summary>
    public bool IsLastOnConnection { get; set; }

    /// <summary>Whether the HTTP client has opened a connection for this request.</summary>
    public bool HasOpenedConnection { get; set; }

    /// <summary>Whether a header of the final response has arrived. The HTTP client hides interim ones.</summary>
    public bool HasResponseHeaders => headerCount > 0;

    /// <summary>The creation time, in <see cref="TimeProvider"/> timestamp ticks.</summary>
    public long CreatedAt { get; } = endpoint.Time.GetTimestamp();

    public static Version GetHttpVersion(bool useHttp2) => useHttp2 ? HttpVersion.Version20 : HttpVersion.Version11;

    /// <summary>Accounts for a response header, and returns the encoding of its value.</summary>
    /// <exception cref="IOException">There are too many headers, or there is no capacity for them.</exception>
    public Encoding OnResponseHeader(string name)
    {
        if (++headerCount > MaxHeaderCount)
            throw new IOException($"The endpoint's response has more than {MaxHeaderCount} headers.");
        return Meter?.ChargeHeader(name) ?? Encoding.Latin1;
    }

    /// <summary>Replaces the endpoint before the request is sent.</summary>
    public void SetEndpoint(BackendEndpoint replacement)
    {
        Endpoint = replacement;
        RequestUri = CreateUri(RequestUri!.Scheme, replacement, RequestUri.PathAndQuery);
    }

    private static Uri CreateUri(string scheme, BackendEndpoint endpoint, string target) => new Uri(
        $"{scheme}://{endpoint.Address}{RequestTarget.EscapeNonAscii(target)}",
        new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
}
