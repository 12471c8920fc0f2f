using System.Net;

namespace Clarion.Proxy.Capacity;

/// <summary>
/// Shares the spare disk space among buffered bodies. Unlike a <see cref="Quota"/>, it has no fixed capacity, because
/// other pods write to the same disk. It is thread-safe.
/// </summary>
/// <remarks>
/// A body must leave free as much as its client holds, half of what its route holds, a third of what its namespace
/// holds, and a quarter of what all bodies hold. They can therefore fill 50%, 67%, 75% and 80% of the space.
/// </remarks>
internal sealed class DiskQuota(BodyDisk disk)
{
    /// <summary>The fix for a body that does not fit.</summary>
    public const string Advice = "Free disk space on the proxy's node, or lower the proxy's --min-free-disk-percent. "
        + "If that disk is a tmpfs, raise the proxy's memory limit";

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
    public bool TryAcquire(string owner, IPAddress client, long bytes)
    {
        var spareBytes = disk.GetSpareBytes(Used);
        var shares = GetShares(owner, client);
        lock (gate)
        {
            var headroom = shares.Max(share => heldBytes.GetValueOrDefault(share.Key) / share.Divisor);
            if (bytes + headroom > spareBytes)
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

    private static (object Key, int Divisor)[] GetShares(string owner, IPAddress client) =>
        [(client, 1), (owner, 2), (Quota.GetNamespace(owner).ToString(), 3), (AllBodies, 4)];

    private void Add((object Key, int Divisor)[] shares, long bytes)
    {
        foreach (var (key, _) in shares)
        {
            heldBytes[key] = heldBytes.GetValueOrDefault(key) + bytes;
            if (heldBytes[key] == 0)
                heldBytes.Remove(key);
        }
    }
}
