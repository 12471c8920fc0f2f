using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;

namespace Clarion.Proxy.Filters.Content;

/// <summary>
/// Limits the memory for work that a response can do without, so that this work never displaces a request. The
/// capacity is shared fairly (<see cref="RequestLimiter"/>) and counts toward the memory budget. It is thread-safe.
/// </summary>
internal sealed class ContentCapacity
{
    /// <summary>Encoders get this fraction of <see cref="ProxyLimits.RequestBytes"/> in addition.</summary>
    private const int EncoderDivisor = 4;

    /// <summary>Fetched pages get this fraction of <see cref="ProxyLimits.RequestBytes"/> in addition.</summary>
    private const int PageDivisor = 8;

    private readonly ProxyCapacity capacity;
    private readonly RequestLimiter limiter;
    private readonly string sheddingReason;

    private ContentCapacity(ProxyCapacity capacity, int divisor, string sheddingReason)
    {
        this.capacity = capacity;
        this.sheddingReason = sheddingReason;
        limiter = new RequestLimiter(capacity.Limits.RequestBytes / divisor);
    }

    public static ContentCapacity CreateForEncoders(ProxyCapacity capacity) =>
        new ContentCapacity(capacity, EncoderDivisor, "too_many_encoders");

    public static ContentCapacity CreateForPages(ProxyCapacity capacity) =>
        new ContentCapacity(capacity, PageDivisor, "too_many_page_requests");

    /// <summary>Reserves memory for a request, or reports that there is none.</summary>
    /// <param name="owner">The NAMESPACE/NAME of the route or Gateway that causes the work.</param>
    /// <returns>The reservation, which must be disposed once before the request ends, or null.</returns>
    public IDisposable? TryReserve(Exchange exchange, string owner, string? backend, long bytes)
    {
        if (!limiter.TryAcquire(owner, backend, exchange.Client.Key, bytes, out var permit))
        {
            capacity.ReportShedding(sheddingReason, exchange.Client.Value, owner);
            return null;
        }

        exchange.Downstream.Connection.Charge(bytes);
        return new Reservation(limiter, exchange, permit);
    }

    private sealed class Reservation(RequestLimiter limiter, Exchange exchange, Permit permit) : IDisposable
    {
        public void Dispose()
        {
            limiter.Release(permit);
            exchange.Downstream.Connection.Charge(-permit.Bytes);
        }
    }
}
