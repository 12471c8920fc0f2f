using System.Text;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Microsoft.AspNetCore.WebUtilities;

namespace Clarion.Proxy.Exchanges;

/// <summary>
/// Describes an error of the proxy to the client. The client can be anonymous, so the description consists only of
/// constants, the exceeded limit and the request ID.
/// </summary>
internal static class LocalError
{
    /// <summary>Sets the <c>Proxy-Status</c> header (RFC 9209), and gives the request an ID if it has none.</summary>
    public static void SetProxyStatus(Exchange exchange, Failure failure)
    {
        var id = RequestId.Find(exchange.Headers) ?? RequestId.Generate();
        exchange.Headers[RequestId.Header] = id;
        var response = exchange.Context.Response;
        var type = GetErrorType(failure, response.StatusCode);
        response.Headers["Proxy-Status"] = $"clarion; error={type}; details=\"{failure.Reason}\"; request-id=\"{id}\"";
    }

    /// <remarks>A gRPC client derives its status from the HTTP status, and could parse a text as a message.</remarks>
    public static bool HasBody(Exchange exchange) =>
        exchange.IsLocalError && !ContentRules.IsGrpc(exchange.Context.Request.ContentType);

    /// <summary>Sends a page to a browser, and one line to other clients. Kestrel omits both for HEAD.</summary>
    public static Task SendBodyAsync(Exchange exchange) => VisitorPage.IsShown(exchange)
        ? LocalErrorPages.Create(exchange, exchange.Context.Response.StatusCode).SendAsync(exchange)
        : SendLineAsync(exchange);

    private static async Task SendLineAsync(Exchange exchange)
    {
        var response = exchange.Context.Response;
        var status = $"{response.StatusCode} {ReasonPhrases.GetReasonPhrase(response.StatusCode)}".TrimEnd();
        var advice = exchange.Reason == LocalReplyReason.BodyBufferFull ? $". {DiskQuota.Advice}." : "";
        var line = $"{status}: {exchange.Reason} (request ID {RequestId.Find(exchange.Headers)}){advice}\n";
        response.ContentType = "text/plain; charset=utf-8";
        response.ContentLength = line.Length;
        exchange.Transfer.ResponseBytes += line.Length;
        await response.BodyWriter.WriteAsync(Encoding.ASCII.GetBytes(line));
    }

    /// <summary>Returns the closest proxy error type (RFC 9209, section 2.3).</summary>
    private static string GetErrorType(Failure failure, int status) => failure.Reason switch
    {
        LocalReplyReason.NoRoute => "destination_not_found",
        LocalReplyReason.NoReadyPod => "destination_unavailable",
        LocalReplyReason.NoBackend or LocalReplyReason.InvalidPolicy => "proxy_configuration_error",
        LocalReplyReason.LoopDetected => "proxy_loop_detected",
        LocalReplyReason.Failure => "proxy_internal_error",
        LocalReplyReason.PodFailed or LocalReplyReason.TimedOut => GetEndpointErrorType(failure.Cause),
        _ => status switch
        {
            401 or 403 => "http_request_denied",
            < 500 => "http_request_error",
            _ => "proxy_internal_response",
        },
    };

    private static string GetEndpointErrorType(string cause) => cause switch
    {
        FailureCause.ConnectionRefused => "connection_refused",
        FailureCause.ConnectTimeout => "connection_timeout",
        FailureCause.ConnectionClosed or FailureCause.ConnectionReset => "connection_terminated",
        FailureCause.InvalidResponse => "http_protocol_error",
        FailureCause.RouteTimeout => "http_response_timeout",
        FailureCause.ReadTimeout => "connection_read_timeout",
        FailureCause.SendTimeout => "connection_write_timeout",
        _ => "destination_unavailable",
    };
}
