using System.Diagnostics.CodeAnalysis;

namespace Clarion.Proxy.HealthChecks;

/// <summary>Limits the concurrency and the rate of one namespace's health checks. This class is thread-safe.</summary>
/// <param name="proxySlots">The slots that all namespaces share.</param>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose wait handle is unused needs no disposal.")]
internal sealed class ProbeSlots(SemaphoreSlim proxySlots, TimeProvider time)
{
    public const int SlotsPerProxy = 256;

    public const int SlotsPerNamespace = 16;

    /// <summary>The minimum time for which a check holds its slot, which allows 160 checks per second.</summary>
    private static readonly TimeSpan MinHoldTime = TimeSpan.FromMilliseconds(100);

    private readonly SemaphoreSlim namespaceSlots = new(SlotsPerNamespace);

    /// <summary>Waits for a slot and starts a check.</summary>
    /// <returns>A task that completes when the check has finished and its slot is free.</returns>
    public async Task<Task> StartAsync(Func<Task> probe, CancellationToken cancellationToken)
    {
        await namespaceSlots.WaitAsync(cancellationToken);
        return RunAsync(probe);
    }

    private async Task RunAsync(Func<Task> probe)
    {
        await proxySlots.WaitAsync();
        try
        {
            await Task.WhenAll(probe(), Task.Delay(MinHoldTime, time));
        }
        finally
        {
            proxySlots.Release();
            namespaceSlots.Release();
        }
    }
}
