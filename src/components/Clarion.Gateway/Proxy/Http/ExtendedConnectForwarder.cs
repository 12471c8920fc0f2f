using System.Net;
using Clarion.Gateway.Proxy.Failures;

namespace Clarion.Gateway.Proxy.Http;

/// <summary>Forwards a WebSocket to an HTTP/2 endpoint with the extended CONNECT method (RFC 8441).</summary>
internal static class ExtendedConnectForwarder
{
    /// <summary>Makes one attempt, and relays the WebSocket if the endpoint accepts it.</summary>
    /// <returns>The result, or null if the endpoint does not support the method and has received no request.</returns>
    public static async Task<AttemptResult?> TryForwardAsync(Attempt attempt, ProtocolUpgrade upgrade)
    {
        var context = attempt.Context;
        using var deadlineSource = attempt.CreateDeadlineSource();
        using var message = HttpClientForwarder.CreateRequest(
            context, attempt.Upstream, attempt.Endpoint, HttpVersion.Version20, attempt.Target, content: null,
            name => !ProtocolUpgrade.IsHttp1Header(name));
        message.Method = HttpMethod.Connect;
        message.Headers.Protocol = ProtocolUpgrade.WebSocket;
        message.IsLastResort = attempt.IsLastResort;
        try
        {
            using var response = await attempt.Upstream.Http.SendAsync(message, deadlineSource.Token);
            if (attempt.RetriableStatusCodes?.Contains((int)response.StatusCode) == true)
                return AttemptResult.RetriableStatus;
            if (response.StatusCode != HttpStatusCode.OK)
            {
                await HttpClientForwarder.CopyResponseAsync(context, response, deadlineSource.Token);
                return AttemptResult.Completed;
            }

            HttpClientForwarder.CopyResponseHeaders(response, context.Response);
            await using var endpoint = await response.Content.ReadAsStreamAsync(deadlineSource.Token);
            attempt.Endpoint.BeginHttp2WebSocket();
            try
            {
                await upgrade.RelayHttp2Async(endpoint);
            }
            finally
            {
                attempt.Endpoint.EndHttp2WebSocket();
            }

            return AttemptResult.Completed;
        }
        catch (HttpRequestException exception)
            when (exception.HttpRequestError == HttpRequestError.ExtendedConnectNotSupported)
        {
            return null;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException or IOException
            or InvalidOperationException)
        {
            var failure = deadlineSource.IsCancellationRequested
                ? Failure.RouteTimeout
                : Failure.FromException(exception);
            return attempt.Fail(
                failure, body: null, context.Response.HasStarted, HttpClientForwarder.IsConnectFailure(exception));
        }
    }
}
