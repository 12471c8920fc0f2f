using Clarion.Api.Vocabulary;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Telemetry.AccessLogs;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Clarion.Proxy.Requests;

/// <summary>Describes a completed request for the access log, normally without allocating memory.</summary>
internal static class RequestLog
{
    private static readonly HeaderName TraceParent = HeaderName.Get("traceparent");

    public static void Write(AccessLog log, Exchange exchange)
    {
        // Filters can change the headers, but the log shows what the client has sent.
        var received = exchange.ReceivedHeaders;
        var request = exchange.Context.Request;
        var referer = RemoveCredentials(GetFirst(received.Referer));
        var entry = new AccessLogEntry
        {
            Method = request.Method,
            Protocol = request.Protocol,
            Host = GetFirst(received.Host),
            Target = GetTarget(exchange, log.Settings),
            Duration = exchange.Elapsed,
            Client = exchange.Client.Text,
            User = exchange.DeniedUser?.Name ?? FindUser(exchange.Authentication),
            UserAgent = GetFirst(received.UserAgent),
            Referer = log.Settings.HasQueries ? referer : RemoveQuery(referer),
            BytesIn = exchange.BodyBytesRead + exchange.Transfer.RelayedUploadBytes,
            Route = exchange.Rule?.Route,
            Rule = exchange.Rule?.Index,
            Backend = exchange.Backend?.Name,
            Endpoint = exchange.EndpointAddress,
            BackendStatus = exchange.BackendStatus,
            BackendTime = exchange.Attempts > 0 ? exchange.BackendTime : null,
            LoginTime = exchange.LoginTime,
            Retries = exchange.Retries,
            Reason = exchange.Reason,
            Cause = exchange.Failure?.Cause,
            TraceParent = GetFirst(exchange.Headers[TraceParent]),
            RequestId = RequestId.Find(exchange.Headers),
        };
        AddResponse(ref entry, exchange);
        if (log.Settings.Format == AccessLogFormat.IngressNginx)
            AddNginxFields(ref entry, exchange);
        log.Write(entry);
    }

    private static string? GetFirst(StringValues values) => values.Count > 0 ? values[0] : null;

    /// <summary>Removes the user and the password of a URL, which browsers never send and scripts can.</summary>
    private static ReadOnlySpan<char> RemoveCredentials(ReadOnlySpan<char> url)
    {
        var start = url.IndexOf("//") + 2;
        if (start < 2)
            return url;
        var rest = url[start..];
        var end = (rest.IndexOfAny('/', '?', '#') is >= 0 and var length ? rest[..length] : rest).LastIndexOf('@');
        return end < 0 ? url : string.Concat(url[..start], rest[(end + 1)..]);
    }

    private static ReadOnlySpan<char> RemoveQuery(ReadOnlySpan<char> url) =>
        url.IndexOfAny('?', '#') is >= 0 and var end ? url[..end] : url;

    /// <summary>
    /// Returns the normalized target, or the client's spelling for tools that look for attacks in nginx's log. The
    /// query of a sign-in step contains a code, and a request that was rejected before routing could be such a step.
    /// </summary>
    private static ReadOnlySpan<char> GetTarget(Exchange exchange, AccessLogSettings settings)
    {
        var isValid = exchange.Target.Length > 0;
        var target = isValid && settings.Format == AccessLogFormat.Json
            ? exchange.Target
            : RequestTarget.ToOriginForm(exchange.RawTarget);
        return settings.HasQueries && isValid && !exchange.Route.IsSignInStep ? target : RemoveQuery(target);
    }

    /// <summary>Prefers the display name of a sign-in, whose subject is usually an opaque number.</summary>
    private static string? FindUser(Authentication? authentication) => authentication switch
    {
        { User: { } user, Sessions: [var session, ..] } when session.ProviderName == user.Policy =>
            session.Claims.DisplayName,
        _ => authentication?.User?.Name,
    };

    private static void AddResponse(ref AccessLogEntry entry, Exchange exchange)
    {
        var response = exchange.Context.Response;
        var transfer = exchange.Transfer;
        entry.Status = response.StatusCode;
        if (response.HasStarted && !HttpMethods.IsHead(entry.Method!))
            entry.BytesOut = transfer.ResponseBytes + transfer.AddedBytes;

        // Either side can end an upgraded connection at any time.
        if (!exchange.IsAborted || (exchange.Upgrade is { IsEstablished: true } && response.HasStarted))
            return;
        var failure = exchange.AbortFailure ?? exchange.Failure
            ?? CloseReason.ToFailure(exchange.Downstream.Connection.ClosedReason);
        if (failure is not null)
        {
            entry.IncompleteStatus = AccessLogEntry.GetStatus(failure);
            if (!response.HasStarted)
                entry.Status = entry.IncompleteStatus.Value;
            return;
        }

        // A client that has the whole body can disconnect before an HTTP/2 endpoint has ended its stream.
        if (entry.BytesOut == response.ContentLength && response.HasStarted
            && transfer is { IsBlocked: false, HasClientLeft: false })
            return;
        entry.Status = StatusCodes.Status499ClientClosedRequest;
        entry.IncompleteStatus = response.HasStarted ? entry.Status : null;
    }

    private static void AddNginxFields(ref AccessLogEntry entry, Exchange exchange)
    {
        entry.HeaderLength = RequestSanitizer.MeasureAsHttp1(exchange);
        if (exchange is { HasEndpointResponse: true, HasErrorPage: false })
            entry.BackendBytes = exchange.Transfer.ResponseBytes;
        if (exchange.Rule is { Backends: [{ Name: var main }, ..] } rule
            && (entry.Backend is null || (rule.Route.IsIngress && entry.Backend != main)))
            entry.MainBackend = main;
    }
}
