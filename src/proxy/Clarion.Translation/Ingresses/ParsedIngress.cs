using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Networking;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Budgets;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Holds everything that depends only on one version of an Ingress. Each translation passes it on to the next, so that
/// the version is parsed once.
/// </summary>
internal sealed class ParsedIngress(Ingress ingress)
{
    /// <summary>The number of capture groups that a rewrite can use.</summary>
    private const int MaxGroups = 9;

    private (bool IsNginxClass, bool UsesRegex) specOptions;
    private IngressReader? spec;
    private long? length;
    private Dictionary<int, PathRewrite>? rewritesByPath;

    public Ingress Ingress => ingress;

    public NginxSettings Settings { get; } = NginxAnnotations.Read(ingress.Metadata.Key, ingress.Metadata.Annotations);

    /// <summary>The length of the spec and the annotations, in bytes.</summary>
    public long Length => length ??= WorkMeter.GetLength(ingress.Spec, RoutingApiJson.Default.IngressSpec)
        + (ingress.Metadata.Annotations?.Sum(entry => entry.Key.Length + entry.Value.Length) ?? 0);

    /// <summary>The supported annotations that the Ingress has, sorted by name.</summary>
    public IReadOnlyList<(AnnotationInfo Info, string Key, string Value)> SupportedAnnotations => field ??=
    [
        .. from entry in ingress.Metadata.Annotations ?? ImmutableDictionary<string, string>.Empty
           where entry.Key.StartsWith(NginxAnnotations.Prefix, StringComparison.Ordinal)
           let info = NginxAnnotationCatalog.Find(entry.Key[NginxAnnotations.Prefix.Length..])
           where info is { Support: AnnotationSupport.Supported }
           orderby info.Name
           select (info, entry.Key, entry.Value),
    ];

    /// <inheritdoc cref="CanaryRouting.GetConditions"/>
    public IReadOnlyList<(HttpValueMatch Match, bool SelectsCanary)> CanaryConditions =>
        field ??= Settings.Canary is { } canary ? [.. CanaryRouting.GetConditions(canary)] : [];

    /// <summary>Returns the hosts and paths. The parameters are those of <see cref="IngressReader"/>.</summary>
    public IngressReader GetSpec(bool isNginxClass, bool usesRegex)
    {
        if (spec is null || specOptions != (isNginxClass, usesRegex))
        {
            spec = new IngressReader(ingress, isNginxClass, usesRegex);
            rewritesByPath = null;
        }

        specOptions = (isNginxClass, usesRegex);
        return spec;
    }

    /// <summary>Returns the effect of <c>rewrite-target</c> on a path, or null if the path is not rewritten.</summary>
    public PathRewrite? FindRewrite(PathSpec path)
    {
        // A fixed redirect precedes the rewrite.
        if (Settings is not { Rewrite: { } rewrite, Policy.RegexRedirect: null } || path.Expression.Error is not null)
            return null;

        // ingress-nginx compares the target with a plain prefix again after it has appended the slash.
        var isTarget = path.Pattern == rewrite.Target;
        if (isTarget && !(specOptions.IsNginxClass && NginxLocations.AppendsSlash(Settings, path)))
            return null;
        rewritesByPath ??= [];
        if (rewritesByPath.TryGetValue(path.Index, out var cached))
            return cached;

        // nginx replaces a group that the path does not have with nothing.
        var usedGroups = rewrite.Target.Split('$').Skip(1).Select(rest => rest[0] - '0').DefaultIfEmpty().Max();
        var missingGroups = Math.Max(usedGroups - PatternParser.ParseTree(path.Pattern, MaxGroups).CaptureCount, 0);
        var pattern = (isTarget ? $"^{path.Pattern}/" : path.Pattern)
            + string.Concat(Enumerable.Repeat("()", missingGroups));
        var policy = rewrite.AddTo(new ProxyPolicy(), pattern);
        var expression = ParsedExpression.Parse(policy) ?? new ParsedExpression(pattern.Length, 0, null);
        return rewritesByPath[path.Index] = new PathRewrite(policy, expression);
    }
}

/// <summary>The policy that rewrites or redirects one path, and its expression.</summary>
internal sealed record PathRewrite(ProxyPolicy Policy, ParsedExpression Expression);
