using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Selection;

/// <summary>
/// Reads the whole body before the request is forwarded, so that a slow client does not occupy a worker of the
/// application. The body is sent with <c>Content-Length</c>, without which PHP and many WSGI applications read nothing.
/// </summary>
/// <param name="buffersAll">Whether a body with a declared length is buffered too.</param>
internal sealed class BodyBufferFilter(ProxyCapacity capacity, bool buffersAll) : IFilter
{
    /// <summary>The size from which a body goes to a file. It is nginx's <c>client_body_buffer_size</c>.</summary>
    private const int MinWriteBytes = 16 * 1024;

    private const int MaxWriteBytes = 128 * 1024;

    /// <summary>Writes grow with the body. This saves CPU time, and a stalled upload holds little memory.</summary>
    private const int WriteSizeDivisor = 128;

    public static BodyBufferFilter? Create(HttpRule rule, EffectivePolicy policy, ProxyCapacity capacity)
    {
        var setting = policy.Find(entry => entry.Upstream?.BuffersBody);
        return setting == false ? null : new BodyBufferFilter(capacity, buffersAll: setting ?? rule.BuffersBody);
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        var isWanted = buffersAll ? exchange.Framing.HasBody : exchange.Framing.IsChunked;
        // The client of a bidirectional stream waits for responses before it ends its body. An upgrade has no body.
        var canBuffer = isWanted && !exchange.Backend!.Reference.UsesHttp2;
        return canBuffer ? BufferAndRunAsync(exchange, next) : next.RunAsync(exchange);
    }

    /// <summary>
    /// Moves the body to the file. Its last part stays in Kestrel's pipe, so a small body is never copied.
    /// </summary>
    /// <returns>Null if the body is complete, and otherwise the reason why the file cannot hold more.</returns>
    private static async ValueTask<Failure?> BufferAsync(
        ClientBody body, BufferedBody file, CancellationToken cancellationToken)
    {
        while (true)
        {
            var data = await body.ReadAsync(cancellationToken);
            var writeBytes = Math.Clamp(body.Length / WriteSizeDivisor, MinWriteBytes, MaxWriteBytes);
            var isWriteDue = !body.IsComplete && data.Length >= writeBytes;
            var failure = isWriteDue ? await file.AppendAsync(data) : null;
            body.Advance(data, isWriteDue && failure is null ? data.Length : 0);
            if (body.IsComplete || failure is not null)
                return failure;
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Returns a source that is canceled by the rule's timeout, or null if the rule has none.</summary>
    private static CancellationTokenSource? CreateDeadlineSource(Exchange exchange)
    {
        if (exchange.Rule!.Timeout is not { Ticks: > 0 } timeout)
            return null;
        var remainingTicks = Math.Max(0, (timeout - exchange.Elapsed).Ticks);
        return new CancellationTokenSource(TimeSpan.FromTicks(remainingTicks), exchange.Time);
    }

    private async Task BufferAndRunAsync(Exchange exchange, FilterChain next)
    {
        using var file = new BufferedBody(capacity.Bodies, exchange.Owner, exchange.Client.Key);
        using var deadline = CreateDeadlineSource(exchange);
        exchange.BufferedBody = file;
        Failure? failure;
        try
        {
            failure = await BufferAsync(exchange.Body, file, deadline?.Token ?? CancellationToken.None);
        }
        catch (OperationCanceledException) when (deadline is { IsCancellationRequested: true })
        {
            exchange.Fail(Failure.RouteTimeout);
            return;
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            exchange.Body.Reject(exception);
            return;
        }

        if (failure is null)
            exchange.Framing = new RequestFraming(HasBody: exchange.Body.Length > 0, exchange.Body.Length);
        else
            capacity.ReportUnbufferedBody(exchange.Client.Value, exchange.Owner, failure.Detail);

        // The rest of a body with a declared length can be streamed. An application could take a chunked one for empty.
        if (failure is not null && exchange.Framing.IsChunked)
            exchange.Fail(failure);
        else
            await next.RunAsync(exchange);
    }
}
