using System.Net;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Backends.Dns;

/// <summary>
/// Keeps the endpoints of one backend equal to the addresses of its DNS name. Each backend has a separate loop, so a
/// slow name delays no other name. Requests wait only for the first result.
/// </summary>
/// <remarks>
/// Connections use the addresses that were checked here, so a name cannot be rebound to a forbidden address.
/// </remarks>
internal sealed partial class DnsBackend : IDisposable
{
    /// <summary>The limit on the addresses of one name. Every proxy keeps the same ones.</summary>
    public const int MaxAddresses = 32;

    /// <summary>The lowest TTL, which limits the query rate. It is also the delay after a failure.</summary>
    public static readonly TimeSpan MinTtl = TimeSpan.FromSeconds(5);

    /// <summary>The highest TTL, which limits how long a wrong record has an effect.</summary>
    public static readonly TimeSpan MaxTtl = TimeSpan.FromMinutes(5);

    /// <summary>How long after their TTL the addresses are used during a DNS outage (serve-stale, RFC 8767).</summary>
    public static readonly TimeSpan MaxStaleTime = TimeSpan.FromHours(1);

    private readonly BackendId name;
    private readonly DnsBackends owner;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly Lock gate = new();
    private readonly CancellationTokenSource stopSource = new();
    private readonly TaskCompletionSource firstResult = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The result in use, or null before the first one.</summary>
    private DnsResult? current;

    public DnsBackend(BackendId name, ExternalEndpoint target, DnsBackends owner, TimeProvider time, ILogger logger)
    {
        this.name = name;
        this.owner = owner;
        this.time = time;
        this.logger = logger;
        Target = target;
        Pool = new EndpointPool { Dns = this };
        Failure = DnsResult.CreateError(target.Host, "the first query is still in progress").Failure;
    }

    public ExternalEndpoint Target { get; }

    public EndpointPool Pool { get; }

    /// <summary>The reason why the pool is empty, or null if it is not empty.</summary>
    public Failure? Failure { get; private set; }

    /// <summary>A task that completes when the first resolution has succeeded or failed.</summary>
    public Task FirstResult => firstResult.Task;

    public void Start()
    {
        var stopToken = stopSource.Token;
        _ = Task.Run(() => RunAsync(stopToken), CancellationToken.None);
    }

    /// <summary>Stops the loop. A query in progress finishes, because requests may be waiting for it.</summary>
    public void Dispose()
    {
        stopSource.Cancel();
        stopSource.Dispose();
    }

    /// <summary>Copies the allowed addresses of the current result to the pool.</summary>
    public void UpdatePool()
    {
        lock (gate)
        {
            if (current is null)
                return;
            var endpoints = current.Addresses
                .Select(address => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address)
                .Select(address => new IPEndPoint(address, Target.Port)).ToList();
            var allowed = endpoints.Where(endpoint => owner.DescribeBlock(endpoint) is null)
                .Select(endpoint => endpoint.ToString()).Distinct().Order(StringComparer.Ordinal).Take(MaxAddresses)
                .ToList();
            Failure = allowed.Count > 0 ? null : current.Failure ?? DescribeForbidden(endpoints[0]);
            if (!allowed.SequenceEqual(Pool.Endpoints.Select(endpoint => endpoint.Address)))
                Pool.SetAddresses(allowed, time);
        }
    }

    private Failure DescribeForbidden(IPEndPoint endpoint) =>
        new(FailureCause.ForbiddenAddress, $"{Target.Host} leads to {owner.DescribeBlock(endpoint)}");

    private async Task RunAsync(CancellationToken stopToken)
    {
        var resolvedAt = 0L;
        string? loggedCause = null;
        do
        {
            var result = await owner.ResolveAsync(Target.Host);
            var ttl = TimeSpan.FromTicks(Math.Clamp(result.Ttl.Ticks, MinTtl.Ticks, MaxTtl.Ticks));
            var servesStale = result.IsOutage && current is { Failure: null }
                && time.GetElapsedTime(resolvedAt) < current.Ttl + MaxStaleTime;
            if (!servesStale)
            {
                resolvedAt = time.GetTimestamp();
                lock (gate)
                    current = result with { Ttl = ttl };
                UpdatePool();
            }

            firstResult.TrySetResult();
            var failure = result.Failure ?? Failure;
            if (failure?.Cause != loggedCause)
                LogChange(failure);
            loggedCause = failure?.Cause;
            await Task.Delay(ttl, time, stopToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!stopToken.IsCancellationRequested);
    }

    private void LogChange(Failure? failure)
    {
        if (failure is null)
        {
            LogRecovered(logger, name.Text, Target.Host);
            return;
        }

        var detail = FailureLog.ToPrintable(failure.Detail);
        LogFailed(logger, name.Text, failure.Cause, Pool.Endpoints.Length, detail);
    }

    [LoggerMessage(1551, LogLevel.Warning,
        "Name resolution for backend {Backend} failed with cause {Cause}, {Count} addresses remain in use: {Detail}")]
    private static partial void LogFailed(ILogger logger, string backend, string cause, int count, string detail);

    [LoggerMessage(1552, LogLevel.Information, "Name resolution for backend {Backend} ({Host}) succeeds again")]
    private static partial void LogRecovered(ILogger logger, string backend, string host);
}
