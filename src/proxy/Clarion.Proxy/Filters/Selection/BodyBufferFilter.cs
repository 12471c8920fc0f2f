using System.Buffers;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Selection;

/// <summary>
/// Reads the first <see cref="HttpRule.MaxBufferedBytes"/> of a body before the request is forwarded, so that a slow
/// client does not occupy a worker of the application. A chunked body that fits is sent with <c>Content-Length</c>,
/// without which many WSGI applications read an empty body.
/// </summary>
internal sealed class BodyBufferFilter(Quota quota) : IFilter
{
    public static BodyBufferFilter? Create(HttpRule rule, Quota quota) =>
        rule.BuffersBody ? new BodyBufferFilter(quota) : null;

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        // The client of a bidirectional stream waits for responses before it ends its body. An upgrade has no body.
        var canBuffer = exchange.Framing.HasBody && !exchange.SelectedBackend!.UsesHttp2;
        return canBuffer ? BufferAndRunAsync(exchange, next) : next.RunAsync(exchange);
    }

    private async Task BufferAndRunAsync(Exchange exchange, FilterChain next)
    {
        var body = exchange.Body;
        try
        {
            while (Buffer(exchange, await body.ReadAsync()))
                continue;
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            body.Reject(exception);
            return;
        }

        if (body is { IsComplete: true, Length: <= HttpRule.MaxBufferedBytes })
            exchange.Framing = new RequestFraming(HasBody: body.Length > 0, body.Length);
        await next.RunAsync(exchange);
    }

    /// <summary>
    /// Moves whole segments to the buffer. The rest stays in Kestrel's pipe, so a small body is never copied.
    /// </summary>
    /// <returns>True if more data is needed. If the quota is full, the rest of the body is streamed.</returns>
    private bool Buffer(Exchange exchange, ReadOnlySequence<byte> data)
    {
        var needsMore = exchange.Body is { IsComplete: false, Length: <= HttpRule.MaxBufferedBytes };
        var rest = data;
        while (needsMore && rest.Length >= BufferedBody.SegmentBytes)
        {
            exchange.BufferedBody ??= new BufferedBody(exchange, quota);
            if (exchange.BufferedBody.TryAddSegment(rest))
                rest = rest.Slice(BufferedBody.SegmentBytes);
            else
                needsMore = false;
        }

        exchange.Body.Advance(data, data.Length - rest.Length);
        return needsMore;
    }
}
