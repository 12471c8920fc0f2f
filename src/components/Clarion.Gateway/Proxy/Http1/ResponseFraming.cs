using System.Globalization;
using Clarion.Gateway.Proxy.Http;
using Microsoft.AspNetCore.Http;

namespace Clarion.Gateway.Proxy.Http1;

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
        connection.IdleUntil = GetTimestampAfter(IdleTimeoutSeconds);
        foreach (var (name, value) in connection.LastHeaders)
        {
            if (EqualsIgnoreCase(name, "Content-Length"))
            {
                if (!long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var declaredLength)
                    || (length ?? declaredLength) != declaredLength)
                    throw new IOException($"The endpoint sent the invalid or conflicting Content-Length \"{value}\".");
                length = declaredLength;
            }
            else if (EqualsIgnoreCase(name, "Transfer-Encoding"))
            {
                if (isChunked || !EqualsIgnoreCase(value, "chunked"))
                    throw new IOException($"The endpoint sent the unsupported Transfer-Encoding \"{value}\".");
                isChunked = true;
            }
            else if (EqualsIgnoreCase(name, "Connection") && !EqualsIgnoreCase(value, "keep-alive"))
            {
                connectionValues ??= [];
                connectionValues.Add(value);
            }
            else if (EqualsIgnoreCase(name, "Keep-Alive"))
            {
                connection.IdleUntil = GetIdleDeadline(value);
            }
        }

        var connectionOptions = connectionValues is null
            ? HeaderRules.NoConnectionOptions
            : HeaderRules.ParseConnectionOptions(connectionValues);
        var isReusable = !response.IsHttp10 && (connectionValues is null || !connectionOptions.Contains("close"));
        context.Response.StatusCode = response.Status;
        var headers = context.Response.Headers;
        foreach (var (name, value) in connection.LastHeaders)
        {
            if (HeaderRules.IsEndToEnd(name, connectionOptions)
                && !((isChunked || response.Status is 101 or 204) && EqualsIgnoreCase(name, "Content-Length")))
                headers.Append(name, value);
        }

        var isEmpty = HttpMethods.IsHead(context.Request.Method) || response.Status is 204 or 304;
        if (isEmpty)
            return new ResponseFraming(0, false, isReusable);
        // Reuse the connection only if exactly one of Content-Length and Transfer-Encoding is present. With both, the
        // end of the body is ambiguous.
        var hasSingleFraming = isChunked ? length is null : length is not null;
        return new ResponseFraming(isChunked ? null : length, isChunked, isReusable && hasSingleFraming);
    }

    private static bool EqualsIgnoreCase(string left, string right) =>
        left.Equals(right, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Returns the idle deadline for a <c>Keep-Alive</c> header such as <c>timeout=5</c> (seconds). The deadline is one
    /// second early, because a request that is sent just as the endpoint closes the connection would be lost.
    /// </summary>
    private static long GetIdleDeadline(string value)
    {
        var index = value.IndexOf("timeout=", StringComparison.OrdinalIgnoreCase);
        var digits = index < 0 ? "" : value[(index + "timeout=".Length)..].Split(',', ' ', ';')[0];
        return GetTimestampAfter(int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            ? Math.Min(Math.Max(seconds, 1) - 1, IdleTimeoutSeconds) : IdleTimeoutSeconds);
    }

    private static long GetTimestampAfter(int seconds) =>
        TimeProvider.System.GetTimestamp() + (seconds * TimeProvider.System.TimestampFrequency);
}
