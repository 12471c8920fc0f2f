using System.Globalization;
using Clarion.Gateway.Proxy.Http;
using Microsoft.AspNetCore.Http;

namespace Clarion.Gateway.Proxy.Http1;

/// <summary>How long a response's body is (RFC 9112 section 6.3).</summary>
/// <param name="Length">In bytes; null: its chunks say it, or the end of the connection.</param>
/// <param name="IsReusable">Whether the connection can have another request afterwards.</param>
internal readonly record struct ResponseFraming(long? Length, bool IsChunked, bool IsReusable)
{
    /// <summary>A connection on which nothing is asked for so long is closed.</summary>
    private const int IdleSeconds = 60;

    /// <summary>Tells the client what the head says, but for what is of the pod's connection alone.</summary>
    /// <exception cref="IOException">The head says two things about the length.</exception>
    public static ResponseFraming Answer(HttpContext context, Http1Connection connection, ResponseHead head)
    {
        var (length, isChunked, isReusable) = ((long?)null, false, !head.IsOld);
        var named = HeaderRules.NoneNamed;
        connection.IdleUntil = After(IdleSeconds);
        foreach (var (name, value) in connection.LastHeaders)
        {
            if (Is(name, "Content-Length"))
            {
                if (!long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var stated)
                    || (length ?? stated) != stated)
                    throw new IOException("a pod gave its answer two lengths");
                length = stated;
            }
            else if (Is(name, "Transfer-Encoding"))
            {
                if (isChunked || !Is(value, "chunked"))
                    throw new IOException($"a pod answered with the transfer encoding '{value}'");
                isChunked = true;
            }
            else if (Is(name, "Connection") && !Is(value, "keep-alive"))
            {
                named = HeaderRules.NamedIn([value, .. named]);
                isReusable &= !named.Contains("close");
            }
            else if (Is(name, "Keep-Alive"))
            {
                connection.IdleUntil = IdleUntil(value);
            }
        }

        context.Response.StatusCode = head.Status;
        var headers = context.Response.Headers;
        foreach (var (name, value) in connection.LastHeaders)
        {
            if (HeaderRules.IsPassedOn(name, named)
                && !((isChunked || head.Status == 204) && Is(name, "Content-Length")))
                headers.Append(name, value);
        }

        var isEmpty = HttpMethods.IsHead(context.Request.Method) || head.Status is 204 or 304;
        // Where there are both, the pod may have meant the other one.
        return isEmpty ? new(0, false, isReusable)
            : new(isChunked ? null : length, isChunked, isReusable && isChunked == length is null);
    }

    private static bool Is(string one, string other) => one.Equals(other, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Many pods say when they close a connection (<c>timeout=5</c>, in seconds). A request that is on its way just
    /// then would be lost.
    /// </summary>
    private static long IdleUntil(string value)
    {
        var at = value.IndexOf("timeout=", StringComparison.OrdinalIgnoreCase);
        var digits = at < 0 ? "" : value[(at + "timeout=".Length)..].Split(',', ' ', ';')[0];
        return After(int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            ? Math.Min(Math.Max(seconds, 1) - 1, IdleSeconds) : IdleSeconds);
    }

    private static long After(int seconds) =>
        TimeProvider.System.GetTimestamp() + (seconds * TimeProvider.System.TimestampFrequency);
}
