using System.Text;
using System.Text.Json.Nodes;

namespace Clarion.Kubernetes.Credentials;

/// <summary>The <c>exec</c> section of a kubeconfig user, which specifies how to run a credential plugin.</summary>
/// <param name="Command">The path of the executable, or a name to look up in PATH.</param>
/// <param name="Version">The <c>apiVersion</c> that the plugin's output must have.</param>
internal sealed record ExecCommand(string Command, IReadOnlyList<string> Arguments, string Version)
{
    private const string ApiGroupPrefix = "client.authentication.k8s.io/";
    private const string ExtensionName = "client.authentication.k8s.io/exec";

    public IReadOnlyList<KeyValuePair<string, string>> Environment { get; init; } = [];

    public InteractiveMode Mode { get; init; } = InteractiveMode.IfAvailable;

    /// <summary>Gets the text to show if the executable is missing, or null if the kubeconfig has none.</summary>
    public string? InstallHint { get; init; }

    /// <summary>Gets the cluster information for the plugin, or null unless <c>provideClusterInfo</c> is set.</summary>
    public JsonObject? Cluster { get; init; }

    public static ExecCommand? Parse(KubeconfigEntry user, KubeconfigEntry cluster)
    {
        if (user.Content["exec"] is not { } node)
            return null;
        if (node is not JsonObject content)
            throw user.CreateException("exec", "it must be a mapping with apiVersion and command");
        var exec = user with { Content = content, Location = $"{user.Location}, exec" };
        var version = exec.GetRequiredString("apiVersion");
        if (version is not (ApiGroupPrefix + "v1" or ApiGroupPrefix + "v1beta1"))
            throw exec.CreateException(
                "apiVersion", $"{version} is not supported: update the plugin and use {ApiGroupPrefix}v1");
        return new ExecCommand(ReadCommand(exec), [.. ReadStrings(exec, "args")], version)
        {
            Environment = [.. ReadEnvironment(exec)],
            Mode = ReadInteractiveMode(exec, version),
            InstallHint = exec.GetString("installHint"),
            Cluster = exec.GetBoolean("provideClusterInfo") ? CreateClusterInfo(cluster) : null,
        };
    }

    /// <summary>
    /// Reads the command. A path with a slash is relative to the kubeconfig. A bare name is looked up in PATH.
    /// </summary>
    private static string ReadCommand(KubeconfigEntry exec)
    {
        var command = exec.GetRequiredString("command");
        return Path.GetFileName(command) != command ? exec.GetPath("command")! : command;
    }

    private static InteractiveMode ReadInteractiveMode(KubeconfigEntry exec, string version) =>
        exec.GetString("interactiveMode") switch
    {
        "Never" => InteractiveMode.Never,
        "IfAvailable" => InteractiveMode.IfAvailable,
        "Always" => InteractiveMode.Always,
        null when version == ApiGroupPrefix + "v1beta1" => InteractiveMode.IfAvailable,
        null => throw exec.CreateException("interactiveMode", "it is missing: use Never, IfAvailable or Always"),
        var unknownMode =>
            throw exec.CreateException("interactiveMode", $"{unknownMode} is not one of Never, IfAvailable, Always"),
    };

    private static IEnumerable<string> ReadStrings(KubeconfigEntry entry, string field) => entry.Content[field] switch
    {
        null => [],
        JsonArray list => list.Select(item =>
            KubeconfigEntry.AsString(item) ?? throw entry.CreateException(field, "each item must be a string")),
        _ => throw entry.CreateException(field, "it must be a list"),
    };

    private static IEnumerable<KeyValuePair<string, string>> ReadEnvironment(KubeconfigEntry exec)
    {
        foreach (var item in exec.Content["env"] as JsonArray ?? [])
        {
            if (item is not JsonObject pair || KubeconfigEntry.AsString(pair["name"]) is not { Length: > 0 } name)
                throw exec.CreateException("env", "each item must be a mapping with name and value");
            yield return new KeyValuePair<string, string>(name, KubeconfigEntry.AsString(pair["value"]) ?? "");
        }
    }

    private static JsonObject CreateClusterInfo(KubeconfigEntry cluster)
    {
        var result = new JsonObject();
        foreach (var field in (string[])["server", "tls-server-name", "insecure-skip-tls-verify", "proxy-url"])
        {
            if (cluster.Content[field] is { } value)
                result[field] = value.DeepClone();
        }

        if (cluster.ReadPem("certificate-authority") is { } caPem)
            result["certificate-authority-data"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(caPem));
        foreach (var item in cluster.Content["extensions"] as JsonArray ?? [])
        {
            if (item is JsonObject extension && KubeconfigEntry.AsString(extension["name"]) == ExtensionName)
                result["config"] = extension["extension"]?.DeepClone();
        }

        return result;
    }
}

/// <summary>
/// Specifies whether a credential plugin may prompt the user on the terminal (<c>interactiveMode</c>).
/// </summary>
internal enum InteractiveMode
{
    Never,
    IfAvailable,
    Always,
}
