using Clarion.Api.Vocabulary;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Forwarding;

/// <summary>
/// Decides when a request is sent again although its rule has no <c>retry</c>. The rules follow nginx's
/// <c>proxy_next_upstream error timeout</c>: a request that an endpoint may have processed runs again only if it is
/// idempotent, and if no byte of a response has arrived.
/// </summary>
internal static class FailoverRules
{
    /// <summary>The number of endpoints that a request tries, which is ingress-nginx's default.</summary>
    private const int DefaultAttempts = 3;

    /// <summary>Returns whether a method is idempotent (RFC 9110, section 9.2.2).</summary>
    public static bool IsIdempotent(string method) =>
        method is "GET" or "HEAD" or "OPTIONS" or "TRACE" or "PUT" or "DELETE";

    /// <summary>Returns how often a request can move to another endpoint.</summary>
    public static int GetMaxFailovers(UpstreamRule? settings) =>
        settings?.FailoverAfter == FailoverCondition.Never ? 0 : (settings?.FailoverAttempts ?? DefaultAttempts) - 1;

    /// <summary>Returns whether a failed attempt is followed by one on another endpoint.</summary>
    public static bool AllowsFailover(Attempt attempt, IEndpointSelector endpoints)
    {
        if (attempt.FailoversLeft == 0 || !endpoints.HasAlternativeTo([.. attempt.FailedEndpoints, attempt.Endpoint]))
            return false;
        if (attempt.Failure?.Retry == RetryPermission.Always)
            return true;
        if (!AllowsRepetition(attempt))
            return false;
        // A rule's retries count each request that an endpoint aborts, and a session leaves only a dead endpoint.
        return attempt.Failure!.Cause == FailureCause.EndpointSilent
            || (attempt.Exchange.Rule!.Retry is null && !attempt.IsPinned);
    }

    /// <summary>
    /// Returns whether a request goes to the same endpoint once more. A stale connection must not fail a request that
    /// cannot fail over, and only a new connection shows whether the endpoint of a session is dead.
    /// </summary>
    public static bool AllowsResend(Attempt attempt, IEndpointSelector endpoints)
    {
        if (attempt.Failure is not { IsAbort: true } failure)
            return false;
        if (failure.Retry == RetryPermission.Always)
            return attempt.IsConnectionReused;
        if (!AllowsRepetition(attempt))
            return false;
        // A rule's retries count every attempt, except one on an idle HTTP/1.1 connection.
        if (attempt.Exchange.Rule!.Retry is not null)
            return attempt.IsConnectionReused && !attempt.Backend.Reference.UsesHttp2;
        var isInconclusive = !attempt.WasAborted && (attempt.IsConnectionReused || attempt.IsPinned);
        return isInconclusive && !AllowsFailover(attempt, endpoints);
    }

    /// <summary>Creates the recording of the request's body, or returns null if no attempt can use one.</summary>
    /// <param name="isRequired">Whether the rule's retries or mirrors need the body.</param>
    public static ReplayBuffer? CreateReplay(Exchange exchange, bool isRequired)
    {
        var isIdempotent = IsIdempotent(exchange.Context.Request.Method);
        if (!exchange.Framing.HasBody || !(isRequired || isIdempotent || exchange.Backend!.Reference.UsesHttp2))
            return null;
        var connection = exchange.Downstream.Connection;
        if (exchange.Framing.Length is not > ReplayBuffer.MaxLength)
            return new ReplayBuffer(connection.Charge);
        var isBuffered = exchange.BufferedBody is not null && !exchange.IsUploading;
        if (isBuffered && isIdempotent && exchange.Rule!.Retry is null)
            return new ReplayBuffer(connection.Charge, exchange.BufferedBody);
        // A retry is still possible while only the start of a large body has arrived.
        return isRequired ? new ReplayBuffer(connection.Charge) : null;
    }

    private static bool AllowsRepetition(Attempt attempt)
    {
        if (attempt.Failure is not { Retry: RetryPermission.IfIdempotent } failure || attempt.HasResponseData)
            return false;
        var condition = failure.IsTimeout ? FailoverCondition.Timeout : FailoverCondition.Error;
        var isEnabled = (attempt.Settings?.FailoverAfter ?? FailoverCondition.ErrorOrTimeout).HasFlag(condition);
        return isEnabled && IsIdempotent(attempt.Context.Request.Method);
    }
}
