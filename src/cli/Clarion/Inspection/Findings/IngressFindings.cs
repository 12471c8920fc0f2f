using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Reasons;

namespace Clarion.Inspection.Findings;

/// <summary>Finds problems with IngressClasses and Ingresses.</summary>
internal static class IngressFindings
{
    public static IEnumerable<Diagnostic> Find(GatewayView view) =>
    [
        .. view.IngressSelector.Managed.SelectMany(item => FindForClass(view, item).Concat(FindForPorts(view, item))),
        .. view.Ingresses.SelectMany(ingress => FindForIngress(view, ingress)),
    ];

    /// <summary>Returns the findings of one of Clarion's classes that affect its sites.</summary>
    public static IEnumerable<Diagnostic> FindForClass(GatewayView view, IngressClass ingressClass)
    {
        var subject = new ObjectId("IngressClass", ingressClass.Metadata.Name);
        if (!view.IsIngressEnabled)
            return [Finding.Create(DiagnosticSeverity.Error, FindingReason.IngressDisabled, subject, null)];

        var findings = FindProblems(view, subject, ingressClass.Metadata).ToList();
        findings.RemoveAll(ClassPort.IsPortProblem);
        var isExplained = findings.Exists(finding => finding.Code == nameof(RoutingReason.AddressNotAssigned));
        if (view.Served.Find(subject) is { Addresses: [], Service: { } service } && !isExplained)
        {
            var error = RoutingReason.AddressNotAssigned.ToDiagnostic(
                $"Service {service.Namespace}/{service.Name} has no IP, so the Ingresses of the class have none",
                "Run clarion explain on the IngressClass, and check the gateway controller's log.");
            findings.Add(error with { Subject = subject, Related = service });
        }

        return findings;
    }

    /// <summary>Returns the findings of a class's TCP and UDP ports, which do not affect its sites.</summary>
    public static IEnumerable<Diagnostic> FindForPorts(GatewayView view, IngressClass ingressClass)
    {
        var subject = new ObjectId("IngressClass", ingressClass.Metadata.Name);
        return
        [
            .. FindProblems(view, subject, ingressClass.Metadata).Where(ClassPort.IsPortProblem),
            .. GatewayFindings.FindBackendsWithoutEndpoints(view, subject),
            .. TrafficFindings.CheckRequests(view, subject.Kind, ingressClass.Metadata),
        ];
    }

    public static IEnumerable<Diagnostic> FindForIngress(GatewayView view, Ingress ingress)
    {
        var subject = ingress.Metadata.Key.ToObjectId(IngressNames.Kind);
        return
        [
            .. FindProblems(view, subject, ingress.Metadata),
            .. GatewayFindings.FindBackendsWithoutEndpoints(view, subject),
            .. TrafficFindings.CheckProxies(view, subject),
            .. TrafficFindings.CheckAuthServers(view, subject),
            .. SignInFindings.FindForRoute(view, subject),
            .. TrafficFindings.CheckRequests(
                view, IngressNames.Kind, ingress.Metadata, Canaries.FindMains(view, ingress)),
        ];
    }

    /// <summary>Returns the findings that count against the state of an Ingress.</summary>
    public static IEnumerable<Diagnostic> FindUnacknowledged(GatewayView view, Ingress ingress) =>
    [
        .. FindForIngress(view, ingress).Where(finding =>
            finding.Code != nameof(RoutingReason.SettingAcknowledged) && !EndpointFindings.IsScaledToZero(finding)),
        .. (view.FindClass(ingress) is { } ingressClass ? FindForClass(view, ingressClass) : [])
            .Where(finding => finding.Code == nameof(RoutingReason.WriteRejected)),
    ];

    /// <summary>
    /// Returns the problems that the gateway controller has computed, or else those in its Events. An Event outlasts
    /// its problem, so it is only a notice.
    /// </summary>
    private static IEnumerable<Diagnostic> FindProblems(GatewayView view, ObjectId subject, ObjectMeta metadata) =>
        GatewayFindings.FindServedProblems(view, subject) ?? view.FindEvents(metadata).DistinctBy(item => item.Reason)
            .Select(item => GatewayFindings.FromRecordedText(
                subject, item.Reason, $"A recent Event reports: {item.Message}"))
            .Select(finding => finding with { Severity = DiagnosticSeverity.Warning, Effect = DiagnosticEffect.None });
}
