using Clarion.Proxy.Telemetry;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Filters.Access.Jwt;

/// <summary>Provides the signing keys of one policy, from its inline key set or its URL. It is thread-safe.</summary>
/// <param name="policy">The key in <see cref="RoutingSnapshot.Policies"/>.</param>
internal sealed partial class JwksSource(
    string policy, JwtRule rule, JwksClient client, TimeProvider time, ILogger logger)
{
    /// <summary>The age at which downloaded keys are refreshed in the background.</summary>
    internal static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(5);

    /// <summary>The minimum time between two downloads, which clients can trigger with an unknown key ID.</summary>
    internal static readonly TimeSpan MinDownloadInterval = TimeSpan.FromSeconds(10);

    /// <summary>The age at which downloaded keys are no longer trusted, because they may have been revoked.</summary>
    internal static readonly TimeSpan MaxAge = TimeSpan.FromHours(1);

    private readonly Lock gate = new();
    private readonly string ns = AccessState.GetNamespace(policy);
    private IReadOnlyList<SigningKey>? keys;
    private long loadedAt;
    private long? attemptEndedAt;
    private long? budgetLoggedAt;
    private Task? loading;
    private volatile string? lastError;

    /// <summary>The keys that are trusted now, or null if there are none.</summary>
    public IReadOnlyList<SigningKey>? Keys
    {
        get
        {
            lock (gate)
                return IsInline || time.GetElapsedTime(loadedAt) < MaxAge ? keys : null;
        }
    }

    /// <summary>The error for the proxy's report if the last attempt has failed and left no keys, or null.</summary>
    public ProxyError? Error => lastError is not null && Keys is null
        ? new ProxyError(
            ProxyError.GetSubject(new PartKey(PartKind.Policy, policy)),
            FailureLog.ToPrintable(DescribeFailure().Detail))
        : null;

    private bool IsInline => rule.Jwks is not null;

    /// <summary>The source for messages. It omits the user information and the query, which can be secret.</summary>
    private string Source => Uri.TryCreate(rule.JwksUrl, UriKind.Absolute, out var uri)
        ? uri.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped)
        : "its ConfigMap";

    /// <summary>Describes why <see cref="Keys"/> is null after <see cref="LoadAsync"/>.</summary>
    public Failure DescribeFailure() => Failure.JwksUnavailable.WithDetail(
        $"Cannot load the JWKS of policy {policy} from {Source}: {lastError ?? "The keys have expired."}");

    /// <summary>Loads the keys, unless that is in progress or the last attempt is too recent.</summary>
    /// <returns>A task that completes when no attempt is in progress. It never fails.</returns>
    public Task LoadAsync()
    {
        lock (gate)
        {
            if (loading is not null)
                return loading;
            if (attemptEndedAt is { } endedAt && (IsInline || time.GetElapsedTime(endedAt) < MinDownloadInterval))
                return Task.CompletedTask;
            if (IsInline)
                loading = Task.Run(() => Complete(SigningKeySet.Parse(rule.Jwks!)));
            else if (client.Downloads.TryAcquireSlot(ns))
                loading = Task.Run(DownloadAsync);
            else
                ReportExhaustedBudget();
            return loading ?? Task.CompletedTask;
        }
    }

    /// <summary>Starts a download if the keys are old. After <see cref="MaxAge"/>, only requests start one.</summary>
    public void RefreshIfDue()
    {
        lock (gate)
        {
            if (Keys is not null && time.GetElapsedTime(loadedAt) >= RefreshInterval)
                _ = LoadAsync();
        }
    }

    /// <summary>Logs the cause if a key could not be imported. Each key is logged once.</summary>
    public void ReportImportError(SigningKey key)
    {
        if (key.TakeImportError() is { } error)
            LogInvalidKey(logger, FailureLog.ToPrintable(key.Id ?? ""), policy, error);
    }

    [LoggerMessage(1533, LogLevel.Warning, "Cannot import key \"{KeyId}\" from the JWKS of policy {Policy}: {Error}")]
    private static partial void LogInvalidKey(ILogger logger, string keyId, string policy, string error);

    [LoggerMessage(1532, LogLevel.Warning, "Cannot load the JWKS of policy {Policy} from {Source}: {Error}")]
    private static partial void LogFailure(ILogger logger, string policy, string source, string error);

    /// <summary>Logs at most once per <see cref="MinDownloadInterval"/>, because each request tries again.</summary>
    private void ReportExhaustedBudget()
    {
        if (budgetLoggedAt is { } loggedAt && time.GetElapsedTime(loggedAt) < MinDownloadInterval)
            return;
        budgetLoggedAt = time.GetTimestamp();
        lastError = $"Namespace {ns} has reached its share of concurrent downloads. Check for slow JWKS URLs.";
        LogFailure(logger, policy, Source, lastError);
    }

    private async Task DownloadAsync()
    {
        var keySet = await client.DownloadAsync(rule.JwksUrl, rule.PrivateJwksRanges, rule.CaCertificates, ns);
        client.Downloads.ReleaseSlots(ns);
        Complete(keySet);
    }

    private void Complete(SigningKeySet keySet)
    {
        lock (gate)
        {
            loading = null;
            attemptEndedAt = time.GetTimestamp();
            lastError = keySet.Error;
            if (keySet.Error is null)
            {
                keys = keySet.Keys;
                loadedAt = attemptEndedAt.Value;
            }
        }

        if (keySet.Error is { } error)
            LogFailure(logger, policy, Source, FailureLog.ToPrintable(error));
    }
}
