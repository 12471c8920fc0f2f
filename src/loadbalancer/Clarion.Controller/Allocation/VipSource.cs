using Clarion.Api.Core;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;

namespace Clarion.Controller.Allocation;

/// <summary>Provides the addresses of <c>clarion vip</c>. One loop owns it and reads it periodically.</summary>
/// <param name="configured">The addresses that are reserved even if no pod has them.</param>
/// <param name="notify">Called when a pod has changed. It must not block.</param>
internal sealed class VipSource(Informer<Pod> pods, ImmutableArray<IpAddress> configured, Action notify) : IDisposable
{
    /// <summary>
    /// How long an address stays reserved without a pod. A pending Service must not get it while the only agent is
    /// being replaced.
    /// </summary>
    public static readonly TimeSpan Retention = TimeSpan.FromMinutes(5);

    private readonly Subscription<Pod> changes = pods.Subscribe(notify);
    private readonly Dictionary<IpAddress, Instant> expiries = [];
    private bool isSynced;

    /// <summary>
    /// Returns the sorted addresses, or null until the pods have been listed or the list has been forbidden. A
    /// controller without that permission, such as one with MetalLB's RBAC, must still allocate.
    /// </summary>
    public ImmutableArray<IpAddress>? Read(Instant now)
    {
        // The changes only wake the loop. The store has the current state.
        while (changes.TryTake(out _))
        {
        }

        isSynced |= pods.IsSynced || pods.Error?.Reason == ApiErrorReason.Forbidden;
        if (!isSynced)
            return null;
        foreach (var address in pods.Store.Objects.SelectMany(VipPods.GetAddresses).Concat(configured))
            expiries[address] = now + Retention;
        foreach (var (address, _) in expiries.Where(entry => entry.Value <= now).ToList())
            expiries.Remove(address);
        return [.. expiries.Keys.Order()];
    }

    public void Dispose() => changes.Dispose();
}
