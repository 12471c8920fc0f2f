using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Backends;

/// <summary>A resolved port of a Service.</summary>
/// <param name="Name">
/// The key of the backend's endpoints in the snapshot, or null if its BackendTLSPolicy is unusable and requests must
/// fail.
/// </param>
/// <param name="UsesH2c">
/// Whether the port's <c>appProtocol</c> is <c>kubernetes.io/h2c</c> (HTTP/2 without TLS).
/// </param>
/// <param name="Tls">The settings for TLS connections to the backend, or null for plaintext.</param>
/// <param name="Policies">All BackendTLSPolicies that target the port, including those that do not take effect.</param>
internal sealed record Backend(
    string? Name, bool UsesH2c, BackendTlsSettings? Tls, IReadOnlyCollection<PolicyState> Policies);

/// <summary>The result of resolving a backend reference.</summary>
/// <param name="Backend">The backend, or null if the reference cannot be resolved.</param>
/// <param name="Error">The reason why the reference cannot be resolved, or null.</param>
internal readonly record struct BackendResolution(Backend? Backend, Diagnostic? Error = null);

/// <summary>Names the places where a backend reference can appear, so that a message points to the right one.</summary>
internal static class ReferenceFields
{
    public const string BackendRefs = "the route's backendRefs";
    public const string MirrorFilter = "the RequestMirror filter";
    public const string AuthFilter = "the ExternalAuth filter";
}
