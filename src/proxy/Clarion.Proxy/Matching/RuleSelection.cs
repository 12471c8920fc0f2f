using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Matching;

namespace Clarion.Proxy.Matching;

/// <summary>The result of <see cref="RuleSelector.SelectAsync"/>.</summary>
/// <param name="Failure">Why the request is rejected, or null if it continues to the filters of the route.</param>
/// <param name="Spelling">The spelling of the target that is safe to forward.</param>
/// <param name="Rewritten">The request after the listener's rewrites, or null if they did not change it.</param>
internal readonly record struct RuleSelection(
    RequestRoute Route,
    Failure? Failure,
    SafeSpelling Spelling = SafeSpelling.Client,
    CanonicalRequest? Rewritten = null)
{
    /// <summary>Sets the route of a request, and the targets for its authorization servers and its backend.</summary>
    public void ApplyTo(Exchange exchange)
    {
        exchange.Route = Route;
        if (Rewritten is { } rewritten)
        {
            // As in nginx, redirects and authorization servers still get the URL that the client requested.
            exchange.Target = exchange.RoutableRequest.MatchedTarget;
            exchange.RoutableRequest = rewritten;
            exchange.UpstreamTarget = Spelling == SafeSpelling.Matched ? rewritten.MatchedTarget : rewritten.Target;
        }
        else if (Spelling is SafeSpelling.Normalized or SafeSpelling.Matched)
        {
            if (Spelling == SafeSpelling.Matched)
                exchange.Target = exchange.RoutableRequest.MatchedTarget;
            exchange.ForwardedTarget = exchange.Target;
        }
    }
}
