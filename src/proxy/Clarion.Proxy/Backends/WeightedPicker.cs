using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Backends;

/// <summary>
/// Chooses a backend at random, in proportion to its weight. Every draw is independent: a counter or any other regular
/// sequence would correlate the choice of the backend with the choice of the endpoint, and starve some endpoints.
/// </summary>
internal static class WeightedPicker
{
    /// <returns>The chosen backend, or null if no backend has a positive weight.</returns>
    public static WeightedBackend? Choose(IReadOnlyList<WeightedBackend> backends)
    {
        var total = 0L;
        for (var i = 0; i < backends.Count; i++)
            total += backends[i].Weight;
        if (total <= 0)
            return null;
        var remaining = Random.Shared.NextInt64(total);
        for (var i = 0; i < backends.Count; i++)
        {
            remaining -= backends[i].Weight;
            if (remaining < 0)
                return backends[i];
        }

        return null;
    }
}
