using System.Collections;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Proxy.Exchanges;

/// <summary>
/// Wraps Kestrel's features and reports a constant revision, so that an <c>HttpContext</c> looks up each feature once
/// instead of once per request. Under Native AOT, each lookup is a slow generic virtual call.
/// </summary>
/// <remarks>
/// Kestrel increments the revision for every request, because middleware may have replaced a feature. The proxy has no
/// middleware, so all requests that share a feature collection have the same feature objects. A filter that needs to
/// change one calls <see cref="Replace"/>, so only its own requests pay for the lookups.
/// </remarks>
internal sealed class StableFeatures(IFeatureCollection features) : IFeatureCollection
{
    public bool IsReadOnly => features.IsReadOnly;

    public int Revision { get; private set; }

    public object? this[Type key] { get => features[key]; set => features[key] = value; }

    public TFeature? Get<TFeature>() => features.Get<TFeature>();

    public void Set<TFeature>(TFeature? instance) => features.Set(instance);

    /// <summary>Sets a feature that the context may have cached. Restore it before the request ends.</summary>
    public void Replace<TFeature>(TFeature instance)
    {
        features.Set(instance);
        Revision++;
    }

    public IEnumerator<KeyValuePair<Type, object>> GetEnumerator() => features.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
