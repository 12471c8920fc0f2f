using Clarion.Testing.Kubernetes;

namespace Clarion.Tests.Integration.Support;

/// <summary>A temporary kubeconfig file with administrator credentials. Disposing it deletes the file.</summary>
internal sealed class TemporaryKubeconfig : IDisposable
{
    public string Path { get; } = System.IO.Path.GetTempFileName();

    /// <summary>
    /// Creates a kubeconfig for a server. Optionally overrides the port, or uses a credential plugin or another token
    /// instead of the server's token.
    /// </summary>
    public static TemporaryKubeconfig Create(
        TestServer server, int? port = null, string? plugin = null, string? token = null)
    {
        var user = plugin is null
            ? $"\"token\": \"{token ?? server.Token}\""
            : $"\"exec\": {{\"apiVersion\": \"client.authentication.k8s.io/v1\", \"interactiveMode\": \"Never\", "
                + $"\"command\": \"{plugin}\"}}";
        var file = new TemporaryKubeconfig();
        File.WriteAllText(file.Path, $$$"""
            {"current-context": "c", "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
             "users": [{"name": "u", "user": { {{{user}}} }}],
             "clusters": [{"name": "c", "cluster": {
                "server": "https://127.0.0.1:{{{port ?? server.Port}}}",
                "certificate-authority": "{{{server.CaFile}}}"}}]}
            """);
        return file;
    }

    public void Dispose() => File.Delete(Path);
}
