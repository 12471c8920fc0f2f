using Clarion.Api.Meta;

namespace Clarion.Api.Gateways;

/// <summary>gateway.networking.k8s.io/v1 GatewayClass.</summary>
public sealed record GatewayClass : ApiObject
{
    public GatewayClassSpec Spec { get; init => field = value ?? new(); } = new();

    public GatewayClassStatus Status { get; init => field = value ?? new(); } = new();
}

/// <summary>gateway.networking.k8s.io/v1 GatewayClass <c>spec</c>.</summary>
public sealed record GatewayClassSpec(string? ControllerName = null, ParametersReference? ParametersRef = null);

/// <summary>gateway.networking.k8s.io/v1 GatewayClass <c>status</c>.</summary>
/// <param name="SupportedFeatures">The supported Gateway API features, sorted by name.</param>
public sealed record GatewayClassStatus(
    IReadOnlyList<Condition>? Conditions = null, IReadOnlyList<SupportedFeature>? SupportedFeatures = null);

/// <summary>gateway.networking.k8s.io/v1 GatewayClass <c>status.supportedFeatures[]</c>.</summary>
public sealed record SupportedFeature(string Name);
