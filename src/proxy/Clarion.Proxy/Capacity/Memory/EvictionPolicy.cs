namespace Clarion.Proxy.Capacity.Memory;

/// <summary>Chooses the connections to close when the memory budget is exceeded.</summary>
/// <remarks>
/// Connections are taken from these groups, in order, until enough memory is free:
/// <list type="number">
/// <item>
/// Pending connections, such as TLS handshakes. They are cheap to open from many addresses, and their clients lose no
/// work. They keep an eighth of the memory, so that established connections cannot lock out new clients.
/// </item>
/// <item>
/// The connections of the heaviest client. It keeps a quarter of the memory, because it may be an office behind NAT.
/// </item>
/// <item>All connections.</item>
/// </list>
/// The cause can be a client that attacks many sites, or a stalled backend that many innocent clients wait for. Within
/// a group, the policy therefore narrows the candidates to the client, namespace or route that holds the most memory,
/// and repeats that with the other two attributes. Among the remaining connections, large and idle ones are closed
/// first.
/// </remarks>
internal static class EvictionPolicy
{
    /// <summary>Pending connections are evicted first while they hold more than this fraction of a limit.</summary>
    public const int PendingShareDivisor = 8;

    /// <summary>The heaviest client is evicted next while it holds more than this fraction of the memory.</summary>
    private const int ClientShareDivisor = 4;

    /// <param name="targetBytes">The memory that the connections that stay open may occupy.</param>
    public static List<ClientConnection> Choose(IEnumerable<ClientConnection> openConnections, long targetBytes)
    {
        var candidates = openConnections
            .Select(connection => new Candidate(connection, connection.ChargedBytes, connection.Owner)).ToHashSet();
        // Compute the excess from the same reading as the candidates, because memory is released concurrently.
        var excessBytes = SumBytes(candidates) - targetBytes;
        var victims = new List<ClientConnection>();
        if (excessBytes <= 0)
            return victims;
        Evict(
            [.. candidates.Where(candidate => !candidate.Connection.IsEstablished)], targetBytes / PendingShareDivisor);
        if (candidates.GroupBy(candidate => candidate.Connection.Client.Key).MaxBy(SumBytes) is { } heaviestClient)
            Evict([.. heaviestClient], targetBytes / ClientShareDivisor);
        Evict([.. candidates], 0);
        return victims;

        void Evict(List<Candidate> group, long protectedBytes)
        {
            var bytes = Math.Min(excessBytes, SumBytes(group) - protectedBytes);
            if (bytes <= 0)
                return;
            foreach (var candidate in Narrow(group, bytes).OrderByDescending(GetPriority).TakeWhile(_ => bytes > 0))
            {
                victims.Add(candidate.Connection);
                candidates.Remove(candidate);
                bytes -= candidate.Bytes;
                excessBytes -= candidate.Bytes;
            }
        }
    }

    private static long SumBytes(IEnumerable<Candidate> candidates) => candidates.Sum(candidate => candidate.Bytes);

    private static double GetPriority(Candidate candidate) =>
        candidate.Bytes * (1 + candidate.Connection.GetIdleTime().TotalSeconds);

    private static List<Candidate> Narrow(List<Candidate> candidates, long bytes)
    {
        List<Func<Candidate, object>> attributes =
        [
            candidate => candidate.Connection.Client.Key,
            candidate => Quota.GetNamespace(candidate.Owner).ToString(),
            candidate => candidate.Owner,
        ];
        while (attributes.Count > 0 && candidates.Count > 0)
        {
            var largest = attributes
                .SelectMany(attribute => candidates.GroupBy(attribute).Select(group =>
                    (Attribute: attribute, Members: group, Bytes: SumBytes(group))))
                .MaxBy(group => group.Bytes);
            // In a distributed attack no client is large enough, and the largest one may be an office behind NAT.
            if (largest.Bytes < bytes)
                break;
            candidates = [.. largest.Members];
            attributes.Remove(largest.Attribute);
        }

        return candidates;
    }

    private sealed record Candidate(ClientConnection Connection, long Bytes, string Owner);
}
