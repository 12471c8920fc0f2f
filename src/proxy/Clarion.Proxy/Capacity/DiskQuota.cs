using System.Net;

namespace Clarion.Proxy.Capacity;

/// <summary>
/// Shares the spare disk space among buffered bodies. Unlike a <see cref="Quota"/>, it has no fixed capacity, because
/// other pods write to the same disk. It is thread-safe.
/// </summary>
/// <remarks>
/// A body must leave free the average of what its client, its route, its namespace and all bodies hold. One client can
/// therefore fill half of the space at one route, a route 57%, a namespace 67%, and all bodies together 80%. The start
/// of a body must leave less, so that large uploads do not exclude small requests from the same tunnel.
/// </remarks>
internal sealed class DiskQuota(BodyDisk disk)
{
    /// <summary>The fix for a body that does not fit.</summary>
    public const string Advice = "Free disk space on the proxy's node, or lower the proxy's --min-free-disk-percent";

    private const int SmallBodyBytes = 1024 * 1024;
    private const int SmallBodyDivisor = 4;

    private static readonly object AllBodies = new();

    private readonly Lock gate = new();

    /// <summary>The bytes of each share that holds any. The limit on requests bounds the table.</summary>
    private readonly Dictionary<object, long> heldBytes = [];

    public BodyDisk Disk => disk;

    /// <summary>The size of all buffered bodies, in bytes.</summary>
    public long Used
    {
        get
        {
            lock (gate)
                return heldBytes.GetValueOrDefault(AllBodies);
        }
    }

    /// <summary>Acquires space for a write. It can block, and throws the exceptions of the disk.</summary>
    /// <param name="owner">The NAMESPACE/NAME of the route.</param>
    /// <param name="client">The client's key. See <see cref="ClientAddress.Key"/>.</param>
    /// <param name="bodyBytes">The space that the body already holds.</param>
    public bool TryAcquire(string owner, IPAddress client, long bytes, long bodyBytes)
    {
        var spareBytes = disk.GetSpareBytes(Used);
        var shares = GetShares(owner, client);
        var divisor = bodyBytes < SmallBodyBytes ? SmallBodyDivisor : 1;
        lock (gate)
        {
            if (bytes + (shares.Average(share => heldBytes.GetValueOrDefault(share)) / divisor) > spareBytes)
                return false;
            Add(shares, bytes);
            return true;
        }
    }

    /// <summary>Returns space from <see cref="TryAcquire"/>.</summary>
    public void Release(string owner, IPAddress client, long bytes)
    {
        lock (gate)
            Add(GetShares(owner, client), -bytes);
    }

    private static object[] GetShares(string owner, IPAddress client) =>
        [client, owner, Quota.GetNamespace(owner).ToString(), AllBodies];

    private void Add(object[] shares, long bytes)
    {
        foreach (var share in shares)
        {
            heldBytes[share] = heldBytes.GetValueOrDefault(share) + bytes;
            if (heldBytes[share] == 0)
                heldBytes.Remove(share);
        }
    }
}
