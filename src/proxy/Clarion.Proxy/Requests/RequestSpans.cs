using System.Diagnostics;
using Clarion.Proxy.Exchanges;

namespace Clarion.Proxy.Requests;

/// <summary>
/// Creates a tracing span for each request, with W3C Trace Context propagation and OpenTelemetry attribute names. If
/// tracing is disabled, the <c>traceparent</c> header passes through unchanged.
/// </summary>
internal static class RequestSpans
{
    /// <summary>
    /// The length limit for client-supplied attributes. It bounds memory use, because thousands of spans can queue up
    /// for a slow collector.
    /// </summary>
    private const int MaxAttributeLength = 512;

    private static readonly ActivitySource Source = new("Clarion.Gateway.Proxy");

    public static void Begin(Exchange exchange)
    {
        if (!Source.HasListeners())
            return;
        var headers = exchange.Context.Request.Headers;
        _ = ActivityContext.TryParse(headers.TraceParent, null, isRemote: true, out var parent);
        var span = Source.StartActivity("HTTP", ActivityKind.Server, parent);
        // Kestrel removes the feature before the next request.
        exchange.Context.Features.Set(span);
        // Otherwise the next request on this connection would become a child of this span.
        Activity.Current = null;
        if (span is { Recorded: true })
            headers.TraceParent = span.Id;
    }

    public static void End(Exchange exchange)
    {
        if (!Source.HasListeners())
            return;
        using var span = exchange.Context.Features.Get<Activity>();
        if (span is not { Recorded: true })
            return;
        var request = exchange.Context.Request;
        var status = exchange.Context.Response.StatusCode;
        span.DisplayName = $"{Truncate(request.Method)} {exchange.Rule?.Route}".TrimEnd();
        span.SetTag("http.request.method", Truncate(request.Method))
            .SetTag("url.scheme", request.Scheme)
            .SetTag("server.address", Truncate(exchange.RoutableRequest.Host))
            .SetTag("url.path", Truncate(exchange.RoutableRequest.NormalizedPath))
            .SetTag("client.address", exchange.Client.Text)
            .SetTag("http.response.status_code", status)
            .SetTag("clarion.route", exchange.Rule?.Route.Text)
            .SetTag("clarion.rule", exchange.Rule?.Index)
            .SetTag("clarion.pod", exchange.EndpointAddress)
            .SetTag("clarion.reason", exchange.Reason)
            .SetTag("clarion.cause", exchange.Failure?.Cause)
            .SetStatus(status >= 500 ? ActivityStatusCode.Error : ActivityStatusCode.Unset);
    }

    private static string Truncate(ReadOnlySpan<char> text) => new(text[..Math.Min(text.Length, MaxAttributeLength)]);
}
