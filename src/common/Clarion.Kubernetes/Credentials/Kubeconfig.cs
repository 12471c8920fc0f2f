using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;
using Clarion.Kubernetes.Yaml;

namespace Clarion.Kubernetes.Credentials;

/// <summary>Loads a context with its cluster and user from kubeconfig files.</summary>
public static class Kubeconfig
{
    /// <param name="paths">
    /// The files. If several define the same name, the first definition wins, as with <c>KUBECONFIG</c>.
    /// </param>
    /// <param name="context">The context name, or null or empty for the current context.</param>
    public static bool TryLoad(
        IReadOnlyList<string> paths,
        string? context,
        [NotNullWhen(true)] out ClientConfiguration? configuration,
        [NotNullWhen(false)] out string? errorMessage)
    {
        configuration = null;
        errorMessage = null;
        try
        {
            var files = paths.Where(path => paths.Count == 1 || File.Exists(path))
                .Select(path => (Path: path, Content: Read(path))).ToList();
            configuration = Resolve(files, string.Join(", ", paths), context);
            return true;
        }
        catch (KubeconfigException exception)
        {
            errorMessage = exception.Message;
            return false;
        }
    }

    private static JsonObject Read(string path)
    {
        string text;
        if (Directory.Exists(path))
            throw new KubeconfigException($"cannot read kubeconfig {path}: it is a directory");
        try
        {
            text = File.ReadAllText(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new KubeconfigException($"cannot read kubeconfig {path}: {exception.Message}");
        }

        if (!YamlText.TryParse(text, out var root, out var error))
            throw new KubeconfigException($"kubeconfig {path}, {error}");
        return (root ?? new JsonObject()) as JsonObject
            ?? throw new KubeconfigException($"kubeconfig {path} is not a mapping with clusters, users and contexts");
    }

    private static ClientConfiguration Resolve(
        List<(string Path, JsonObject Content)> files, string paths, string? contextName)
    {
        contextName = files.Select(file => KubeconfigEntry.AsString(file.Content["current-context"]))
            .Prepend(contextName).FirstOrDefault(name => !string.IsNullOrEmpty(name))
            ?? throw new KubeconfigException(
                $"kubeconfig {paths} has no current-context: set one with --context or kubectl config use-context");
        var context = FindEntry("contexts", "context", contextName);
        var cluster = FindEntry("clusters", "cluster", context.GetRequiredString("cluster"));
        var user = context.GetString("user") is { } userName
            ? FindEntry("users", "user", userName)
            : context with { Content = [] };
        var (certificate, intermediates) = KubeconfigUser.ReadCertificates(user);
        return new ClientConfiguration()
        {
            Server = ReadUrl(cluster, "server", "an https URL", "https", "http")
                ?? throw cluster.CreateException("server", "it is missing"),
            Namespace = context.GetString("namespace") ?? "default",
            TlsServerName = cluster.GetString("tls-server-name"),
            InsecureSkipTlsVerify = cluster.GetBoolean("insecure-skip-tls-verify"),
            CertificateAuthority = ReadCertificateAuthority(cluster),
            IsCompressionDisabled = cluster.GetBoolean("disable-compression"),
            Proxy = ReadUrl(cluster, "proxy-url", "an http, https or socks5 URL", "http", "https", "socks5"),
            Token = KubeconfigUser.ReadToken(user),
            BasicCredentials = KubeconfigUser.ReadBasicCredentials(user),
            ClientCertificate = certificate,
            ClientCertificateChain = intermediates,
            Exec = ExecCommand.Parse(user, cluster) is { } command ? new ExecPlugin(command) : null,
            Impersonation = KubeconfigUser.ReadImpersonation(user),
        };

        KubeconfigEntry FindEntry(string section, string member, string name) =>
            (from file in files
             from item in (file.Content[section] as JsonArray ?? []).OfType<JsonObject>()
             where KubeconfigEntry.AsString(item["name"]) == name
             select new KubeconfigEntry(file.Path, $"{section} \"{name}\"", item[member] as JsonObject ?? []))
            .FirstOrDefault()
            ?? throw new KubeconfigException($"kubeconfig {paths} has no entry \"{name}\" under {section}");
    }

    private static Uri? ReadUrl(KubeconfigEntry cluster, string field, string expected, params string[] schemes)
    {
        if (cluster.GetString(field) is not { } text)
            return null;
        return Uri.TryCreate(text, UriKind.Absolute, out var url) && schemes.Contains(url.Scheme)
            ? url : throw cluster.CreateException(field, $"\"{text}\" is not {expected}");
    }

    private static CertificateAuthority? ReadCertificateAuthority(KubeconfigEntry cluster)
    {
        if (cluster.DecodeBase64("certificate-authority-data") is { } pem)
            return CertificateAuthority.FromPem(pem);
        return cluster.GetPath("certificate-authority") is { } path ? CertificateAuthority.FromFile(path) : null;
    }
}
