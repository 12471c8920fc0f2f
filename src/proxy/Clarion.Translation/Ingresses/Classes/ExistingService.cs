using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Exposure;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Classes;

/// <summary>
/// A Service that a class names in <see cref="IngressClassAnnotations.ExistingServices"/>. Clarion adds EndpointSlices
/// to it, and never writes or owns the Service itself.
/// </summary>
/// <remarks>
/// The operator adds <see cref="Label"/> to the Service's labels, so that both proxies serve, and then to its selector,
/// which then matches no pod. Without any selector, Kubernetes would keep the old endpoints (kubernetes#91072).
/// </remarks>
/// <param name="Service">The Service, or null if it does not exist.</param>
/// <param name="FurtherPorts">The TCP and UDP ports of the class.</param>
public sealed record ExistingService(
    ObjectKey Key, Service? Service, string ClassName, IReadOnlyList<ClassPort> FurtherPorts)
{
    /// <summary>The label that starts the cutover. Its value is the name of the IngressClass.</summary>
    public const string Label = IngressClassAnnotations.Prefix + "class";

    /// <summary>Whether the operator has started the cutover, so that the proxies are endpoints.</summary>
    public bool IsServed => FindClassName(Service) == ClassName;

    /// <summary>The ports of the class, under the names that they have in the Service.</summary>
    internal IEnumerable<ExposedPort> Ports =>
        from port in Service?.Spec.Ports ?? []
        from classPort in FindPorts(port).Take(1)
        select classPort with { Name = port.Name ?? "" };

    /// <summary>Returns the class whose endpoints a Service requests, or null.</summary>
    /// <remarks>The selector also counts, so that steps in the wrong order cause no lasting outage.</remarks>
    public static string? FindClassName(Service? service) =>
        service?.Metadata.Labels?.GetValueOrDefault(Label) ?? service?.Spec.Selector?.GetValueOrDefault(Label);

    /// <summary>Returns 80 for an HTTP port, 443 for an HTTPS port, and null for any other port.</summary>
    public static int? FindClassPort(ServicePort port) => port switch
    {
        { Protocol: not (null or "TCP") } => null,
        { Name: "http" or "web" } => 80,
        { Name: "https" or "websecure" } => 443,
        { Port: 80 or 443 } => port.Port,
        _ => null,
    };

    /// <summary>Returns the allowed CIDRs. As in Kubernetes, the field takes precedence over the annotation.</summary>
    public static IReadOnlyList<string> GetSourceRanges(Service service)
    {
        var annotation = service.Metadata.Annotations?.GetValueOrDefault(Service.SourceRangesAnnotation);
        return service.Spec.LoadBalancerSourceRanges is { Count: > 0 } ranges
            ? ranges
            : AnnotationSyntax.Split(annotation ?? "");
    }

    /// <summary>Returns whether the Service has the number and the protocol of a port.</summary>
    internal bool Lists(ClassPort port) => Service?.Spec.Ports?.Any(port.Matches) == true;

    /// <param name="slices">All EndpointSlices of the Service.</param>
    internal IEnumerable<Diagnostic> FindProblems(IEnumerable<EndpointSlice> slices)
    {
        if (Service is null)
        {
            yield return RoutingReason.AddressNotAssigned.ToDiagnostic(
                $"IngressClass {ClassName} cannot serve through Service {Key}, which does not exist.",
                $"Restore the Service, or correct the annotation {IngressClassAnnotations.ExistingServices}.");
        }
        else if (IsServed)
        {
            foreach (var port in (Service.Spec.Ports ?? []).Where(port => !FindPorts(port).Any()))
            {
                yield return RoutingReason.SettingIgnored.ToDiagnostic(
                    $"Clarion supplies no endpoints for port {port.Port}/{port.Protocol ?? "TCP"} of Service {Key}.",
                    $"Add the port to the annotation {IngressClassAnnotations.Ports}, or name it http or https.");
            }

            foreach (var slice in slices.Where(HasForeignEndpoints).OrderBy(slice => slice.Metadata.Key).Take(1))
                yield return DescribeForeignEndpoints(Service, slice);
        }
        else if (FindClassName(Service) is { } other)
        {
            yield return RoutingReason.SettingIgnored.ToDiagnostic(
                $"IngressClass {ClassName} does not serve through Service {Key}, which has {Label}: {other}.",
                $"Change that value to {ClassName}.");
        }
    }

    private static bool HasForeignEndpoints(EndpointSlice slice) => !ProxyEndpointSlices.IsProxySlice(slice)
        && slice.Endpoints?.Any(endpoint => endpoint.Conditions?.Ready != false) == true;

    /// <summary>Returns the ports of the class that can serve a port of the Service, the preferred one first.</summary>
    private IEnumerable<ExposedPort> FindPorts(ServicePort port) =>
        FurtherPorts.Where(further => further.Matches(port)).Select(further => further.Exposed)
            .Concat(IngressClassService.WebPorts.Where(web => web.Number == FindClassPort(port)));

    private Diagnostic DescribeForeignEndpoints(Service service, EndpointSlice slice) =>
        RoutingReason.ForeignEndpoints.ToDiagnostic(
            $"Service {Key} also sends traffic to the endpoints in EndpointSlice {slice.Metadata.Name}, which are not "
                + "Clarion's proxies.",
            service.Spec.Selector?.ContainsKey(Label) == true
                ? "Delete that EndpointSlice if it keeps its endpoints."
                : $"Add {Label}: {ClassName} to the Service's selector to complete the cutover.");
}
