using Clarion.Kubernetes.Client;
using Microsoft.Extensions.Logging;

namespace Clarion.Kubernetes.LeaderElection;

/// <summary>Acquires the Lease when it becomes available, renews it during a term, and releases it.</summary>
internal sealed class LeaseRenewer(LeaseLock lease, LeaderElectionOptions options, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// The delay before retrying a failed renewal, as a fraction of the retry period. The delay is short because
    /// detecting a broken connection uses up most of the renew deadline.
    /// </summary>
    private const double RetryFractionAfterFailure = 0.25;

    private ApiErrorReason? lastFailure;

    public async Task<LeadershipTerm> AcquireAsync(CancellationToken cancellationToken)
    {
        string? loggedHolder = null;
        while (true)
        {
            var error = await lease.ReadAsync(options.RequestTimeout, cancellationToken);
            var now = Instant.Now(time);
            if (error is null && (lease.IsAvailable || now >= lease.ExpiresAt))
            {
                var activeFrom = lease.IsAvailable ? now : lease.ExpiresAt + options.TakeoverDelay;

                // Do not cancel this request. If it succeeded unnoticed, the Lease would never be released.
                error = await lease.AcquireOrRenewAsync(options.RequestTimeout, CancellationToken.None);
                if (error is null)
                {
                    lastFailure = null;
                    return new LeadershipTerm(now + options.RenewDeadline, activeFrom);
                }
            }
            else if (error is null && lease.Holder is { } holder && holder != loggedHolder)
            {
                logger.WaitingForLease(options.Lease, holder);
                loggedHolder = holder;
            }

            ReportResult(error);
            var untilExpiry = lease.ExpiresAt - Instant.Now(time);
            var expiresSoon = error is null && untilExpiry > TimeSpan.Zero && untilExpiry < options.RetryPeriod;
            await Task.Delay(expiresSoon ? untilExpiry : options.RetryPeriod, time, cancellationToken);
        }
    }

    /// <summary>
    /// Renews the Lease until the leader's task completes or the Lease is lost. Renewal continues while that task is
    /// being canceled.
    /// </summary>
    /// <returns>The reason why the Lease was lost, or null if the task completed.</returns>
    public async Task<string?> RenewAsync(LeadershipTerm term, Task leaderTask)
    {
        while (true)
        {
            var remaining = term.EndsAt - Instant.Now(time);
            if (remaining <= TimeSpan.Zero)
                return "it could not be renewed in time";
            var pause = GetPause(remaining);
            await leaderTask.WaitAsync(remaining < pause ? remaining : pause, time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (leaderTask.IsCompleted)
                return null;
            if (await RenewOnceAsync(term) is { } lossReason)
                return lossReason;
        }
    }

    /// <summary>Releases the Lease at the end of a term, so that a successor can take over immediately.</summary>
    public async Task ReleaseAsync(LeadershipTerm term)
    {
        var timeout = GetRequestTimeout(term);
        if (timeout <= TimeSpan.Zero)
            return;
        var error = await lease.ReleaseAsync(timeout, CancellationToken.None);
        if (error is null)
            logger.ReleasedLease(options.Lease);
        else
            ReportResult(error);
    }

    /// <summary>
    /// Returns the time until the next renewal. The retry period counts from the start of the last renewal, so that a
    /// slow one leaves the rest of the term to the next.
    /// </summary>
    private TimeSpan GetPause(TimeSpan remainingTerm)
    {
        if (lastFailure is not null)
            return options.RetryPeriod * RetryFractionAfterFailure;
        var sinceRenewal = options.RenewDeadline - remainingTerm;
        return sinceRenewal < options.RetryPeriod ? options.RetryPeriod - sinceRenewal : TimeSpan.Zero;
    }

    private async Task<string?> RenewOnceAsync(LeadershipTerm term)
    {
        if (GetRequestTimeout(term) <= TimeSpan.Zero)
            return null;
        var error = await ExtendAsync(term);
        if (error?.Reason is ApiErrorReason.Conflict or ApiErrorReason.AlreadyExists or ApiErrorReason.NotFound)
        {
            // The conflict may be caused by an earlier renewal from this process that succeeded but lost its response.
            // In that case, this process still holds the Lease.
            error = await lease.ReadAsync(GetRequestTimeout(term), CancellationToken.None);
            if (error is null && lease.Holder is { } holder && !lease.IsHeldBySelf)
                return $"it is now held by {holder}";
            error ??= await ExtendAsync(term);
        }

        ReportResult(error);
        return null;
    }

    private async Task<ApiError?> ExtendAsync(LeadershipTerm term)
    {
        var now = Instant.Now(time);
        var error = await lease.AcquireOrRenewAsync(GetRequestTimeout(term), CancellationToken.None);
        if (error is null)
            term.EndsAt = now + options.RenewDeadline;
        return error;
    }

    /// <summary>Returns a request timeout that ends no later than the term, or zero after its end.</summary>
    private TimeSpan GetRequestTimeout(LeadershipTerm term)
    {
        var remaining = term.EndsAt - Instant.Now(time);
        return new TimeSpan(Math.Clamp(remaining.Ticks, 0, options.RequestTimeout.Ticks));
    }

    private void ReportResult(ApiError? error)
    {
        if (error is not null && error.Reason != lastFailure)
            logger.LeaseRequestFailed(options.Lease, error.Message);
        lastFailure = error?.Reason;
    }
}

/// <summary>One period of holding the Lease. The elector's loop writes it, and any thread may read it.</summary>
/// <param name="endsAt">
/// When the term ends unless it is renewed. The term is counted from before the acquire request was sent.
/// </param>
/// <param name="activeFrom">The earliest time to act as leader.</param>
internal sealed class LeadershipTerm(Instant endsAt, Instant activeFrom)
{
    private long endsAtNanoseconds = endsAt.Nanoseconds;
    private volatile bool isActive;

    public Instant EndsAt
    {
        get => new Instant(Volatile.Read(ref endsAtNanoseconds));
        set => Volatile.Write(ref endsAtNanoseconds, value.Nanoseconds);
    }

    public Instant ActiveFrom => activeFrom;

    public bool IsActive
    {
        get => isActive;
        set => isActive = value;
    }
}
