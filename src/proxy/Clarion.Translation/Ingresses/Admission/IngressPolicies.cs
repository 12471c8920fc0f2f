using Clarion.Api.Gateways;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Ingresses.Parsing;
using Clarion.Translation.Reasons;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Ingresses.Admission;

/// <summary>Creates the policies for the annotations of one Ingress that do not depend on other Ingresses.</summary>
internal sealed class IngressPolicies
{
    private const string RedirectAnnotations = "permanent-redirect or temporal-redirect";

    private static readonly ProxyPolicy NoSettings = new();

    private readonly DeclaredIngress ingress;
    private readonly Dictionary<string, ProxyPolicy> byName = new(StringComparer.Ordinal);

    public IngressPolicies(DeclaredIngress ingress, IngressReferences references)
    {
        this.ingress = ingress;
        var settings = ingress.Settings;
        var withoutLogin = settings.Policy with { Overrides = ingress.Overrides };
        var withLogin = withoutLogin with
        {
            BasicAuth = references.Secrets!.BasicAuth is { } users ? users with { Skip = ingress.LoginSkip } : null,
            ExternalAuth = references.AuthUrl?.FixedServer,
            LoginGroup = ingress.LoginGroup,
            ErrorPages = CreateErrorPages(references.Fallback),
            RequestHeaders = CreateRequestHeaders(settings),
        };
        var authServer = withLogin.ExternalAuth ?? references.AuthUrl?.CreateStandIn();
        AccessControls = withLogin with { ExternalAuth = authServer };

        // As in nginx, a redirect precedes the login. Its rule has no backend, so it opens nothing.
        Main = Add(ingress.Name.Text, RedirectAnnotations, ingress.OnlyRedirects ? withoutLogin : withLogin);
        if (ingress.Hosts.Any(spec => spec.Paths.Exists(path => path.RedirectsToSlash)))
            SlashRedirect = Add($"{ingress.Name}/slash-redirect", "", withoutLogin with { RegexRedirect = null });

        // Only a solver is exempt from the login of the annotations. ingress-nginx exempts all challenge paths
        // (no-auth-locations), even those that lead to the protected application.
        if (ingress.Hosts.Any(spec => spec.Paths.Exists(path => path.LeadsToSolver)))
            Challenge = Add($"{ingress.Name}/acme-challenge", RedirectAnnotations, withoutLogin);

        var paths = ingress.Hosts.SelectMany(spec => RootLocation.GetRewrittenPaths(ingress, spec));
        foreach (var path in paths.DistinctBy(path => path.Index))
        {
            if (ingress.Parsed.FindRewrite(path) is { } rewrite)
                Add(GetRewriteName(path), "rewrite-target", rewrite.Policy, rewrite.Expression);
        }

        // The final question mark drops the request's query.
        if (settings.Redirects.AppRoot is { } root)
            AppRoot = AddRedirect($"{ingress.Name}/app-root", "app-root", new("^", $"$scheme://$host{root}?"));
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
    public string? AppRoot { get; }

    /// <summary>The name of the policy for ordinary paths, or null if it would have no settings.</summary>
    public string? Main { get; }

    /// <summary>The name that replaces <see cref="Main"/> for the redirect that appends a slash, or null.</summary>
    public string? SlashRedirect { get; }

    /// <summary>The name that replaces <see cref="Main"/> for the path of an HTTP-01 solver, or null.</summary>
    public string? Challenge { get; }

    /// <summary>The annotations from which the <see cref="Protection"/> of the Ingress is computed.</summary>
    public ProxyPolicy AccessControls { get; }

    /// <summary>Returns the name of the policy that redirects to one of the Ingress's hosts.</summary>
    public string GetHostRedirectName(string host) => $"{ingress.Name}/redirect to {host}";

    /// <summary>Returns the name of the policy that <see cref="FindRewrite"/> returns, or null.</summary>
    public string? FindRewriteName(PathSpec path) => FindRewrite(path) is null ? null : GetRewriteName(path);

    /// <summary>Returns the policy for <c>rewrite-target</c>, or null if the path is not rewritten.</summary>
    public ProxyPolicy? FindRewrite(PathSpec path) => byName.GetValueOrDefault(GetRewriteName(path));

    /// <summary>
    /// Keeps the password for Basic authentication from the backend, as ingress-nginx does. An authorization server
    /// that may set the header has already replaced it, and a snippet can replace it too.
    /// </summary>
    private static HttpHeaderFilter? CreateRequestHeaders(NginxSettings settings)
    {
        const string Name = "Authorization";
        var headers = settings.Policy.RequestHeaders;
        var replaced = (headers?.Set ?? []).Select(header => header.Name)
            .Concat(settings.ExternalAuth?.ResponseHeaders ?? []);
        var isRemoved = settings.BasicAuth is { PassesPassword: false };
        return !isRemoved || replaced.Contains(Name, StringComparer.OrdinalIgnoreCase)
            ? headers
            : (headers ?? new HttpHeaderFilter()) with { Remove = [.. headers?.Remove ?? [], Name] };
    }

    private string GetRewriteName(PathSpec path) => $"{ingress.Name}/path {path.Index}";

    private List<ErrorPageRule>? CreateErrorPages(Backend? fallback)
    {
        var codes = ingress.Settings.ErrorCodes;
        if (codes.Count == 0)
            return null;
        if (fallback is { Name: { } name })
            return [new ErrorPageRule(codes, new ResponseContent(Backend: name) { UsesHttp2 = fallback.UsesH2c })];

        // The error pages of the class take the place of ingress-nginx's global default backend.
        var hasClassPages = ingress.Class.Policies.ForObject.Any(entry => entry.Part!.Policy.ErrorPages is not null);
        return hasClassPages ? null : [new ErrorPageRule(codes, new ResponseContent(""))];
    }

    /// <summary>Adds a redirect that precedes the access controls of the Ingress, including an override.</summary>
    private string? AddRedirect(string name, string annotation, RegexRedirectRule redirect) =>
        Add(name, annotation, new ProxyPolicy { RegexRedirect = redirect, Overrides = ingress.Overrides });

    /// <param name="annotation">The source of the policy's redirect or rewrite.</param>
    /// <param name="expression">The redirect or rewrite, if it has been parsed already.</param>
    /// <returns>The name, or null if the policy has no settings.</returns>
    private string? Add(string name, string annotation, ProxyPolicy policy, ParsedExpression? expression = null)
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

        return byName.ContainsKey(name) ? name : null;
    }
}
