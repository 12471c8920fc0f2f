using Clarion.Api.Vocabulary;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Forwarding.Http1;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Forwarding;

/// <summary>Forwards a request to one of a backend's endpoints, with the rule's retries and timeouts.</summary>
/// <remarks>
/// Each attempt has these steps:
/// <list type="number">
/// <item>Select an endpoint: that of the login or session on the first attempt, and otherwise by load.</item>
/// <item>
/// Send the request and stream the response, with <see cref="Http1Forwarder"/> for HTTP/1.1 and
/// <see cref="HttpClientForwarder"/> for HTTP/2.
/// </item>
/// <item>If a stale connection would otherwise fail the request, resend it on a new connection.</item>
/// <item>Record the result for outlier ejection (<see cref="BackendEndpoint"/>).</item>
/// <item>Fail over to another endpoint, retry, or send a local reply that describes the failure.</item>
/// </list>
/// <see cref="FailoverRules"/> decides on resends and failovers, which do not count against the rule's retries. A
/// request is never retried after its response has started or if its body cannot be replayed. Mirrors receive their
/// copies after the last attempt.
/// </remarks>
internal sealed class RetryingForwarder : IDisposable
{
    private static readonly Failure StatusNotRetried = new(
        FailureCause.UpstreamStatus, "The endpoint returned a retriable status, but a retry was not possible.");

    private readonly ConnectionReaper reaper;
    private readonly Http1Forwarder http1;
    private readonly RequestMirrors mirrors;
    private readonly TimeProvider time;

    /// <param name="maxIdleBytes">See <see cref="ProxyLimits.IdleUpstreamBytes"/>.</param>
    public RetryingForwarder(RequestMirrors mirrors, long maxIdleBytes, TimeProvider time)
    {
        this.mirrors = mirrors;
        this.time = time;
        reaper = new ConnectionReaper(maxIdleBytes, time);
        http1 = new Http1Forwarder(reaper);
    }

    public void Dispose() => reaper.Dispose();

    public Task ForwardAsync(Exchange exchange, HttpRule rule, ResolvedBackend backend)
    {
        var attempt = new Attempt(exchange);
        attempt.Login = ConnectionLogins.Resolve(exchange, backend.Name);
        attempt.Upstream = attempt.Login?.Upstream ?? backend.Upstream;
        var pool = backend.Endpoints;
        return pool.Dns is null && exchange.EndpointSelector is null
            ? RunAttemptsAsync(attempt, rule, backend.Reference, pool)
            : PrepareAndRunAttemptsAsync(attempt, rule, backend.Reference, pool);
    }

    /// <summary>
    /// Makes attempts until one completes or no retry is possible. Every forwarded request allocates this method's
    /// state, so waits that only some requests need belong in <see cref="PrepareAndRunAttemptsAsync"/>.
    /// </summary>
    private async Task RunAttemptsAsync(
        Attempt attempt, HttpRule rule, WeightedBackend backend, IEndpointSelector endpoints)
    {
        var exchange = attempt.Exchange;
        var selectedMirrors = RequestMirrors.Choose(rule, backend);
        attempt.KeepsBody = rule.Retry is not null || selectedMirrors is not null;
        using var replay = FailoverRules.CreateReplay(exchange, attempt.KeepsBody);
        attempt.Replay = replay;
        var retriesLeft = rule.Retry?.Attempts ?? 0;
        while (TrySelectEndpoint(attempt, rule, endpoints))
        {
            attempt.RetriableStatusCodes = retriesLeft > 0 ? rule.Retry!.Codes : null;
            AttemptResult result;
            attempt.Endpoint.BeginRequest();
            try
            {
                result = await RunAttemptAsync(attempt, backend);
                if (result == AttemptResult.Failed && FailoverRules.AllowsResend(attempt, endpoints)
                    && CanRetry(attempt))
                {
                    attempt.Reset();
                    result = await RunAttemptAsync(attempt, backend);
                }
            }
            finally
            {
                attempt.EndWait();
                attempt.Endpoint.EndRequest();
            }

            if (result == AttemptResult.Completed)
            {
                RecordResult(attempt, result);
                exchange.RecordCause(attempt.Failure);
                break;
            }

            var isFailover = FailoverRules.AllowsFailover(attempt, endpoints);
            var hasAttemptLeft = isFailover || retriesLeft > 0;
            if (!hasAttemptLeft || !CanRetry(attempt))
            {
                RecordResult(attempt, result);
                exchange.Fail(GetFinalFailure(attempt));
                break;
            }

            RecordRetry(attempt, result, isFailover);
            if (isFailover)
            {
                attempt.FailoversLeft--;
                continue;
            }

            retriesLeft--;
            await Task.Delay(rule.Retry!.Backoff, time, exchange.Context.RequestAborted)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (selectedMirrors is not null)
            mirrors.Send(attempt, selectedMirrors);
    }

    /// <summary>Checks for a loop, and waits for the backend's first addresses and for its hash ring.</summary>
    private async Task PrepareAndRunAttemptsAsync(
        Attempt attempt, HttpRule rule, WeightedBackend backend, EndpointPool pool)
    {
        var exchange = attempt.Exchange;
        if (LoopDetection.IsLoop(pool, exchange))
        {
            exchange.Fail(LoopDetection.Failure);
            return;
        }

        LoopDetection.AddHop(pool, exchange);
        if (!pool.Resolution.IsCompleted)
        {
            attempt.Deadline = GetDeadline(rule.Timeout, exchange.StartTimestamp);
            using var deadlineSource = attempt.CreateDeadlineSource();
            await pool.Resolution.WaitAsync(deadlineSource.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (exchange.EndpointSelector is { } selector)
            await selector.PrepareAsync();
        await RunAttemptsAsync(attempt, rule, backend, exchange.EndpointSelector ?? (IEndpointSelector)pool);
    }

    /// <returns>True if an endpoint was selected for the next attempt. Otherwise a local reply has been set.</returns>
    private bool TrySelectEndpoint(Attempt attempt, HttpRule rule, IEndpointSelector endpoints)
    {
        var exchange = attempt.Exchange;
        var failed = attempt.FailedEndpoints;
        var preferred = attempt.Login?.Endpoint ?? exchange.SessionEndpoint;
        var usesPreferred = failed.Length == 0 && preferred is { IsUnreachable: false, IsRemoved: false }
            && exchange.EndpointSelector?.Allows(preferred) != false;
        var endpoint = usesPreferred ? preferred : endpoints.Choose(failed);
        if (endpoint is null)
        {
            exchange.Fail(attempt.Backend.Endpoints.DescribeEmpty(attempt.Backend.Name));
            return false;
        }

        attempt.Login?.Endpoint = endpoint;
        attempt.Endpoint = endpoint;
        attempt.Reset();
        attempt.IsLastResort = attempt.FailoversLeft == 0 || endpoints.IsLastResort(endpoint, failed);
        exchange.EndpointAddress = endpoint.Address;
        attempt.Deadline = Math.Min(
            GetDeadline(rule.AttemptTimeout), GetDeadline(rule.Timeout, exchange.StartTimestamp));
        return true;
    }

    private ValueTask<AttemptResult> RunAttemptAsync(Attempt attempt, WeightedBackend backend)
    {
        attempt.BeginWait();
        return attempt.Reuse == ReuseMode.Never
            ? RunOnPrivateConnectionAsync(attempt, backend)
            : SendAsync(attempt, backend);
    }

    private ValueTask<AttemptResult> SendAsync(Attempt attempt, WeightedBackend backend)
    {
        if (!backend.UsesHttp2)
            return http1.ForwardAsync(attempt);
        return attempt.Upgrade is { } upgrade
            ? UpgradeHttp2EndpointAsync(attempt, upgrade)
            : HttpClientForwarder.ForwardAsync(attempt);
    }

    /// <summary>
    /// Makes an attempt with a separate client, so that it finds no pooled connection and leaves none.
    /// </summary>
    private async ValueTask<AttemptResult> RunOnPrivateConnectionAsync(Attempt attempt, WeightedBackend backend)
    {
        attempt.Upstream = attempt.Upstream.CreatePrivateCopy();
        // The admission of an HTTP/2 request assumes a shared connection.
        var bytes = backend.UsesHttp2 ? MemoryCosts.Request + MemoryCosts.BackendTls : 0;
        var connection = attempt.Exchange.Downstream.Connection;
        connection.Charge(bytes);
        try
        {
            return await SendAsync(attempt, backend);
        }
        finally
        {
            connection.Charge(-bytes);
            attempt.Upstream.CloseConnections();
        }
    }

    /// <summary>
    /// Uses extended CONNECT for a WebSocket if the endpoint supports it. Otherwise the upgrade uses HTTP/1.1, which
    /// most HTTP/2 servers accept on the same port.
    /// </summary>
    private async ValueTask<AttemptResult> UpgradeHttp2EndpointAsync(Attempt attempt, ProtocolUpgrade upgrade)
    {
        if (upgrade.IsWebSocket && await ExtendedConnectForwarder.TryForwardAsync(attempt, upgrade) is { } result)
            return result;
        return await http1.ForwardAsync(attempt);
    }

    /// <summary>Records an attempt that another one follows.</summary>
    private static void RecordRetry(Attempt attempt, AttemptResult result, bool isFailover)
    {
        attempt.FailedEndpoints = [.. attempt.FailedEndpoints, attempt.Endpoint];
        // A working endpoint can close an idle connection just as a request arrives.
        if (isFailover && attempt is { IsConnectionReused: true, Failure.IsAbort: true })
            return;
        RecordResult(attempt, result);
        attempt.Exchange.AddRetriedFailure(attempt.Endpoint.Address, attempt.Failure ?? Failure.RetriableStatus);
    }

    /// <summary>Updates the ejection state. A result that the client can bring about leaves it unchanged.</summary>
    private static void RecordResult(Attempt attempt, AttemptResult result)
    {
        var exchange = attempt.Exchange;
        var isBroken = attempt.Failure is { IsTimeout: false, Retry: not RetryPermission.Always };
        if (result == AttemptResult.Failed && isBroken)
        {
            // A client that chooses the endpoint could make it look worse than the others.
            var isChosenByClient = attempt.IsPinned || attempt.Settings?.HashBy is not null;
            // A client can provoke an abort with a stalled or large body, or by requesting an upgrade.
            var isBodyUnsent = exchange.IsUploading || exchange.BufferedBody is { HasUnreadData: true };
            if (!isChosenByClient && !isBodyUnsent && exchange.Upgrade is null)
                attempt.Endpoint.RecordFailure();
        }
        else if (exchange.HasEndpointResponse || result == AttemptResult.RetriableStatus)
        {
            attempt.Endpoint.RecordResponse();
        }
    }

    private bool CanRetry(Attempt attempt)
    {
        if (attempt.Failure is { Retry: RetryPermission.Never } || attempt.Replay is { IsDiscarded: true })
            return false;
        var deadline = GetDeadline(attempt.Exchange.Rule!.Timeout, attempt.Exchange.StartTimestamp);
        return time.GetTimestamp() < deadline;
    }

    /// <summary>Returns the failure that the client's local reply describes.</summary>
    private static Failure GetFinalFailure(Attempt attempt)
    {
        var failure = attempt.Failure ?? StatusNotRetried;
        var hasPolicyTimeout = attempt.Settings?.ConnectTimeout is not null;
        return hasPolicyTimeout && failure.Cause == FailureCause.ConnectTimeout
            ? Failure.TimedOut.WithCause(failure.Cause, failure.Detail)
            : failure;
    }

    /// <summary>
    /// Returns the timestamp at which a timeout expires, or <see cref="long.MaxValue"/> if it is null or zero.
    /// </summary>
    /// <param name="start">The timestamp at which the timeout starts, or null for the current time.</param>
    private long GetDeadline(TimeSpan? timeout, long? start = null)
    {
        if (timeout is null || timeout == TimeSpan.Zero)
            return long.MaxValue;
        var ticks = (long)(timeout.Value.TotalSeconds * time.TimestampFrequency);
        return (start ?? time.GetTimestamp()) + ticks;
    }
}
