using Clarion.Api;
using Clarion.Api.Coordination;
using Clarion.Kubernetes.Client;

namespace Clarion.Kubernetes.LeaderElection;

/// <summary>Caches the last observed state of the Lease and sends the requests that change it.</summary>
internal sealed class LeaseLock(KubernetesClient client, LeaderElectionOptions options, TimeProvider time)
{
    private volatile Lease? lease;
    private bool wasObserved;

    /// <summary>Gets the holder's identity, or null if the Lease has no holder or has not been observed.</summary>
    public string? Holder => lease?.Spec.HolderIdentity is { Length: > 0 } holder ? holder : null;

    public bool IsHeldBySelf => Holder == options.Identity;

    /// <summary>
    /// Gets whether the Lease can be acquired immediately: it was released, this process already holds it, or it never
    /// existed. A deleted Lease does not count, because its last holder may still be running.
    /// </summary>
    public bool IsAvailable => lease is null ? !wasObserved : Holder is null || IsHeldBySelf;

    /// <summary>Gets the local time at which the latest change of the Lease was observed.</summary>
    public Instant ObservedAt { get; private set; }

    public Instant ExpiresAt => ObservedAt + (lease?.Spec.LeaseDurationSeconds is { } seconds
        ? TimeSpan.FromSeconds(seconds) : options.LeaseDuration);

    /// <summary>Reads the Lease. Returns null on success or if the Lease does not exist, otherwise the error.</summary>
    public async Task<ApiError?> ReadAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var timeoutSource = new TimeoutSource(timeout, time, cancellationToken);
        try
        {
            var result = await client.GetAsync(Kinds.Lease, options.Lease, timeoutSource.Token);
            if (result.TryGet(out var current, out var error))
                Observe(current);
            else if (error.Reason == ApiErrorReason.NotFound)
                lease = null;
            else
                return error;
            return null;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return ErrorReader.CreateTimeoutError(ApiOperation.Create("get", Kinds.Lease, options.Lease), timeout);
        }
    }

    /// <summary>
    /// Acquires or renews the Lease. Fails with Conflict if the Lease changed since it was last observed.
    /// </summary>
    public Task<ApiError?> AcquireOrRenewAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var spec = (lease?.Spec ?? new LeaseSpec()) with
        {
            HolderIdentity = options.Identity,
            LeaseDurationSeconds = (int)Math.Ceiling(options.LeaseDuration.TotalSeconds),
            RenewTime = now,
        };
        if (!IsHeldBySelf)
        {
            var transitions = lease is null ? 0 : (spec.LeaseTransitions ?? 0) + 1;
            spec = spec with { AcquireTime = now, LeaseTransitions = transitions };
        }

        return WriteAsync(spec, timeout, cancellationToken);
    }

    /// <summary>
    /// Releases the Lease, so that other candidates do not have to wait for it to expire. Does nothing if this process
    /// is not the holder.
    /// </summary>
    public Task<ApiError?> ReleaseAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (lease is not { } heldLease || !IsHeldBySelf)
            return Task.FromResult<ApiError?>(null);
        var spec = heldLease.Spec with { HolderIdentity = "", LeaseDurationSeconds = 1, RenewTime = time.GetUtcNow() };
        return WriteAsync(spec, timeout, cancellationToken);
    }

    private async Task<ApiError?> WriteAsync(LeaseSpec spec, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var metadata = lease?.Metadata
            ?? new Api.Meta.ObjectMeta() { Namespace = options.Lease.Namespace, Name = options.Lease.Name };
        var desired = new Lease { Metadata = metadata, Spec = spec };
        var result = lease is null
            ? await client.CreateAsync(Kinds.Lease, desired, timeout, cancellationToken)
            : await client.ReplaceAsync(Kinds.Lease, desired, timeout, cancellationToken);
        if (result.TryGet(out var updatedLease, out var error))
            Observe(updatedLease);
        return error;
    }

    private void Observe(Lease observed)
    {
        if (observed.Metadata.ResourceVersion != lease?.Metadata.ResourceVersion)
            ObservedAt = Instant.Now(time);
        lease = observed;
        wasObserved = true;
    }
}
