using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Inputs;
using Clarion.Model.Services;

namespace Clarion.Speaker.Reporting;

/// <summary>Objects that the informer does not show yet, and since when those of other nodes are known.</summary>
internal sealed class StatusOverlay<TStatus>
    where TStatus : class, IServiceStatus
{
    /// <summary>Longer than a watch takes to bring it; after it, the object is not there.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Dictionary<ObjectKey, (TStatus Status, Instant Until)> created = [];
    private readonly Dictionary<ObjectKey, Instant> foreignSince = [];

    public void Created(TStatus status, Instant now) =>
        created[status.Metadata.Key] = (status, now + Patience);

    /// <summary>The informer brought an object, or its end.</summary>
    public void Seen(ObjectKey key, bool isGone)
    {
        created.Remove(key);
        if (isGone)
            foreignSince.Remove(key);
    }

    /// <summary>The store's objects of a Service, and those that it will have in a moment.</summary>
    public IEnumerable<TStatus> With(IEnumerable<TStatus> stored, ServiceName service, Instant now) =>
        stored.Concat(created.Values
            .Where(entry => entry.Until > now && FactsReader.ServiceOf(entry.Status) == service)
            .Select(entry => entry.Status)).DistinctBy(status => status.Metadata.Key);

    /// <summary>Since when another node's object has been in the way.</summary>
    public Instant ForeignSince(TStatus status, Instant now)
    {
        if (!foreignSince.TryGetValue(status.Metadata.Key, out var since))
            foreignSince[status.Metadata.Key] = since = now;
        return since;
    }
}
