using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Tls;
using Clarion.Routing.Matching;

namespace Clarion.Proxy.Exchanges;

/// <summary>The result of routing one request. It first has the listener, and then also the rule.</summary>
/// <param name="Request">The request as rules, policies and filters see it.</param>
/// <param name="ForwardedTarget">
/// The path and query for the backend, before any rewrite. It is the client's spelling if that is safe, and otherwise
/// <see cref="Target"/>.
/// </param>
internal readonly record struct RoutingResult(CanonicalRequest Request, string ForwardedTarget)
{
    /// <summary>The state of a request that has not been validated.</summary>
    public static readonly RoutingResult None = new(new CanonicalRequest("", "", ""), "");

    /// <summary>Why the request is rejected, or null if it continues.</summary>
    public Failure? Failure { get; init; }

    /// <summary>The configuration that serves the request. Use it only if <see cref="HasListener"/> is true.</summary>
    public RequestRoute Route { get; init; }

    public bool HasListener => Route.Listener is not null;

    /// <summary>The <c>Host</c> value that selected the listener, before any rewrite.</summary>
    public string Host { get; init; } = "";

    /// <summary>The client's certificate under the validation settings of its listener, or null.</summary>
    public ClientIdentity? ClientIdentity { get; init; }

    /// <summary>The normalized path and query, which authorization servers receive.</summary>
    public string Target { get => field ?? Request.Target; private init; }

    /// <summary>The path and query for the backend, after the rewrites of the listener.</summary>
    public string UpstreamTarget { get => field ?? ForwardedTarget; private init; }

    /// <summary>Returns the result for a step of a sign-in. Logs get no query, which can contain a code.</summary>
    public RoutingResult AsSignInStep() =>
        this with { Route = Route with { IsSignInStep = true }, Target = Request.NormalizedPath.ToString() };

    /// <summary>Returns the result with a matched rule, and with the targets that are safe for that rule.</summary>
    public RoutingResult WithRule(RouteSelection match) => match.ForBackend is { } request
        ? WithSpelling(match) with { UpstreamTarget = request.MatchedTarget }
        : WithSpelling(match);

    private RoutingResult WithSpelling(RouteSelection match)
    {
        var result = this with { Route = Route with { Rule = match.Rule, Hidden = match.Hidden } };
        if (match.Spelling == SafeSpelling.None)
            result = result with { Failure = Failure.AmbiguousRequest };
        if (match.Rewritten is { } rewritten)
        {
            // As in nginx, redirects and authorization servers still get the URL that the client requested.
            return result with
            {
                Request = rewritten,
                Target = Request.MatchedTarget,
                UpstreamTarget = match.Spelling == SafeSpelling.Matched ? rewritten.MatchedTarget : rewritten.Target,
            };
        }

        return match.Spelling switch
        {
            SafeSpelling.Normalized => result with { ForwardedTarget = Request.Target },
            SafeSpelling.Matched => result with
            {
                Target = Request.MatchedTarget,
                ForwardedTarget = Request.MatchedTarget,
            },
            _ => result,
        };
    }
}
