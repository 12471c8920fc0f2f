using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Proxy.Exchanges;

/// <summary>
/// Describes the body that the proxy sends to an endpoint (RFC 9112, section 6). The framing headers of an upstream
/// request are derived from this value and are never copied. An endpoint that expected more or fewer bytes than it
/// receives would mistake a body for a request, or the next client's request for a body (request smuggling).
/// </summary>
/// <param name="HasBody">Whether a body follows the headers.</param>
/// <param name="Length">
/// The length of the body in bytes, or null if the client has not declared one. Without a body, it is 0 or null.
/// </param>
internal readonly record struct RequestFraming(bool HasBody, long? Length)
{
    /// <summary>Whether the body needs the chunked transfer coding in HTTP/1.1.</summary>
    public bool IsChunked => HasBody && Length is null;

    /// <summary>
    /// Returns the framing of a request that has just arrived. The data after an upgrade request belongs to the new
    /// protocol, so such a request has no body, whatever its headers declare.
    /// </summary>
    /// <param name="bodyDetection">Kestrel's report of whether the request has a body.</param>
    public static RequestFraming Read(HttpContext context, IHttpRequestBodyDetectionFeature? bodyDetection)
    {
        var declaredLength = context.Request.ContentLength;
        if (bodyDetection?.CanHaveBody == true && declaredLength != 0 && !ProtocolUpgrade.IsHandshake(context))
            return new RequestFraming(HasBody: true, declaredLength);
        return new RequestFraming(HasBody: false, declaredLength is null ? null : 0);
    }
}
