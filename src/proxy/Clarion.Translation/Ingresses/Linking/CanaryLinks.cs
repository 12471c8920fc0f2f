using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Ingresses.Ordering;
using Clarion.Translation.Ingresses.Parsing;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Linking;

/// <summary>
/// Assigns the paths of canaries to the locations of their main Ingresses. A canary contributes only a backend, so its
/// requests pass all access controls of the main Ingress.
/// </summary>
internal sealed class CanaryLinks
{
    private readonly MergedHost host;

    /// <summary>The canary of each main path. A protected path can have several locations.</summary>
    private readonly Dictionary<(IngressState Ingress, PathSpec Path), CanaryPath> byMain = [];

    public CanaryLinks(MergedHost host)
    {
        this.host = host;
        var mains = host.Locations.Where(location => location.Kind == LocationKind.Backend)
            .ToLookup(location => GetIdentity(location.Ingress, location.Path));
        var protectedRivals = host.Conflicts.Where(host.LosesProtection)
            .ToLookup(conflict => conflict.Winner.Path, conflict => conflict.Loser.Ingress);
        var guarded = host.Locations.Where(location => location.Ingress.IsCanary)
            .Select(location => new CanaryPath(location.Ingress, location.Path)).ToHashSet();
        var paths = host.Canaries.SelectMany(
            canary => canary.GetPaths(canary.GetSpec(host.Name)), (canary, path) => new CanaryPath(canary, path));
        foreach (var canary in paths)
        {
            if (mains[GetIdentity(canary.Ingress, canary.Path)].FirstOrDefault() is not { } main)
                ReportMissingMain(canary, guarded.Contains(canary));
            else if (canary.Ingress is { IsUsable: true, Settings.Canary: not null })
                Link(canary, main, protectedRivals[main.Path].FirstOrDefault());
        }
    }

    public List<IngressProblem> Problems { get; } = [];

    /// <summary>The backends of the canaries, with the TLS settings of their main Ingresses.</summary>
    public IEnumerable<Backend> Backends =>
        from entry in byMain
        where entry.Value.Backend is not null
        select entry.Key.Ingress.ApplyTls(entry.Value.Backend!);

    /// <summary>Returns the rules that replace the rule of a location, or only that rule without a canary.</summary>
    public IEnumerable<HttpRule> Split(HttpRule rule, Location location)
    {
        if (rule.Backends.Count == 0 || !byMain.TryGetValue((location.Ingress, location.Path), out var canary))
            return [rule];

        var (_, main, path, _) = location;
        var settings = canary.Ingress.Settings.Canary!;
        var conditional = canary.Ingress.Parsed.CanaryConditions.Select(condition => rule with
        {
            Matches = [.. rule.Matches.Select(match => match with { Headers = [condition.Match] })],
            Backends = [main.CreateBackend(condition.SelectsCanary ? canary.Backend : main.FindBackend(path))],
        });
        WeightedBackend[] weighted =
        [
            main.CreateBackend(path, settings.TotalWeight - settings.Weight),
            main.CreateBackend(canary.Backend, settings.Weight),
        ];

        // A backend with weight 0 would keep the sessions that a header or cookie has started.
        return [.. conditional, rule with { Backends = Array.FindAll(weighted, entry => entry.Weight > 0) }];
    }

    /// <summary>Names a protection of a canary that its main Ingress lacks, or returns null.</summary>
    private static string? FindOwnProtection(IngressState canary, IngressState main)
    {
        var own = canary.Settings;
        if (!main.Protection.Covers(Protection.Create([own.Policy])))
            return "separate source ranges";
        if (own.Snippets.FirstOrDefault(snippet => snippet.DeniesPaths && !HasSnippet(main, snippet)) is { } denial)
            return $"annotation {denial.Annotation}";

        // The Secrets and servers of a canary are never resolved, so its references must be the same.
        if (own.BasicAuth is { } users && users.Secret != main.Settings.BasicAuth?.Secret)
            return $"annotation {NginxAnnotations.Prefix}auth-secret";
        if (own.ExternalAuth is { } server && server.Url != main.Settings.ExternalAuth?.Url)
            return IngressAuthUrl.Field;
        if (own.SignIn is { } allowed && main.Settings.SignIn?.All(allowed.Contains) != true)
            return $"annotation {Annotations.SignIn}";
        if (own.LoginCount > 0 && (main.Settings.SkippedSources ?? []).Except(own.SkippedSources ?? []).Any())
            return "a login for the clients that skip the login of the main Ingress";
        var hasSameChoice = own.SatisfiesAny && own.LoginCount == main.Settings.LoginCount;
        if (own.LoginCount > 0 && main.LoginGroup is not null && !hasSameChoice)
            return "a login that is only one of the alternatives of the main Ingress";
        var authHeaders = own.ExternalAuth?.RequestHeaders?.Set ?? [];
        if (authHeaders.Except(main.Settings.ExternalAuth?.RequestHeaders?.Set ?? []).Any())
            return $"annotation {NginxAnnotations.Prefix}auth-snippet";
        if (own.ClientValidation is { } clients && clients != main.Settings.ClientValidation)
            return "separate auth-tls annotations";
        return canary.TrafficPolicies.ForObject.Where(binding => !binding.Protection.IsOpen)
            .ExceptBy(main.TrafficPolicies.ForObject.Select(binding => binding.Policy), binding => binding.Policy)
            .Select(binding => $"TrafficPolicy {binding.Policy.Key}").FirstOrDefault();
    }

    private static bool HasSnippet(IngressState ingress, NginxSnippet snippet) =>
        ingress.Settings.Snippets.Any(other => other.Text == snippet.Text);

    /// <summary>Returns a value that is equal for a canary's path and its main path.</summary>
    private (bool IsExact, string Path) GetIdentity(IngressState ingress, PathSpec path)
    {
        if (path == ingress.DefaultBackend)
            return (false, "");
        return host.UsesRegex ? (path.Identity.IsExact, path.Pattern) : path.Identity;
    }

    /// <param name="rival">An Ingress that has lost the path to the main Ingress and is stricter, or null.</param>
    private void Link(CanaryPath canary, Location main, IngressState? rival)
    {
        if (byMain.TryGetValue((main.Ingress, main.Path), out var older))
        {
            ReportConflict(canary, $"the older canary {older.Ingress.Key} uses it", "Use one canary for each path.");
            return;
        }

        // The canary may belong to the rival, and its requests would not pass the rival's access controls.
        if (rival is not null)
        {
            ReportConflict(
                canary,
                $"it matches both Ingress {main.Ingress.Key} and the protected Ingress {rival.Key}",
                "Remove that path or default backend from one of the two Ingresses.");
            return;
        }

        // Only a solver may receive the requests that are exempt from a login.
        if (CheckOwnSettings(canary.Ingress, main.Ingress) && main.Ingress.IsUsable && !main.Path.LeadsToSolver)
            byMain.Add((main.Ingress, main.Path), canary);
    }

    /// <summary>Reports the settings of a canary that its main Ingress does not have.</summary>
    /// <returns>False if one of them is a protection, so that the canary must not receive requests.</returns>
    private bool CheckOwnSettings(IngressState canary, IngressState main)
    {
        if (FindOwnProtection(canary, main) is { } control)
        {
            Problems.Add(new IngressProblem(
                canary,
                RoutingReason.UnsupportedValue,
                $"The canary receives no requests, because {control} cannot apply to a canary.",
                $"Apply the same setting to Ingress {main.Key}, or remove it."));
            return false;
        }

        var ownAnnotations = (
            from entry in canary.Parsed.SupportedAnnotations
            where !entry.Info.Name.StartsWith("canary", StringComparison.Ordinal)
                && main.Ingress.Metadata.Annotations?.GetValueOrDefault(entry.Key) != entry.Value
            select entry.Info.Name).ToList();
        if (ownAnnotations.Count > 0)
        {
            Problems.Add(new IngressProblem(
                canary,
                RoutingReason.SettingIgnored,
                $"The canary uses the settings of Ingress {main.Key}, so these annotations have no effect: "
                    + $"{string.Join(", ", ownAnnotations)}.",
                "Remove them, or set them on that Ingress."));
        }

        return true;
    }

    private void ReportConflict(CanaryPath canary, string cause, string fix) =>
        Problems.Add(new IngressProblem(canary.Ingress, RoutingReason.PathNotServed, Describe(canary, cause), fix));

    private void ReportMissingMain(CanaryPath canary, bool isGuarded)
    {
        var detail = Describe(canary, "no main Ingress serves the same path with the same type");
        var effect = isGuarded ? " Its requests are rejected, because the canary may have an access control." : "";
        var warning = RoutingReason.SettingIgnored.ToDiagnostic(
            detail + effect, "Create the main Ingress, or remove the canary annotations.");
        Problems.Add(new IngressProblem(canary.Ingress, warning.NeedsOtherIngress()));
    }

    private string Describe(CanaryPath canary, string cause) =>
        $"Canary path {UserText.Quote(canary.Path.Path)} is not served for {host.Description}, because {cause}.";

    private sealed record CanaryPath(IngressState Ingress, PathSpec Path)
    {
        /// <summary>The backend, or null if it is invalid.</summary>
        public Backend? Backend => Ingress.FindBackend(Path);
    }
}
