using System.Buffers;
using System.Security.Cryptography;

namespace Clarion.Proxy.Protocols.Http;

/// <summary>The <c>X-Request-ID</c> header, which links a response to the logs of the proxy and the backend.</summary>
internal static class RequestId
{
    private const int GeneratedLength = 32;
    private const int MaxLength = 128;

    /// <summary>The characters that need no escaping in a quoted header value, in HTML or in a log line.</summary>
    private static readonly SearchValues<char> SafeCharacters =
        SearchValues.Create("+-./:=_|0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    public static HeaderName Header { get; } = HeaderName.Get("X-Request-ID");

    public static string Generate() => RandomNumberGenerator.GetHexString(GeneratedLength, lowercase: true);

    /// <summary>Returns the ID of a request, or null if it has none that is safe to repeat.</summary>
    public static string? Find(RequestHeaders headers) =>
        headers[Header] is [{ Length: > 0 and <= MaxLength } id] && !id.AsSpan().ContainsAnyExcept(SafeCharacters)
            ? id
            : null;
}
