using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Model.Services;

namespace Clarion.Speaker.Reporting;

/// <summary>Tracks newly created objects that have not reached the informer cache yet.</summary>
internal sealed class StatusOverlay<TStatus>
    where TStatus : class, IServiceStatus
{
    /// <summary>
    /// How long a created object is tracked. A watch delivers a new object well within this time, so an object that is
    /// still missing afterward is assumed not to exist.
    /// </summary>
    private static readonly TimeSpan CacheSyncTimeout = TimeSpan.FromSeconds(30);

    private readonly Dictionary<ServiceName, (TStatus Status, Instant Until)> created = [];

    public void OnCreated(ServiceName service, TStatus status, Instant now) =>
        created[service] = (status, now + CacheSyncTimeout);

    /// <summary>Returns when the tracking of a Service's object ends, or null if none is tracked.</summary>
    public Instant? GetExpiry(ServiceName service) => created.TryGetValue(service, out var entry) ? entry.Until : null;

    /// <summary>
    /// Stops tracking an object that was deleted or has arrived with its status. The watch first delivers the object
    /// without a status, which must not cause a second patch.
    /// </summary>
    public void OnChanged(ServiceName service, ObjectKey key, TStatus? current)
    {
        if (current is not { Announced: null } && created.GetValueOrDefault(service).Status?.Metadata.Key == key)
            created.Remove(service);
    }

    /// <summary>Returns the cached objects of a Service, together with its tracked object.</summary>
    public IEnumerable<TStatus> Merge(IEnumerable<TStatus> stored, ServiceName service, Instant now)
    {
        if (GetExpiry(service) <= now)
            created.Remove(service);
        return created.TryGetValue(service, out var entry)
            ? stored.Prepend(entry.Status).DistinctBy(status => status.Metadata.Key)
            : stored;
    }
}
