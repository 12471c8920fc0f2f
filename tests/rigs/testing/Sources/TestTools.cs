using System.Diagnostics.CodeAnalysis;

namespace Clarion.Testing.Sources;

/// <summary>Finds the binaries and data files that <c>tests/rigs/runner/install</c> downloads.</summary>
public static class TestTools
{
    /// <summary>The reason to report when a test is skipped because Kubernetes is not installed.</summary>
    public const string KubernetesSkipReason =
        "The Kubernetes binaries are missing. Put micromamba on the PATH and run tests/rigs/runner/install.";

    /// <summary>The reason to report when a test is skipped because Gateway API's files are not installed.</summary>
    public const string GatewayApiSkipReason =
        "Gateway API's CRDs are missing. Run tests/rigs/runner/install with access to github.com.";

    /// <summary>The reason to report when an integration test is skipped because a package is missing.</summary>
    public const string PackageSkipReason =
        "A package is missing. On Debian or Ubuntu, run: sudo tests/rigs/runner/packages cli";

    /// <summary>The folder that holds the tools. The environment variable <c>CLARION_TOOLS</c> overrides it.</summary>
    public static string Folder { get; } = Environment.GetEnvironmentVariable("CLARION_TOOLS") is { Length: > 0 } folder
        ? Path.GetFullPath(folder)
        : Path.Combine(SourceTree.Root, "artifacts", "tools", "default");

    /// <summary>Returns the path of a tool, or null if it is not installed.</summary>
    /// <param name="name">The path below <see cref="Folder"/>, such as <c>gateway-api/standard.yaml</c>.</param>
    public static string? Find(string name)
    {
        var path = Path.Combine(Folder, name);
        return Path.Exists(path) ? path : null;
    }

    /// <summary>Returns whether an executable, usually from a Debian package, is on the PATH.</summary>
    public static bool IsOnPath(string name) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
        .Any(folder => File.Exists(Path.Combine(folder, name)));

    /// <summary>Gets <see cref="Folder"/> if it contains etcd, kube-apiserver, kubectl and helm.</summary>
    public static bool TryFindKubernetes([NotNullWhen(true)] out string? folder)
    {
        string[] binaries = ["etcd", "kube-apiserver", "kubectl", "helm"];
        folder = binaries.All(name => Find(name) is not null) ? Folder : null;
        return folder is not null;
    }
}
