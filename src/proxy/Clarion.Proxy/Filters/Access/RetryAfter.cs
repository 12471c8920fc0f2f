using System.Globalization;
using Clarion.Proxy.Exchanges;

namespace Clarion.Proxy.Filters.Access;

/// <summary>Rejects requests that the client can repeat later (RFC 9110, section 10.2.3).</summary>
internal static class RetryAfter
{
    /// <param name="delay">The time to wait. It is rounded up to whole seconds, and is at least one second.</param>
    public static Task RejectAsync(Exchange exchange, int status, string reason, TimeSpan delay = default)
    {
        var seconds = Math.Max(1, (long)Math.Ceiling(delay.TotalSeconds));
        exchange.Context.Response.Headers.RetryAfter = seconds.ToString(CultureInfo.InvariantCulture);
        return exchange.RejectAsync(status, reason);
    }
}
