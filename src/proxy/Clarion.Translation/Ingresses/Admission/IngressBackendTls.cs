using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Translation.Ingresses.Admission;

/// <summary>
/// Applies <c>backend-protocol</c> and <c>proxy-ssl-*</c> to backends. A backend with TLS gets a separate name, so that
/// the annotations do not affect the other users of the Service port.
/// </summary>
internal static class IngressBackendTls
{
    private static readonly BackendTlsSettings Unverified = new("", null, IsVerified: false);

    /// <summary>Returns a backend that uses TLS without SNI or verification, which is nginx's default.</summary>
    public static Backend AddUnverified(Backend backend) => backend.CreateVariant("TLS", Unverified);

    /// <param name="tls">The value of <see cref="AnnotationSecrets.BackendTls"/>, or null for a canary.</param>
    public static Backend Apply(Backend backend, ObjectKey ingress, NginxBackend settings, BackendTlsSettings? tls)
    {
        if (backend.Name is null)
            return backend;
        if (settings.Tls is null && (!settings.UsesTls || backend.Tls is not null))
            return backend;
        if (settings is { Tls: null, ServerName: null })
            return AddUnverified(backend);
        tls ??= Unverified;
        if (settings is { Tls: null or { Hostname: null }, ServerName: { } name })
            tls = tls with { Hostname = name };

        // Verification needs a name.
        if (tls is { IsVerified: true, Hostname: "" })
            tls = tls with { Hostname = $"{backend.Service.Name}.{backend.Service.Namespace}.svc" };
        return backend.CreateVariant($"TLS of {ingress}", tls);
    }
}
