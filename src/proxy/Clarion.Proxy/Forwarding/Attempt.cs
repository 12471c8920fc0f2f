using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Transport;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Forwarding;

/// <summary>One attempt to forward a request to an endpoint. The retries of a request reuse the instance.</summary>
internal sealed class Attempt(Exchange exchange)
{
    /// <summary>The value of <see cref="WaitClock"/> at the start of the attempt, or null after its wait.</summary>
    private TimeSpan? waitStart;

    public Exchange Exchange => exchange;

    public HttpContext Context => exchange.Context;

    public ClientSocket Client => exchange.Downstream.Connection.Socket;

    public RequestFraming Framing => exchange.Framing;

    public ResolvedBackend Backend => exchange.Backend!;

    public BackendEndpoint Endpoint { get; set; } = null!;

    /// <summary>The TLS settings and the HTTP/2 client for the endpoint.</summary>
    public Upstream Upstream { get; set; } = null!;

    /// <summary>The protocol upgrade that the client requests, or null for an ordinary request.</summary>
    public ProtocolUpgrade? Upgrade => exchange.Upgrade;

    /// <summary>The login whose private connections the request uses, or null for shared connections.</summary>
    public ConnectionLogin? Login { get; set; }

    /// <inheritdoc cref="Exchange.UpstreamSettings"/>
    public UpstreamRule? Settings => exchange.UpstreamSettings;

    /// <summary>When the connection can serve other requests. A login cannot work without reuse.</summary>
    public ReuseMode Reuse => Login is null && Settings?.ReuseConnections is { } mode ? mode : ReuseMode.Safe;

    /// <summary>Whether the policy has a read timeout or a send timeout.</summary>
    public bool HasTransferTimeouts => Settings is { ReadTimeout: not null } or { SendTimeout: not null };

    /// <summary>The idle HTTP/1.1 connections that the request may use.</summary>
    public Http1Pool ConnectionPool =>
        Login?.ConnectionPool ?? (Reuse == ReuseMode.Always ? Endpoint.AlwaysReusedPool : Endpoint.ConnectionPool);

    /// <summary>Whether no other endpoint will be tried if this one does not accept a connection.</summary>
    public bool IsLastResort { get; set; }

    /// <summary>The cause of the attempt's failure, or null if it has not failed.</summary>
    public Failure? Failure { get; set; }

    /// <summary>Whether a login or a persistent session has selected the endpoint.</summary>
    public bool IsPinned => Login is not null || Endpoint == exchange.SessionEndpoint;

    /// <summary>The endpoints of the earlier attempts, in order.</summary>
    public BackendEndpoint[] FailedEndpoints { get; set; } = [];

    /// <summary>How often the request can still move to another endpoint without using a retry of its rule.</summary>
    public int FailoversLeft { get; set; } = FailoverRules.GetMaxFailovers(exchange.UpstreamSettings);

    /// <summary>
    /// Whether an endpoint has aborted an earlier attempt. All idle connections could be stale for the same reason, so
    /// the later attempts open new ones.
    /// </summary>
    public bool WasAborted { get; private set; }

    /// <summary>Whether the attempt has used a connection that was already open.</summary>
    public bool IsConnectionReused { get; set; }

    /// <summary>Whether any part of a response has arrived in this attempt.</summary>
    public bool HasResponseData { get; set; }

    /// <summary>The path and query to send to the endpoint.</summary>
    public string Target => exchange.UpstreamTarget;

    /// <summary>The recording of the request body, or null if the body is sent at most once.</summary>
    public ReplayBuffer? Replay { get; set; }

    /// <summary>Whether a retry, a mirror or an upload can need the recording after a response has arrived.</summary>
    public bool KeepsBody { get; set; }

    /// <summary>Upstream status codes that trigger a retry, or null on the last attempt.</summary>
    public IReadOnlyList<int>? RetriableStatusCodes { get; set; }

    /// <summary>The deadline for the complete response, in <see cref="TimeProvider"/> timestamp ticks.</summary>
    public long Deadline { get; set; }

    /// <summary>
    /// A token that is canceled when the client disconnects. HTTP/1.1 uses the connection's token, which avoids
    /// creating one per request.
    /// </summary>
    public CancellationToken ClientDisconnected =>
        exchange.IsHttp2 ? Context.RequestAborted : exchange.Downstream.Closed;

    /// <summary>A clock that stands still while the proxy waits for the client's body.</summary>
    private TimeSpan WaitClock => exchange.Elapsed - exchange.UploadTime;

    /// <summary>Counts an attempt, and starts to measure <see cref="Exchange.BackendTime"/>.</summary>
    public void BeginWait()
    {
        EndWait();
        exchange.Attempts++;
        exchange.BackendStatus = 0;
        waitStart = WaitClock;
    }

    /// <summary>Ends the measurement of <see cref="BeginWait"/>, unless it has ended.</summary>
    /// <param name="status">The status of the endpoint's response, or 0 if there is none.</param>
    public void EndWait(int status = 0)
    {
        if (waitStart is not { } start)
            return;
        waitStart = null;
        exchange.BackendStatus = status;
        exchange.BackendTime += TimeSpan.FromTicks(Math.Max((WaitClock - start).Ticks, 0));
    }

    /// <summary>Returns the request body as HTTP content, or null if the request has no body.</summary>
    /// <param name="timer">The timer that measures the writes, or null.</param>
    public RequestBody? OpenBody(TransferTimer? timer) =>
        Framing.HasBody ? new RequestBody(exchange, Replay) { Timer = timer } : null;

    /// <summary>Starts the read and send timeouts, which close a connection. Returns null if there are none.</summary>
    /// <remarks><see cref="ConnectionReaper"/> watches the timer if the request outlasts its next scan.</remarks>
    public TransferTimer? StartTimer(Http1Connection connection) =>
        HasTransferTimeouts ? new TransferTimer(Settings!, connection.Dispose, exchange.Time) : null;

    /// <summary>Starts the read and send timeouts, which cancel a source. Returns null if there are none.</summary>
    /// <param name="source">The source. It can be null only if <see cref="HasTransferTimeouts"/> is false.</param>
    public TransferTimer? StartTimer(CancellationTokenSource? source) =>
        HasTransferTimeouts ? new TransferTimer(Settings!, source!.Cancel, exchange.Time).Watch() : null;

    /// <summary>Creates a source that is canceled when the deadline passes or the client disconnects.</summary>
    public CancellationTokenSource CreateDeadlineSource()
    {
        if (Deadline == long.MaxValue)
            return CancellationTokenSource.CreateLinkedTokenSource(ClientDisconnected);
        var time = exchange.Time;
        var now = time.GetTimestamp();
        return new TimeoutSource(time.GetElapsedTime(now, Math.Max(Deadline, now)), time, ClientDisconnected);
    }

    /// <summary>Prepares the next attempt.</summary>
    public void Reset()
    {
        WasAborted |= Failure is { IsAbort: true };
        Failure = null;
        IsConnectionReused = false;
        HasResponseData = false;
    }

    /// <summary>Records that the status and the headers of the endpoint's response will go to the client.</summary>
    public void AcceptResponse()
    {
        exchange.HasEndpointResponse = true;
        HasResponseData = true;
        if (!KeepsBody)
            Replay?.Discard();
    }

    /// <summary>Ends a failed attempt. The rules are the same for all upstream protocols.</summary>
    /// <param name="body">The request body, or null if the request has none or it has not been opened.</param>
    public AttemptResult Fail(Failure failure, RequestBody? body)
    {
        // The client's body also fails when the client disconnects, which can happen before the token is canceled.
        var isClientGone = exchange.IsAborted || exchange.Transfer.HasClientLeft
            || ClientDisconnected.IsCancellationRequested || body?.IsAbandoned == true;
        var bodyFault = body?.Fault;
        if (exchange.IsResponseCommitted || isClientGone)
        {
            Failure = isClientGone ? bodyFault : bodyFault ?? failure;
            // Abort, so that the client cannot mistake a truncated response for a complete one.
            exchange.Abort(isClientGone ? null : bodyFault);
            return AttemptResult.Completed;
        }

        Context.Response.Clear();
        exchange.HasEndpointResponse = false;
        if (bodyFault is not null)
        {
            exchange.Fail(bodyFault);
            return AttemptResult.Completed;
        }

        Failure = body is { IsReplayable: false } ? failure with { Retry = RetryPermission.Never } : failure;
        return AttemptResult.Failed;
    }
}

/// <summary>The result of an attempt to forward a request.</summary>
internal enum AttemptResult
{
    /// <summary>The response was sent, the client's body was rejected, or the client disconnected.</summary>
    Completed,

    /// <summary>The client has no response yet. <see cref="Attempt.Failure"/> determines what follows.</summary>
    Failed,

    /// <summary>The endpoint returned a status code that triggers a retry.</summary>
    RetriableStatus,
}
