using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Backends;

/// <summary>A resolved port of a Service.</summary>
/// <param name="Name">The identifier, or null if the BackendTLSPolicy is unusable and requests must fail.</param>
/// <param name="UsesH2c">
/// Whether the port's <c>appProtocol</c> is <c>kubernetes.io/h2c</c> (HTTP/2 without TLS).
/// </param>
/// <param name="Tls">The settings for TLS connections to the backend, or null for plaintext.</param>
/// <param name="Policies">All BackendTLSPolicies that target the port, including those that do not take effect.</param>
internal sealed record Backend(BackendId? Name, bool UsesH2c, BackendTlsSettings? Tls, ValueArray<ObjectKey> Policies)
{
    /// <summary>The Service whose EndpointSlices have the endpoints, unless <see cref="External"/> is set.</summary>
    public ObjectKey Service { get; init; }

    public string PortName { get; init; } = "";

    /// <summary>The Service's port if it also takes endpoints whose port has another name, or null.</summary>
    public ServicePort? FallbackPort { get; init; }

    /// <summary>The only endpoint if the backend is given by a DNS name or an IP address, or null.</summary>
    public ExternalEndpoint? External { get; init; }

    /// <summary>Returns a backend with the same endpoints and other TLS settings, under a separate name.</summary>
    /// <param name="label">The text that identifies the settings.</param>
    public Backend CreateVariant(string label, BackendTlsSettings tls) =>
        Name is null ? this : this with { Name = Name.CreateVariant(label), Tls = tls };

    /// <summary>Creates the parts of the snapshot for a backend that has a name.</summary>
    public SnapshotPart[] CreateParts(TrackedObjects objects)
    {
        var endpoints = External is { } external
            ? [external.ToString()]
            : BackendService.SelectEndpoints(objects.GetEndpointSlices(Service), PortName, FallbackPort);
        var part = new SnapshotPart(new PartKey(PartKind.Endpoints, Name!.Text), Endpoints: endpoints);
        return Tls is null
            ? [part]
            : [part, new SnapshotPart(new PartKey(PartKind.BackendTls, Name.Text), BackendTls: Tls)];
    }
}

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
