using Clarion.Api.Vocabulary;
using Clarion.Testing.Fuzzing;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Framing;

/// <summary>
/// Compares what the clients sent with what the servers parsed, and what the servers sent with what the clients
/// received. That comparison uses no information from the proxy, and does not depend on timing.
/// </summary>
internal sealed class FramingOracle
{
    /// <summary>A server can report a request long after its client has left, so old requests are kept.</summary>
    private const int MaxRememberedRequests = 200_000;

    private const int MaxQuotedLength = 200;

    private readonly Dictionary<string, SentRequest> sent = [];
    private readonly Queue<string> targetsByAge = new();

    public List<string> Findings { get; } = [];

    public FramingCoverage Coverage { get; } = new();

    /// <summary>Returns whether a response has a body (RFC 9112, section 6.3).</summary>
    public static bool HasResponseBody(FuzzRequest request, FuzzResponse response) =>
        request.Method != "HEAD" && response.Status is not (204 or 205 or 304);

    /// <summary>Returns whether neither the client nor the server gives the proxy a reason to fail.</summary>
    public static bool IsValidExchange(FuzzRequest request) =>
        request is { IsOrdinary: true, Reply: not (ReplyKind.Dropped or ReplyKind.Truncated) };

    /// <summary>Registers a request that a client has sent, and checks its response.</summary>
    public void CheckResponse(FuzzRequest request, FuzzResponse response)
    {
        sent[request.Target] = new SentRequest(request);
        targetsByAge.Enqueue(request.Target);
        if (targetsByAge.Count > MaxRememberedRequests)
            sent.Remove(targetsByAge.Dequeue());
        Coverage.AddResponse(request, response);
        if (FindViolation(request, response) is { } violation)
            Report(request.Seed, violation, request, response with { Body = Quote(response.Body) });
    }

    /// <summary>Checks a request that a server has parsed.</summary>
    /// <param name="seed">The current seed, which a finding names if the request is unknown.</param>
    public void CheckRequest(int seed, ServerKind server, ParsedRequest parsed)
    {
        var quoted = parsed with { Line = Quote(parsed.Line), Body = Quote(parsed.Body) };
        if (parsed.Line.Split(' ') is not [var method, var target, ..] || !sent.TryGetValue(target, out var entry))
        {
            Report(seed, $"{server} parsed a request that no client sent.", quoted);
            return;
        }

        entry.Deliveries++;
        Coverage.AddDelivery(entry.Request, parsed, entry.Deliveries);
        if ((FindViolation(entry, server, method) ?? FindBodyViolation(entry.Request, parsed)) is { } violation)
            Report(entry.Request.Seed, $"{server} parsed {violation}.", entry.Request, quoted);
    }

    /// <summary>Checks that a line of the access log reports neither a bug nor a cause that is impossible.</summary>
    public void CheckLogLine(int seed, string line)
    {
        if (line.Contains($"reason {LocalReplyReason.Failure},", StringComparison.Ordinal))
            Report(seed, "A request ended with an unhandled exception.", line);
        if (line.Contains($", cause {FailureCause.RouteTimeout},", StringComparison.Ordinal)
            && !line.Contains($"/{RouteKind.Timed}/", StringComparison.Ordinal))
            Report(seed, "The proxy reported a timeout for a rule that has none.", line);
    }

    public void Report(int seed, string violation, params IEnumerable<object> details) =>
        Findings.Add($"{violation} {FuzzSeeds.DescribeReproduction(seed)}\n  {string.Join("\n  ", details)}");

    private static string? FindViolation(FuzzRequest request, FuzzResponse response)
    {
        if (response.Target is null)
        {
            if (response.Status == 502 && IsValidExchange(request))
                return "A valid exchange failed with status 502.";
            var isError = response.Status is 0 or >= 400
                && !response.Body.Contains("x-target", StringComparison.Ordinal);
            return isError ? null : "A client received a response that no server sent.";
        }

        if (response.Target != request.Target)
            return "A client received the response to another request.";
        var expected = request.CreateResponseBody();
        if (!expected.StartsWith(response.Body, StringComparison.Ordinal))
            return "A client received data that does not belong to its response.";
        // Either side can end a tunnel at any time.
        var isTunnel = request.IsExtendedConnect && response.Status == 200;
        return response.IsComplete && HasResponseBody(request, response) && !isTunnel && response.Body != expected
            ? "A client received a truncated response that looks complete."
            : null;
    }

    private static string? FindViolation(SentRequest entry, ServerKind server, string method)
    {
        var request = entry.Request;
        if (request.Route == RouteKind.Denied || request.Server != server)
            return "a request that the rules do not allow";
        var isWebSocketOverHttp2 = server == ServerKind.NodeH2c && request.Upgrade is not null && method == "CONNECT";
        // Rules see the method in uppercase, so the server must receive that spelling.
        var allowedMethod = request.Method.ToUpperInvariant();
        if (allowedMethod != (isWebSocketOverHttp2 ? "GET" : method))
            return "another method than the client sent";
        // A retry and a mirror each add one copy. The proxy may also resend an idempotent request.
        var maxDeliveries = request.Route is RouteKind.Retried or RouteKind.Mirrored ? 2 : 1;
        return method is "POST" or "PATCH" && entry.Deliveries > maxDeliveries ? "a request too many times" : null;
    }

    private static string? FindBodyViolation(FuzzRequest request, ParsedRequest parsed)
    {
        // The data of an extended CONNECT belongs to the tunnel.
        if (request.IsExtendedConnect)
            return parsed.Body.Length > 0 ? "a body in a WebSocket handshake" : null;
        var body = request.CreateBody();
        if (!body.StartsWith(parsed.Body, StringComparison.Ordinal))
            return "another body than the client sent";
        return parsed.IsComplete && (request.IsAborted || parsed.Body != body)
            ? "a truncated body that looks complete"
            : null;
    }

    private static string Quote(string text) =>
        text[..Math.Min(text.Length, MaxQuotedLength)].ReplaceLineEndings("\\n");

    private sealed record SentRequest(FuzzRequest Request)
    {
        public int Deliveries { get; set; }
    }
}
