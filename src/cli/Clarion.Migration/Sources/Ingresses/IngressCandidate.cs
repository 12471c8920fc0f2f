using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>A valid Ingress of the input, with its report and its parsed annotations.</summary>
internal sealed record IngressCandidate(ObjectReport Report, Ingress Ingress, NginxSettings Settings)
{
    public ObjectKey Key => Ingress.Metadata.Key;

    /// <summary>The class in the legacy annotation, or null if it is missing or the field takes precedence.</summary>
    public string? LegacyClass => Ingress.Spec.IngressClassName is null
        ? Ingress.Metadata.Annotations?.GetValueOrDefault(IngressClassSelector.LegacyAnnotation)
        : null;

    public bool NamesClass => (Ingress.Spec.IngressClassName ?? LegacyClass) is not null;

    /// <summary>The Secrets that the Ingress references.</summary>
    public IEnumerable<ObjectKey> Secrets =>
        new[] { Settings.BasicAuth?.Secret, Settings.ClientValidation?.Secret, Settings.Backend.Tls?.Secret }
            .OfType<ObjectKey>()
            .Union(Ingress.Spec.Tls.Select(entry => new ObjectKey(Key.Namespace, entry.SecretName ?? "")))
            .Where(secret => secret.Name.Length > 0);

    /// <summary>The hosts of the rules, and their aliases.</summary>
    public IEnumerable<string> Hosts =>
        Ingress.Spec.Rules.Select(rule => rule.Host ?? "").Concat(Settings.ServerAliases);

    public bool UsesFastCgi => GetAnnotation("backend-protocol").Equals("FCGI", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the trimmed value of an annotation of ingress-nginx, or an empty string.</summary>
    public string GetAnnotation(string name) =>
        Ingress.Metadata.Annotations?.GetValueOrDefault(NginxAnnotations.Prefix + name)?.Trim() ?? "";

    /// <summary>Returns the paths that the old proxy serves, including those on aliases that Clarion rejects.</summary>
    public List<HostedPath> GetPaths()
    {
        var hosts = Ingress.Spec.Rules.Select(rule => rule.Host ?? "").Distinct().Order(StringComparer.Ordinal);
        var paths = Ingress.Spec.Rules
            .SelectMany(rule => rule.Http?.Paths ?? [], (rule, path) => (rule.Host, path.Path))
            .Select((use, index) => new HostedPath(use.Host ?? "", use.Path is null or "" ? "/" : use.Path, index))
            .ToList();
        var roots = hosts.DefaultIfEmpty("").Select(host => new HostedPath(host, "/", paths.Count, IsDeclared: false));
        var named = hosts.Where(host => host.Length > 0);
        var aliases =
            from alias in NginxAnnotations.SplitAliases(GetAnnotation("server-alias"))
            from path in paths.Where(path => path.Host == named.FirstOrDefault())
            select path with { Host = alias };
        var counterparts = named.Where(host => Settings.Redirects.RedirectsWww && host[0] != '*').Select(host =>
            new HostedPath(host.StartsWith("www.", StringComparison.Ordinal) ? host[4..] : $"www.{host}", "/", -1));
        var hasRoot = paths.Count == 0 || Ingress.Spec.DefaultBackend is not null;
        return [.. paths, .. hasRoot ? roots : [], .. aliases, .. counterparts];
    }

    /// <summary>Returns whether the Ingress has exactly this host, and a path that leads to the Service.</summary>
    public bool Serves(string? host, ObjectKey service) => Key.Namespace == service.Namespace && Hosts.Contains(host)
        && Ingress.Spec.Rules.SelectMany(rule => rule.Http?.Paths ?? [])
            .Any(path => path.Backend?.Service?.Name == service.Name);
}

/// <summary>A path on one host of an Ingress.</summary>
/// <param name="Index">The index of the rule that is translated from the path.</param>
/// <param name="IsDeclared">False for the root location, which the old proxy may give to another Ingress.</param>
internal sealed record HostedPath(string Host, string Path, int Index, bool IsDeclared = true);
