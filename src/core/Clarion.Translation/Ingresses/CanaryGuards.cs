using Clarion.Api.Gateways;
using Clarion.Routing.Matching;
using Clarion.Routing.Reasons;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Ingresses;

/// <summary>
/// Rejects the requests for the paths of a protected canary that no main Ingress serves. They would otherwise reach a
/// less specific path, which may lack the access controls. An Ingress with an invalid value in the annotation
/// <c>canary</c> counts as a canary.
/// </summary>
internal static class CanaryGuards
{
    /// <summary>Returns the rules, which must follow the other paths of the host so that they lose every tie.</summary>
    /// <param name="servedPaths">The paths of the main Ingresses, with distinct identities.</param>
    /// <param name="closedNamespaces">Receives an error for each namespace whose paths could outrank a guard.</param>
    public static List<HttpRule> Create(
        HostClaims claims,
        List<(IngressState Ingress, PathClaim Path)> servedPaths,
        Dictionary<string, RoutingError> closedNamespaces)
    {
        if (claims.Canaries.Count == 0)
            return [];
        var receivers = servedPaths.ToDictionary(entry => entry.Path.Identity, entry => entry.Ingress);
        var guards = new List<HttpRule>();
        foreach (var (canary, claim) in claims.Canaries.Where(entry => entry.Ingress.ControlsAccess))
        {
            foreach (var path in claim.Paths)
            {
                var receiver = path.CoveringIdentities.Select(receivers.GetValueOrDefault)
                    .FirstOrDefault(state => state is not null);

                // With regular expressions, the same path of another namespace may not receive all of the requests.
                var isRegex = canary.Settings.UsesRegex || claims.UsesRegex(canary)
                    || (receiver is not null && claims.UsesRegex(receiver));
                if (receiver is not null && (receiver.Key.Namespace == canary.Key.Namespace || !isRegex))
                    continue;
                var guard = CreateGuard(claims, canary, path, isRegex);
                guards.Add(guard);

                // A higher precedence would let the guard block the paths of the host's owner.
                if (guard.PrefixPrecedence < path.Pattern.Length)
                    closedNamespaces.TryAdd(canary.Key.Namespace, CreateClosingError(claims, canary, path));
                claims.Report(
                    canary, RoutingReason.FieldIgnored,
                    $"Requests for path {UserText.Quote(path.Path)} are rejected for {claims.Description}, because "
                        + "the canary may have an access control and the path has no main Ingress.",
                    CanaryRouting.MissingMainRemedy);
            }

            // The requests for a host with an owner never reach a wildcard host.
            if (claim.HasRule && claims is { Owner: null, Host.Length: > 0 } && canary.DefaultBackend is { } fallback)
            {
                guards.Add(CreateGuard(claims, canary, fallback, isRegex: false));
                claims.Report(
                    canary, RoutingReason.FieldIgnored,
                    $"Requests for spec.defaultBackend are rejected for {claims.Description}, because the canary may "
                        + "have an access control and the host has no main Ingress.",
                    CanaryRouting.MissingMainRemedy);
            }
        }

        return guards;
    }

    private static RoutingError CreateClosingError(HostClaims claims, IngressState canary, PathClaim path) => new(
        RoutingReason.IngressConflict,
        $"The Ingress could receive the requests for the protected path {UserText.Quote(path.Pattern)} of canary "
            + $"{canary.Key}, which has no main Ingress on {claims.Description}.",
        "Create the main Ingress for that path, or delete the canary.");

    private static HttpRule CreateGuard(HostClaims claims, IngressState canary, PathClaim path, bool isRegex)
    {
        var guard = new HttpRule(canary.Name, [""], [new HttpRouteMatch(path.Match)], [], [])
        {
            Index = path.Index,
            Policies = [IngressNames.DenyAllPolicy],
        };
        if (!isRegex)
            return guard;

        // The expression is not compiled, because it may be invalid or over budget.
        var literal = RegexPrefixes.GetLiteralPrefix(path.Pattern);
        var pattern = RegexPrefixes.IsSimple(path.Pattern) ? path.Pattern : literal;
        return guard with
        {
            Matches = [new HttpRouteMatch(new HttpPathMatch(MatchTypes.RegexPrefix, pattern))],
            PrefixPrecedence = claims.IsOfOwner(canary) ? path.Pattern.Length : literal.TrimEnd('/').Length,
        };
    }
}
