using System.Net.Security;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Forwarding.Http1;

/// <summary>
/// Forwards one request to an endpoint over HTTP/1.1, with or without TLS. It sends the request body while it receives
/// the response, because an endpoint can reject an upload before it has received all of it.
/// </summary>
internal sealed class Http1Forwarder(ConnectionReaper reaper)
{
    /// <summary>
    /// The limit on informational (1xx) responses to one request. It allows a WebDAV server to send a 102 response
    /// every 20 seconds for half an hour.
    /// </summary>
    private const int MaxInformationalResponses = 100;

    /// <summary>Makes one attempt, on a pooled connection if one is available.</summary>
    public ValueTask<AttemptResult> ForwardAsync(Attempt attempt)
    {
        var idle = attempt.WasAborted
            ? null
            : attempt.ConnectionPool.TryRent(attempt.Endpoint, attempt.Upstream, attempt.Client.Loop, reaper);
        attempt.IsConnectionReused = idle is not null;
        return idle is null ? ForwardOnNewConnectionAsync(attempt) : ForwardAsync(attempt, idle);
    }

    /// <summary>Makes one attempt on a new connection.</summary>
    private async ValueTask<AttemptResult> ForwardOnNewConnectionAsync(Attempt attempt)
    {
        // An upgrade can bring HTTP/1.1 to an HTTP/2 endpoint. A failed ALPN negotiation would eject that endpoint.
        SslApplicationProtocol? protocol = attempt.Backend.Reference.UsesHttp2 ? null : SslApplicationProtocol.Http11;
        Http1Connection connection;
        try
        {
            using var deadlineSource = attempt.CreateDeadlineSource();
            var (socket, stream) = await attempt.Upstream.ConnectAsync(
                attempt.Endpoint, protocol, attempt.IsLastResort, deadlineSource.Token,
                attempt.Settings?.ConnectTimeout);
            socket.SkipTimeWait();
            connection = new Http1Connection(socket, stream as SslStream, attempt.Upstream, reaper);
        }
        catch (Exception exception) when (exception is UpstreamException or OperationCanceledException)
        {
            var failure = (exception as UpstreamException)?.Failure ?? Failure.RouteTimeout;
            return attempt.Fail(failure, body: null);
        }

        reaper.Add(connection);
        return await ForwardAsync(attempt, connection);
    }

    /// <summary>
    /// Makes one attempt on the given connection. This method awaits the socket directly, because each intermediate
    /// async method would allocate on every request.
    /// </summary>
    private async ValueTask<AttemptResult> ForwardAsync(Attempt attempt, Http1Connection connection)
    {
        var context = attempt.Context;
        var timer = attempt.StartTimer(connection);
        connection.Timer = timer;
        var body = attempt.OpenBody(timer);
        var isReusable = false;
        var bodyUpload = Task.CompletedTask;
        var isLastRequest = IsLastRequest(attempt);
        connection.BeginRequest(attempt.Deadline, attempt.Client.Flow, attempt.ClientDisconnected);
        try
        {
            if (isLastRequest && attempt.Upgrade is null)
            {
                context.Request.Headers.Connection = "close";
                connection.ResetOnClose();
            }

            var length = RequestHeaderWriter.Write(connection, attempt);
            // A body that has already arrived shares its first packet with the headers.
            connection.IsCorked = attempt.Framing.Length > 0 && !attempt.Exchange.IsUploading;
            await connection.SendAsync(connection.Buffer.AsMemory(0, length));
            connection.IsCorked = false;
            if (body is not null)
                bodyUpload = SendBodyAsync(attempt, connection, body);
            ResponseStatusLine statusLine;
            while (!TryReadFinalHeaders(connection, attempt.Upgrade is not null, out statusLine))
                connection.CommitReceived(await connection.ReceiveAsync());
            attempt.EndWait(statusLine.Status);
            if (attempt.RetriableStatusCodes?.Contains(statusLine.Status) == true
                && (body is null || body.TryReserveReplay()))
                return AttemptResult.RetriableStatus;
            // A 2xx response to an extended CONNECT would tell the client that the WebSocket is established.
            if (attempt.Upgrade is not null && statusLine.Status is >= 200 and < 300
                && ProtocolUpgrade.IsExtendedConnect(context))
                throw new IOException($"The endpoint responded to an upgrade request with status {statusLine.Status}.");
            var framing = ResponseFraming.CopyHeaders(context, connection, statusLine);
            attempt.AcceptResponse();
            if (statusLine.Status == StatusCodes.Status101SwitchingProtocols)
                return await RelayUpgradeAsync(attempt.Upgrade!, connection);
            var forwardsBody = !attempt.Exchange.HasErrorPage;
            attempt.Exchange.HasResponseBody = forwardsBody && framing.Length != 0;
            if (forwardsBody)
                await ResponseBody.CopyAsync(attempt.Exchange, connection, framing);
            else if (!ResponseBody.TrySkip(connection, framing))
                return AttemptResult.Completed;
            var areBothMessagesComplete = bodyUpload.IsCompletedSuccessfully && connection.Unread.Length == 0;
            isReusable = areBothMessagesComplete && framing.IsReusable && !IsRefusedUpgrade(attempt, statusLine);
            return AttemptResult.Completed;
        }
        catch (Exception exception) when (exception is IOException or InvalidOperationException
            or OperationCanceledException)
        {
            return Fail(attempt, connection, exception, body);
        }
        finally
        {
            timer?.Dispose();
            isReusable &= !isLastRequest && timer?.Failure is null;
            // Closing the connection also stops a body upload that is still in progress.
            if (!isReusable)
                reaper.Close(connection);
            if (body is not null)
                await StopUploadAsync(body, bodyUpload);
            connection.EndRequest();
            if (isReusable)
                attempt.ConnectionPool.Return(connection, reaper);
        }
    }

    private static bool IsLastRequest(Attempt attempt) => attempt.Reuse switch
    {
        ReuseMode.Never => true,
        ReuseMode.Always => false,
        _ => ConnectionReuse.IsLastRequest(
            attempt.Context.Request.Method, attempt.Framing.HasBody, isShared: attempt.Login is null),
    };

    /// <summary>
    /// Returns whether the endpoint refused an upgrade. Its parser may have left HTTP mode nevertheless, so the
    /// connection must be closed. An NTLM or Negotiate challenge is no refusal: the handshake continues on the same
    /// connection, which no other client uses.
    /// </summary>
    private static bool IsRefusedUpgrade(Attempt attempt, ResponseStatusLine response) => attempt.Upgrade is not null
        && !(attempt.Login is not null && response.Status == StatusCodes.Status401Unauthorized);

    private static AttemptResult Fail(
        Attempt attempt, Http1Connection connection, Exception exception, RequestBody? body)
    {
        if (exception is OperationCanceledException)
        {
            // The client disconnected while it was receiving the response.
            attempt.Exchange.Abort();
            return AttemptResult.Completed;
        }

        attempt.HasResponseData = connection.HasReceivedData;
        return attempt.Fail(connection.Classify(exception), body);
    }

    private static async Task<AttemptResult> RelayUpgradeAsync(ProtocolUpgrade upgrade, Http1Connection connection)
    {
        connection.BecomeStream();
        await using var endpoint = new UpgradedStream(connection);
        // The stream measures both directions, so the connection must not measure the reads again.
        var timer = connection.Timer?.Watch();
        connection.Timer = null;
        await upgrade.RelayHttp1Async(connection.ResponseHeaders, TimedStream.Wrap(endpoint, timer));
        return AttemptResult.Completed;
    }

    private static async Task StopUploadAsync(RequestBody body, Task bodyUpload)
    {
        await body.StopAsync();
        await bodyUpload.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static async Task SendBodyAsync(Attempt attempt, Http1Connection connection, RequestBody body)
    {
        var pool = new MeteredMemoryPool(attempt.Exchange.Downstream.Connection);
        var stream = new RequestBodyStream(connection, attempt.Framing, pool);
        try
        {
            await body.CopyToAsync(stream);
            await stream.FinishAsync();
        }
        catch (Exception) when (body.Fault is not null || body.IsAbandoned)
        {
            // Otherwise the endpoint would wait indefinitely for the rest of the body, and the client for the response.
            connection.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Reads the final status line and headers if they have arrived, and skips informational (1xx) responses.
    /// </summary>
    /// <param name="isUpgrade">Whether the request asked for an upgrade, which makes a 101 response final.</param>
    private static bool TryReadFinalHeaders(
        Http1Connection connection, bool isUpgrade, out ResponseStatusLine statusLine)
    {
        while (ResponseStatusLine.TryRead(connection, out statusLine))
        {
            if (statusLine.Status >= 200)
                return true;
            connection.InformationalResponseCount++;
            if (connection.InformationalResponseCount > MaxInformationalResponses)
                throw new IOException($"The endpoint sent more than {MaxInformationalResponses} 1xx responses.");
            if (statusLine.Status != StatusCodes.Status101SwitchingProtocols)
                continue;
            if (!isUpgrade)
                throw new IOException("The endpoint switched protocols although no upgrade was requested.");
            return true;
        }

        return false;
    }
}
