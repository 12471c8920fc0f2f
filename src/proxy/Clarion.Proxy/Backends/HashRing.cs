namespace Clarion.Proxy.Backends;

/// <summary>
/// Maps keys to endpoints with multi-probe consistent hashing (Appleton and O'Reilly, 2015). A key has several
/// positions on the ring, and belongs to the endpoint whose point follows one of them most closely. The result depends
/// only on the addresses, and a key moves only to an endpoint that was added or from one that was removed.
/// </summary>
internal sealed class HashRing
{
    /// <summary>The points of each endpoint. With one point, some endpoints would get very few keys.</summary>
    private const int PointsPerEndpoint = 16;

    private const int ProbesPerKey = 16;

    /// <summary>The limit on unusable points after one probe, which bounds the cost of a lookup.</summary>
    private const int MaxSkippedPoints = 64;

    private readonly ulong[] points;
    private readonly BackendEndpoint[] owners;

    public HashRing(BackendEndpoint[] endpoints)
    {
        points = new ulong[endpoints.Length * PointsPerEndpoint];
        owners = new BackendEndpoint[points.Length];
        for (var i = 0; i < points.Length; i++)
        {
            owners[i] = endpoints[i / PointsPerEndpoint];
            points[i] = StableHash.Compute(StableHash.Compute(owners[i].Address), (ulong)(i % PointsPerEndpoint));
        }

        Array.Sort(points, owners);
    }

    /// <summary>Returns the endpoint that would own the key if the unusable endpoints were not on the ring.</summary>
    /// <returns>The endpoint, or null if all or nearly all endpoints are unusable.</returns>
    public BackendEndpoint? Find(ulong key, Func<BackendEndpoint, bool> isUsable)
    {
        BackendEndpoint? closest = null;
        var closestDistance = ulong.MaxValue;
        for (var probe = 0; probe < ProbesPerKey; probe++)
        {
            var position = StableHash.Compute(key, (ulong)probe);
            var found = Array.BinarySearch(points, position);
            var first = found < 0 ? ~found : found;
            for (var skipped = 0; skipped < Math.Min(points.Length, MaxSkippedPoints); skipped++)
            {
                var index = (first + skipped) % points.Length;
                var distance = unchecked(points[index] - position);
                if (distance >= closestDistance)
                    break;
                if (!isUsable(owners[index]))
                    continue;
                closest = owners[index];
                closestDistance = distance;
                break;
            }
        }

        return closest;
    }
}
