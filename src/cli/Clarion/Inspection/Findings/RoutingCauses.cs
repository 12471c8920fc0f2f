using Clarion.Api.Meta;
using Clarion.Health.Addresses;
using Clarion.Ipam.Reasons;
using Clarion.Placement.Reasons;
using Clarion.Translation.Reasons;

namespace Clarion.Inspection.Findings;

/// <summary>Traces the findings of Gateways, routes and Ingresses back to the findings that cause them.</summary>
/// <param name="findings">All findings, among which the causes are searched.</param>
internal sealed class RoutingCauses(ClusterView cluster, GatewayView view, IReadOnlyList<Diagnostic> findings)
{
    private readonly ILookup<ObjectId, Diagnostic> errorsBySubject =
        findings.Where(finding => finding.IsError).ToLookup(finding => finding.Subject);

    private readonly ILookup<(string Code, ObjectId Related, string? Detail), Diagnostic> findingsByReference =
        findings.ToLookup(finding => (finding.Code, finding.Related, finding.Detail));

    private readonly ILookup<ObjectId, ObjectId> routesByOwner =
        view.Served.Rules.ToLookup(rule => rule.Owner, rule => rule.Route);

    /// <summary>The Gateway or IngressClass that clients reach through each Service.</summary>
    private readonly ILookup<ObjectId, ObjectId> ownersByService = (
        from owner in view.Owners
        from service in cluster.Snapshot.Services.Items
        where view.IsEntryPoint(owner, service)
        select (Service: service.Metadata.Key.ToObjectId("Service"), Owner: owner))
        .ToLookup(entry => entry.Service, entry => entry.Owner);

    /// <summary>Returns the direct cause of a finding, or null if there is none among the proxy's objects.</summary>
    public Diagnostic? FindCause(Diagnostic finding) => finding.Code switch
    {
        nameof(RoutingReason.NoProxyReady) => FindUnready(GatewayFindings.Proxies),
        nameof(PlacementReason.NoEndpoints) when ownersByService.Contains(finding.Subject) =>
            FindUnready(GatewayFindings.Proxies) ?? FindUnready(GatewayFindings.Controllers)
                ?? FindRejectedWrite(ownersByService[finding.Subject].First()),
        nameof(RoutingReason.WriteRejected) when finding.Subject != GatewayFindings.Controllers =>
            finding with { Subject = GatewayFindings.Controllers },
        nameof(FindingReason.GatewayNotReconciled) => FindUnready(GatewayFindings.Controllers),
        nameof(FindingReason.GatewayPodsNotReady) when finding.Subject == GatewayFindings.Proxies =>
            AreProxiesWaiting() ? FindUnready(GatewayFindings.Controllers) : null,
        nameof(RoutingReason.AddressNotAssigned) or nameof(RoutingReason.AddressNotUsable) =>
            FindAddressCause(finding.Subject) ?? FindRejectedWrite(finding.Subject),
        nameof(FindingReason.BackendUnavailable) => FindEndpointCause(finding),
        nameof(FindingReason.RequestsFailing) or nameof(FindingReason.AuthFailing) =>
            errorsBySubject[finding.Subject].FirstOrDefault(other => ExplainsFailures(other, finding)),
        nameof(FindingReason.SignInFailing) when !finding.Related.IsEmpty =>
            finding with { Subject = finding.Related, Related = default },
        nameof(RoutingReason.InvalidCertificateRef) =>
            CertificateFindings.FindPending(view, finding.Related) ?? FindSharedReference(finding),
        _ when finding.Related.Kind == "TrafficPolicy" => errorsBySubject[finding.Related].FirstOrDefault(),
        _ => FindSharedReference(finding),
    };

    /// <summary>
    /// Moves an allocation failure from a Gateway's Service to the Gateway, because the Service is generated from it.
    /// </summary>
    public Diagnostic? FindRequester(Diagnostic finding) =>
        AllocationReasons.Catalog.All.Contains(finding.Reason)
        && ownersByService[finding.Subject].FirstOrDefault() is { Kind: "Gateway" } gateway
            ? finding with { Subject = gateway, Field = "" }
            : null;

    /// <summary>Adds the routes and Ingresses behind a Service that is down to the affected objects.</summary>
    public Diagnostic AddRoutes(Diagnostic finding)
    {
        if (finding.Effect != DiagnosticEffect.Down || !ownersByService.Contains(finding.Subject))
            return finding;
        var routes = ownersByService[finding.Subject].SelectMany(owner => routesByOwner[owner]);
        return finding with { Affected = [.. finding.Affected.Union(routes)] };
    }

    /// <summary>Requests are rejected if their rule has no valid backend or fails closed.</summary>
    private static bool ExplainsFailures(Diagnostic other, Diagnostic failures) =>
        failures.Effect == DiagnosticEffect.Rejected
            ? other.Code == nameof(RoutingReason.BackendNotFound) || other.Effect == DiagnosticEffect.FailsClosed
            : other.Code == nameof(FindingReason.BackendUnavailable) && other.Related == failures.Related;

    private Diagnostic? FindUnready(ObjectId workload) => errorsBySubject[workload].FirstOrDefault();

    private Diagnostic? FindRejectedWrite(ObjectId owner) =>
        errorsBySubject[owner].FirstOrDefault(other => other.Code == nameof(RoutingReason.WriteRejected));

    /// <summary>A proxy that runs is not Ready until it has received its first configuration.</summary>
    private bool AreProxiesWaiting() => view.Pods!.Where(pod => pod.Component == "gateway-proxy")
        .Any(pod => pod.Object.Status.Phase == "Running" && !PodCauses.IsFailing(pod));

    private Diagnostic? FindAddressCause(ObjectId owner) => ownersByService
        .Where(owners => owners.Contains(owner)).SelectMany(owners => errorsBySubject[owners.Key])
        .FirstOrDefault(other => AllocationReasons.Catalog.All.Contains(other.Reason)
            || other.Code is nameof(PlacementReason.NoAddress) or nameof(FindingReason.ServiceClassMismatch)
                or nameof(AddressHealthReason.StatusWriterConflict));

    private Diagnostic? FindEndpointCause(Diagnostic finding)
    {
        if (finding.Related.IsEmpty)
            return null;
        var onService = finding with { Subject = finding.Related, Related = default };
        if (view.BackendPods is not { } pods)
            return onService;
        return EndpointFindings.Find(pods, new ObjectKey(finding.Related.Namespace, finding.Related.Name))
            ?? onService with { Fix = "Check that the Service's targetPort is the name of a container port." };
    }

    /// <summary>If several objects have the same problem with a Secret or a Service, that one needs the fix.</summary>
    private Diagnostic? FindSharedReference(Diagnostic finding) =>
        finding.Related.Kind is "Secret" or "Service"
        && findingsByReference[(finding.Code, finding.Related, finding.Detail)].Any(
            other => other.Subject != finding.Subject)
            ? finding with { Subject = finding.Related, Related = default, Field = "", Fix = null }
            : null;
}
