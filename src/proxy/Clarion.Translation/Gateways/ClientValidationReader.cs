using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Gateways;

/// <summary>Reads the client certificate validation (frontend mTLS) settings for a port of a Gateway.</summary>
internal static class ClientValidationReader
{
    /// <returns>
    /// The settings and all errors. The settings are null if validation is not configured or no CA is usable. If
    /// there are both settings and errors, only some of the CA references were resolved.
    /// </returns>
    public static (ClientValidation? Value, IReadOnlyList<Diagnostic> Errors) Read(
        Gateway gateway, int port, TrackedObjects objects)
    {
        if (FindValidation(gateway, port) is not { } validation)
            return (null, []);

        var caCertificates = new List<string>();
        var errors = new List<Diagnostic>();
        foreach (var reference in validation.CaCertificateRefs ?? [])
        {
            var (pem, error) = ResolveCaReference(gateway, reference, objects);
            if (error is not null)
                errors.Add(error);
            if (pem is not null)
                caCertificates.Add(pem);
        }

        if (caCertificates.Count == 0)
        {
            if (errors.Count == 0)
            {
                errors.Add(RoutingReason.InvalidCACertificateRef.ToDiagnostic(
                    $"The tls.frontend validation for port {port} has no caCertificateRefs.",
                    "Reference a ConfigMap or a ClusterTrustBundle that contains the CA certificates."));
            }

            return (null, errors);
        }

        var allowsInsecureFallback = validation.Mode == "AllowInsecureFallback";
        return (new ClientValidation(string.Join('\n', caCertificates), allowsInsecureFallback), errors);
    }

    /// <summary>Returns the settings that apply to a port, or null if clients are not validated.</summary>
    public static FrontendTlsValidation? FindValidation(Gateway gateway, int port)
    {
        var frontend = gateway.Spec.Tls?.Frontend;
        var tls = frontend?.PerPort?.FirstOrDefault(entry => entry.Port == port)?.Tls ?? frontend?.Default;
        return tls?.Validation;
    }

    private static (string? Pem, Diagnostic? Error) ResolveCaReference(
        Gateway gateway, CaCertificateReference reference, TrackedObjects objects)
    {
        var ns = gateway.Metadata.Namespace ?? "";
        if (GatewayObjects.GetCaCertificateKey(reference, ns) is not { } key)
            return (null, CaCertificateErrors.CreateUnsupportedKind(RoutingReason.InvalidCACertificateKind, reference));

        // A ClusterTrustBundle has no namespace and needs no ReferenceGrant.
        if (key.Namespace.Length > 0
            && ReferenceGrantValidator.Validate(objects, ("Gateway", ns), "ConfigMap", key)
                is { } error)
            return (null, error);

        var bundle = objects.FindCaCertificates(key);
        return bundle?.Pem is { } pem ? (pem, null) : (null, CaCertificateErrors.CreateUnusable(key, bundle?.Problem));
    }
}
