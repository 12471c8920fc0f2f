using System.Diagnostics;
using Clarion.Api.Vocabulary;
using Clarion.Inspection.Findings;

namespace Clarion.Commands.Check.Sites;

/// <summary>Turns a visit and its problems into text.</summary>
internal static class VisitText
{
    private const int MaxShownUrlLength = 120;

    /// <summary>Describes the first request and the last response in one sentence.</summary>
    public static string Describe(Visit visit)
    {
        var first = visit.First;
        var last = visit.Last;
        var start = $"GET {Format(first.Request.Url)} to {first.Request.Address} {DescribeResult(first)}";
        if (visit.End == VisitEnd.Loop)
            return $"{start}, and the redirects never end";
        var rest = first == last ? "" : $", then {Format(last.Request.Url)} {DescribeResult(last)}";
        return last.Location is { } target ? $"{start}{rest} for {Format(target)}, which was not opened" : start + rest;
    }

    public static Diagnostic CreateFinding(Visit visit, VisitProblem problem)
    {
        var (severity, effect) = problem.Impact switch
        {
            VisitImpact.Notice => (DiagnosticSeverity.Warning, DiagnosticEffect.None),
            VisitImpact.Inconclusive => (DiagnosticSeverity.Warning, DiagnosticEffect.Unverified),
            VisitImpact.Degraded => (DiagnosticSeverity.Error, DiagnosticEffect.Degraded),
            _ => (DiagnosticSeverity.Error, DiagnosticEffect.Down),
        };
        var finding = Finding.Create(severity, problem.Reason, problem.Subject, GetMessage(visit, problem));
        return finding with { Effect = effect, Fix = GetFix(visit, problem) };
    }

    private static string GetMessage(Visit visit, VisitProblem problem)
    {
        var response = problem.Response;
        var url = Format(response.Request.Url);
        var host = response.Request.Url.Host;
        var owner = problem.AddressOwner.IsEmpty ? "no Service and no node" : $"{problem.AddressOwner}";
        return problem.Fault switch
        {
            VisitFault.NameLeadsElsewhere =>
                $"{host} resolves to {response.Request.Address}, which belongs to {owner}. {Describe(visit)}",
            VisitFault.LoginAdmitsAnonymous =>
                $"The login does not protect {url}: its server has admitted an anonymous request from "
                + $"{response.Record!.Client} to the application",
            VisitFault.LoginOnlyOnOtherPort =>
                $"The login does not protect {url}: an anonymous request has reached the application, which requires "
                + $"{problem.ProtectedTwin!.Protection} only on port {problem.ProtectedTwin.Port}",
            VisitFault.SignInAdmitsAnonymous =>
                $"The sign-in does not protect {url}: an anonymous request from {response.Record!.Client} has reached "
                + "the application",
            VisitFault.LoginSkipped =>
                $"The login of {url} was not tested, because this machine ({response.Record!.Client}) is in a skipped "
                + "range",
            VisitFault.SignInCookieRejected =>
                $"A visitor who starts at {url} cannot sign in, because browsers discard {visit.RejectedCookie}",
            VisitFault.CertificateRejected => $"The certificate of {host} {DescribeDefect(response.Certificate!)}",
            VisitFault.LoginLoop => DescribeLoop("The login", visit, response),
            VisitFault.ApplicationLoop => DescribeLoop("The application", visit, response),
            VisitFault.RuleLoop => DescribeLoop("A rule", visit, response),
            VisitFault.UnattributedLoop => DescribeLoop("A rule or the application", visit, response),
            VisitFault.RedirectUnreachable =>
                $"{url} redirects to {Format(response.Location!)}, which visitors cannot reach",
            VisitFault.BackendSilent when visit.Barrier is { } barrier =>
                $"{Describe(visit)}. {Explain(problem.Fault, visit.Last)} {barrier.Cause}",
            _ => $"{Describe(visit)}. {Explain(problem.Fault, visit.Last)}".Trim(),
        };
    }

    /// <summary>Returns the sentence that follows the description of the visit, or an empty string.</summary>
    private static string Explain(VisitFault fault, SiteResponse last) => fault switch
    {
        VisitFault.NotConnected => "This machine cannot connect to the IP.",
        VisitFault.LoginNotRecorded => "No proxy has reported whether the login admitted this request.",
        VisitFault.CertificateMissing => "The host has no certificate.",
        VisitFault.MayNeedClientCertificate => "The host may require a client certificate.",
        VisitFault.RedirectToOtherScheme => "The redirect does not lead to a web page.",
        VisitFault.ProviderRejectsRequest => "The identity provider rejects the request for a sign-in.",
        VisitFault.FailedElsewhere or VisitFault.RequestFailed or VisitFault.WrongTargetPort
            or VisitFault.BackendSilent or VisitFault.SignInFailed =>
            last.Record?.Detail is { } detail ? $"The proxy reports: {detail}" : "",
        VisitFault.BackendUsesTls => $"{last.Endpoint} expects TLS.",
        VisitFault.BackendLacksTls => $"{last.Endpoint} does not use TLS.",
        VisitFault.BackendOnLocalhost => $"{last.Endpoint} is open only inside the pod.",
        VisitFault.NoRule => "No rule matches that URL.",
        VisitFault.SourceNotAllowed =>
            $"The allow list rejects this machine, whose address at the proxy is {last.Record?.Client ?? "unknown"}.",
        VisitFault.RejectedByProxy => "The request did not reach the application.",
        VisitFault.FixedResponse => "The proxy is configured to send this response instead of the application's.",
        VisitFault.MayBeGrpc => "The application may be a gRPC service.",
        VisitFault.RejectedAsBadRequest or VisitFault.RejectedByApplication => "The application rejects the request.",
        _ => throw new UnreachableException($"The fault {fault} has no message."),
    };

    /// <returns>The fix, or null for that of the reason's catalog entry.</returns>
    private static string? GetFix(Visit visit, VisitProblem problem) => problem.Fault switch
    {
        VisitFault.NameLeadsElsewhere => $"Point the DNS record to {string.Join(" and ", problem.SiteAddresses)}.",
        VisitFault.NotConnected => "Run the check on a client.",
        VisitFault.LoginAdmitsAnonymous or VisitFault.LoginOnlyOnOtherPort or VisitFault.SignInAdmitsAnonymous
            when problem.Impact == VisitImpact.Notice =>
            "This is acknowledged. To test the login, run the check from outside.",
        VisitFault.SignInAdmitsAnonymous =>
            "Check that the provider requires credentials, and that no proxy is stale (clarion warnings).",
        VisitFault.LoginSkipped => "Run the check from outside too.",
        VisitFault.SignInFailed when visit.Last.Record?.Detail is not null => "",
        VisitFault.LoginOnlyOnOtherPort => "Apply the login to the route, or redirect this port to the other one.",
        VisitFault.CertificateRejected => GetFix(problem.Response.Certificate!.State),
        VisitFault.CertificateMissing when problem.Impact == VisitImpact.Notice =>
            "The CDN or tunnel must terminate TLS, and be a trusted proxy.",
        VisitFault.CertificateMissing =>
            "List the host in spec.tls or on an HTTPS listener, or remove the redirect to HTTPS.",
        VisitFault.FailedElsewhere => $"To find the cause, run clarion check {QuoteForShell(visit.Last.Request.Url)}",
        VisitFault.BackendLacksTls =>
            "Remove backend-protocol or the BackendTLSPolicy, or select the application's TLS port.",
        VisitFault.WrongTargetPort =>
            $"Set the Service's targetPort to the port on which the pods listen. It leads to {visit.Last.Endpoint}.",
        VisitFault.BackendSilent => visit.Barrier?.Fix ?? SilentPods.Fix,
        VisitFault.FixedResponse when !problem.Policy.IsEmpty =>
            $"If that is no longer intended, remove directResponse from {problem.Policy}.",
        VisitFault.FixedResponse => $"If that is not intended, correct the paths or the snippets of {problem.Subject}.",
        VisitFault.NoRule => "Add a rule for the URL, or correct the redirect that leads to it.",
        VisitFault.SourceNotAllowed =>
            "If visitors have that address, add it to the list. Otherwise, run the check from an allowed network.",
        VisitFault.RejectedAsBadRequest => "Check its allowed hosts, and whether its port expects TLS.",
        VisitFault.MayBeGrpc => "Test it with its own client.",
        _ => null,
    };

    private static string? GetFix(ChainState state)
    {
        const string AppendFix = CertificateFindings.AppendFix;
        return state switch
        {
            ChainState.StagingCa => "Use the production issuer.",
            ChainState.MissingIntermediate => AppendFix,
            ChainState.UnknownIssuer =>
                $"For a private CA, trust it on this machine or add it to the Secret as ca.crt. {AppendFix}",
            ChainState.PrivateCa => "Make sure that your visitors trust this CA.",
            _ => null,
        };
    }

    private static string DescribeDefect(CertificateVerdict certificate) => certificate.State switch
    {
        ChainState.WrongName => "is not valid for that name",
        ChainState.NotTimeValid => "has expired or is not valid yet, or an intermediate certificate has",
        ChainState.Invalid => "has a chain with a wrong signature or a violated constraint",
        ChainState.StagingCa => "comes from the staging server of Let's Encrypt",
        ChainState.MissingIntermediate => $"is served without the intermediate certificate \"{certificate.Issuer}\"",
        ChainState.UnknownIssuer =>
            $"has the unknown issuer \"{certificate.Issuer}\", which is a private CA or a missing intermediate "
            + "certificate",
        _ => $"comes from the private CA \"{certificate.Issuer}\"",
    };

    private static string DescribeLoop(string actor, Visit visit, SiteResponse source)
    {
        var cookie = visit.RejectedCookie is null ? "" : $". Browsers discard {visit.RejectedCookie}";
        return $"{actor} redirects {Format(source.Request.Url)} to {Format(source.Location!)} with {source.Status}, "
            + $"and the redirects never end{cookie}";
    }

    private static string DescribeResult(SiteResponse response) => response switch
    {
        { Error: { } error } => $"failed: {error}",
        { Reason: LocalReplyReason.SignIn, Status: 302 } => "was sent to the sign-in",
        { Reason: { } reason, Status: >= 400 } => $"returned {response.Status} ({reason})",
        _ => $"returned {response.Status}",
    };

    /// <summary>Quotes a URL that a backend has chosen.</summary>
    private static string QuoteForShell(Uri url) => $"'{Format(url).Replace("'", "%27", StringComparison.Ordinal)}'";

    /// <summary>Omits the query and the path's parameters, which can contain a token.</summary>
    private static string Format(Uri url)
    {
        var text = url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped)
            .Split(';')[0];
        return text.Length > MaxShownUrlLength ? $"{text[..MaxShownUrlLength]}..." : text;
    }
}
