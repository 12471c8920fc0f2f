using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Ingresses.Parsing;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Ordering;

/// <summary>Explains why a path or a setting has no location, or another one than its author may expect.</summary>
internal static class LocationProblems
{
    public static IEnumerable<IngressProblem> Find(MergedHost host)
    {
        var pathProblems =
            from ingress in host.WithRules
            where ingress.Mode == IngressMode.Served
            from path in ingress.GetPaths(ingress.GetSpec(host.Name))
            let problem = CheckPath(host, ingress, path)
            where problem is not null
            select new IngressProblem(ingress, problem);
        var conflicts = host.Conflicts.Where(conflict => !IsSpareDefaultBackend(host, conflict))
            .Select(conflict => Describe(host, conflict));
        var ranges = host.WithRules.Where(ingress => ingress.IsUsable && !ingress.IsSolver(host.Name))
            .Select(ingress => CheckSnippetRanges(host, ingress)).OfType<IngressProblem>();
        return [.. pathProblems, .. conflicts, .. FindUnusedAppRoots(host), .. FindUnusedHeaderNames(host), .. ranges];
    }

    public static IngressProblem Describe(MergedHost host, LocationConflict conflict)
    {
        var (loser, winner) = conflict;
        var rival = $"the {winner.Description} of Ingress {winner.Ingress.Key}";
        if (conflict.IsForProtection)
        {
            return new IngressProblem(
                loser.Ingress,
                RoutingReason.PathNotServed,
                $"The open {loser.Description} is not served for {host.Description}, because {rival} protects the "
                    + "same Service.",
                "Remove this path, or narrow the protected path.");
        }

        var fix = winner.Path.Pattern != loser.Path.Pattern && winner.IsExpression
            ? "Make this path the longer expression, or change the other path."
            : "Remove one of the two, or use another host.";
        var losesProtection = host.LosesProtection(conflict);
        if (losesProtection && !host.Services.IsEnforced(conflict))
        {
            var detail = $"Requests for the protected {loser.Description} on {host.Description} go to {rival}, which "
                + "lacks that protection.";
            return new IngressProblem(loser.Ingress, RoutingReason.ProtectedPathHidden, detail, fix);
        }

        return new IngressProblem(
            loser.Ingress,
            RoutingReason.PathNotServed,
            $"The {loser.Description} is not served for {host.Description}, because {rival} takes precedence."
                + (losesProtection ? " Its requests must pass the access controls of both Ingresses." : ""),
            fix);
    }

    /// <summary>A default backend also applies to unknown hosts, and to hosts where its Ingress has the root.</summary>
    private static bool IsSpareDefaultBackend(MergedHost host, LocationConflict conflict) =>
        conflict.Loser is { IsDefaultBackend: true, Ingress: var ingress }
        && (ingress == conflict.Winner.Ingress || !ingress.GetSpec(host.Name).HasRule);

    private static Diagnostic? CheckPath(MergedHost host, IngressState ingress, PathSpec path)
    {
        if (path == ingress.DefaultBackend)
            return CheckDefaultBackend(host, ingress);
        if (host.IsExpression(ingress, path))
            return CheckExpression(host, ingress, path);
        if (ingress.HasForeignAccessControl || path.Identity.IsExact || !path.Path.AsSpan().ContainsAny("*(|[^"))
            return null;
        return RoutingReason.SettingIgnored.ToDiagnostic(
            $"Path {UserText.Quote(path.Path)} looks like a pattern, but is matched literally.",
            $"Use pathType Prefix without wildcards, or set {NginxAnnotations.Prefix}use-regex.");
    }

    private static Diagnostic? CheckDefaultBackend(MergedHost host, IngressState ingress)
    {
        var hasRootPath = ingress.GetSpec(host.Name).Paths.Exists(path => path.IsRoot);
        if (hasRootPath || LocationOrder.CanSupplyDefaultBackend(host, ingress))
            return null;
        return RoutingReason.SettingIgnored.ToDiagnostic(
            $"spec.defaultBackend is not used for {host.Description}. As in ingress-nginx, it applies only to the "
                + "oldest Ingress of a named host, and to an Ingress without rules.",
            "Add the path \"/\" instead.");
    }

    private static Diagnostic? CheckExpression(MergedHost host, IngressState ingress, PathSpec path)
    {
        if (path.Pattern == "/")
        {
            var reason = ingress.IsProtected ? RoutingReason.ProtectedPathHidden : RoutingReason.PathNotServed;
            return reason.ToDiagnostic(
                $"The exact path \"/\" is not served for {host.Description}, whose paths are regular expressions.",
                "Use the path \"/$\" with pathType ImplementationSpecific.");
        }

        if (path.Expression.Error is not { } cause)
            return null;
        var effect = ingress.IsProtected ? "Requests that it could match are rejected" : "It is not served";
        return RoutingReason.UnsupportedValue.ToDiagnostic(
            $"Path {UserText.Quote(path.Pattern)} is a regular expression for {host.Description} and {cause}. "
                + $"{effect}.",
            "Correct or simplify the expression, using RE2 syntax.");
    }

    /// <summary>Reports the source ranges of an Ingress that conflict with those of a snippet.</summary>
    private static IngressProblem? CheckSnippetRanges(MergedHost host, IngressState ingress)
    {
        var settings = ingress.Settings;
        var snippets = settings.Snippets.Append(host.Snippets.Server).OfType<NginxSnippet>()
            .Where(snippet => snippet.Ranges is not null).ToList();
        var own = settings.LocationRanges;

        // ingress-nginx writes its global allow list to each location, ahead of the snippets.
        if (ingress.IsNginxClass && settings.AnnotatedRanges?.Allow is null
            && ClassDefaults.FindPolicy(ingress.Class)?.SourceRanges is { Allow: not null } classRanges)
            own = SnippetRanges.Intersect(settings.AnnotatedRanges, classRanges);
        if (snippets.Count == 0 || own is null)
            return null;

        // In nginx, the ranges of a location replace those of its server.
        if (!Create([own]).Covers(Create(snippets.Select(snippet => settings.Inherit(snippet.Ranges)))))
        {
            var error = RoutingReason.SettingIgnored.ToDiagnostic(
                $"A snippet denies clients on {host.Description} that the Ingress or its class allows. Unlike in "
                    + "ingress-nginx, they stay denied.",
                "List all clients of the Ingress in the annotation allowlist-source-range.");
            return new IngressProblem(ingress, error with { Effect = DiagnosticEffect.Degraded });
        }

        var replaced = snippets.Find(snippet => !Create([own]).Covers(Create([snippet.Ranges])));
        return replaced is null ? null : new IngressProblem(
            ingress,
            RoutingReason.SettingIgnored,
            $"As in ingress-nginx, the allow list of the Ingress admits clients that a {replaced.Name} denies on "
                + $"{host.Description}.",
            "Remove the annotation if the snippet should decide.");

        static Protection Create(IEnumerable<SourceRangeRule?> ranges) =>
            Protection.Create(ranges.Select(rule => new ProxyPolicy { SourceRanges = rule }));
    }

    /// <summary>As in nginx, the header names are decided before the path, so only for a whole host.</summary>
    private static IEnumerable<IngressProblem> FindUnusedHeaderNames(MergedHost host) =>
        from ingress in host.WithRules
        let own = ingress.Settings.ServerSnippet?.HeaderNames ?? default
        let classAllows = ingress.Class.AllowsUnderscores
        where own != default && own.Override(classAllows) != host.Snippets.Server!.HeaderNames.Override(classAllows)
        select new IngressProblem(
            ingress,
            RoutingReason.SettingIgnored,
            $"The directives underscores_in_headers and ignore_invalid_headers are not used for {host.Description}, "
                + $"because the older Ingress {host.Snippets.Owner!.Key} has another {NginxSnippet.Server}.",
            "Move them to the snippet of that Ingress.");

    private static IEnumerable<IngressProblem> FindUnusedAppRoots(MergedHost host) =>
        from winner in host.Locations
        where winner.Kind == LocationKind.AppRoot
        from ingress in host.WithRules
        where ingress.Policies?.AppRoot is not null
            && ingress.Settings.Redirects.AppRoot != winner.Ingress.Settings.Redirects.AppRoot
        select new IngressProblem(
            ingress,
            RoutingReason.SettingIgnored,
            $"Annotation {NginxAnnotations.Prefix}app-root is not used for {host.Description}, because the older "
                + $"Ingress {winner.Ingress.Key} has another value.",
            "Remove the annotation, or use another host.");
}
