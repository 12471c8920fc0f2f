using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Requests;

/// <summary>Ends every request with a complete response or with a reset.</summary>
/// <remarks>
/// Kestrel does not handle exceptions from sending the headers after the handler has returned. It would skip
/// <see cref="HttpProxy.DisposeContext"/>, and leave an HTTP/2 stream open forever. The handler therefore never returns
/// before the response has started or has been aborted. Kestrel does handle all later errors.
/// </remarks>
internal static class ResponseEnd
{
    /// <summary>
    /// How long an HTTP/2 upload can continue after its response. Kestrel then resets the stream with NO_ERROR (RFC
    /// 9113, section 8.1), and curl 7.88 drops a response that it reads together with that reset.
    /// </summary>
    private static readonly TimeSpan ResetDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>Sends the response unless it has started, and aborts it if that fails. It does not throw.</summary>
    public static async Task SendAsync(Exchange exchange)
    {
        if (exchange.IsAborted)
            return;
        exchange.Transfer.OnBlocked();
        var response = exchange.Context.Response;
        try
        {
            // If CompleteAsync found invalid headers, it would append the body to an empty 500 response.
            if (exchange.IsResponseCommitted)
                await response.StartAsync(CancellationToken.None);
            else if (LocalError.HasBody(exchange))
                await LocalError.SendBodyAsync(exchange);
            else
                await response.CompleteAsync();
            if (exchange is { IsHttp2: true, IsUploading: true, RoutableRequest.IsGrpc: false, Upgrade: null })
            {
                await response.CompleteAsync();
                await exchange.Body.DiscardAsync(ResetDelay);
            }
        }
        catch (Exception exception)
        {
            RecordException(exchange, exception);
            exchange.Abort();
        }
    }

    /// <summary>Replaces the response after an unexpected exception, or aborts it if it is too late for that.</summary>
    public static void Fail(Exchange exchange, Exception exception)
    {
        var context = exchange.Context;
        var isClientGone =
            exception is OperationCanceledException or IOException && context.RequestAborted.IsCancellationRequested;
        if (!isClientGone)
            RecordException(exchange, exception);
        if (isClientGone || exchange.IsResponseCommitted)
        {
            exchange.Abort();
            return;
        }

        context.Response.Clear();
        exchange.Fail(Failure.InternalError);
    }

    public static void RecordException(Exchange exchange, Exception exception)
    {
        // An abort makes pending operations fail, and those errors are not faults of the proxy.
        if (exchange.IsAborted)
            return;
        var cause = exception.GetBaseException();
        exchange.LocalReply ??= Failure.InternalError;
        exchange.RecordCause(exchange.LocalReply.WithDetail($"{cause.GetType().Name}: {cause.Message}"));
    }
}
