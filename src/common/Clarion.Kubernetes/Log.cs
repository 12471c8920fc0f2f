using Clarion.Api.Meta;
using Microsoft.Extensions.Logging;

namespace Clarion.Kubernetes;

/// <summary>The log messages of this project, with event IDs 1000 to 1099.</summary>
internal static partial class Log
{
    [LoggerMessage(1000, LogLevel.Warning,
        "The certificate of {Server} is not verified because the kubeconfig sets insecure-skip-tls-verify")]
    public static partial void TlsVerificationDisabled(this ILogger logger, Uri server);

    [LoggerMessage(1010, LogLevel.Warning, "Cannot watch {Resource}, retrying: {Error}")]
    public static partial void WatchFailed(this ILogger logger, string resource, string error);

    [LoggerMessage(1011, LogLevel.Information, "Watching {Resource} again")]
    public static partial void WatchRecovered(this ILogger logger, string resource);

    [LoggerMessage(1012, LogLevel.Information, "Initial sync of {Resource} complete: {Count} objects")]
    public static partial void Synced(this ILogger logger, string resource, int count);

    [LoggerMessage(1013, LogLevel.Warning,
        "Ignoring part of {Resource} {Key}: {Field} is invalid. Correct the field")]
    public static partial void InvalidFieldIgnored(this ILogger logger, string resource, ObjectKey key, string field);

    [LoggerMessage(1014, LogLevel.Error, "Watching {Resource} failed because of a bug in Clarion; relisting")]
    public static partial void InformerCrashed(this ILogger logger, string resource, Exception exception);

    [LoggerMessage(1015, LogLevel.Information,
        "Using LIST and WATCH for {Resource} because the streaming list failed: {Error}")]
    public static partial void FellBackToList(this ILogger logger, string resource, string error);

    [LoggerMessage(1020, LogLevel.Warning,
        "More than {Limit} Events are queued; dropping new ones until the queue drains")]
    public static partial void EventQueueFull(this ILogger logger, int limit);

    [LoggerMessage(1021, LogLevel.Warning,
        "Cannot write Event {Reason} for {Name}; Events are lost until this is fixed: {Error}")]
    public static partial void EventWriteFailed(this ILogger logger, string reason, string name, string error);

    [LoggerMessage(1030, LogLevel.Information, "Lease {Lease} is held by {Holder}; waiting for it")]
    public static partial void WaitingForLease(this ILogger logger, ObjectKey lease, string holder);

    [LoggerMessage(1031, LogLevel.Information, "Acquired lease {Lease} as {Identity}; acting as leader in {Seconds} s")]
    public static partial void AcquiredLease(this ILogger logger, ObjectKey lease, string identity, double seconds);

    [LoggerMessage(1032, LogLevel.Warning, "Lost lease {Lease}: {Reason}")]
    public static partial void LostLease(this ILogger logger, ObjectKey lease, string reason);

    [LoggerMessage(1033, LogLevel.Information, "Released lease {Lease}")]
    public static partial void ReleasedLease(this ILogger logger, ObjectKey lease);

    [LoggerMessage(1034, LogLevel.Warning, "Cannot read or write lease {Lease}, retrying: {Error}")]
    public static partial void LeaseRequestFailed(this ILogger logger, ObjectKey lease, string error);
}
