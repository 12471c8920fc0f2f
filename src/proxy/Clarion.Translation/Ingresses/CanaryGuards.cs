using Clarion.Routing.Snapshots;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Rejects the requests for the paths of a protected canary that no main Ingress serves. They would otherwise reach a
/// less specific path, which may lack the access controls. An Ingress with an invalid value in the annotation
/// <c>canary</c> counts as a canary.
/// </summary>
internal static class CanaryGuards
{
    /// <summary>Returns the rules, which must follow the other paths of the host so that they lose every tie.</summary>
    /// <param name="servedPaths">The paths of the main Ingresses.</param>
    /// <param name="closedNamespaces">Receives an error for each namespace whose paths could outrank a guard.</param>
    public static List<HttpRule> Create(
        SharedHost shared,
        List<(IngressState Ingress, PathSpec Path)> servedPaths,
        Dictionary<string, Diagnostic> closedNamespaces)
    {
        if (shared.Canaries.Count == 0)
            return [];
        var receivers = servedPaths.DistinctBy(entry => entry.Path.Identity)
            .ToDictionary(entry => entry.Path.Identity, entry => entry.Ingress);
        var guards = new List<HttpRule>();
        foreach (var (canary, spec) in shared.Canaries.Where(entry => entry.Ingress.ControlsAccess))
        {
            foreach (var path in spec.Paths)
            {
                var receiver = path.CoveringIdentities.Select(receivers.GetValueOrDefault)
                    .FirstOrDefault(state => state is not null);

                // With regular expressions, the same path of another namespace may not receive all of the requests.
                var isRegex = canary.Settings.UsesRegex || shared.UsesRegex(canary)
                    || (receiver is not null && shared.UsesRegex(receiver));
                if (receiver is not null && (receiver.Key.Namespace == canary.Key.Namespace || !isRegex))
                    continue;
                var guard = PathRules.CreateGuard(shared, canary, path, isRegex);
                guards.Add(guard);

                // A higher precedence would let the guard block the paths of the host's owner.
                if (guard.PrefixPrecedence < path.Pattern.Length)
                    closedNamespaces.TryAdd(canary.Key.Namespace, CreateClosingError(shared, canary, path));
                shared.Report(canary, CanaryRouting.CreateMissingMainWarning(
                    $"Requests for path {UserText.Quote(path.Path)} are rejected for {shared.Description}, because "
                        + "the canary may have an access control and the path has no main Ingress."));
            }

            // The requests for a host with an owner never reach a wildcard host.
            if (spec.HasRule && shared is { Owner: null, Host.Length: > 0 } && canary.DefaultBackend is { } fallback)
            {
                guards.Add(PathRules.CreateGuard(shared, canary, fallback, isRegex: false));
                shared.Report(canary, CanaryRouting.CreateMissingMainWarning(
                    $"Requests for spec.defaultBackend are rejected for {shared.Description}, because the canary may "
                        + "have an access control and the host has no main Ingress."));
            }
        }

        return guards;
    }

    private static Diagnostic CreateClosingError(SharedHost shared, IngressState canary, PathSpec path) =>
        RoutingReason.IngressConflict.ToDiagnostic(
            $"The Ingress could receive the requests for the protected path {UserText.Quote(path.Pattern)} of canary "
                + $"{canary.Key}, which has no main Ingress on {shared.Description}.",
            "Create the main Ingress for that path, or delete the canary.");
}
