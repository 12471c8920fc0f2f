using System.Net;

namespace Clarion.Proxy.Capacity;

/// <summary>
/// Limits the work in flight to backends: requests, mirrored requests, relayed connections and UDP sessions. It is
/// thread-safe.
/// </summary>
/// <remarks>
/// There is no fixed limit per client, because one address can be a NAT gateway or a node that forwards all traffic.
/// Instead, work counts toward three shares: its namespace, its backend and its client. It is admitted only if the free
/// capacity is at least an eighth of the sum of these shares (a dynamic threshold), in which the client's share counts
/// twice. So one client can fill 67% of the capacity at one backend, a client or a stalled backend 80%, and a namespace
/// 89%. The rest remains available to everyone who holds less.
/// </remarks>
/// <param name="capacity">The capacity, in bytes.</param>
internal sealed class RequestLimiter(long capacity)
{
    /// <summary>
    /// The number of counters. Shares are hashed into them with a random seed, so that the table cannot grow.
    /// </summary>
    private const int CounterCount = 1 << 16;

    private const int ShareDivisor = 8;

    /// <summary>
    /// The weight of the client's share. It equals that of the namespace and the backend together, so that a client
    /// always leaves room for the other clients of a backend, however it spreads its work.
    /// </summary>
    private const int ClientWeight = 2;

    private readonly long[] counters = new long[CounterCount];
    private readonly Lock gate = new();
    private long usedBytes;

    /// <summary>The capacity that is in use, in bytes.</summary>
    public long UsedBytes => Volatile.Read(ref usedBytes);

    /// <param name="owner">The NAMESPACE/NAME of the route or Gateway that causes the work.</param>
    /// <param name="backend">The name of the backend that receives the work.</param>
    /// <param name="client">The client's key. See <see cref="Connections.ClientAddress.Key"/>.</param>
    /// <param name="bytes">The memory that the work needs.</param>
    /// <param name="permit">The permit, which must be released exactly once.</param>
    public bool TryAcquire(string owner, string? backend, IPAddress client, long bytes, out Permit permit)
    {
        var namespaceHash = string.GetHashCode(GetNamespace(owner), StringComparison.Ordinal);
        var backendHash = HashCode.Combine(namespaceHash, backend);
        permit = new Permit(bytes, ToIndex(namespaceHash), ToIndex(backendHash), ToIndex(HashCode.Combine(client)));
        lock (gate)
        {
            var shares = counters[permit.Namespace] + counters[permit.Backend]
                + (ClientWeight * counters[permit.Client]);
            if (usedBytes + bytes + (shares / ShareDivisor) <= capacity)
            {
                Add(permit, bytes);
                return true;
            }
        }

        permit = default;
        return false;
    }

    /// <summary>Returns a permit's capacity. The default permit has none.</summary>
    public void Release(in Permit permit)
    {
        if (permit.Bytes == 0)
            return;
        lock (gate)
            Add(permit, -permit.Bytes);
    }

    /// <summary>Returns the namespace in a NAMESPACE/NAME.</summary>
    public static ReadOnlySpan<char> GetNamespace(string key) =>
        key.AsSpan(0, Math.Max(0, key.IndexOf('/', StringComparison.Ordinal)));

    private static int ToIndex(int hash) => hash & (CounterCount - 1);

    private void Add(in Permit permit, long bytes)
    {
        usedBytes += bytes;
        counters[permit.Namespace] += bytes;
        counters[permit.Backend] += bytes;
        counters[permit.Client] += bytes;
    }
}

/// <summary>Capacity from a <see cref="RequestLimiter"/>, and the indexes of the counters that include it.</summary>
internal readonly record struct Permit(long Bytes, int Namespace, int Backend, int Client);
