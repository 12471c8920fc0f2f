using Clarion.Api.Gateways;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Reasons;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Ingresses;

/// <summary>Creates the policies for the annotations of one Ingress that do not depend on other Ingresses.</summary>
internal sealed class IngressPolicies
{
    private static readonly ProxyPolicy NoSettings = new();

    private readonly IngressState ingress;
    private readonly Dictionary<string, ProxyPolicy> byName = new(StringComparer.Ordinal);

    /// <param name="secrets">The Secrets of the annotations, or null if the Ingress denies all requests.</param>
    public IngressPolicies(IngressState ingress, AnnotationSecrets? secrets)
    {
        this.ingress = ingress;
        if (secrets is null)
        {
            byName.Add(ingress.Name, ProxyPolicy.DenyAll);
            return;
        }

        var settings = ingress.Settings;
        Add(ingress.Name, "permanent-redirect or temporal-redirect", settings.Policy with
        {
            BasicAuth = secrets.BasicAuth,
            ExternalAuth = ingress.AuthUrl?.FixedServer,
            ErrorPages = CreateErrorPages(),
            RequestHeaders = CreateRequestHeaders(settings),
            Overrides = ingress.Defaults.Overrides,
        });

        // Only a solver is exempt from the login of the annotations or the class. ingress-nginx exempts all challenge
        // paths (no-auth-locations), even those that lead to the protected application.
        if (Errors.Count == 0 && ingress.Hosts.Any(spec => spec.Paths.Exists(path => path.LeadsToSolver)))
        {
            Add(ChallengeName, "permanent-redirect or temporal-redirect", settings.Policy with
            {
                Overrides = ingress.Defaults.Overrides | OverridableControls.ExternalAuth,
            });
        }

        var paths = ingress.Hosts.SelectMany(spec => NginxLocations.GetRewrittenPaths(ingress, spec));
        foreach (var path in paths.DistinctBy(path => path.Index))
        {
            if (ingress.Parsed.FindRewrite(path) is { } rewrite)
                Add(GetRewriteName(path), "rewrite-target", rewrite.Policy, rewrite.Expression);
        }

        // The final question mark drops the request's query.
        if (settings.Redirects.AppRoot is { } root)
            AddRedirect(AppRootName, "app-root", new RegexRedirectRule("^", $"$scheme://$host{root}?"));
        foreach (var source in ingress.Aliases.Where(alias => alias.IsRedirect).Select(alias => alias.Source))
        {
            var redirect = new RegexRedirectRule("^", $"$scheme://{source}$request_uri", 308);
            AddRedirect(GetHostRedirectName(source), "from-to-www-redirect", redirect);
        }
    }

    public List<Diagnostic> Errors { get; } = [];

    public IEnumerable<SnapshotPart> Parts =>
        byName.Select(entry => new SnapshotPart(new PartKey(PartKind.Policy, entry.Key), Policy: entry.Value));

    /// <summary>The name of the policy for <c>app-root</c>, or null if there is none.</summary>
    public string? AppRoot => byName.ContainsKey(AppRootName) ? AppRootName : null;

    private string AppRootName => $"{ingress.Name}/app-root";

    private string ChallengeName => $"{ingress.Name}/acme-challenge";

    /// <summary>Returns the name of the policy that redirects to one of the Ingress's hosts.</summary>
    public string GetHostRedirectName(string host) => $"{ingress.Name}/redirect to {host}";

    /// <summary>Returns the names of the policies of a path, from the lowest precedence to the highest.</summary>
    public IEnumerable<string> GetNames(PathSpec path)
    {
        // An Ingress that denies all requests has no policy for challenges.
        var isExempt = path.LeadsToSolver && byName.ContainsKey(ChallengeName);
        var names = new[] { isExempt ? ChallengeName : ingress.Name, GetRewriteName(path) }.Where(byName.ContainsKey);

        // The proxy detects near misses, such as /ADMIN for /admin, by comparing the policies that two rules name.
        return ingress.Defaults.InheritedAllowList is { } inherited ? names.Prepend(inherited) : names;
    }

    /// <summary>Returns the policy for <c>rewrite-target</c>, or null if the path is not rewritten.</summary>
    public ProxyPolicy? FindRewrite(PathSpec path) => byName.GetValueOrDefault(GetRewriteName(path));

    /// <summary>
    /// Keeps the password for Basic authentication from the backend, as ingress-nginx does. An authorization server
    /// that may set the header has already replaced it.
    /// </summary>
    private static HttpHeaderFilter? CreateRequestHeaders(NginxSettings settings)
    {
        const string Name = "Authorization";
        var headers = settings.Policy.RequestHeaders;
        var isReplaced = settings.ExternalAuth?.ResponseHeaders.Contains(Name, StringComparer.OrdinalIgnoreCase);
        return settings.BasicAuth is null || isReplaced == true
            ? headers
            : (headers ?? new HttpHeaderFilter()) with { Remove = [Name] };
    }

    private string GetRewriteName(PathSpec path) => $"{ingress.Name}/path {path.Index}";

    private List<ErrorPageRule>? CreateErrorPages()
    {
        var codes = ingress.Settings.ErrorCodes;
        if (codes.Count == 0)
            return null;
        if (ingress.Fallback is { Name: { } name } backend)
            return [new ErrorPageRule(codes, new ResponseContent(Backend: name) { UsesHttp2 = backend.UsesH2c })];

        // The error pages of the class take the place of ingress-nginx's global default backend.
        var hasClassPages = ingress.Class.Policies.ForObject.Any(entry => entry.Part!.Policy.ErrorPages is not null);
        return hasClassPages ? null : [new ErrorPageRule(codes, new ResponseContent(""))];
    }

    /// <summary>Adds a redirect that precedes the access controls of the Ingress, including an override.</summary>
    private void AddRedirect(string name, string annotation, RegexRedirectRule redirect) =>
        Add(name, annotation, new ProxyPolicy { RegexRedirect = redirect, Overrides = ingress.Defaults.Overrides });

    /// <param name="annotation">The source of the policy's redirect or rewrite.</param>
    /// <param name="expression">The redirect or rewrite, if it has been parsed already.</param>
    private void Add(string name, string annotation, ProxyPolicy policy, ParsedExpression? expression = null)
    {
        if ((expression ?? ParsedExpression.Parse(policy))?.Error is { } error)
        {
            Errors.Add(RoutingReason.UnsupportedValue.ToDiagnostic(
                $"The requests to which annotation {NginxAnnotations.Prefix}{annotation} applies are rejected.",
                error).AsFailingClosed().AtField("metadata.annotations"));
            byName.Add(name, ProxyPolicy.DenyAll);
        }
        else if (policy != NoSettings)
        {
            byName.Add(name, policy);
        }
    }
}
