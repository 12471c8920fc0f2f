using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Http.Headers;
using System.Reflection;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Clarion.Proxy.Forwarding;

/// <summary>
/// Forwards a request with <see cref="HttpMessageInvoker"/> and streams the response back to the client. This path
/// serves HTTP/2 endpoints. HTTP/1.1 uses <c>Http1Forwarder</c>.
/// </summary>
internal static class HttpClientForwarder
{
    /// <summary>The least room for a read. A small response and the read of its end share one 4 KiB block.</summary>
    private const int SmallReadLength = 2 * 1024;

    /// <summary>The least room after a read of <see cref="SmallReadLength"/> or more.</summary>
    private const int LargeReadLength = 16 * 1024;

    private static readonly PropertyInfo? AllowRetry =
        typeof(HttpRequestException).GetProperty("AllowRetry", BindingFlags.Instance | BindingFlags.NonPublic);

    /// <summary>Makes one attempt to forward the request.</summary>
    [SuppressMessage("Reliability", "CA2000", Justification = "The message owns its content.")]
    public static async ValueTask<AttemptResult> ForwardAsync(Attempt attempt)
    {
        var hasTimeout = attempt.Deadline != long.MaxValue || attempt.HasTransferTimeouts;
        using var deadlineSource = hasTimeout ? attempt.CreateDeadlineSource() : null;
        using var timer = attempt.StartTimer(deadlineSource);
        var body = attempt.OpenBody(timer);
        var deadlineToken = deadlineSource?.Token ?? attempt.ClientDisconnected;
        using var message = CreateRequest(
            attempt.Exchange, attempt.Upstream, attempt.Endpoint, HttpVersion.Version20, attempt.Target, body);
        message.IsLastResort = attempt.IsLastResort;
        message.ConnectTimeout = attempt.Settings?.ConnectTimeout;
        message.Timer = timer;
        try
        {
            using var response = await attempt.Upstream.Http.SendAsync(message, deadlineToken);
            attempt.EndWait((int)response.StatusCode);
            if (attempt.RetriableStatusCodes?.Contains((int)response.StatusCode) == true
                && (body is null || body.TryReserveReplay()))
                return AttemptResult.RetriableStatus;
            // The upload after a refused stream starts asynchronously, and may not have read the recording yet.
            attempt.KeepsBody |= body is { IsResent: true };
            attempt.AcceptResponse();
            await CopyResponseAsync(attempt.Exchange, response, deadlineToken, timer);
            return AttemptResult.Completed;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException or IOException
            or InvalidOperationException)
        {
            var timeout = deadlineToken.IsCancellationRequested ? timer?.Failure ?? Failure.RouteTimeout : null;
            return Fail(attempt, message, exception, timeout, body);
        }
        finally
        {
            if (body is not null)
                await body.StopAsync();
        }
    }

    /// <summary>Creates the upstream request for a client request.</summary>
    /// <param name="headerFilter">Selects the headers to copy, or null to copy all headers.</param>
    public static EndpointRequest CreateRequest(
        Exchange exchange,
        Upstream upstream,
        BackendEndpoint endpoint,
        Version version,
        string target,
        HttpContent? content,
        Func<string, bool>? headerFilter = null)
    {
        var method = exchange.Context.Request.Method;
        var message = new EndpointRequest(HttpMethod.Parse(method), upstream, endpoint, target)
        {
            Version = version,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            // SocketsHttpHandler may resend any request that has no content. Empty content prevents that.
            Content = content ?? (FailoverRules.IsIdempotent(method) ? null : new EmptyBody()),
        };
        CopyHeaders(exchange.Headers, message, headerFilter);
        return message;
    }

    /// <summary>Ends an attempt after an exception from the HTTP client.</summary>
    /// <param name="timeout">The timeout that has canceled the attempt, or null.</param>
    public static AttemptResult Fail(
        Attempt attempt, EndpointRequest message, Exception exception, Failure? timeout, RequestBody? body)
    {
        var failure = timeout ?? Failure.FromException(exception);
        // The HTTP client fails a request whose connection closes just before the headers would be sent.
        var isUnsent = failure.IsAbort
            && message.Content is RequestBody { HasStarted: false } or EmptyBody { HasStarted: false };
        if (isUnsent || IsRefused(exception))
            failure = failure with { Retry = RetryPermission.Always };

        // A reset of only the stream is no sign of a stale connection.
        var isStreamReset = exception.InnerException is HttpProtocolException cause && Failure.IsStreamReset(cause);
        attempt.IsConnectionReused = !message.HasOpenedConnection && !isStreamReset;
        attempt.HasResponseData |= message.HasResponseHeaders;
        return attempt.Fail(failure, body);
    }

    /// <summary>
    /// Returns whether GOAWAY or REFUSED_STREAM proves that the request was not processed (RFC 9113, section 8.7). The
    /// HTTP client resends such a request three times, and then reveals the proof only in an internal property.
    /// </summary>
    private static bool IsRefused(Exception exception) => exception is HttpRequestException
        && AllowRetry?.GetValue(exception)?.ToString() == "RetryOnConnectionFailure";

    private static void CopyHeaders(RequestHeaders headers, HttpRequestMessage message, Func<string, bool>? filter)
    {
        foreach (var (name, values, _) in headers.Entries)
        {
            // The HTTP client derives the framing headers from the content.
            if (HeaderRules.IsFramingHeader(name.Canonical) || name.IsSameHeader(HeaderName.Host)
                || filter?.Invoke(name.Text) == false)
                continue;
            foreach (var value in values)
            {
                if (!message.Headers.TryAddWithoutValidation(name.Text, value))
                    message.Content?.Headers.TryAddWithoutValidation(name.Text, value);
            }
        }

        // Always send the Host header that was used for routing.
        message.Headers.TryAddWithoutValidation("Host", headers.Host.ToString());
        // gRPC servers require "TE: trailers".
        if (message.Version.Major > 1)
            message.Headers.TryAddWithoutValidation("TE", "trailers");
    }

    private static StringValues ToStringValues(HeaderStringValues values) =>
        values.Count == 1 ? new StringValues(values.ToString()) : new StringValues([.. values]);

    /// <summary>Copies the status code and the end-to-end headers of an upstream response.</summary>
    /// <returns>The header names that the response's <c>Connection</c> header lists.</returns>
    public static IReadOnlySet<string> CopyResponseHeaders(HttpResponseMessage source, HttpResponse destination)
    {
        destination.StatusCode = (int)source.StatusCode;
        var connectionOptions = HeaderRules.ParseConnectionOptions(source);
        Copy(source.Headers);
        Copy(source.Content.Headers);
        return connectionOptions;

        void Copy(HttpHeaders headers)
        {
            foreach (var (name, values) in headers.NonValidated)
            {
                if (HeaderRules.IsEndToEnd(name, connectionOptions))
                    destination.Headers[name] = ToStringValues(values);
            }
        }
    }

    /// <summary>Streams an upstream response, including its trailers, to the client.</summary>
    /// <param name="timer">The timer that measures the reads, or null.</param>
    public static async Task CopyResponseAsync(
        Exchange exchange,
        HttpResponseMessage response,
        CancellationToken deadlineToken,
        TransferTimer? timer = null)
    {
        var context = exchange.Context;
        var connectionOptions = CopyResponseHeaders(response, context.Response);
        if (exchange.HasErrorPage)
            return;

        // A 2xx response to an extended CONNECT would tell the client that the WebSocket is established.
        if (response.IsSuccessStatusCode && ProtocolUpgrade.IsExtendedConnect(context))
            throw new IOException($"The endpoint responded to an upgrade with status {(int)response.StatusCode}.");

        // Kestrel rejects a length for these statuses (RFC 9110, sections 8.6 and 15.3.6).
        if (response.StatusCode is HttpStatusCode.NoContent or HttpStatusCode.ResetContent)
            context.Response.ContentLength = null;
        if (!ContentRules.AllowsBody((int)response.StatusCode) || HttpMethods.IsHead(context.Request.Method))
            return;

        await using var content = await response.Content.ReadAsStreamAsync(deadlineToken);
        var body = TimedStream.Wrap(content, timer);
        // The .NET client does not check the length of an HTTP/2 response.
        var remainingBytes = context.Response.ContentLength;
        var output = context.Response.BodyWriter;
        // Flush the headers if the body is not available yet, because streaming clients wait for them.
        var firstRead = body.ReadAsync(Memory<byte>.Empty, deadlineToken);
        if (!firstRead.IsCompleted)
            await exchange.Transfer.FlushAsync(output, deadlineToken);
        await firstRead;
        var readLength = SmallReadLength;
        while (await body.ReadAsync(output.GetMemory(readLength), deadlineToken) is var bytesRead and > 0)
        {
            readLength = bytesRead < SmallReadLength ? SmallReadLength : LargeReadLength;
            remainingBytes -= bytesRead;
            if (remainingBytes < 0)
                break;
            output.Advance(bytesRead);
            exchange.HasResponseBody = true;
            exchange.Transfer.ResponseBytes += bytesRead;
            await exchange.Transfer.FlushAsync(output, deadlineToken);
        }

        if (remainingBytes is not (null or 0))
            throw new IOException("The endpoint's body does not match its Content-Length.");
        foreach (var (name, values) in response.TrailingHeaders.NonValidated)
        {
            if (HeaderRules.IsEndToEnd(name, connectionOptions))
                exchange.AddTrailer(name, ToStringValues(values));
        }
    }

    private sealed class EmptyBody() : ByteArrayContent([])
    {
        /// <inheritdoc cref="RequestBody.HasStarted"/>
        public bool HasStarted { get; private set; }

        protected override Task SerializeToStreamAsync(
            Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            HasStarted = true;
            return Task.CompletedTask;
        }
    }
}
