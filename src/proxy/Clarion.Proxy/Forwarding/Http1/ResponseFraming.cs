using System.Globalization;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Protocols.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Clarion.Proxy.Forwarding.Http1;

/// <summary>Describes how a response body is delimited (RFC 9112, section 6.3).</summary>
/// <param name="Length">
/// The body length in bytes, or null if the body is chunked or ends when the connection closes.
/// </param>
/// <param name="IsReusable">Whether the connection can be reused after the response.</param>
internal readonly record struct ResponseFraming(long? Length, bool IsChunked, bool IsReusable)
{
    /// <summary>The time after which an idle connection is closed.</summary>
    private const int IdleTimeoutSeconds = 60;

    /// <summary>
    /// Determines the framing, and copies the status code and the end-to-end headers to the client's response.
    /// </summary>
    /// <exception cref="IOException">The framing headers are invalid or contradictory.</exception>
    public static ResponseFraming CopyHeaders(
        HttpContext context, Http1Connection connection, ResponseStatusLine response)
    {
        long? length = null;
        var isChunked = false;
        List<string>? connectionValues = null;
        var idleSeconds = IdleTimeoutSeconds;
        foreach (var header in connection.ResponseHeaders)
        {
            switch (header.Kind)
            {
                case ResponseHeaderKind.ContentLength:
                    length = ParseContentLength(header.Value, length);
                    break;
                case ResponseHeaderKind.TransferEncoding when isChunked || !EqualsIgnoreCase(header.Value, "chunked"):
                    throw new IOException($"The endpoint sent the unsupported Transfer-Encoding \"{header.Value}\".");
                case ResponseHeaderKind.TransferEncoding:
                    isChunked = true;
                    break;
                case ResponseHeaderKind.Connection when !EqualsIgnoreCase(header.Value, "keep-alive"):
                    connectionValues ??= [];
                    connectionValues.Add(header.Value);
                    break;
                case ResponseHeaderKind.KeepAlive:
                    idleSeconds = ParseIdleSeconds(header.Value);
                    break;
            }
        }

        var time = connection.Endpoint.Time;
        connection.IdleUntil = time.GetTimestamp() + (idleSeconds * time.TimestampFrequency);
        var connectionOptions = connectionValues is null ? null : HeaderRules.ParseConnectionOptions(connectionValues);
        var isReusable = !response.IsHttp10 && connectionOptions?.Contains("close") != true;
        context.Response.StatusCode = response.Status;
        var headers = context.Response.Headers;
        foreach (var header in connection.ResponseHeaders)
        {
            // Append would drop a header with an empty value.
            if (header.Kind == ResponseHeaderKind.EndToEnd && connectionOptions?.Contains(header.Name) != true)
                headers[header.Name] = StringValues.Concat(headers[header.Name], header.Value);
        }

        if (!isChunked && response.Status is not (101 or 204 or 205))
            headers.ContentLength = length;
        // By default, ConnectionReuse keeps other clients off the connection of a HEAD request.
        if (context.Request.Method == "HEAD")
            return new ResponseFraming(0, false, isReusable);
        // These responses have no body. If they declare one, it may follow and look like the next response.
        if (response.Status is StatusCodes.Status204NoContent or StatusCodes.Status304NotModified)
            return new ResponseFraming(0, false, isReusable && !isChunked && (length ?? 0) == 0);
        // A 205 response has the usual framing, but its body must not be sent (RFC 9110, section 15.3.6).
        if (response.Status == StatusCodes.Status205ResetContent)
            return new ResponseFraming(0, false, isReusable && !isChunked && length == 0);

        // Reuse the connection only if exactly one of Content-Length and Transfer-Encoding is present. With both, the
        // end of the body is ambiguous.
        var hasSingleFraming = isChunked ? length is null : length is not null;
        return new ResponseFraming(isChunked ? null : length, isChunked, isReusable && hasSingleFraming);
    }

    private static bool EqualsIgnoreCase(string left, string right) =>
        left.Equals(right, StringComparison.OrdinalIgnoreCase);

    /// <param name="previous">The value of an earlier <c>Content-Length</c> header, or null if there is none.</param>
    private static long ParseContentLength(string value, long? previous)
    {
        if (!long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var length)
            || (previous ?? length) != length)
            throw new IOException($"The endpoint sent the invalid or conflicting Content-Length \"{value}\".");
        return length;
    }

    /// <summary>
    /// Returns the idle timeout for a <c>Keep-Alive</c> header such as <c>timeout=5</c>. The result is one second
    /// shorter, because a request that is sent just as the endpoint closes the connection would be lost.
    /// </summary>
    private static int ParseIdleSeconds(ReadOnlySpan<char> value)
    {
        var index = value.IndexOf("timeout=", StringComparison.OrdinalIgnoreCase);
        if (index < 0)
            return IdleTimeoutSeconds;
        var digits = value[(index + "timeout=".Length)..];
        if (digits.IndexOfAny(',', ' ', ';') is >= 0 and var end)
            digits = digits[..end];
        return int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            ? Math.Clamp(seconds - 1, 0, IdleTimeoutSeconds)
            : IdleTimeoutSeconds;
    }
}
