using System.Globalization;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;

namespace Clarion.Proxy.Filters.Access;

/// <summary>Rejects requests that the client can repeat later (RFC 9110, section 10.2.3).</summary>
internal static class RetryAfter
{
    /// <param name="delay">The time to wait. It is rounded up to whole seconds, and is at least one second.</param>
    /// <param name="status">The status code that a policy configures, or null for that of the failure.</param>
    public static Task RejectAsync(Exchange exchange, Failure failure, TimeSpan delay = default, int? status = null)
    {
        SetHeader(exchange, delay);
        exchange.SetLocalReply(failure, status ?? failure.Status);
        return Task.CompletedTask;
    }

    public static void SetHeader(Exchange exchange, TimeSpan delay)
    {
        var seconds = Math.Max(1, (long)Math.Ceiling(delay.TotalSeconds));
        exchange.Context.Response.Headers.RetryAfter = seconds.ToString(CultureInfo.InvariantCulture);
    }
}
