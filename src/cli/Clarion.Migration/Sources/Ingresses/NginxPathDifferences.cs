using Clarion.Api.Networking;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Reports where Clarion deliberately selects or rewrites paths differently from ingress-nginx.</summary>
internal static class NginxPathDifferences
{
    private const string HealthNote = "ingress-nginx responds to /healthz on unknown hosts with 200, and Clarion does "
        + "not. If an external load balancer probes that path, use a TCP probe or the URL of a site.";

    private const string SlashNote = "ingress-nginx merges double slashes before it selects a path. Clarion responds "
        + "with 400 or 404 if that would select another path, so correct links such as //api.";

    /// <summary>Adds the differences to the reports of the Ingresses of one class.</summary>
    public static void Report(IEnumerable<(ObjectReport Report, Ingress Ingress, NginxSettings Settings)> ingresses)
    {
        var paths = new List<HostPath>();
        foreach (var (report, ingress, settings) in ingresses)
        {
            var ownPaths = (
                from rule in ingress.Spec.Rules
                from path in rule.Http?.Paths ?? []
                let text = string.IsNullOrEmpty(path.Path) ? "/" : path.Path
                let ns = ingress.Metadata.Key.Namespace
                select new HostPath(report, settings, ns, rule.Host ?? "", text, path.PathType == "Exact")).ToList();
            paths.AddRange(ownPaths);
            report.InputNotes.Add(HealthNote);
            if (ownPaths.Exists(path => path.Text != "/"))
                report.Notes.Add(SlashNote);
            ReportAnnotations(report, ingress, settings);
        }

        foreach (var host in paths.GroupBy(path => path.Host, StringComparer.OrdinalIgnoreCase))
        {
            ReportSharedHost([.. host]);
            ReportProtectedPrefixes([.. host]);
        }
    }

    private static void ReportAnnotations(ObjectReport report, Ingress ingress, NginxSettings settings)
    {
        if (settings.Rewrite?.Target.Contains('$', StringComparison.Ordinal) == true)
        {
            report.Lose("metadata.annotations",
                "In the captures of rewrite-target, characters such as %2F and %40 stay encoded. ingress-nginx decodes "
                    + "them.",
                "Check that the application decodes its paths.");
        }

        if (settings.Redirects.AppRoot is not null)
        {
            report.Lose("metadata.annotations",
                "The redirect of app-root omits the port of the Host header. ingress-nginx keeps it.",
                "If clients use a port other than 80 or 443, redirect in the application instead.");
        }

        if (ingress.Spec.Rules.Count == 0 && settings.Policy.RegexRedirect is not null)
        {
            report.Lose("metadata.annotations",
                "Clarion applies the redirect of an Ingress without rules. ingress-nginx ignores it.",
                "Remove the redirect annotation.");
        }
    }

    /// <summary>Clarion keeps one namespace from changing the meaning or the rank of another one's paths.</summary>
    private static void ReportSharedHost(List<HostPath> paths)
    {
        var hasRivals = paths.GroupBy(path => path.Text.TrimEnd('/'))
            .Any(group => IsShared(group) && group.DistinctBy(path => (path.Text, path.IsExact)).Count() > 1);
        if (!hasRivals && !(IsShared(paths) && paths.Exists(path => path.NeedsRegex)))
            return;
        foreach (var path in paths.DistinctBy(path => path.Report))
        {
            path.Report.Lose("spec.rules",
                "Several namespaces share a host that has regular expressions or variants of one path. Clarion "
                    + "isolates their paths, so a request can select another Ingress than in ingress-nginx, or get "
                    + "400. An access control of one namespace may no longer hide a whole path of another namespace.",
                "Move the Ingresses of the host into one namespace, or compare them with \"clarion migrate verify\".",
                path.IsProtected ? LossImpact.NotChecked : LossImpact.Setting);
        }

        static bool IsShared(IEnumerable<HostPath> group) => group.DistinctBy(path => path.Namespace).Count() > 1;
    }

    private static void ReportProtectedPrefixes(List<HostPath> paths)
    {
        var openLengths = paths.Where(path => path is { IsProtected: false, NeedsRegex: true })
            .Select(path => path.Text.Length).ToHashSet();
        var raised = paths.Where(path => path is { IsProtected: true, IsExact: false, Text: [.., not '/'] }
            && (openLengths.Contains(path.Text.Length) || openLengths.Contains(path.Text.Length + 1)));
        foreach (var path in raised.Where(path => !path.NeedsRegex).DistinctBy(path => path.Report))
        {
            path.Report.Notes.Add("A protected prefix such as /api outranks an open expression such as /(.*), so "
                + "Clarion can apply its access control to more requests than ingress-nginx does.");
        }
    }

    private sealed record HostPath(
        ObjectReport Report, NginxSettings Settings, string Namespace, string Host, string Text, bool IsExact)
    {
        public bool NeedsRegex =>
            Settings.DeclaresRegex || (Settings.UsesRegex && (Text, Settings.Rewrite?.Target) is not ("/", "/"));

        public bool IsProtected =>
            Settings is { BasicAuth: not null } or { ExternalAuth: not null } or { Policy.SourceRanges: not null };
    }
}
