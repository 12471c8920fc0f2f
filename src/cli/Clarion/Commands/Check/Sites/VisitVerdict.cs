using Clarion.Inspection.Findings;
using Clarion.Translation.Views;

namespace Clarion.Commands.Check.Sites;

/// <summary>The problems that a visit has shown. The visit has passed if there are none.</summary>
internal sealed record VisitVerdict(Visit Visit, IReadOnlyList<VisitProblem> Problems);

/// <summary>One problem of a visit, with the facts that <see cref="VisitText"/> needs to describe it.</summary>
/// <param name="Reason">The reason code, which several faults share.</param>
/// <param name="Response">The response that shows the problem.</param>
/// <param name="Subject">The route, Ingress or Service that is at fault.</param>
internal sealed record VisitProblem(VisitFault Fault, FindingReason Reason, SiteResponse Response, ObjectId Subject)
{
    public VisitImpact Impact { get; init; } = VisitImpact.Down;

    /// <summary>The owner of the visited IP for <see cref="VisitFault.NameLeadsElsewhere"/>, or empty.</summary>
    public ObjectId AddressOwner { get; init; }

    /// <summary>The IPs to which the name should resolve, for <see cref="VisitFault.NameLeadsElsewhere"/>.</summary>
    public IReadOnlyList<IpAddress> SiteAddresses { get; init; } = [];

    /// <summary>The rule that has the login, for <see cref="VisitFault.LoginOnlyOnOtherPort"/>.</summary>
    public ServedRule? ProtectedTwin { get; init; }

    /// <summary>The TrafficPolicy with the <see cref="VisitFault.FixedResponse"/>, or empty.</summary>
    public ObjectId Policy { get; init; }
}

/// <summary>The consequence of a <see cref="VisitProblem"/> for the check.</summary>
internal enum VisitImpact
{
    /// <summary>The check passes.</summary>
    Notice,
    Inconclusive,

    /// <summary>The check fails, although some visitors get the page.</summary>
    Degraded,

    /// <summary>The check fails, and visitors do not get the page.</summary>
    Down,
}

/// <summary>The fault that a visit has shown.</summary>
internal enum VisitFault
{
    NameLeadsElsewhere,
    NotConnected,

    LoginAdmitsAnonymous,
    LoginOnlyOnOtherPort,
    LoginNotRecorded,
    SignInAdmitsAnonymous,

    /// <summary>The request has passed without a login, because this machine is in a skipped range.</summary>
    LoginSkipped,

    /// <summary>The proxy cannot start or complete the sign-in.</summary>
    SignInFailed,
    ProviderRejectsRequest,
    SignInCookieRejected,

    CertificateRejected,
    CertificateMissing,
    MayNeedClientCertificate,

    LoginLoop,
    ApplicationLoop,
    RuleLoop,

    /// <summary>The redirects never end, and no proxy has a record that shows their source.</summary>
    UnattributedLoop,
    RedirectUnreachable,
    RedirectToOtherScheme,

    /// <summary>A request to the login or to another host has failed.</summary>
    FailedElsewhere,
    RequestFailed,
    BackendUsesTls,
    BackendLacksTls,
    BackendOnLocalhost,
    WrongTargetPort,

    /// <summary>The endpoint does not reply to the TCP handshake.</summary>
    BackendSilent,

    /// <summary>The proxy has sent an error status because it is configured to.</summary>
    FixedResponse,

    NoRule,
    SourceNotAllowed,
    RejectedByProxy,
    RejectedAsBadRequest,
    MayBeGrpc,
    RejectedByApplication,
}
