using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Matching;
using Clarion.Routing.Reasons;

namespace Clarion.Routing.Settings;

/// <summary>
/// Reads a Gateway's annotations, which hold the settings that Gateway API has no field for. The annotations of its
/// GatewayClass provide defaults for size limits and trusted proxies.
/// </summary>
internal sealed class GatewaySettings
{
    private static readonly string[] AnnotationsForbiddenOnClass = [Annotations.SourceRanges, Annotations.ExternalAuth];

    public GatewaySettings(Gateway gateway, GatewayClass gatewayClass)
    {
        Limits = new SizeLimits(gateway.Metadata, gatewayClass.Metadata);

        var (trustedProxies, trustedProxiesError) = ReadTrustedProxies(gateway.Metadata, gatewayClass.Metadata);
        TrustedProxies = trustedProxies?.Count > 0 ? trustedProxies : null;

        var (sources, sourcesError) = SourceRanges.ReadWithError(gateway.Metadata, RoutingReason.InvalidParameters);
        AllowedSources = sources?.Count > 0 ? sources : null;

        Error = ValidateParametersRef(gateway)
            ?? sourcesError ?? trustedProxiesError ?? ValidateClass(gatewayClass);
    }

    public SizeLimits Limits { get; }

    /// <summary>The allowed client ranges, or null to allow all clients.</summary>
    public IReadOnlyList<Prefix>? AllowedSources { get; }

    /// <summary>The ranges of trusted downstream proxies, or null if there are none.</summary>
    public IReadOnlyList<Prefix>? TrustedProxies { get; }

    /// <summary>
    /// The validation error, or null. An invalid setting disables the Gateway, because ignoring the setting could admit
    /// unauthorized clients.
    /// </summary>
    public RoutingError? Error { get; }

    /// <summary>Returns the error that disables all Gateways of a class, or null.</summary>
    public static RoutingError? ValidateClass(GatewayClass gatewayClass)
    {
        if (gatewayClass.Spec.ParametersRef is null)
            return ValidateClassAnnotations(gatewayClass.Metadata);
        return new RoutingError(
            RoutingReason.InvalidParameters,
            $"GatewayClass {gatewayClass.Metadata.Name} sets parametersRef, which Clarion does not support.",
            "Remove the field.");
    }

    private static (IReadOnlyList<Prefix>? Ranges, RoutingError? Error) ReadTrustedProxies(
        ObjectMeta gateway, ObjectMeta gatewayClass)
    {
        var location = $"annotation {Annotations.TrustedProxies}";
        var list = gateway.Annotations?.GetValueOrDefault(Annotations.TrustedProxies);
        if (list is null)
        {
            list = gatewayClass.Annotations?.GetValueOrDefault(Annotations.TrustedProxies);
            location += $" of GatewayClass {gatewayClass.Name}";
        }

        // An empty value lets a Gateway override its class and trust no proxies.
        return SourceRanges.Parse(list is "" ? null : list, location, RoutingReason.InvalidParameters);
    }

    private static RoutingError? ValidateParametersRef(Gateway gateway)
    {
        if (gateway.Spec.Infrastructure?.ParametersRef is null)
            return null;
        return new RoutingError(
            RoutingReason.InvalidParameters,
            $"Gateway {gateway.Metadata.Key} sets infrastructure.parametersRef, which Clarion does not support.",
            "Remove the field.");
    }

    private static RoutingError? ValidateClassAnnotations(ObjectMeta gatewayClass)
    {
        if (AnnotationsForbiddenOnClass.FirstOrDefault(name => gatewayClass.Annotations?.ContainsKey(name) == true)
            is not { } key)
            return null;
        return new RoutingError(
            RoutingReason.InvalidParameters,
            $"Annotation {key} is not supported on GatewayClass {gatewayClass.Name}.",
            "Move the annotation to a Gateway or route.");
    }
}
