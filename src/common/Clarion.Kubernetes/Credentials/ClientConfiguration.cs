using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography.X509Certificates;

namespace Clarion.Kubernetes.Credentials;

/// <summary>The API server's address and the credentials to access it.</summary>
public sealed record ClientConfiguration
{
    /// <summary>Gets the server URL, such as <c>https://10.96.0.1:443</c>. A path prefix is preserved.</summary>
    public required Uri Server { get; init; }

    public string Namespace { get; init; } = "default";

    /// <summary>Gets the trusted CA, or null to use the system's trust store.</summary>
    public CertificateAuthority? CertificateAuthority { get; init; }

    /// <summary>
    /// Gets the name to verify the server's certificate against, or null to use the host in <see cref="Server"/>.
    /// </summary>
    public string? TlsServerName { get; init; }

    /// <summary>
    /// Gets whether certificate verification is disabled by the kubeconfig's <c>insecure-skip-tls-verify</c>.
    /// </summary>
    public bool InsecureSkipTlsVerify { get; init; }

    /// <summary>Gets the kubeconfig's <c>disable-compression</c>.</summary>
    public bool IsCompressionDisabled { get; init; }

    /// <summary>Gets whether the credentials belong to the ServiceAccount of this pod.</summary>
    public bool IsInCluster { get; init; }

    public BearerToken? Token { get; init; }

    public X509Certificate2? ClientCertificate { get; init; }

    /// <summary>
    /// Gets the intermediate certificates to send after the client certificate, for a server that trusts only the root
    /// CA.
    /// </summary>
    public X509Certificate2Collection ClientCertificateChain { get; init; } = [];

    /// <summary>
    /// Gets the Base64-encoded basic authentication credentials, or null. They are used only if there is no token.
    /// </summary>
    public string? BasicCredentials { get; init; }

    /// <summary>
    /// Gets the exec credential plugin, or null. It is used only if there is no token and no client certificate.
    /// </summary>
    public ExecPlugin? Exec { get; init; }

    public Impersonation? Impersonation { get; init; }

    /// <summary>Gets the URL of an HTTP, HTTPS or SOCKS5 proxy, or null to connect directly.</summary>
    public Uri? Proxy { get; init; }

    /// <summary>Gets the User-Agent, which appears in the audit log and becomes the field manager of writes.</summary>
    public string UserAgent { get; init; } = "clarion";

    /// <summary>
    /// Loads the configuration from the first available source: the given kubeconfig, the files in <c>KUBECONFIG</c>,
    /// the pod's service account, or <c>~/.kube/config</c>.
    /// </summary>
    /// <param name="kubeconfig">The path of a kubeconfig file, or null or empty to search for one.</param>
    /// <param name="context">The kubeconfig context, or null or empty for the current context.</param>
    public static bool TryLoad(
        string? kubeconfig,
        string? context,
        [NotNullWhen(true)] out ClientConfiguration? configuration,
        [NotNullWhen(false)] out string? error)
    {
        if (!string.IsNullOrEmpty(kubeconfig))
            return Kubeconfig.TryLoad([kubeconfig], context, out configuration, out error);
        if (Environment.GetEnvironmentVariable("KUBECONFIG") is { Length: > 0 } kubeconfigVariable)
        {
            var paths = kubeconfigVariable.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries);
            return Kubeconfig.TryLoad(paths, context, out configuration, out error);
        }

        if (Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_HOST") is { Length: > 0 } host)
        {
            return InClusterCredentials.TryLoad(
                InClusterCredentials.DefaultDirectory, host,
                Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_PORT"),
                out configuration, out error);
        }

        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        return Kubeconfig.TryLoad([Path.Combine(home, ".kube", "config")], context, out configuration, out error);
    }
}

/// <summary>The identity to impersonate in requests (Kubernetes user impersonation).</summary>
public sealed record Impersonation(string User)
{
    public string? Uid { get; init; }

    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <summary>Gets the extra user attributes. A key appears once for each of its values.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Extra { get; init; } = [];

    internal IEnumerable<KeyValuePair<string, string>> GetHeaders()
    {
        yield return new KeyValuePair<string, string>("Impersonate-User", User);
        if (Uid is not null)
            yield return new KeyValuePair<string, string>("Impersonate-Uid", Uid);
        foreach (var group in Groups)
            yield return new KeyValuePair<string, string>("Impersonate-Group", group);
        foreach (var (key, value) in Extra)
            yield return new KeyValuePair<string, string>(
                $"Impersonate-Extra-{Uri.EscapeDataString(key.ToLowerInvariant())}", value);
    }
}
