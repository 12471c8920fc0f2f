using Clarion.Hosting.Loops;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Selection;

/// <summary>
/// Reads a body of unknown length in advance, so that it is sent with <c>Content-Length</c>. Without that header, many
/// WSGI applications read an empty body. A body over <see cref="HttpRule.MaxBufferedBytes"/> remains chunked.
/// </summary>
internal sealed class BodyBufferFilter(Quota quota) : IFilter
{
    /// <summary>The longest pause in an upload, which equals nginx's default <c>client_body_timeout</c>.</summary>
    internal static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(60);

    public static BodyBufferFilter? Create(HttpRule rule, Quota quota) =>
        rule.BuffersBody ? new BodyBufferFilter(quota) : null;

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        // The client of a bidirectional stream waits for responses before it ends its body. An upgrade has no body.
        var canBuffer =
            exchange.Framing.IsChunked && !exchange.SelectedBackend!.UsesHttp2 && !exchange.RoutableRequest.IsGrpc;
        return canBuffer ? BufferAndRunAsync(exchange, next) : next.RunAsync(exchange);
    }

    private async Task BufferAndRunAsync(Exchange exchange, FilterChain next)
    {
        using var body = new BufferedBody(exchange, quota);
        if (!await TryFillAsync(exchange, body))
            return;
        exchange.BufferedBody = body;
        if (body.IsComplete)
            exchange.Framing = new RequestFraming(HasBody: body.Length > 0, body.Length);
        await next.RunAsync(exchange);
    }

    /// <returns>False if the request has a local reply or has been aborted.</returns>
    private static async Task<bool> TryFillAsync(Exchange exchange, BufferedBody body)
    {
        var aborted = exchange.Context.RequestAborted;
        using var timeout = new TimeoutSource(IdleTimeout, exchange.Time, aborted);
        try
        {
            return await TryReadAsync(exchange, body, timeout);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested && !aborted.IsCancellationRequested)
        {
            exchange.SetLocalReply(StatusCodes.Status408RequestTimeout, LocalReplyReason.BadRequest);
        }
        catch (IOException exception) when (
            exception is BadHttpRequestException or { InnerException: OverflowException })
        {
            exchange.SetLocalReply(StatusCodes.Status400BadRequest, LocalReplyReason.BadRequest);
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            // The client has reset its connection or its stream.
            exchange.Abort();
        }

        return false;
    }

    private static async Task<bool> TryReadAsync(Exchange exchange, BufferedBody body, TimeoutSource timeout)
    {
        var reader = exchange.Context.Request.BodyReader;
        while (!body.IsComplete)
        {
            var result = await reader.ReadMoreAsync(timeout.Token);
            timeout.Restart(IdleTimeout);
            var length = body.Length + result.Buffer.Length;
            if (length > exchange.MaxBodyLength)
            {
                reader.AdvanceTo(result.Buffer.End);
                exchange.SetLocalReply(StatusCodes.Status413PayloadTooLarge, LocalReplyReason.BodyTooLarge);
                return false;
            }

            if (length > HttpRule.MaxBufferedBytes)
            {
                reader.AdvanceTo(result.Buffer.Start);
                return true;
            }

            var hasCapacity = body.TryAdd(result.Buffer);
            reader.AdvanceTo(result.Buffer.End);
            if (!hasCapacity)
            {
                // If the body were streamed instead, the application could lose it and still report success.
                exchange.SetLocalReply(StatusCodes.Status503ServiceUnavailable, LocalReplyReason.Overloaded);
                return false;
            }

            body.IsComplete = result.IsCompleted;
        }

        return true;
    }
}
