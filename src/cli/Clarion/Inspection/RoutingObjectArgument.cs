using Clarion.Api.Meta;

namespace Clarion.Inspection;

/// <summary>
/// A Gateway, route, Ingress, IngressClass or TrafficPolicy named on the command line, as <c>KIND/NAME</c> or
/// <c>KIND/NAMESPACE/NAME</c>.
/// </summary>
/// <param name="Kind">The kind in its canonical spelling, such as <c>HTTPRoute</c>.</param>
/// <param name="Namespace">The namespace, or null to match any namespace.</param>
internal sealed record RoutingObjectArgument(string Kind, string? Namespace, string Name)
{
    /// <summary>The kind in its canonical spelling, followed by its plural and short names.</summary>
    private static readonly string[][] KindNames =
    [
        ["Gateway", "gateways", "gtw"], ["HTTPRoute", "httproutes"], ["GRPCRoute", "grpcroutes"],
        ["TLSRoute", "tlsroutes"], ["TCPRoute", "tcproutes"], ["UDPRoute", "udproutes"],
        ["Ingress", "ingresses", "ing"], ["IngressClass", "ingressclasses"], ["TrafficPolicy", "trafficpolicies"],
    ];

    /// <summary>Parses an argument. As in kubectl, the kind is case-insensitive and can be plural or short.</summary>
    /// <param name="defaultNamespace">The namespace to use if the text contains none.</param>
    /// <returns>The reference, or null if the text does not name an object of these kinds.</returns>
    public static RoutingObjectArgument? Parse(string text, string? defaultNamespace = null)
    {
        var parts = text.Split('/');
        if (parts.Length is not (2 or 3) || !parts.Skip(1).All(DnsName.IsSubdomain))
            return null;

        var kind = Array.Find(KindNames, names => names.Contains(parts[0], StringComparer.OrdinalIgnoreCase))?[0];
        if (kind is null)
            return null;
        if (kind == "IngressClass")
            return parts.Length == 2 ? new RoutingObjectArgument(kind, null, parts[1]) : null;
        return new RoutingObjectArgument(kind, parts.Length == 3 ? parts[1] : defaultNamespace, parts[^1]);
    }

    /// <summary>Parses an argument that can also name a Service, in which case the result is null.</summary>
    public static RoutingObjectArgument? Resolve(string text, string? defaultNamespace, ClusterView cluster) =>
        Parse(text, defaultNamespace) is { } argument && !argument.YieldsToService(text, cluster) ? argument : null;

    /// <summary>
    /// Returns whether the argument names a Service instead. <c>ingress</c> is a common name for a namespace, so a load
    /// balancer Service with exactly this NAMESPACE/NAME takes precedence over an Ingress unless <c>-n</c> is set.
    /// </summary>
    public bool YieldsToService(string text, ClusterView cluster) =>
        this is { Kind: "Ingress", Namespace: null } && cluster.Services.Any(service => $"{service.Name}" == text);

    /// <summary>Returns whether an object has this name and, if one was specified, this namespace.</summary>
    public bool Matches(ObjectMeta metadata) =>
        metadata.Name == Name && (Namespace is null || metadata.Namespace == Namespace);

    public override string ToString() => Namespace is null ? $"{Kind} {Name}" : $"{Kind} {Namespace}/{Name}";
}
