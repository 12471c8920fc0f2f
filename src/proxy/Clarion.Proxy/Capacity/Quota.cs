using System.Net;

namespace Clarion.Proxy.Capacity;

/// <summary>
/// Shares an amount of memory, or a number of slots, and rejects its largest users before it is full. It is
/// thread-safe without locks, so concurrent calls can each exceed a share by their own amount.
/// </summary>
/// <remarks>
/// There is no fixed limit per user, because one address can be a CDN and one namespace can have all the traffic.
/// Instead, the more a user holds, the more capacity it must leave free for the others (a dynamic threshold).
/// </remarks>
/// <param name="capacity">The capacity, in bytes or slots.</param>
/// <param name="onRejected">Called with the client and the owner of rejected work.</param>
/// <param name="evictor">Makes room before work is rejected, or null if the quota evicts nothing.</param>
internal sealed class Quota(long capacity, Action<IPAddress, string>? onRejected = null, Evictor? evictor = null)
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

    /// <summary>
    /// Work counts toward no share while at most this fraction of the capacity is in use, so that an ordinary request
    /// changes no counter that the cores share.
    /// </summary>
    private const int UncontendedDivisor = 8;

    private readonly long[] counters = new long[CounterCount];
    private readonly PerCoreCounter used = new(capacity);

    /// <summary>The capacity that is in use.</summary>
    public long Used => used.Sum;

    /// <summary>Returns the namespace in a NAMESPACE/NAME.</summary>
    public static ReadOnlySpan<char> GetNamespace(string key) => new QualifiedName(key).Namespace;

    /// <summary>
    /// Acquires memory for a client's work, which must leave free an eighth of the shares of its namespace, its backend
    /// and its client. One client can therefore fill 71% of the capacity at one backend, a client or a stalled backend
    /// 83%, and a namespace 90%.
    /// </summary>
    /// <param name="owner">The NAMESPACE/NAME of the route or Gateway that causes the work.</param>
    /// <param name="backend">The backend that receives the work.</param>
    /// <param name="client">The client's key. See <see cref="ClientAddress.Key"/>.</param>
    /// <param name="bytes">The memory that the work needs.</param>
    /// <param name="permit">The permit, which must be disposed exactly once.</param>
    /// <param name="headroom">The memory that must stay free even if the site's shares are small.</param>
    /// <param name="isTrustedProxy">Whether the client is exempt from its share, because it stands for many.</param>
    public bool TryAcquire(
        string owner, BackendId? backend, IPAddress client, long bytes, out Permit permit, long headroom = 0,
        bool isTrustedProxy = false)
    {
        int[] shares = [];
        if (used.Estimate + bytes > capacity / UncontendedDivisor)
        {
            var namespaceShare = GetShare(GetNamespace(owner));
            var backendShare = ToIndex(HashCode.Combine(namespaceShare, backend));
            var clientShare = ToIndex(HashCode.Combine(client));
            bool Fits()
            {
                var clientBytes = isTrustedProxy ? 0 : counters[clientShare];
                var siteBytes = counters[namespaceShare] + counters[backendShare];
                var siteReserve = Math.Max(headroom, siteBytes / ShareDivisor);
                return HasRoom(bytes + siteReserve + (ClientWeight * clientBytes / ShareDivisor));
            }

            Newcomer Describe() => new Newcomer(
                GetNamespace(owner).ToString(),
                (double)counters[namespaceShare] / capacity,
                (double)counters[clientShare] / capacity);

            if (!Fits() && evictor?.TryMakeRoom(Fits, Describe()) != true)
            {
                onRejected?.Invoke(client, owner);
                permit = default;
                return false;
            }

            shares = [namespaceShare, backendShare, clientShare];
        }

        Add(shares, bytes);
        permit = new Permit(this, shares, bytes);
        return true;
    }

    /// <summary>
    /// Acquires one slot for a namespace, which must leave free as many slots as it holds. It can therefore take half
    /// of what the others leave.
    /// </summary>
    public bool TryAcquireSlot(string ns)
    {
        var share = GetShare(ns);
        if (!HasRoom(1 + counters[share]))
            return false;
        Add([share], 1);
        return true;
    }

    /// <summary>Returns slots from <see cref="TryAcquireSlot"/>.</summary>
    public void ReleaseSlots(string ns, int count = 1) => Add([GetShare(ns)], -count);

    private static int GetShare(ReadOnlySpan<char> ns) => ToIndex(string.GetHashCode(ns, StringComparison.Ordinal));

    private static int ToIndex(int hash) => hash & (CounterCount - 1);

    private bool HasRoom(long amount) => used.Estimate + amount <= capacity;

    private void Add(ReadOnlySpan<int> shares, long amount)
    {
        used.Add(amount);
        foreach (var share in shares)
            Interlocked.Add(ref counters[share], amount);
    }

    /// <summary>Memory from a quota. The default value holds none.</summary>
    /// <param name="shares">The indexes of the counters that include the memory.</param>
    internal readonly struct Permit(Quota? quota, int[] shares, long bytes) : IDisposable
    {
        public long Bytes => bytes;

        /// <summary>The bytes that <see cref="ChargeTo"/> has charged.</summary>
        public long ChargedBytes { get; private init; }

        private ClientConnection? Connection { get; init; }

        /// <summary>Charges a connection, and returns the permit to dispose instead of this one.</summary>
        public Permit ChargeTo(ClientConnection connection, long chargedBytes)
        {
            connection.Charge(chargedBytes);
            return this with { Connection = connection, ChargedBytes = chargedBytes };
        }

        public void Dispose()
        {
            quota?.Add(shares, -bytes);
            Connection?.Charge(-ChargedBytes);
        }
    }
}
