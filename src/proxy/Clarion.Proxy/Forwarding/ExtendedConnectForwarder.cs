using System.Net;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;

namespace Clarion.Proxy.Forwarding;

/// <summary>Forwards a WebSocket to an HTTP/2 endpoint with the extended CONNECT method (RFC 8441).</summary>
internal static class ExtendedConnectForwarder
{
    /// <summary>Makes one attempt, and relays the WebSocket if the endpoint accepts it.</summary>
    /// <returns>The result, or null if the endpoint does not support the method and has received no request.</returns>
    public static async Task<AttemptResult?> TryForwardAsync(Attempt attempt, ProtocolUpgrade upgrade)
    {
        var context = attempt.Context;
        using var deadlineSource = attempt.CreateDeadlineSource();
        using var timer = attempt.StartTimer(deadlineSource);
        using var message = HttpClientForwarder.CreateRequest(
            attempt.Exchange, attempt.Upstream, attempt.Endpoint, HttpVersion.Version20, attempt.Target, content: null,
            name => !ProtocolUpgrade.IsHttp1Header(name));
        message.Method = HttpMethod.Connect;
        message.Headers.Protocol = ProtocolUpgrade.WebSocket;
        message.IsLastResort = attempt.IsLastResort;
        message.ConnectTimeout = attempt.Settings?.ConnectTimeout;
        message.Timer = timer;
        try
        {
            using var response = await attempt.Upstream.Http.SendAsync(message, deadlineSource.Token);
            attempt.EndWait((int)response.StatusCode);
            if (attempt.RetriableStatusCodes?.Contains((int)response.StatusCode) == true)
                return AttemptResult.RetriableStatus;
            attempt.AcceptResponse();
            if (response.StatusCode != HttpStatusCode.OK)
            {
                await HttpClientForwarder.CopyResponseAsync(attempt.Exchange, response, deadlineSource.Token, timer);
                return AttemptResult.Completed;
            }

            HttpClientForwarder.CopyResponseHeaders(response, context.Response);
            await using var endpoint = await response.Content.ReadAsStreamAsync(deadlineSource.Token);
            timer?.Dispose();
            await RelayAsync(attempt, upgrade, endpoint);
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
            var timeout = deadlineSource.IsCancellationRequested ? timer?.Failure ?? Failure.RouteTimeout : null;
            return HttpClientForwarder.Fail(attempt, message, exception, timeout, body: null);
        }
    }

    /// <summary>Relays the WebSocket. The policy's timeouts continue to apply, but those of the rule do not.</summary>
    private static async Task RelayAsync(Attempt attempt, ProtocolUpgrade upgrade, Stream endpoint)
    {
        using var expiredSource = new CancellationTokenSource();
        using var timer = attempt.StartTimer(expiredSource);
        attempt.Endpoint.BeginHttp2WebSocket();
        try
        {
            await upgrade.RelayHttp2Async(TimedStream.Wrap(endpoint, timer), expiredSource.Token);
            attempt.Failure = timer?.Failure;
        }
        finally
        {
            attempt.Endpoint.EndHttp2WebSocket();
        }
    }
}
