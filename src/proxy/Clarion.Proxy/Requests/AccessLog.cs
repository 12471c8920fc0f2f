using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Requests;

/// <summary>
/// Logs one line per request. The line includes the matched rule and the endpoint, or the reason for a local reply,
/// and the cause of a failure.
/// </summary>
internal static partial class AccessLog
{
    public static void Write(ILogger logger, Exchange exchange)
    {
        var request = exchange.Context.Request;
        var response = exchange.Context.Response;
        LogRequest(
            logger, request.Method, $"{request.Headers.Host}{exchange.Target}", response.StatusCode,
            Math.Round(exchange.Time.GetElapsedTime(exchange.StartTimestamp).TotalMilliseconds, 1),
            exchange.Client.Text, exchange.Rule?.Route ?? "",
            $"{exchange.Rule?.Index}", exchange.Backend ?? "", exchange.EndpointAddress ?? "", exchange.Reason ?? "",
            exchange.Failure?.Cause ?? "", request.Headers.TraceParent.ToString(),
            RequestId.Find(exchange.Headers) ?? "");
    }

    [LoggerMessage(1520, LogLevel.Information,
        "{Method} {Url} {Status} in {Millis} ms, client {Client}, route {Route}, rule {Rule}, backend {Backend}, "
        + "pod {Pod}, reason {Reason}, cause {Cause}, traceparent {TraceParent}, request ID {RequestId}")]
    private static partial void LogRequest(
        ILogger logger, string method, string url, int status, double millis, string client, string route,
        string rule, string backend, string pod, string reason, string cause, string traceParent, string requestId);
}
