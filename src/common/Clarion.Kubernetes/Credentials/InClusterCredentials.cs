using System.Diagnostics.CodeAnalysis;

namespace Clarion.Kubernetes.Credentials;

/// <summary>Loads the service account credentials that Kubernetes mounts into a pod.</summary>
internal static class InClusterCredentials
{
    public const string DefaultDirectory = "/var/run/secrets/kubernetes.io/serviceaccount";

    /// <param name="host">The API server's address. An IPv6 address has no brackets.</param>
    /// <param name="port">The API server's port, or null for 443.</param>
    public static bool TryLoad(
        string directory,
        string host,
        string? port,
        [NotNullWhen(true)] out ClientConfiguration? configuration,
        [NotNullWhen(false)] out string? error)
    {
        configuration = null;
        port ??= "443";
        var address = $"https://{(host.Contains(':') ? $"[{host}]" : host)}:{port}";
        if (!Uri.TryCreate(address, UriKind.Absolute, out var server))
        {
            error = $"KUBERNETES_SERVICE_HOST={host} and KUBERNETES_SERVICE_PORT={port} are not a valid address";
            return false;
        }

        var tokenFile = Path.Combine(directory, "token");
        var caFile = Path.Combine(directory, "ca.crt");
        if (Array.Find([tokenFile, caFile], file => !File.Exists(file)) is { } missingFile)
        {
            error = $"{missingFile} is missing: give the pod a service account (automountServiceAccountToken)";
            return false;
        }

        error = null;
        configuration = new ClientConfiguration()
        {
            Server = server,
            IsInCluster = true,
            Token = BearerToken.FromFile(tokenFile),
            CertificateAuthority = CertificateAuthority.FromFile(caFile),
            Namespace = ReadNamespace(directory) ?? "default",
        };
        return true;
    }

    private static string? ReadNamespace(string directory)
    {
        var file = Path.Combine(directory, "namespace");
        return File.Exists(file) && File.ReadAllText(file).Trim() is { Length: > 0 } name ? name : null;
    }
}
