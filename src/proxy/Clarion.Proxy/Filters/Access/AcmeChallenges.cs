using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Paths;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Recognizes HTTP-01 challenges, which arrive in cleartext before there is a certificate (RFC 8555, section 8.3).
/// </summary>
internal static class AcmeChallenges
{
    /// <summary>
    /// Returns whether a request has the path of a challenge. The forwarded path must be plain, so that no backend
    /// can resolve it to another directory, and no rewrite may have left the directory.
    /// </summary>
    public static bool IsChallenge(Exchange exchange)
    {
        var path = RequestTarget.GetPath(exchange.Routing.ForwardedTarget);
        return path.StartsWith(SolverRules.PathPrefix, StringComparison.Ordinal) && PathSteps.IsPlain(path)
            && exchange.Routing.UpstreamTarget.StartsWith(SolverRules.PathPrefix, StringComparison.Ordinal);
    }

    /// <summary>
    /// Returns whether a request is a challenge whose rule is dedicated to challenges. A broader rule leads to the
    /// application, which may respond to any path.
    /// </summary>
    public static bool IsRoutedToSolver(Exchange exchange) =>
        IsChallenge(exchange) && exchange.Rule?.ServesOnlyAcmeChallenges() == true;

    /// <summary>Returns whether a request only reads the token that a rule of <see cref="SolverRules"/> has.</summary>
    public static bool IsTokenRequest(Exchange exchange) =>
        SolverRules.IsTokenPath(exchange.RawTarget) && exchange.Rule is { } rule && ReadsToken(exchange, rule);

    private static bool ReadsToken(Exchange exchange, HttpRule rule)
    {
        var method = exchange.Context.Request.Method;
        var target = exchange.RawTarget;
        return (method == HttpMethods.Get || method == HttpMethods.Head)
            && exchange is { Framing.HasBody: false, Upgrade: null }
            && exchange.Routing.UpstreamTarget == target
            && rule.Matches.Any(match => match.Path?.Value == target)
            && SolverRules.LeadsToSolver(rule, exchange.Route.GetPolicy());
    }
}
