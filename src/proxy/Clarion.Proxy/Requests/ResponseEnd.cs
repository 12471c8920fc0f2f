using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Requests;

/// <summary>Ends every request with a complete response or with a reset.</summary>
/// <remarks>
/// Kestrel does not handle exceptions while it completes a response on its own. It would skip
/// <see cref="HttpProxy.DisposeContext"/>, and leave an HTTP/2 stream open forever.
/// </remarks>
internal static class ResponseEnd
{
    /// <summary>Completes or aborts the response. This method does not throw.</summary>
    public static async Task CompleteAsync(Exchange exchange)
    {
        var context = exchange.Context;
        if (context.RequestAborted.IsCancellationRequested)
            return;
        try
        {
            // If only the completion found invalid headers, Kestrel would append the body to an empty 500 response.
            if (exchange.IsResponseCommitted)
                await context.Response.StartAsync(CancellationToken.None);
            else if (exchange.IsLocalError)
                await LocalError.SendBodyAsync(exchange);
            await context.Response.CompleteAsync();
        }
        catch (Exception exception)
        {
            if (!context.RequestAborted.IsCancellationRequested)
                RecordException(exchange, exception);
            context.Abort();
        }
    }

    /// <summary>Replaces the response after an unexpected exception, or aborts it if it is too late for that.</summary>
    public static void Fail(Exchange exchange, Exception exception)
    {
        var context = exchange.Context;
        if (exception is OperationCanceledException or IOException && context.RequestAborted.IsCancellationRequested)
            return;
        RecordException(exchange, exception);
        if (exchange.IsResponseCommitted)
        {
            context.Abort();
            return;
        }

        context.Response.Clear();
        exchange.SetLocalReply(StatusCodes.Status500InternalServerError, LocalReplyReason.Failure);
    }

    public static void RecordException(Exchange exchange, Exception exception)
    {
        var cause = exception.GetBaseException();
        exchange.Reason ??= LocalReplyReason.Failure;
        exchange.Failure ??= new Failure(exchange.Reason, $"{cause.GetType().Name}: {cause.Message}");
    }
}
