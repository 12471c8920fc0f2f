using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Paths;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Parsing;

/// <summary>Converts the spec of one Ingress into a spec per host.</summary>
internal sealed class IngressReader
{
    private static readonly string[] UnreachableSegments = ["//", "/./", "/../"];

    private readonly Ingress ingress;
    private readonly bool isNginxClass;
    private readonly bool usesRegex;
    private int pathCount;

    /// <param name="isNginxClass">Whether the Ingress has the class <c>nginx</c> or a compatible one.</param>
    /// <param name="usesRegex">Whether the Ingress declares its paths to be regular expressions.</param>
    public IngressReader(Ingress ingress, bool isNginxClass, bool usesRegex, Tenancy tenancy)
    {
        this.ingress = ingress;
        this.isNginxClass = isNginxClass;
        this.usesRegex = usesRegex;
        foreach (var (index, rule) in ingress.Spec.Rules.Index())
            ReadRule(rule, $"spec.rules[{index}]");
        const string Field = "spec.defaultBackend";
        Root = new PathSpec(pathCount, new HttpPathMatch("PathPrefix", "/"), new BackendSpec(null, null, Field));
        if (ingress.Spec.DefaultBackend is { } backend)
        {
            Root = Root with { Backend = AddBackend(backend, Field) };
            DefaultBackend = Root;

            // ingress-nginx sends unknown hosts only to an Ingress without rules.
            if (!isNginxClass || ingress.Spec.Rules.Count == 0)
                Hosts.TryAdd("", new HostSpec("") { HasRule = ingress.Spec.Rules.Count == 0 });
        }

        IngressTlsReader.AddTo(Hosts, ingress, tenancy);
        if (isNginxClass)
            IngressTlsReader.AddToUnlistedHosts(Hosts.Values, ingress);
    }

    public Dictionary<string, HostSpec> Hosts { get; } = new(StringComparer.Ordinal);

    /// <summary>The default backend as a path that matches every request, or null.</summary>
    public PathSpec? DefaultBackend { get; }

    /// <summary>The path for unmatched requests: the default backend, or else a path without a backend.</summary>
    public PathSpec Root { get; }

    /// <summary>The backends of all paths, followed by the default backend.</summary>
    public List<BackendSpec> Backends { get; } = [];

    public List<Diagnostic> Errors { get; } = [];

    private void ReadRule(IngressRule rule, string field)
    {
        var host = rule.Host?.ToLowerInvariant() ?? "";
        Hosts.TryAdd(host, new HostSpec(host) { HasRule = true });
        foreach (var (index, path) in (rule.Http?.Paths ?? []).Index())
        {
            var pathField = $"{field}.http.paths[{index}]";
            if (ReadMatch(path, pathField) is { } match)
            {
                // nginx redirects to every location that ends with a slash. The Ingress specification permits that
                // only for ImplementationSpecific, so the other path types are redirected only in the class nginx.
                var redirects = match.Value is [.., not '/', '/']
                    && (isNginxClass || match.Type == MatchTypes.StringPrefix);
                var backend = AddBackend(path.Backend, $"{pathField}.backend");
                var pattern = string.IsNullOrEmpty(path.Path) ? "/" : PathPatterns.Canonicalize(path.Path);
                Hosts[host].Paths.Add(new PathSpec(pathCount, match, backend, redirects)
                {
                    Expression = new PathExpression(pattern),
                });
            }

            pathCount++;
        }
    }

    /// <returns>The match, or null if no request could match the path.</returns>
    private HttpPathMatch? ReadMatch(IngressPath path, string field)
    {
        var value = string.IsNullOrEmpty(path.Path) ? "/" : PathEncoding.Canonicalize(path.Path);
        var isUnreachable =
            !usesRegex && UnreachableSegments.Any(segment => value.Contains(segment, StringComparison.Ordinal));
        if (value[0] != '/' || isUnreachable)
        {
            Errors.Add(RoutingReason.UnsupportedValue.ToDiagnostic(
                $"{field} is not served because path {UserText.Quote(value)} is not a normalized absolute path.",
                "Start the path with a slash, and remove empty and dot segments.").AtField(field));
            return null;
        }

        if (path.PathType == "Exact")
            return new HttpPathMatch("Exact", value);

        // ingress-nginx treats ImplementationSpecific as Prefix.
        if (isNginxClass || path.PathType == "Prefix" || value == "/")
            return new HttpPathMatch("PathPrefix", value);
        return new HttpPathMatch(MatchTypes.StringPrefix, value);
    }

    private BackendSpec AddBackend(IngressBackend? backend, string field)
    {
        var ns = ingress.Metadata.Key.Namespace;
        ObjectKey? service = backend?.Service?.Name is { } name ? new ObjectKey(ns, name) : null;
        Backends.Add(new BackendSpec(backend, service, field));
        return Backends[^1];
    }
}
