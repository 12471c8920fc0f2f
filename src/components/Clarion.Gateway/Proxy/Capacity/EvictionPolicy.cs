using Clarion.Gateway.Proxy.Connections;

namespace Clarion.Gateway.Proxy.Capacity;

/// <summary>Chooses the connections to close when the memory budget is exceeded.</summary>
/// <remarks>
/// The cause can be a client that attacks many sites, or a stalled backend that many innocent clients wait for. The
/// policy therefore narrows the candidates to the client, namespace or route that holds the most memory, and repeats
/// that with the other two attributes. Among the remaining connections, large and idle ones are closed first.
/// </remarks>
internal static class EvictionPolicy
{
    /// <param name="targetBytes">The memory that the connections that stay open may occupy.</param>
    public static List<ClientConnection> Choose(IEnumerable<ClientConnection> openConnections, long targetBytes)
    {
        var candidates = openConnections
            .Select(connection => new Candidate(connection, connection.ChargedBytes, connection.Owner)).ToList();
        // Compute the excess from the same reading as the candidates, because memory is released concurrently.
        var bytes = candidates.Sum(candidate => candidate.Bytes) - targetBytes;
        var victims = new List<ClientConnection>();
        if (bytes <= 0)
            return victims;
        var ordered = Narrow(candidates, bytes)
            .OrderByDescending(candidate => candidate.Bytes * (1 + candidate.Connection.GetIdleTime().TotalSeconds));
        foreach (var candidate in ordered.TakeWhile(_ => bytes > 0))
        {
            victims.Add(candidate.Connection);
            bytes -= candidate.Bytes;
        }

        return victims;
    }

    private static List<Candidate> Narrow(List<Candidate> candidates, long bytes)
    {
        List<Func<Candidate, object>> attributes =
        [
            candidate => candidate.Connection.Client.Key,
            candidate => RequestLimiter.GetNamespace(candidate.Owner).ToString(),
            candidate => candidate.Owner,
        ];
        while (attributes.Count > 0 && candidates.Count > 0)
        {
            var largest = attributes
                .SelectMany(attribute => candidates.GroupBy(attribute).Select(group =>
                    (Attribute: attribute, Members: group, Bytes: group.Sum(candidate => candidate.Bytes))))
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
