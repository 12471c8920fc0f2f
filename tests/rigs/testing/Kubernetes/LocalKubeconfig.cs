namespace Clarion.Testing.Kubernetes;

/// <summary>Creates the content of a kubeconfig file for a <see cref="TestServer"/>.</summary>
public static class LocalKubeconfig
{
    /// <param name="token">The bearer token, or <c>null</c> for the administrator's token.</param>
    public static string Create(TestServer server, string? token = null) => $$$"""
        {"apiVersion": "v1", "kind": "Config", "current-context": "local",
         "clusters": [{"name": "local", "cluster": {
            "server": "https://127.0.0.1:{{{server.Port}}}",
            "certificate-authority-data": "{{{Convert.ToBase64String(File.ReadAllBytes(server.CaFile))}}}"}}],
         "users": [{"name": "admin", "user": {"token": "{{{token ?? server.Token}}}"}}],
         "contexts": [{"name": "local", "context": {"cluster": "local", "user": "admin"}}]}
        """;
}
