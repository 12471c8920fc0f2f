using Clarion.Api.Gateways;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Budgets;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Adds the canaries of one host to the rules of their main Ingresses. A canary contributes only a backend, so its
/// requests pass all access controls of the main Ingress.
/// </summary>
internal sealed class CanaryRouting
{
    private readonly SharedHost shared;
    private readonly ILookup<PathId, (IngressState Ingress, PathSpec Path)> canaries;
    private readonly HashSet<PathId> usedPaths = [];

    public CanaryRouting(SharedHost shared)
    {
        this.shared = shared;
        var paths =
            from entry in shared.Canaries
            where entry.Ingress.Links is { BudgetError: null } && entry.Spec.HasRule
            from path in entry.Ingress.GetPaths(entry.Spec)
            select (entry.Ingress, Path: path);
        canaries = paths.ToLookup(entry => GetId(shared, entry.Ingress, entry.Path));
        foreach (var (canary, _) in shared.Canaries)
        {
            if (canary.Links?.BudgetError is { } error)
                shared.Report(canary, error);
        }
    }

    /// <summary>Creates the warning for a canary path that has no main Ingress.</summary>
    public static Diagnostic CreateMissingMainWarning(string detail) => RoutingReason.SettingIgnored
        .ToDiagnostic(detail, "Create the main Ingress, or remove the canary annotations.").NeedsOtherIngress();

    /// <summary>The backends of the canaries, with the TLS settings of their main Ingresses.</summary>
    public List<Backend> Backends { get; } = [];

    /// <summary>The main Ingresses that have an access control, by path, even if the path is not served.</summary>
    private ILookup<PathId, IngressState> ProtectedMains => field ??= shared.All
        .Where(entry => entry.Ingress.ControlsAccess && entry.Spec.HasRule)
        .OrderByDescending(entry => entry.Ingress.ControlsAccessItself)
        .SelectMany(entry => entry.Ingress.GetPaths(entry.Spec), (entry, path) => (entry.Ingress, Path: path))
        .DistinctBy(entry => (entry.Ingress, GetId(shared, entry.Ingress, entry.Path)))
        .ToLookup(entry => GetId(shared, entry.Ingress, entry.Path), entry => entry.Ingress);

    /// <summary>Returns the headers that decide before the weight does, in the order of their precedence.</summary>
    public static IEnumerable<(HttpValueMatch Match, bool SelectsCanary)> GetConditions(NginxCanary canary)
    {
        if (canary is { Header: { } header, HeaderPattern: { } pattern })
        {
            yield return (new HttpValueMatch(header, pattern, StringMatcher.RegularExpression), true);
        }
        else if (canary.Header is not null)
        {
            yield return (new HttpValueMatch(canary.Header, canary.HeaderValue ?? "always"), true);
            if (canary.HeaderValue is null)
                yield return (new HttpValueMatch(canary.Header, "never"), false);
        }

        if (canary.Cookie is { } cookie)
        {
            yield return (MatchCookie(cookie, "always"), true);
            yield return (MatchCookie(cookie, "never"), false);
        }
    }

    /// <summary>Returns a value that is equal for a canary's path and its main path.</summary>
    public static PathId GetId(SharedHost shared, IngressState ingress, PathSpec path)
    {
        // As regular expressions, /a and /a/ are different paths.
        var identity = shared.UsesRegex(ingress) ? (path.Identity.IsExact, path.Pattern) : path.Identity;
        return new PathId(ingress.Key.Namespace, path == ingress.DefaultBackend ? default : identity);
    }

    /// <summary>Charges a canary for the copies of the main rules that <see cref="Split"/> creates on a host.</summary>
    public static void AddCopies(WorkMeter meter, SharedHost shared, IngressState canary, HostSpec spec)
    {
        var mainPaths = meter.Visit(canary.GetPaths(spec))
            .SelectMany(path => shared.Paths.FindMainPaths(canary, path).Take(1));
        foreach (var (main, path) in mainPaths)
        {
            // CheckOwnSettings compares the annotations.
            meter.Spend(canary.Parsed.SupportedAnnotations.Sum(entry => entry.Key.Length + entry.Value.Length));
            var rule = PathRules.Create(main, path);
            foreach (var (condition, _) in meter.Visit(canary.Parsed.CanaryConditions))
            {
                var match = rule.Matches[0] with { Headers = [condition] };
                IngressCharges.AddRule(meter, main, rule with { Matches = [match] });
                if (!path.Expression.IsSimple)
                    meter.AddExpression(path.Expression.Parsed);
            }
        }
    }

    /// <summary>Returns the rules that replace the rule of a path, or only that rule if it has no canary.</summary>
    public IEnumerable<HttpRule> Split(HttpRule rule, IngressState main, PathSpec path)
    {
        if (Select(main, path) is not var (canary, canaryPath) || rule.Backends.Count == 0)
            return [rule];

        // Only the solver may receive requests without a login or a client certificate.
        if (path.LeadsToSolver)
            return [rule];
        var backend = canary.FindBackend(canaryPath);
        if (backend is not null)
            Backends.Add(main.ApplyTls(backend));
        var settings = canary.Settings.Canary!;
        var conditional = canary.Parsed.CanaryConditions.Select(condition => rule with
        {
            Matches = [rule.Matches[0] with { Headers = [condition.Match] }],
            Backends = [main.CreateBackend(condition.SelectsCanary ? backend : main.FindBackend(path))],
        });
        WeightedBackend[] weighted =
        [
            main.CreateBackend(path, settings.TotalWeight - settings.Weight),
            main.CreateBackend(backend, settings.Weight),
        ];

        // A backend with weight 0 would keep the sessions that a header or cookie has started.
        return [.. conditional, rule with { Backends = Array.FindAll(weighted, entry => entry.Weight > 0) }];
    }

    /// <summary>Reports the canary paths for which <see cref="Split"/> has not found a main path.</summary>
    public void ReportUnused()
    {
        foreach (var (canary, path) in canaries.Where(paths => !usedPaths.Contains(paths.Key)).SelectMany(all => all))
        {
            shared.Report(canary, CreateMissingMainWarning(
                $"Canary path {UserText.Quote(path.Path)} is not served for {shared.Description}, because no "
                    + $"Ingress in namespace {canary.Key.Namespace} serves the same path with the same type."));
        }
    }

    private static HttpValueMatch MatchCookie(string name, string value) =>
        new("Cookie", $@"(?:.*[;,] *)?\Q{name}\E={value}(?:[;,].*)?", StringMatcher.RegularExpression);

    /// <summary>Returns the oldest canary of a path that can receive requests, or null.</summary>
    private (IngressState Ingress, PathSpec Path)? Select(IngressState main, PathSpec path)
    {
        var id = GetId(shared, main, path);
        usedPaths.Add(id);
        (IngressState Ingress, PathSpec Path)? selected = null;
        foreach (var entry in canaries[id].Where(entry => entry.Ingress.Settings.Canary is not null))
        {
            if (selected is { Ingress: var winner })
            {
                shared.Report(
                    entry.Ingress, RoutingReason.IngressConflict,
                    $"Canary path {UserText.Quote(path.Path)} is not served for {shared.Description}, because the "
                        + $"older canary {winner.Key} uses it.",
                    "Use one canary for each path.");
            }
            else if (FindProtectedRival(main, id) is { } rival)
            {
                // The canary may belong to the rival, and its requests would not pass the rival's access controls.
                shared.Report(
                    entry.Ingress, RoutingReason.IngressConflict,
                    $"Canary path {UserText.Quote(entry.Path.Path)} is not served for {shared.Description}, because "
                        + $"it matches both Ingress {main.Key} and the protected Ingress {rival.Key}.",
                    "Remove that path or default backend from one of the two Ingresses.");
            }
            else if (CheckOwnSettings(entry.Ingress, main))
            {
                selected = entry;
            }
        }

        return selected;
    }

    /// <summary>Returns another Ingress with the same path whose access controls the main Ingress may lack.</summary>
    private IngressState? FindProtectedRival(IngressState main, PathId id)
    {
        var rival = ProtectedMains[id].FirstOrDefault(other => other != main);

        // The default allow list of the class does not count if both Ingresses have it.
        return rival?.ControlsAccessItself == true || main.Defaults.OverridesAllowList ? rival : null;
    }

    /// <summary>Reports the settings of a canary that its main Ingress does not have.</summary>
    /// <returns>False if one of them is an access control, so that the canary must not receive requests.</returns>
    private bool CheckOwnSettings(IngressState canary, IngressState main)
    {
        var ownAnnotations = (
            from entry in canary.Parsed.SupportedAnnotations
            where !entry.Info.Name.StartsWith("canary", StringComparison.Ordinal)
                && main.Ingress.Metadata.Annotations?.GetValueOrDefault(entry.Key) != entry.Value
            select entry.Info).ToList();
        var ownControls = ownAnnotations.Where(info => info.CouldRestrictAccess)
            .Select(info => $"annotation {NginxAnnotations.Prefix}{info.Name}")
            .Concat(canary.TrafficPolicies.ForObject.Select(binding => binding.Policy)
                .Where(policy => policy.FallbackProtection.AdmitsNobody)
                .Except(main.TrafficPolicies.ForObject.Select(binding => binding.Policy))
                .Select(policy => $"TrafficPolicy {policy.Key}"));
        if (ownControls.FirstOrDefault() is { } control)
        {
            shared.Report(
                canary, RoutingReason.UnsupportedValue,
                $"The canary receives no requests, because {control} cannot apply to a canary.",
                $"Apply the same setting to Ingress {main.Key}, or remove it.");
            return false;
        }

        if (ownAnnotations.Count > 0)
        {
            shared.Report(
                canary, RoutingReason.SettingIgnored,
                $"The canary uses the settings of Ingress {main.Key}, so these annotations have no effect: "
                    + $"{string.Join(", ", ownAnnotations.Select(info => info.Name))}.",
                "Remove them, or set them on that Ingress.");
        }

        return true;
    }

    /// <param name="Path">The identity of the path, or the default value for a default backend.</param>
    public readonly record struct PathId(string Namespace, (bool IsExact, string Path) Path);
}
