using Clarion.Api.Meta;

namespace Clarion.Api.Gateways;

/// <summary>
/// gateway.networking.x-k8s.io/v1alpha1 XBackendTrafficPolicy or XTelemetryPolicy. Clarion reads only their targets, to
/// report that the policies have no effect.
/// </summary>
public sealed record UnsupportedPolicy : ApiObject
{
    public UnsupportedPolicySpec Spec { get; init => field = value ?? new(); } = new();

    public PolicyStatus Status { get; init => field = value ?? new(); } = new();
}

/// <summary>The part of a policy's <c>spec</c> that all policies share (GEP-713).</summary>
public sealed record UnsupportedPolicySpec(IReadOnlyList<PolicyTargetReference>? TargetRefs = null);
