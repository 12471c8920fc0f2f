using Clarion.Api.Meta;

namespace Clarion.Api.Gateways;

/// <summary>
/// gateway.networking.k8s.io/v1 BackendTLSPolicy: configures TLS from a Gateway to the endpoints of a Service.
/// </summary>
public sealed record BackendTlsPolicy : ApiObject
{
    public BackendTlsPolicySpec Spec { get; init => field = value ?? new(); } = new();

    public PolicyStatus Status { get; init => field = value ?? new(); } = new();
}

/// <summary>gateway.networking.k8s.io/v1 BackendTLSPolicy <c>spec</c>.</summary>
public sealed record BackendTlsPolicySpec
{
    public IReadOnlyList<PolicyTargetReference> TargetRefs { get; init => field = value ?? []; } = [];

    public BackendTlsValidation Validation { get; init => field = value ?? new(); } = new();

    /// <summary>Implementation-specific TLS options.</summary>
    public IReadOnlyDictionary<string, string>? Options { get; init; }
}

/// <summary>
/// gateway.networking.k8s.io/v1 BackendTLSPolicy <c>spec.targetRefs[]</c>. The target is in the policy's namespace.
/// </summary>
/// <param name="Group">The API group. Empty means the core group.</param>
/// <param name="SectionName">The name of a Service port, or null for all ports.</param>
public sealed record PolicyTargetReference(string Group, string Kind, string Name, string? SectionName = null);

/// <summary>gateway.networking.k8s.io/v1 BackendTLSPolicy <c>spec.validation</c>.</summary>
/// <param name="Hostname">
/// The server name (SNI) sent to the backend. The backend's certificate must be valid for it.
/// </param>
/// <param name="CaCertificateRefs">The CAs that are trusted to sign the backend's certificate.</param>
/// <param name="WellKnownCACertificates">
/// <c>System</c> to use the system trust store, or null to use the referenced CAs.
/// </param>
/// <param name="SubjectAltNames">If set, the certificate must match one of these names instead of the hostname.</param>
public sealed record BackendTlsValidation(
    string Hostname = "",
    IReadOnlyList<CaCertificateReference>? CaCertificateRefs = null,
    string? WellKnownCACertificates = null,
    IReadOnlyList<SubjectAltName>? SubjectAltNames = null);

/// <summary>A reference to an object that holds CA certificates under the key <c>ca.crt</c>.</summary>
/// <param name="Group">The API group. Null or empty means the core group.</param>
/// <param name="Namespace">The namespace. Null means the namespace of the referring object.</param>
public sealed record CaCertificateReference(
    string Name, string? Group = null, string? Kind = null, string? Namespace = null);

/// <summary>gateway.networking.k8s.io/v1 BackendTLSPolicy <c>spec.validation.subjectAltNames[]</c>.</summary>
/// <param name="Type">Hostname or URI. Determines which of the other fields is set.</param>
public sealed record SubjectAltName(string Type, string? Hostname = null, string? Uri = null);

/// <summary>gateway.networking.k8s.io/v1 <c>status</c> of a policy.</summary>
/// <param name="Ancestors">The status for each object that the policy affects.</param>
public sealed record PolicyStatus(IReadOnlyList<PolicyAncestorStatus>? Ancestors = null);

/// <summary>
/// gateway.networking.k8s.io/v1 <c>status.ancestors[]</c> of a policy: the status that one controller reports for one
/// Gateway.
/// </summary>
/// <param name="AncestorRef">The object that this status applies to.</param>
/// <param name="ControllerName">The controller that wrote this status.</param>
/// <param name="Conditions">The conditions of the policy for this object.</param>
public sealed record PolicyAncestorStatus(
    ParentReference AncestorRef, string ControllerName, IReadOnlyList<Condition> Conditions);
