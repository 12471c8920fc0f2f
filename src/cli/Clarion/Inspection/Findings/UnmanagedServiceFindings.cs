using Clarion.Api.Core;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Exposure;
using Clarion.Translation.Ingresses.Classes;

namespace Clarion.Inspection.Findings;

/// <summary>
/// Finds the Gateways and IngressClasses whose Service lost its load balancer when Clarion's class changed. Such a
/// Service keeps its immutable <c>loadBalancerClass</c> and the IP in its status, so its owner looks healthy.
/// </summary>
internal static class UnmanagedServiceFindings
{
    public static IEnumerable<Diagnostic> Find(DryRun dryRun, GatewayView view) =>
    [
        .. view.Gateways.SelectMany(gateway => FindForGateway(dryRun, view, gateway)),
        .. view.Translation.Ingresses.Classes.Values.SelectMany(result => FindForClass(dryRun, view, result)),
    ];

    public static IEnumerable<Diagnostic> FindForGateway(
        DryRun dryRun, GatewayView view, Api.Gateways.Gateway gateway) =>
        view.Translation.ServiceSettings.TryGetValue(gateway.Metadata.Key, out var settings)
            ? FindForOwner(dryRun, gateway, gateway.Metadata.Key.ToObjectId("Gateway"), settings.LoadBalancerClass)
            : [];

    public static IEnumerable<Diagnostic> FindForClass(DryRun dryRun, GatewayView view, IngressClassResult result) =>
        FindForOwner(
            dryRun, result.Service.StandIn, new ObjectId("IngressClass", result.Service.Class.Metadata.Name),
            view.Translation.DefaultLoadBalancerClass);

    /// <param name="requestedClass">The class that a new Service of the owner would get, or null for none.</param>
    private static IEnumerable<Diagnostic> FindForOwner(
        DryRun dryRun, Api.Gateways.Gateway owner, ObjectId subject, string? requestedClass)
    {
        // Clarion's class is known only from the arguments of its pods.
        if (dryRun.Pods.Count == 0)
            return [];

        // A class that is requested explicitly can belong to a second installation of Clarion.
        return from service in dryRun.UnmanagedServices
               where GatewayService.IsOwnedBy(owner, service.Metadata) && HasAddressFromClarion(service)
               let serviceClass = service.Spec.LoadBalancerClass
               let isRequested = requestedClass is not null && serviceClass == requestedClass
               select Finding.Create(
                   isRequested ? DiagnosticSeverity.Warning : DiagnosticSeverity.Error,
                   FindingReason.ServiceClassMismatch,
                   subject,
                   $"Clarion no longer announces the IP of Service {service.Metadata.Key}, because the Service has "
                       + $"{DescribeClass(serviceClass)} and Clarion handles Services with "
                       + DescribeClass(dryRun.LoadBalancerClass));
    }

    /// <summary>A Service without the condition was given to another load balancer, for example by a webhook.</summary>
    private static bool HasAddressFromClarion(Service service) =>
        service.Status.Conditions?.Any(condition => condition.Type == ConditionTypes.AddressAllocated) == true;

    private static string DescribeClass(string? name) =>
        string.IsNullOrEmpty(name) ? "no loadBalancerClass" : $"loadBalancerClass \"{name}\"";
}
