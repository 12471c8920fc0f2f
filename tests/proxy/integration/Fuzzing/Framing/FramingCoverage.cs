namespace Clarion.Tests.Integration.Proxy.Fuzzing.Framing;

/// <summary>
/// Counts what a run has really exercised. Without this check, a proxy that rejects every request or never reuses a
/// connection would satisfy the oracle.
/// </summary>
internal sealed class FramingCoverage
{
    private readonly SortedDictionary<string, int> counts = new(StringComparer.Ordinal);

    /// <summary>The last client of each connection in the current seed.</summary>
    private readonly Dictionary<(ServerKind, int Connection), int> lastClients = [];

    private int currentSeed;

    public void AddResponse(FuzzRequest request, FuzzResponse response)
    {
        var isAnswered = response.IsComplete && response.Target is not null;
        var version = request.Protocol == ClientProtocol.Http1 ? "HTTP/1.1" : "HTTP/2";
        Count("Requests", true);
        Count($"{request.Protocol}: complete responses", isAnswered);
        Count($"{request.Server}: complete responses", isAnswered);
        Count($"{version}: 100 Continue", response.HasContinue);
        Count($"{version}: raw bytes in the target", request.Suffix.Length > 0 && isAnswered);
        Count(
            $"{version}: refused upgrades",
            request.Upgrade is not null && request.Reply == ReplyKind.Early && isAnswered);
        Count("Accepted upgrades", response.Status == 101);
        Count("Accepted extended CONNECT requests", request.IsExtendedConnect && response.Status == 200);
        Count("Denied requests", response is { Status: 403, Target: null });
        Count("Methods in lowercase", request.Method.Any(char.IsAsciiLetterLower));
        Count("Responses before the end of the body", request.Fault == ClientFault.Stall && isAnswered);
        Count("Responses to HEAD", request.Method == "HEAD" && isAnswered);
        Count("Responses with status 204", response.Status == 204);
        Count("Responses with status 205", response.Status == 205);
        Count("Valid exchanges", FramingOracle.IsValidExchange(request) && isAnswered);
        Count("Responses with status 304", response.Status == 304);
        foreach (var fault in Enum.GetValues<ClientFault>())
            Count($"{version}: fault {fault}", request.Fault == fault);
    }

    /// <param name="deliveries">How often the server has parsed the request, including this time.</param>
    public void AddDelivery(FuzzRequest request, ParsedRequest parsed, int deliveries)
    {
        if (request.Seed > currentSeed)
        {
            currentSeed = request.Seed;
            lastClients.Clear();
        }

        var connection = (request.Server, parsed.Connection);
        var isShared = lastClients.TryGetValue(connection, out var lastClient) && lastClient != request.Client;
        // Mirrors use another pool, which must not hide that forwarded requests share no connections.
        if (request.Route != RouteKind.Mirrored)
            lastClients[connection] = request.Client;
        var hasCompleteBody = parsed.IsComplete && parsed.Body.Length > 0;
        foreach (var server in Enum.GetValues<ServerKind>())
        {
            Count($"{server}: complete bodies", request.Server == server && hasCompleteBody);
            Count($"{server}: connections reused by another client", request.Server == server && isShared);
        }

        foreach (var reply in Enum.GetValues<ReplyKind>())
            Count($"Reply {reply}", request.Reply == reply);
        Count("Aborted bodies", request.IsAborted && parsed.Body.Length > 0);
        Count("Bodies with trailers", request is { Trailer: not null, DeclaredLength: null } && hasCompleteBody);
        Count("Mirrored bodies", request.Route == RouteKind.Mirrored && deliveries > 1 && hasCompleteBody);
        Count("Retried bodies", request.Route == RouteKind.Retried && deliveries > 1 && hasCompleteBody);
    }

    public void AssertEverythingOccurred() => Assert.True(
        lastClients.Count > 0 && !counts.ContainsValue(0), $"The run did not exercise every feature.\n{this}");

    public override string ToString() => string.Join('\n', counts.Select(count => $"{count.Value,9} {count.Key}"));

    private void Count(string feature, bool hasOccurred) =>
        counts[feature] = counts.GetValueOrDefault(feature) + (hasOccurred ? 1 : 0);
}
