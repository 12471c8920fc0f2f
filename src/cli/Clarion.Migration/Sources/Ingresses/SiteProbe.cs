using Clarion.Api.Networking;
using Clarion.Migration.Verification;
using Clarion.Routing.Matching;
using Clarion.Routing.Paths;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Results;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Matches the requests that the old proxy serves against the routes of a plan, as a proxy would.</summary>
internal sealed class SiteProbe(TranslationResult result, ClassPlan plan)
{
    private readonly Dictionary<(string Gateway, int Port), (GatewayPort Port, RouteTable Table)> ports =
        result.Snapshot.Ports.Where(port => port.Protocol is PortProtocol.Http or PortProtocol.Tls)
            .ToDictionary(port => (port.Gateway, port.Port), port => (port, new RouteTable(port)));

    /// <summary>Returns the requests for an Ingress that would not get the response of the old proxy.</summary>
    public IEnumerable<Outage> FindOutages(IngressCandidate site) =>
        site.GetPaths().Select(path => Probe(site, path)).OfType<Outage>()
            .DistinctBy(outage => (outage.Kind, outage.Route));

    /// <summary>Returns whether some path of an Ingress would admit no client.</summary>
    public bool HasClosedPath(IngressCandidate site) =>
        site.GetPaths().Exists(path => Send(site, path, "http").Policy.Protection.IsClosed);

    /// <summary>Returns the cleartext port of the class of an Ingress.</summary>
    public GatewayPort GetPort(IngressCandidate site) => FindPort(site, "http").Port;

    /// <summary>Returns what a client must pass apart from the annotated logins of an Ingress, or null.</summary>
    public Protection? FindUnskippedProtection(IngressCandidate site) => site.GetPaths()
        .Select(path => Send(site, path, "http").Policy.WithoutLogins((name, _) => IsAnnotated(site, name)).Protection)
        .FirstOrDefault(protection => protection is { IsOpen: false, IsClosed: false });

    private static bool IsAnnotated(IngressCandidate site, string policy) =>
        policy.StartsWith(IngressNames.GetName(site.Key).Text, StringComparison.Ordinal);

    private static bool IsOwn(IngressCandidate site, HostedPath path, Response response) =>
        response.Rule is { WinsTies: false } rule
        && rule.Route == IngressNames.GetName(site.Key) && rule.Index == path.Index;

    private static Outage? Check(IngressCandidate site, HostedPath path, Response response)
    {
        var isOwn = IsOwn(site, path, response);
        var failure = response.FindFailure(site);
        if (isOwn && failure is null)
            return null;
        var isCertain = isOwn || (path.IsDeclared && CreateSamples(path.Path).Skip(1).Any());
        var kind = isCertain ? failure : null;
        return new Outage(kind ?? OutageKind.OtherRoute, response.Url) { Route = response.Rule?.Route };
    }

    private static bool OptsOutOfGlobalLogin(IngressCandidate site)
    {
        const string Name = $"{NginxAnnotations.Prefix}enable-global-auth";
        var value = site.Ingress.Metadata.Annotations?.GetValueOrDefault(Name);
        return site.Settings.ExternalAuth is null && AnnotationSyntax.ParseBoolean(value) == false;
    }

    private static IEnumerable<string> CreateSamples(string path)
    {
        yield return path;
        foreach (var sample in SourcePatterns.FindPaths($"^{path}"))
            yield return sample;
    }

    private Outage? Probe(IngressCandidate site, HostedPath path)
    {
        var hasTls = site.Ingress.Spec.Tls.Any(entry => entry.Hosts?.Contains(path.Host) == true);
        var isChallenge = path.Path.StartsWith(NginxDifferences.ChallengeDirectory, StringComparison.Ordinal);
        var cleartext = Send(site, path, "http");
        var redirects = !isChallenge && cleartext.Policy.Find(policy => policy.RedirectsToHttps) == true;
        var usesHttps = redirects || hasTls || site.Settings.IsPassthrough;
        var outage = redirects ? null : Check(site, path, cleartext);
        if (usesHttps)
            outage ??= Check(site, path, Send(site, path, "https"));
        if (outage is not null || !IsOwn(site, path, cleartext) || !plan.IsNginx)
            return outage;

        // ingress-nginx applies both lists to the paths of Ingresses, and not to those of requests.
        if (IsListed("no-auth-locations") && cleartext.Policy.Protection.RequiresIdentity)
            return new Outage(OutageKind.Login, cleartext.Url, "no-auth-locations");
        if (plan.Installation is null || isChallenge)
            return null;
        if (plan.Installation.Config["global-auth-url"] is not null && OptsOutOfGlobalLogin(site)
            && cleartext.Policy.Find(policy => policy.ExternalAuth) is not null)
            return new Outage(OutageKind.Login, cleartext.Url);
        if (redirects && IsListed("no-tls-redirect-locations"))
            return new Outage(OutageKind.AddedRedirect, cleartext.Url, "no-tls-redirect-locations");
        var isForced = site.Settings.Redirects.ForcesSsl ?? ReadBoolean("force-ssl-redirect") == true;
        var isEnabled = site.Settings.Redirects.SslRedirect ?? ReadBoolean("ssl-redirect") != false;
        if (redirects && !isForced && !isEnabled)
            return new Outage(OutageKind.AddedRedirect, cleartext.Url, "ssl-redirect");
        var isExpected = (isForced || (isEnabled && hasTls)) && !IsListed("no-tls-redirect-locations");
        return isExpected && !redirects ? new Outage(OutageKind.LostRedirect, cleartext.Url) : null;

        bool IsListed(string key) => $"{plan.Installation?.Config[key] ?? NginxDifferences.ChallengeDirectory}"
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Any(prefix => path.Path.StartsWith(prefix, StringComparison.Ordinal));

        bool? ReadBoolean(string key) => AnnotationSyntax.ParseBoolean(plan.Installation.Config[key]?.ToString());
    }

    /// <summary>Tries a path as text and as a regular expression, because other Ingresses can make it one.</summary>
    private Response Send(IngressCandidate site, HostedPath path, string scheme)
    {
        var responses = CreateSamples(path.Path).Select(sample => Select(site, scheme, path.Host, sample));
        return responses.FirstOrDefault(response => IsOwn(site, path, response))
            ?? responses.FirstOrDefault(response => !response.IsNotFound) ?? responses.First();
    }

    private (GatewayPort Port, RouteTable Table) FindPort(IngressCandidate site, string scheme)
    {
        var service = result.Ingresses.Classes[result.Ingresses.Served[site.Key].ClassName].Service;
        return ports[($"{service.PortOwner}", scheme == "http" ? 80 : 443)];
    }

    private Response Select(IngressCandidate site, string scheme, string pattern, string path)
    {
        var (port, table) = FindPort(site, scheme);
        var host = pattern.Length == 0 ? "unknown.invalid" : pattern.Replace("*", "any-name", StringComparison.Ordinal);
        var request = new CanonicalRequest("GET", host, PathEncoding.Canonicalize($"/{path.TrimStart('/')}"));
        var meter = new MatchMeter(MatchMeter.MaxRequestSteps);
        var match = SimulatedMatch.Find(table, request, result.Snapshot.Policies, meter);
        var (listener, rule) = match;
        if (table.FindStream(request.Host) is { } stream)
            rule = new HttpRule(stream.Route, [], [], [], stream.Backends) { Policies = stream.Policies };
        var policy = HiddenRules.AddTo(
            EffectivePolicy.Create(result.Snapshot.Policies, port, listener, rule?.Policies), match.Hidden);
        return new Response($"{scheme}://{host}{request.Target}", rule, policy)
        {
            LacksCertificate = scheme == "https" && listener is { Certificates: null, IsPassthrough: false },
            IsAmbiguous = match.IsAmbiguous,
        };
    }

    private sealed record Response(string Url, HttpRule? Rule, EffectivePolicy Policy)
    {
        public bool LacksCertificate { get; init; }

        public bool IsAmbiguous { get; init; }

        /// <summary>Whether no rule serves the path. The response of a snippet is intended.</summary>
        public bool IsNotFound =>
            Rule is null || (!Rule.WinsTies && Policy.Find(policy => policy.DirectResponse) is not null);

        public OutageKind? FindFailure(IngressCandidate site) => this switch
        {
            { Policy.DeniesAll: true } => OutageKind.Rejected,
            { IsNotFound: true } => OutageKind.NotFound,
            { LacksCertificate: true } => OutageKind.NoCertificate,
            { IsAmbiguous: true } => OutageKind.BadRequest,
            { Rule: { } rule } when rule.Backends.Any(backend => backend.Name is null) => OutageKind.InvalidBackend,
            { Rule.Backends.Count: > 0 } when site.UsesFastCgi => OutageKind.WrongProtocol,
            _ => null,
        };
    }
}

/// <summary>A request that would not get the response of the old proxy.</summary>
/// <param name="ConfigKey">The key of ingress-nginx's ConfigMap that decided the old response, or null.</param>
internal sealed record Outage(OutageKind Kind, string Url, string? ConfigKey = null)
{
    /// <summary>The route that would get the request, or null.</summary>
    public RouteId? Route { get; init; }
}

/// <summary>The ways in which a request fails. With those up to <see cref="OtherRoute"/>, the site is down.</summary>
internal enum OutageKind
{
    Rejected,
    NotFound,
    NoCertificate,
    BadRequest,
    InvalidBackend,
    WrongProtocol,

    /// <summary>The path does not get the request. Unless an error is the cause, the old proxy does the same.</summary>
    OtherRoute,
    Login,
    AddedRedirect,
    LostRedirect,
}
