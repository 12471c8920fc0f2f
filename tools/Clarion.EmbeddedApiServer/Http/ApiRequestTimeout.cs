using Microsoft.AspNetCore.Http;

namespace Clarion.EmbeddedApiServer.Http;

/// <summary>Limits the duration of a request, so that a stalled client cannot keep the request open.</summary>
internal static class ApiRequestTimeout
{
    private static readonly ApiFailure TimeoutFailure = new(
        504, "Timeout", "Timeout: request did not complete within the allotted timeout");

    /// <summary>
    /// Runs a handler with a <c>RequestAborted</c> token that is also canceled when the request timeout expires.
    /// </summary>
    public static async Task RunAsync(HttpContext context, TimeProvider time, Func<Task> handler)
    {
        var originalToken = context.RequestAborted;
        using var timeout = new TimeoutSource(
            TimeSpan.FromSeconds(ApiServerLimits.RequestTimeoutSeconds), time, originalToken);
        context.RequestAborted = timeout.Token;
        try
        {
            await handler();
        }
        catch (OperationCanceledException)
            when (timeout.IsCancellationRequested && !originalToken.IsCancellationRequested)
        {
            context.RequestAborted = originalToken;
            if (context.Response.HasStarted)
                context.Abort();
            else
                await ApiResponses.WriteFailureAsync(context, TimeoutFailure);
        }
        finally
        {
            context.RequestAborted = originalToken;
        }
    }
}
