using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses;
using Clarion.Translation.Reasons;

namespace Clarion.Inspection.Findings;

/// <summary>Finds problems with IngressClasses and Ingresses.</summary>
internal static class IngressFindings
{
    public static IEnumerable<Diagnostic> Find(GatewayView view) =>
    [
        .. new IngressClassSelector(view.AllIngresses.Classes).Managed.SelectMany(item => FindForClass(view, item)),
        .. view.Ingresses.SelectMany(result => FindForIngress(view, result)),
    ];

    /// <summary>Returns the findings of one of Clarion's classes.</summary>
    public static IEnumerable<Diagnostic> FindForClass(GatewayView view, IngressClass ingressClass)
    {
        var subject = new ObjectId("IngressClass", ingressClass.Metadata.Name);
        if (!view.Translation.Ingresses.Classes.TryGetValue(ingressClass.Metadata.Name, out var result))
            return [Finding.Create(DiagnosticSeverity.Error, FindingReason.IngressDisabled, subject, null)];
        var findings = GatewayFindings.FromDiagnostics(view, result.Problems).ToList();
        var isExplained = result.Problems.Any(problem => problem.Code == nameof(RoutingReason.AddressNotAssigned));
        if (result.Addresses.Count == 0 && !isExplained && view.IsListed("Service"))
        {
            var detail = view.Objects.FindService(result.Service.ServingKey) is null
                ? $"Service {result.Service.ServingKey} does not exist, so the Ingresses of the class have no IP"
                : $"Service {result.Service.ServingKey} has no IP, so the Ingresses of the class have none";
            var error = RoutingReason.AddressNotAssigned.ToDiagnostic(
                detail, "Run clarion explain on the IngressClass, and check the gateway controller's log.");
            findings.AddRange(GatewayFindings.FromDiagnostics(
                view, [error with { Subject = new ObjectId("IngressClass", ingressClass.Metadata.Name) }]));
        }

        return findings;
    }

    public static IEnumerable<Diagnostic> FindForIngress(GatewayView view, IngressResult result)
    {
        var subject = result.Ingress.Metadata.Key.ToObjectId(IngressNames.Kind);
        var isOverBudget = result.Problems.Any(problem => problem.Code == nameof(RoutingReason.BudgetExceeded));
        return
        [
            .. GatewayFindings.FromDiagnostics(view, result.Problems),
            .. view.IsTenancyKnown
                ? []
                : FindEvent(view, subject, result.Ingress.Metadata, RoutingReason.HostNotAssigned),
            .. GatewayFindings.FindBackendsWithoutEndpoints(view, subject),
            .. TrafficFindings.CheckProxies(view, subject),
            .. TrafficFindings.CheckRequests(view, IngressNames.Kind, result.Ingress.Metadata),
            .. isOverBudget ? [] : FindEvent(view, subject, result.Ingress.Metadata, RoutingReason.BudgetExceeded),
        ];
    }

    /// <summary>Returns whether a reason code stands for a setting that is skipped while the rest is served.</summary>
    public static bool IsIgnoredSetting(string code) =>
        code is nameof(RoutingReason.SettingIgnored) or nameof(RoutingReason.SettingAcknowledged);

    /// <summary>Returns the findings that count against the state of an Ingress.</summary>
    public static IEnumerable<Diagnostic> FindUnacknowledged(GatewayView view, IngressResult result) =>
        FindForIngress(view, result).Where(finding => finding.Code != nameof(RoutingReason.SettingAcknowledged));

    /// <summary>
    /// Reports a problem that the CLI cannot reproduce. An Event outlasts it, so the finding is a notice.
    /// </summary>
    private static IEnumerable<Diagnostic> FindEvent(
        GatewayView view, ObjectId subject, ObjectMeta metadata, RoutingReason reason) =>
        view.FindEvents(metadata).Where(item => item.Reason == reason.ToString()).Take(1).Select(
            item => GatewayFindings.FromRecordedText(
                    subject, reason, $"A recent Event reports: {item.Message}") with
                {
                    Severity = DiagnosticSeverity.Warning,
                });
}
