using Clarion.Api.Vocabulary;
using Clarion.Inspection.Findings;
using Clarion.Inspection.Sites;
using Clarion.Translation.Views;

namespace Clarion.Commands.Check.Sites;

/// <summary>
/// Compares a visit with the configuration of its site. An error fails the check, a finding with the effect
/// <see cref="DiagnosticEffect.Unverified"/> makes it inconclusive, and any other finding is a notice.
/// </summary>
internal sealed class VisitEvaluator(ClusterSnapshot snapshot, GatewayView view, Site site, Visit visit)
{
    private const int MaxShownUrlLength = 120;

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

    /// <summary>Describes the first request and the last response in one sentence.</summary>
    public string Describe()
    {
        var first = visit.First;
        var start = $"GET {Format(first.Request.Url)} to {first.Request.Address} {DescribeResult(first)}";
        if (visit.End == VisitEnd.Loop)
            return $"{start}, and the redirects never end";
        var rest = first == last ? "" : $", then {Format(last.Request.Url)} {DescribeResult(last)}";
        return last.Location is { } target ? $"{start}{rest} for {Format(target)}, which was not opened" : start + rest;
    }

    public List<Diagnostic> Evaluate()
    {
        if (CheckName() is { } elsewhere)
            return [elsewhere];
        Diagnostic?[] findings =
            [CheckLogin(), .. visit.Responses.Select(CheckCertificate), CheckRedirects() ?? CheckResponse()];
        return [.. findings.OfType<Diagnostic>()];
    }

    /// <summary>Omits the query and the path's parameters, which can contain a token.</summary>
    private static string Format(Uri url)
    {
        var text = url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped)
            .Split(';')[0];
        return text.Length > MaxShownUrlLength ? $"{text[..MaxShownUrlLength]}..." : text;
    }

    private static string DescribeResult(SiteResponse response) => response switch
    {
        { Error: { } error } => $"failed: {error}",
        { Reason: { } reason, Status: >= 400 } => $"returned {response.Status} ({reason})",
        _ => $"returned {response.Status}",
    };

    private static Diagnostic ToNotice(Diagnostic finding) =>
        finding with { Severity = DiagnosticSeverity.Warning, Effect = DiagnosticEffect.None };

    private static Diagnostic ToInconclusive(Diagnostic finding) =>
        finding with { Severity = DiagnosticSeverity.Warning, Effect = DiagnosticEffect.Unverified };

    private static Diagnostic BlameBackend(Diagnostic finding, SiteResponse response) =>
        ServedState.GetServiceId(response.Record?.Backend ?? "") is { IsEmpty: false } service
            ? finding with { Subject = service }
            : finding;

    private Diagnostic Fail(FindingReason reason, SiteResponse response, string message) =>
        Finding.Create(DiagnosticSeverity.Error, reason, GetRoute(response), message) with
        {
            Effect = DiagnosticEffect.Down,
        };

    private Diagnostic Doubt(string explanation, string? fix = null) =>
        ToInconclusive(Fail(FindingReason.SiteUnverified, last, $"{Describe()}. {explanation}")) with { Fix = fix };

    private ObjectId GetRoute(SiteResponse response) =>
        response.Record?.Request.Route is { } route ? ObjectId.Parse(route) : visit.Rule.Route;

    /// <summary>Evaluates a visit to another IP of the cluster or the LAN, unless it forwards to the site.</summary>
    private Diagnostic? CheckName()
    {
        var address = visit.First.Request.Address;
        var hasReachedSite = visit.First.Record?.Request.Route is { } route
            && site.Routes.Any(entry => $"{entry.Id}" == route);
        if (hasReachedSite || site.GetAddresses(view).Contains(address))
            return null;
        var owner = snapshot.FindOwner(address) is { IsEmpty: false } id ? $"{id}" : "no Service and no node";
        var finding = Finding.Create(
            DiagnosticSeverity.Error, FindingReason.NameLeadsElsewhere, visit.Rule.Route,
            $"{visit.First.Request.Url.Host} resolves to {address}, which belongs to {owner}. {Describe()}");
        finding = finding with { Fix = $"Point the DNS record to {string.Join(" and ", site.GetAddresses(view))}." };

        // During a migration, the old controller still serves the site. A proxy in front may serve other networks.
        var works = last.Status is > 0 and < 500 and not 404 && visit.End != VisitEnd.Loop;
        return works || IsBehindOtherProxy
            ? ToInconclusive(finding)
            : finding with { Effect = DiagnosticEffect.Down };
    }

    private Diagnostic? CheckLogin()
    {
        // After a denial, the login server may admit requests for its own pages.
        var response = visit.Responses
            .TakeWhile(item => item.Reason != "Denied" && item.Request.Url.IdnHost == visit.First.Request.Url.IdnHost)
            .FirstOrDefault(IsAdmitted);
        Diagnostic finding;
        if (response is not null)
        {
            finding = Fail(
                FindingReason.OpenLogin, response,
                $"The login does not protect {Format(response.Request.Url)}: its server has admitted an anonymous "
                + $"request from {response.Record!.Client} to the application");
        }
        else if (FindProtectedTwin(site, visit.Rule) is { } twin && visit.First is { Status: > 0, Reason: null })
        {
            response = visit.First;
            finding = Fail(
                FindingReason.OpenLogin, response,
                $"The login does not protect {Format(response.Request.Url)}: an anonymous request has reached the "
                + $"application, which requires {twin.Protection} only on port {twin.Port}");
            finding = finding with { Fix = "Apply the login to the route, or redirect this port to the other one." };
        }
        else
        {
            // Any client can displace the records with a flood.
            var isUnrecorded = visit.Rule.AuthBackends is not null
                && visit.Responses.Any(item => item is { Record: null, Status: (>= 200 and < 400) or 404 });
            return isUnrecorded ? Doubt("No proxy has reported whether the login admitted this request.") : null;
        }

        var annotations = site.Routes.FirstOrDefault(route => route.Id == finding.Subject).Object?.Metadata.Annotations;
        return annotations?.GetValueOrDefault(Annotations.Acknowledge) == finding.Code
            ? ToNotice(finding) with { Fix = "This is acknowledged. To test the login, run the check from outside." }
            : finding with { Effect = DiagnosticEffect.Degraded };
    }

    /// <summary>Returns whether the login has admitted a request to the application.</summary>
    private bool IsAdmitted(SiteResponse response) =>
        response.Record is { IsAuthorized: true } record && !IsLoginServer(record.Backend);

    private bool IsLoginServer(string? backend) =>
        visit.Rule.AuthBackends?.Any(server => server.Split(' ')[0] == backend?.Split(' ')[0]) == true;

    private Diagnostic? CheckCertificate(SiteResponse response)
    {
        if (response.Certificate is not { State: not ChainState.Trusted and var state, Issuer: var issuer })
            return null;
        var host = response.Request.Url.Host;
        const string AppendFix = "Append the intermediate certificates to tls.crt, for example from fullchain.pem.";
        var (problem, fix) = state switch
        {
            ChainState.WrongName => ("is not valid for that name", null),
            ChainState.NotTimeValid => ("has expired or is not valid yet, or an intermediate certificate has", null),
            ChainState.Invalid => ("has a chain with a wrong signature or a violated constraint", null),
            ChainState.StagingCa => ("comes from the staging server of Let's Encrypt", "Use the production issuer."),
            ChainState.MissingIntermediate =>
                ($"is served without the intermediate certificate \"{issuer}\"", AppendFix),
            ChainState.UnknownIssuer => (
                $"has the unknown issuer \"{issuer}\", which is a private CA or a missing intermediate certificate",
                $"For a private CA, trust it on this machine or add it to the Secret as ca.crt. {AppendFix}"),
            _ => ($"comes from the private CA \"{issuer}\"", "Make sure that your visitors trust this CA."),
        };
        var finding = Fail(FindingReason.CertificateRejected, response, $"The certificate of {host} {problem}");
        finding = finding with { Fix = fix };

        // A site without TLS settings gets the default certificate, which its visitors never see.
        var isUnused = response == visit.First && !RequiresHttps && site.Certificate?.Covers(host) != true
            && site.Rules.Any(rule => rule.Protocol == ServedProtocol.Http && rule.Action != RuleAction.Redirect);
        if (isUnused || site.Host == ServedRule.AnyHost)
            return null;
        return state switch
        {
            ChainState.MissingIntermediate => finding with { Effect = DiagnosticEffect.Degraded },

            // A router with NAT shows the certificate to visitors, and a CDN does not.
            ChainState.StagingCa or ChainState.NotTimeValid when IsBehindOtherProxy => ToInconclusive(finding),
            _ when IsBehindOtherProxy || state == ChainState.PrivateCa => ToNotice(finding),
            ChainState.UnknownIssuer => ToInconclusive(finding),
            _ => finding,
        };
    }

    private Diagnostic? CheckRedirects()
    {
        var hasLogin = visit.Responses.Any(response => response.Reason == "Denied");
        if (hasLogin && visit.RejectedCookie is { } cookie && !IsBehindOtherProxy)
        {
            return Fail(
                FindingReason.SignInCookieRejected, visit.First,
                $"A visitor who starts at {Format(visit.First.Request.Url)} cannot sign in, because browsers discard "
                + cookie);
        }

        // A CDN or a tunnel usually serves HTTPS, over which browsers keep a Secure cookie.
        var mayWorkOverHttps = IsBehindOtherProxy && visit.RejectedCookie is not null
            && last.Request.Url.Scheme == "http";
        if (visit.End == VisitEnd.Loop)
            return mayWorkOverHttps ? ToNotice(DescribeLoop()) : DescribeLoop();
        var hasClosedPort = last is { IsConnected: false } && last != visit.First
            && last.Request.Address == visit.First.Request.Address;
        if (visit.End != VisitEnd.InternalHost && !hasClosedPort)
            return null;
        var source = hasClosedPort ? visit.Responses[^2] : last;
        var finding = Fail(
            FindingReason.RedirectUnreachable, source,
            $"{Format(source.Request.Url)} redirects to {Format(source.Location!)}, which visitors cannot reach");
        return hasClosedPort && IsBehindOtherProxy ? ToNotice(finding) : finding;
    }

    private Diagnostic DescribeLoop()
    {
        var cycle = visit.Responses.Skip(visit.Responses.Count / 2).ToList();
        var source = cycle.Find(response => response.Reason == "Denied")
            ?? cycle.Find(response => response.Record?.Request.Endpoint is not null) ?? last;
        var (reason, actor) = source switch
        {
            { Reason: "Denied" } => (FindingReason.SignInLoop, "The login"),
            { Record.Request.Endpoint: not null } => (FindingReason.EndpointRedirectLoop, "The application"),
            { Record: null } => (FindingReason.RedirectLoop, "A rule or the application"),
            _ => (FindingReason.RedirectLoop, "A rule"),
        };
        var cookie = visit.RejectedCookie is null ? "" : $". Browsers discard {visit.RejectedCookie}";
        var finding = Fail(
            reason, source,
            $"{actor} redirects {Format(source.Request.Url)} to {Format(source.Location!)} with {source.Status}, and "
            + $"the redirects never end{cookie}");
        return reason == FindingReason.EndpointRedirectLoop ? BlameBackend(finding, source) : finding;
    }

    private Diagnostic? CheckResponse()
    {
        var record = last.Record;
        var isOwnPage = last.Request.Url.AbsolutePath == visit.First.Request.Url.AbsolutePath;
        var mayNeedCertificate = visit.Rule.Protocol == ServedProtocol.Tls || visit.Rule.RequestsClientCertificate;
        if (visit.PodPort == PodPortState.Tls && record is { UsesBackendTls: false })
            return FailWithDetail(FindingReason.BackendUsesTls, $"{record.Request.Endpoint} expects TLS.");
        if (visit.PodPort == PodPortState.Cleartext && record is { Request.Cause: "TlsError" })
        {
            return FailWithDetail(FindingReason.RequestsFailing, $"{record.Request.Endpoint} does not use TLS.") with
            {
                Fix = "Remove backend-protocol or the BackendTLSPolicy, or select the application's TLS port.",
            };
        }

        return last switch
        {
            // Steps 2 to 5 judge the path to the IP.
            { IsConnected: false } => Doubt("This machine cannot connect to the IP.", "Run the check on a client."),
            { Status: 0, Certificate: null } when LacksHttps(last.Request.Url) => DescribeMissingCertificate(),
            { Status: 0, Record: null } when mayNeedCertificate => Doubt("The host may require a client certificate."),
            { Status: 0 or >= 500, Reason: not ("RateLimited" or "ConnectionLimited") } => DescribeFailure(),
            { Location.Scheme: not ("http" or "https") } => Doubt("The redirect does not lead to a web page."),
            { Status: < 400 or 401 } => null,
            { Reason: "SourceNotAllowed" } => Doubt(
                $"The allow list rejects this machine, whose address at the proxy is {record?.Client ?? "unknown"}.",
                "If visitors have that address, add it to the list. Otherwise, run the check from an allowed network."),
            { Reason: "NoRoute" } when !isOwnPage || !visit.Rule.IsConditional =>
                Fail(FindingReason.RedirectUnreachable, last, $"{Describe()}. No rule matches that URL.") with
                {
                    Fix = "Add a rule for the URL, or correct the redirect that leads to it.",
                },
            { Reason: "Denied", Status: not 403 } => DescribeFailure(),
            { Reason: not null } => Doubt("The request did not reach the application."),

            // An API often has no page at the path of its rule.
            { Status: 404 } when isOwnPage && !RequiresPath => null,
            { Status: 400 } => Doubt(
                "The application rejects the request.", "Check its allowed hosts, and whether its port expects TLS."),
            { Status: 415 } => Doubt("The application may be a gRPC service.", "Test it with its own client."),
            _ => Doubt("The application rejects the request."),
        };
    }

    private bool LacksHttps(Uri url) => url.Scheme == "https"
        && Site.Find(view, url.IdnHost)?.Rules.All(rule => rule.Protocol == ServedProtocol.Http) == true;

    private Diagnostic DescribeMissingCertificate()
    {
        var finding = Fail(FindingReason.CertificateRejected, last, $"{Describe()}. The host has no certificate.") with
        {
            Fix = "List the host in spec.tls or on an HTTPS listener, or remove the redirect to HTTPS.",
        };
        return IsBehindOtherProxy
            ? ToNotice(finding) with { Fix = "The CDN or tunnel must terminate TLS, and be a trusted proxy." }
            : finding;
    }

    private Diagnostic DescribeFailure()
    {
        var detail = last.Record?.Detail is { } text ? $"The proxy reports: {text}" : "";
        var isAtLogin = visit.Responses.SkipLast(1).Any(response => response.Reason == "Denied") && !IsAdmitted(last);
        if (isAtLogin || last.Request.Url.IdnHost != visit.First.Request.Url.IdnHost)
        {
            // The pods of the checked site are not at fault.
            var reason = isAtLogin ? FindingReason.AuthFailing : FindingReason.RedirectUnreachable;
            // A backend has chosen the URL, so it is quoted for the shell.
            var url = Format(last.Request.Url).Replace("'", "%27", StringComparison.Ordinal);
            var finding = Fail(reason, visit.First, $"{Describe()}. {detail}".Trim());
            return finding with { Fix = $"To find the cause, run clarion check '{url}'" };
        }

        var request = last.Record?.Request;
        if (request is not { Cause: "ConnectionRefused", Endpoint: { } endpoint })
            return Fail(TrafficFindings.Classify(last.Reason, request?.Cause), last, $"{Describe()}. {detail}".Trim());
        if (visit.PodPort != PodPortState.Unknown)
            return FailWithDetail(FindingReason.BackendOnLocalhost, $"{endpoint} is open only inside the pod.");
        return FailWithDetail(FindingReason.RequestsFailing, detail) with
        {
            Fix = $"Set the Service's targetPort to the port on which the pods listen. It leads to {endpoint}.",
        };
    }

    private Diagnostic FailWithDetail(FindingReason reason, string detail) =>
        BlameBackend(Fail(reason, last, $"{Describe()}. {detail}"), last);
}
