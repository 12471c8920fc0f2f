using Clarion.Api.Vocabulary;
using Clarion.Inspection.Findings;
using Clarion.Inspection.Sites;
using Clarion.Translation.Views;

namespace Clarion.Commands.Check.Sites;

/// <summary>Compares a visit with the configuration of its site. It does no I/O and produces no text.</summary>
internal sealed class VisitEvaluator(ClusterSnapshot snapshot, GatewayView view, Site site, Visit visit)
{
    private readonly SiteResponse first = visit.First;
    private readonly SiteResponse last = visit.Last;

    /// <summary>Whether visitors use a CDN, a tunnel or a router, which can change TLS and the ports.</summary>
    public bool IsBehindOtherProxy { get; init; }

    /// <summary>Whether the user has named the scheme https.</summary>
    public bool RequiresHttps { get; init; }

    /// <summary>Whether the user has named the path, so that it must exist.</summary>
    public bool RequiresPath { get; init; }

    /// <summary>Returns the rule that has a login for the same requests on another port, or null.</summary>
    public static ServedRule? FindProtectedTwin(Site site, ServedRule rule) =>
        rule is { RequiresIdentity: false, Action: RuleAction.Forward }
            ? site.Rules.FirstOrDefault(other => other.RequiresIdentity && other.Port != rule.Port
                && other.Owner == rule.Owner && other.Match == rule.Match
                && other.Backends.SequenceEqual(rule.Backends))
            : null;

    public VisitVerdict Evaluate()
    {
        if (CheckName() is { } elsewhere)
            return new VisitVerdict(visit, [elsewhere]);
        VisitProblem?[] problems =
        [
            CheckLogin() ?? CheckAnonymousEntry(), .. visit.Responses.Select(CheckCertificate),
            CheckRedirects() ?? CheckProvider() ?? CheckResponse(),
        ];
        return new VisitVerdict(visit, [.. problems.OfType<VisitProblem>()]);
    }

    private static bool IsDenied(SiteResponse response) =>
        response.Reason is LocalReplyReason.Denied or LocalReplyReason.SignIn;

    /// <summary>Evaluates a visit to another IP of the cluster or the LAN, unless it forwards to the site.</summary>
    private VisitProblem? CheckName()
    {
        var address = first.Request.Address;
        var hasReachedSite = first.Record?.Request.Route is { } route
            && site.Routes.Any(entry => entry.Id == route);
        if (hasReachedSite || site.GetAddresses(view).Contains(address))
            return null;

        // During a migration, the old controller still serves the site. A proxy in front may serve other networks.
        var works = last.Status is > 0 and < 500 and not 404 && visit.End != VisitEnd.Loop;
        return new VisitProblem(
            VisitFault.NameLeadsElsewhere, FindingReason.NameLeadsElsewhere, first, visit.Rule.Route)
        {
            Impact = works || IsBehindOtherProxy ? VisitImpact.Inconclusive : VisitImpact.Down,
            AddressOwner = snapshot.FindOwner(address),
            SiteAddresses = site.GetAddresses(view),
        };
    }

    private VisitProblem? CheckLogin()
    {
        // After a denial, the login server may admit requests for its own pages.
        var admitted = visit.Responses
            .TakeWhile(response => !IsDenied(response) && IsOnFirstHost(response))
            .FirstOrDefault(IsAdmitted);
        if (admitted is not null)
            return BlameOpenLogin(VisitFault.LoginAdmitsAnonymous, admitted);
        if (FindProtectedTwin(site, visit.Rule) is { } twin && first is { Status: > 0, Reason: null })
            return BlameOpenLogin(VisitFault.LoginOnlyOnOtherPort, first) with { ProtectedTwin = twin };

        // Any client can displace the records with a flood.
        var isUnrecorded = visit.Rule.AuthBackends is not null
            && visit.Responses.Any(response => response is { Record: null, Status: (>= 200 and < 400) or 404 });
        return isUnrecorded ? Doubt(VisitFault.LoginNotRecorded) : null;
    }

    /// <summary>Evaluates a request that has reached the application of a sign-in, or has skipped a login.</summary>
    private VisitProblem? CheckAnonymousEntry()
    {
        var logins = view.Served.GetLogins(visit.Rule).ToList();
        if (logins.Count == 0 || !IsRuleCertain())
            return null;

        // A provider that requires no credentials returns the visitor to the first URL.
        var entry = visit.Responses.FirstOrDefault(response =>
            response.Request.Url == first.Request.Url && response.Endpoint is not null);
        if (entry?.Record is not { } record)
        {
            var isUnrecorded = first is { Record: null, Status: (>= 200 and < 300) or 404 };
            return isUnrecorded && logins.Exists(login => login.IsSignIn) ? Doubt(VisitFault.LoginNotRecorded) : null;
        }

        if (logins.Exists(login => login.IsSignIn && !IsAvoidable(login)))
            return BlameOpenLogin(VisitFault.SignInAdmitsAnonymous, entry);
        return logins.Exists(login => IsSkipped(login, record.Client))
            ? BlameRoute(VisitFault.LoginSkipped, FindingReason.SiteUnverified, entry) with
            {
                Impact = VisitImpact.Notice,
            }
            : null;

        bool IsAvoidable(ServedLogin login) => IsSkipped(login, record.Client) || (login.Group is not null
            && logins.Exists(other => other.Group == login.Group && IsSkipped(other, record.Client)));
    }

    /// <summary>Returns false if a rule with another protection may have matched the first request.</summary>
    private bool IsRuleCertain()
    {
        var rule = visit.Rule;
        var route = first.Record?.Request.Route ?? rule.Route;
        var rivals = view.Served.RulesByRoute[route].Where(other => other.Port == rule.Port && other.Path == rule.Path);
        return !rule.IsConditional && route == rule.Route && site.GetAddresses(view).Contains(first.Request.Address)
            && rivals.All(other => other.Listener != rule.Listener || other.Protection == rule.Protection);
    }

    private bool IsSkipped(ServedLogin login, string client) => visit.Rule.LoginSkipObstacle is null
        && IpAddress.TryParse(client, out var address)
        && (login.SkippedRanges ?? []).Any(text => Prefix.TryParse(text, out var range) && range.Contains(address));

    private VisitProblem? CheckProvider()
    {
        if (last.Reason is LocalReplyReason.SignInFailed or LocalReplyReason.SignInRejected)
            return BlameRoute(VisitFault.SignInFailed, FindingReason.SignInFailing, first);

        // A provider shows an error page for an unknown client or redirect URI (RFC 6749, section 4.1.2.1).
        var isAtProvider = visit.Responses.SkipLast(1).Any(response => response.Reason == LocalReplyReason.SignIn)
            && last.Request.Url.GetLeftPart(UriPartial.Path) != first.Request.Url.GetLeftPart(UriPartial.Path);
        return isAtProvider && last is { Reason: null, Status: 400 or 404 }
            ? BlameRoute(VisitFault.ProviderRejectsRequest, FindingReason.SignInFailing, first)
            : null;
    }

    private VisitProblem? CheckCertificate(SiteResponse response)
    {
        if (response.Certificate is not { State: not ChainState.Trusted and var state })
            return null;

        // A site without TLS settings gets the default certificate, which its visitors never see.
        var isUnused = response == first && !RequiresHttps
            && site.Certificate?.Covers(response.Request.Url.Host) != true
            && site.Rules.Any(rule =>
                rule is { Protocol: ServedProtocol.Http, Action: not RuleAction.Redirect, ServesChallenges: false });
        if (isUnused || site.Host == ServedRule.AnyHost)
            return null;
        var impact = state switch
        {
            ChainState.MissingIntermediate => VisitImpact.Degraded,

            // A router with NAT shows the certificate to visitors, and a CDN does not.
            ChainState.StagingCa or ChainState.NotTimeValid when IsBehindOtherProxy => VisitImpact.Inconclusive,
            _ when IsBehindOtherProxy || state == ChainState.PrivateCa => VisitImpact.Notice,
            ChainState.UnknownIssuer => VisitImpact.Inconclusive,
            _ => VisitImpact.Down,
        };
        var problem = BlameRoute(VisitFault.CertificateRejected, FindingReason.CertificateRejected, response);
        return problem with { Impact = impact };
    }

    private VisitProblem? CheckRedirects()
    {
        if (visit.Responses.Any(IsDenied) && visit.RejectedCookie is not null && !IsBehindOtherProxy)
            return BlameRoute(VisitFault.SignInCookieRejected, FindingReason.SignInCookieRejected, first);
        if (visit.End == VisitEnd.Loop)
        {
            // A CDN or a tunnel usually serves HTTPS, over which browsers keep a Secure cookie.
            var mayWorkOverHttps = visit.RejectedCookie is not null && last.Request.Url.Scheme == "http";
            return mayWorkOverHttps ? ExcuseBehindOtherProxy(ClassifyLoop()) : ClassifyLoop();
        }

        var hasClosedPort = !last.IsConnected && last != first && last.Request.Address == first.Request.Address;
        if (!hasClosedPort && visit.End != VisitEnd.InternalHost)
            return null;
        var source = hasClosedPort ? visit.Responses[^2] : last;
        var problem = BlameRoute(VisitFault.RedirectUnreachable, FindingReason.RedirectUnreachable, source);
        return hasClosedPort ? ExcuseBehindOtherProxy(problem) : problem;
    }

    private VisitProblem ClassifyLoop()
    {
        var cycle = visit.Responses.Skip(visit.Responses.Count / 2).ToList();
        if (cycle.Find(IsDenied) is { } denied)
            return BlameRoute(VisitFault.LoginLoop, FindingReason.SignInLoop, denied);
        if (cycle.Find(response => response.Endpoint is not null) is { } forwarded)
            return BlameBackend(VisitFault.ApplicationLoop, FindingReason.EndpointRedirectLoop, forwarded);
        var fault = last.Record is null ? VisitFault.UnattributedLoop : VisitFault.RuleLoop;
        return BlameRoute(fault, FindingReason.RedirectLoop, last);
    }

    private VisitProblem? CheckResponse()
    {
        if (visit.PodPort == PodPortState.Tls && last.Record is { UsesBackendTls: false })
            return BlameBackend(VisitFault.BackendUsesTls, FindingReason.BackendUsesTls, last);
        if (visit.PodPort == PodPortState.Cleartext && last.Cause == FailureCause.TlsError)
            return BlameBackend(VisitFault.BackendLacksTls, FindingReason.RequestsFailing, last);

        var isOwnPage = last.Request.Url.AbsolutePath == first.Request.Url.AbsolutePath;
        var mayNeedCertificate = visit.Rule.Protocol == ServedProtocol.Tls || visit.Rule.RequestsClientCertificate;
        var isLimited = last.Reason is LocalReplyReason.RateLimited or LocalReplyReason.ConnectionLimited;
        return last switch
        {
            // Steps 2 to 5 judge the path to the IP.
            { IsConnected: false } => Doubt(VisitFault.NotConnected),
            { Status: 0, Certificate: null } when LacksHttps(last.Request.Url) => ExcuseBehindOtherProxy(
                BlameRoute(VisitFault.CertificateMissing, FindingReason.CertificateRejected, last)),
            { Status: 0, Record: null } when mayNeedCertificate => Doubt(VisitFault.MayNeedClientCertificate),
            { Status: 0 or >= 500 } when !isLimited => ClassifyFailure(),
            { Location.Scheme: not ("http" or "https") } => Doubt(VisitFault.RedirectToOtherScheme),
            { Status: < 400 or 401 } => null,
            { Reason: LocalReplyReason.SourceNotAllowed } => Doubt(VisitFault.SourceNotAllowed),
            { Reason: LocalReplyReason.NoRoute } when !isOwnPage || !visit.Rule.IsConditional =>
                BlameRoute(VisitFault.NoRule, FindingReason.RedirectUnreachable, last),
            { Reason: LocalReplyReason.Denied, Status: not 403 } => ClassifyFailure(),
            _ when IsFixedResponse() => DoubtFixedResponse(),
            { Reason: not null } => Doubt(VisitFault.RejectedByProxy),

            // An API often has no page at the path of its rule.
            { Status: 404 } when isOwnPage && !RequiresPath => null,
            { Status: 400 } => Doubt(VisitFault.RejectedAsBadRequest),
            { Status: 415 } => Doubt(VisitFault.MayBeGrpc),
            _ => Doubt(VisitFault.RejectedByApplication),
        };
    }

    private VisitProblem ClassifyFailure()
    {
        // At the login or on another host, the pods of the checked site are not at fault.
        if (visit.Responses.SkipLast(1).Any(IsDenied) && !IsAdmitted(last))
            return BlameRoute(VisitFault.FailedElsewhere, FindingReason.AuthFailing, first);
        if (!IsOnFirstHost(last))
            return BlameRoute(VisitFault.FailedElsewhere, FindingReason.RedirectUnreachable, first);

        if (IsFixedResponse())
            return DoubtFixedResponse();
        if (SilentPods.IsSilence(last.Cause) && last.Endpoint is not null)
            return BlameBackend(VisitFault.BackendSilent, FindingReason.RequestsFailing, last);
        if (last is not { Cause: FailureCause.ConnectionRefused, Endpoint: not null })
            return BlameRoute(VisitFault.RequestFailed, TrafficFindings.Classify(last.Reason, last.Cause), last);
        return visit.PodPort == PodPortState.Unknown
            ? BlameBackend(VisitFault.WrongTargetPort, FindingReason.RequestsFailing, last)
            : BlameBackend(VisitFault.BackendOnLocalhost, FindingReason.BackendOnLocalhost, last);
    }

    /// <summary>Without the proxy's record, the rule and the status identify a fixed response.</summary>
    private bool IsFixedResponse() => last.Status > 0 && (last.Record is null
        ? last == first && visit.Rule.FixedStatus == last.Status
        : last.Reason == LocalReplyReason.DirectResponse);

    private VisitProblem DoubtFixedResponse()
    {
        var problem = Doubt(VisitFault.FixedResponse);
        var applied = view.Served.RulesByRoute[problem.Subject].Where(rule => rule.Action == RuleAction.Respond)
            .SelectMany(rule => rule.Policies ?? []);
        var candidates = view.TrafficPolicies.Where(policy => policy.Spec.DirectResponse?.StatusCode == last.Status)
            .Select(policy => policy.Metadata.Key.ToObjectId("TrafficPolicy"));
        return problem with { Policy = applied.Intersect(candidates).FirstOrDefault() };
    }

    private bool IsOnFirstHost(SiteResponse response) => response.Request.Url.IdnHost == first.Request.Url.IdnHost;

    /// <summary>Returns whether the login has admitted a request to the application.</summary>
    private bool IsAdmitted(SiteResponse response) =>
        response.Record is { IsAuthorized: true } record && !IsLoginServer(record.Backend);

    private bool IsLoginServer(BackendId? backend) =>
        visit.Rule.AuthBackends?.Any(server => server.WithoutVariant == backend?.WithoutVariant) == true;

    private bool LacksHttps(Uri url) => url.Scheme == "https"
        && Site.Find(view, url.IdnHost)?.Rules.All(rule => rule.Protocol == ServedProtocol.Http) == true;

    private VisitProblem BlameRoute(VisitFault fault, FindingReason reason, SiteResponse response)
    {
        var route = response.Record?.Request.Route ?? visit.Rule.Route;
        return new VisitProblem(fault, reason, response, route);
    }

    private VisitProblem BlameBackend(VisitFault fault, FindingReason reason, SiteResponse response) =>
        response.Record?.Backend?.Service is { IsEmpty: false } service
            ? new VisitProblem(fault, reason, response, service)
            : BlameRoute(fault, reason, response);

    private VisitProblem BlameOpenLogin(VisitFault fault, SiteResponse response)
    {
        var problem = BlameRoute(fault, FindingReason.OpenLogin, response);
        var annotations = site.Routes.FirstOrDefault(route => route.Id == problem.Subject).Object?.Metadata.Annotations;
        var isAcknowledged = annotations?.GetValueOrDefault(Annotations.Acknowledge) == nameof(FindingReason.OpenLogin);
        return problem with { Impact = isAcknowledged ? VisitImpact.Notice : VisitImpact.Degraded };
    }

    private VisitProblem Doubt(VisitFault fault) =>
        BlameRoute(fault, FindingReason.SiteUnverified, last) with { Impact = VisitImpact.Inconclusive };

    private VisitProblem ExcuseBehindOtherProxy(VisitProblem problem) =>
        IsBehindOtherProxy ? problem with { Impact = VisitImpact.Notice } : problem;
}
