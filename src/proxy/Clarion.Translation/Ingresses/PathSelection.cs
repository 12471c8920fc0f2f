using Clarion.Api.Gateways;
using Clarion.Routing.Patterns;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>Decides which paths and which default backend one host serves, and reports the others.</summary>
/// <param name="findHost">Returns a host of the class with all its Ingresses.</param>
internal sealed class PathSelection(SharedHost shared, Func<string, SharedHost> findHost)
{
    /// <summary>The prefixes that leave the requests without a following slash to an exact path.</summary>
    private readonly HashSet<PathSpec> slashPrefixes = new(ReferenceEqualityComparer.Instance);

    private readonly HashSet<PathSpec> locationOnlyPaths = new(ReferenceEqualityComparer.Instance);

    /// <summary>
    /// The error of each namespace whose Ingresses fail closed because a protected path is not served.
    /// </summary>
    public Dictionary<string, Diagnostic> ClosedNamespaces { get; } = new(StringComparer.Ordinal);

    /// <summary>The namespaces in which an Ingress replaces the default allow list of the class.</summary>
    private HashSet<string> OverridingNamespaces => field ??=
    [
        .. shared.All.Select(entry => entry.Ingress)
            .Where(state => state.Defaults.OverridesAllowList && !shared.IsSolver(state))
            .Select(state => state.Key.Namespace),
    ];

    /// <summary>Returns false for a result of <see cref="SelectPaths"/> that is needed only for its location.</summary>
    public bool IsServed(PathSpec path) => !locationOnlyPaths.Contains(path);

    /// <summary>Returns the match for a result of <see cref="SelectPaths"/>.</summary>
    public HttpPathMatch GetMatch(IngressState ingress, PathSpec path)
    {
        var match = shared.GetMatch(ingress, path);
        var needsSlash = slashPrefixes.Contains(path) && match.Value == path.Pattern
            && RegexPrefixes.Validate($"{path.Pattern}/") is null;
        return needsSlash ? match with { Value = $"{path.Pattern}/" } : match;
    }

    /// <summary>
    /// Returns the paths that no preceding path conflicts with, and the protected paths that are needed for their
    /// <see cref="NginxLocations.CreateShared">locations</see>.
    /// </summary>
    public List<(IngressState Ingress, PathSpec Path)> SelectPaths()
    {
        var selected = new List<(IngressState, PathSpec)>();
        var firstByStem = new Dictionary<string, IngressState>(StringComparer.Ordinal);
        var firstByIdentity = new Dictionary<(bool, string), IngressState>();
        var patterns = new HashSet<(string Namespace, bool IsExact, string Pattern)>();
        foreach (var (ingress, spec) in shared.All)
        {
            foreach (var path in spec.Paths)
            {
                // Another path type must not let one namespace outrank the same path of another namespace.
                firstByStem.TryAdd(path.Stem, ingress);
                var isStemFree = firstByStem[path.Stem].Key.Namespace == ingress.Key.Namespace;

                // The prefixes /a and /a/ have one identity, but are different regular expressions.
                var isNewPattern = patterns.Add((ingress.Key.Namespace, path.Identity.IsExact, path.Pattern));
                var isNewExpression = isNewPattern && shared.UsesRegex(ingress);
                if (isStemFree && (firstByIdentity.TryAdd(path.Identity, ingress) || isNewExpression))
                {
                    selected.Add((ingress, path));
                    continue;
                }

                // The remaining requests must not reach a less specific path, which may lack the access controls.
                var receiver = path.CoveringIdentities.Select(firstByIdentity.GetValueOrDefault)
                    .FirstOrDefault(state => state is not null);
                var isTaken = receiver is not null && receiver.Key.Namespace != ingress.Key.Namespace;
                if (!isTaken && (firstByIdentity.TryAdd(path.Identity, ingress) || isNewExpression))
                {
                    selected.Add((ingress, path));
                    shared.Report(
                        ingress, RoutingReason.IngressConflict,
                        $"Path {UserText.Quote(path.Path)} receives only those requests for {shared.Description} "
                        + $"that the same path of Ingress {firstByStem[path.Stem].Key} does not match.",
                        "Use another host or path.");
                    continue;
                }

                if (isTaken)
                {
                    var isRepeated = patterns.Contains((receiver!.Key.Namespace, path.Identity.IsExact, path.Pattern));
                    CheckLostPath(ingress, path, receiver, isRegexInNginx: !isRepeated && NeedsLocation(ingress));
                }
                else if (isNewPattern && NeedsLocation(ingress))
                {
                    // The earlier path wins the tie. The location rejects the requests that avoid the access controls.
                    selected.Add((ingress, path));
                    locationOnlyPaths.Add(path);
                }

                ReportLostPath(ingress, path, isStemFree ? firstByIdentity[path.Identity] : firstByStem[path.Stem]);
            }
        }

        return [.. RemoveHidden(selected)];
    }

    /// <summary>
    /// Returns whether ingress-nginx would apply the access controls of an Ingress to its paths as regular expressions.
    /// There, one namespace turns the paths of all namespaces into expressions.
    /// </summary>
    private bool NeedsLocation(IngressState ingress) =>
        ingress is { IsNginxClass: true, ControlsAccess: true } && shared.HasRegexNamespace;

    /// <summary>
    /// Closes a namespace that loses a protected path. With regular expressions, equal paths can differ in their
    /// requests or precedence, so some requests could reach another path of the namespace without the access controls.
    /// </summary>
    /// <param name="isRegexInNginx">Whether ingress-nginx would serve the lost path as a regular expression.</param>
    private void CheckLostPath(IngressState ingress, PathSpec path, IngressState winner, bool isRegexInNginx)
    {
        // The default allow list of the class does not count if all Ingresses of the namespace have it.
        var canBeBypassed = ingress.ControlsAccessItself
            || (ingress.ControlsAccess && OverridingNamespaces.Contains(ingress.Key.Namespace));
        if (!canBeBypassed || !(isRegexInNginx || shared.UsesRegex(ingress) || shared.UsesRegex(winner)))
            return;
        ClosedNamespaces.TryAdd(ingress.Key.Namespace, RoutingReason.IngressConflict.ToDiagnostic(
            $"The Ingress could receive the requests for the protected path {UserText.Quote(path.Path)} of Ingress "
                + $"{ingress.Key}, which conflicts with Ingress {winner.Key} on {shared.Description}.",
            "Remove that path from one of the two Ingresses."));
    }

    /// <summary>Returns at most one default backend.</summary>
    public List<(IngressState Ingress, PathSpec Path)> SelectDefaultBackend(
        List<(IngressState Ingress, PathSpec Path)> paths)
    {
        // For unknown hosts, an Ingress that consists of a default backend precedes those that also have rules.
        var candidates = shared.All
            .Where(entry => entry.Ingress.DefaultBackend is not null)
            .Where(entry => entry.Spec.HasRule || shared.Host.Length == 0)
            .OrderByDescending(entry => entry.Spec.HasRule);
        var winner = paths.Where(entry => entry.Path.Identity == (false, "/"))
            .Select(entry => entry.Ingress).FirstOrDefault();
        var selected = new List<(IngressState, PathSpec)>();
        foreach (var (ingress, spec) in candidates)
        {
            if (shared.Host.Length > 0 && !shared.IsOfOwner(ingress))
            {
                shared.ReportOtherOwner(ingress, "spec.defaultBackend");
            }
            else if (winner is null && ingress.IsNginxClass && !SuppliesRoot(ingress))
            {
                shared.Report(
                    ingress, RoutingReason.SettingIgnored,
                    $"spec.defaultBackend is not used for {shared.Description}. As in ingress-nginx, it applies only "
                        + "to the oldest Ingress of a named host, and to an Ingress without rules.",
                    "Add the path \"/\" instead.");
            }
            else if (winner is null && (spec.HasRule || !IsBehindHostControls(ingress)))
            {
                winner = ingress;
                selected.Add((ingress, ingress.DefaultBackend!));
            }
            else if (spec.HasRule && winner != ingress)
            {
                shared.Report(
                    ingress, RoutingReason.IngressConflict,
                    $"spec.defaultBackend is not used for {shared.Description}, because Ingress {winner!.Key} receives "
                        + "all requests that match no other path.",
                    "Remove spec.defaultBackend, or use another host.");
            }
        }

        return selected;
    }

    /// <summary>
    /// Returns whether the hosts of an Ingress have access controls that requests for an unknown host would bypass.
    /// That is assumed for a host on which the Ingress is rejected.
    /// </summary>
    private bool IsBehindHostControls(IngressState ingress) => ingress.ValidatesClients
        || ingress.Hosts.Where(spec => spec.HasRule).Select(spec => findHost(spec.Host))
            .Any(host => !host.ServesNamespace(ingress.Key.Namespace) || host.ClientValidator is not null
                || host.FindProtectedSibling(ingress) is not null);

    /// <summary>Returns the owner's root path if it has no backend, but annotations that need a rule.</summary>
    public List<(IngressState Ingress, PathSpec Path)> SelectEmptyRoot(
        List<(IngressState Ingress, PathSpec Path)> paths)
    {
        if (shared.Owner is not { IsUsable: true } owner || paths.Exists(entry => entry.Path.IsRoot))
            return [];
        return NginxLocations.NeedsEmptyRoot(owner, owner.GetSpec(shared.Host)) ? [(owner, owner.Root)] : [];
    }

    /// <summary>Returns whether ingress-nginx would use the default backend of an Ingress for the host.</summary>
    private bool SuppliesRoot(IngressState ingress) =>
        shared.Host.Length == 0 ? NginxLocations.IsCatchAll(ingress) : ingress == shared.Owner;

    /// <summary>
    /// Removes the paths of the class nginx whose location another location of their namespace hides. Among regular
    /// expressions, an exact path and a prefix with the same text are equal, so the first one wins.
    /// </summary>
    private IEnumerable<(IngressState Ingress, PathSpec Path)> RemoveHidden(
        List<(IngressState Ingress, PathSpec Path)> paths)
    {
        var catchAlls = shared.WithRules.Where(NginxLocations.IsCatchAll).ToLookup(state => state.Key.Namespace);
        var firstByPattern = new Dictionary<(string, string), (IngressState Ingress, PathSpec Path)>();
        foreach (var (ingress, path) in paths)
        {
            var ns = ingress.Key.Namespace;
            var isRegex = ingress.IsNginxClass && shared.UsesRegex(ingress);
            if (ingress.IsNginxClass && path.IsRoot && catchAlls[ns].FirstOrDefault() is { } catchAll)
            {
                ReportLostPath(ingress, path, catchAll);
                continue;
            }

            if (isRegex && path.Identity == (true, "/"))
            {
                ReportExactRoot(ingress);
                continue;
            }

            if (isRegex && !firstByPattern.TryAdd((ns, path.Pattern), (ingress, path)))
            {
                var first = firstByPattern[(ns, path.Pattern)];
                if (!NginxLocations.AppendsSlash(first.Ingress.Settings, first.Path))
                {
                    ReportLostPath(ingress, path, first.Ingress);
                    continue;
                }

                slashPrefixes.Add(first.Path);
            }

            yield return (ingress, path);
        }
    }

    private void ReportExactRoot(IngressState ingress) => shared.Report(
        ingress, RoutingReason.IngressConflict,
        $"The exact path \"/\" is not served for {shared.Description}, whose paths are regular expressions.",
        "Use the path \"/$\" with pathType ImplementationSpecific.");

    private void ReportLostPath(IngressState ingress, PathSpec path, IngressState winner)
    {
        var rival = winner == ingress ? "an earlier path of this Ingress" : $"Ingress {winner.Key}";
        shared.Report(
            ingress, RoutingReason.IngressConflict,
            $"Path {UserText.Quote(path.Path)} is not served for {shared.Description}, because {rival} uses it.",
            "Use another host or path.");
    }
}
