using Clarion.Api.Meta;

namespace Clarion.Kubernetes.Client;

/// <summary>An expected failure of a request.</summary>
/// <param name="Code">HTTP status, or 0 when there was no answer.</param>
/// <param name="Message">A sentence: what was tried on which object, what is wrong, what to do.</param>
public sealed record ApiError(ApiErrorReason Reason, int Code, string Message)
{
    /// <summary>For <see cref="ApiErrorReason.Invalid"/> each field and what is wrong with it.</summary>
    public IReadOnlyList<StatusCause> Causes { get; init; } = [];

    /// <summary>How long the API server asks to wait, where it does.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Whether the same request may succeed later without anybody changing anything.</summary>
    public bool IsTransient => Reason is ApiErrorReason.TooManyRequests or ApiErrorReason.Timeout
        or ApiErrorReason.Unreachable or ApiErrorReason.ServiceUnavailable or ApiErrorReason.Internal
        or ApiErrorReason.VersionTooLarge or ApiErrorReason.Unreadable;

    /// <summary>
    /// How long to wait before trying again: what the API server asked for, within reason, and more, so that those it
    /// asked do not come together.
    /// </summary>
    /// <param name="failures">Failures in a row before this one, from 0.</param>
    /// <param name="jitter">From 0 up to 1.</param>
    internal TimeSpan RetryDelay(int failures, double jitter)
    {
        var asked = RetryAfter ?? TimeSpan.Zero;
        return (asked < ClientLimits.AskedWaitMax ? asked : ClientLimits.AskedWaitMax)
            + ClientLimits.Retries.Delay(failures, jitter);
    }

    public override string ToString() => Message;
}

/// <summary>Why a request failed: the API server's own reasons, and what can happen on the way to it.</summary>
public enum ApiErrorReason
{
    /// <summary>The object (or the namespace to create it in) does not exist.</summary>
    NotFound,

    /// <summary>The API server does not serve the kind: its CRD is not installed, or is being set up.</summary>
    KindNotServed,

    /// <summary>An object of that name exists, or is still being deleted.</summary>
    AlreadyExists,

    /// <summary>The object changed since it was read, or a precondition failed.</summary>
    Conflict,

    /// <summary>RBAC, a terminating namespace or an admission plug-in forbids it.</summary>
    Forbidden,

    /// <summary>The credentials are not accepted, or there are none.</summary>
    Unauthorized,

    /// <summary>The object is not valid; each cause names a field.</summary>
    Invalid,

    /// <summary>The request makes no sense to the API server (400, 405, 406, 413, 415).</summary>
    BadRequest,

    /// <summary>The resourceVersion or the continue token is older than what the API server still has (410).</summary>
    Expired,

    /// <summary>The resourceVersion is newer than anything the API server has: it lags, or was restored.</summary>
    VersionTooLarge,

    /// <summary>The API server asks to come back later (429).</summary>
    TooManyRequests,

    /// <summary>No answer in time; a write may or may not have happened.</summary>
    Timeout,

    /// <summary>No connection to the API server, or it broke; a write may or may not have happened.</summary>
    Unreachable,

    /// <summary>The API server is there and cannot serve now (503).</summary>
    ServiceUnavailable,

    /// <summary>The API server failed (500); some of these are about the request: no retry for ever.</summary>
    Internal,

    /// <summary>The answer is not what an API server answers.</summary>
    Unreadable,
}
