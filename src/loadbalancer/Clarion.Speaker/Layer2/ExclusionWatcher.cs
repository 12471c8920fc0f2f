using Clarion.Api.Core;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Informers;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Layer2;

/// <summary>Watches ConfigMap <c>metallb-excludel2</c> and passes the excluded interfaces to the announcer.</summary>
internal sealed class ExclusionWatcher(
    Informer<ConfigMap> configMaps, AnnouncerRunner announcer, TimeProvider time, ILogger logger)
{
    private LoopSignal? signal;
    private string? lastResourceVersion;

    /// <summary>When the loop last iterated, or <c>null</c> before it has started.</summary>
    public Instant? LastIteration => Volatile.Read(ref signal)?.LastIteration;

    /// <summary>Runs until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var loopSignal = new LoopSignal(time);
        using var changes = configMaps.Subscribe(loopSignal.Set);
        Volatile.Write(ref signal, loopSignal);
        while (true)
        {
            // The changes only wake the loop. The current ConfigMap is read from the store.
            while (changes.TryTake(out _))
            {
            }

            if (changes.IsSynced)
                ApplyConfigMap(configMaps.Store.Objects.FirstOrDefault());
            await loopSignal.WaitAsync(null, cancellationToken);
        }
    }

    private void ApplyConfigMap(ConfigMap? configMap)
    {
        var version = configMap?.Metadata.ResourceVersion ?? "";
        if (version == lastResourceVersion)
            return;
        var isValid = ExclusionReader.TryRead(configMap, out var exclusion, out var error);
        if (!isValid)
            Log.InvalidExclusionList(logger, error);
        if (isValid || !announcer.HasExclusion)
            announcer.SetExclusion(exclusion);
        lastResourceVersion = version;
    }
}
