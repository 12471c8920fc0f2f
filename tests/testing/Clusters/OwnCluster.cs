using System.Text.RegularExpressions;
using Clarion.Testing.Processes;

namespace Clarion.Testing.Clusters;

/// <summary>A cluster that a contributor brings, such as kind or k3s (docs/development.md).</summary>
public static partial class OwnCluster
{
    /// <summary>Not KUBECONFIG: what happens to be there may be in production. Null: tests start a cluster.</summary>
    public static string? Kubeconfig { get; } =
        Environment.GetEnvironmentVariable("CLARION_KUBECONFIG") is { Length: > 0 } path
            ? Path.GetFullPath(path) : null;

    public static bool IsUsed => Kubeconfig is not null;

    /// <summary>
    /// Its nodes are not plugged into the tests' network (tests/e2e/network): this machine is the only client.
    /// </summary>
    public static bool IsUnwired => IsUsed && Environment.GetEnvironmentVariable("CLARION_WIRED") != "yes";

    /// <summary>The command that takes an image archive to the nodes.</summary>
    private static string LoadImage => Environment.GetEnvironmentVariable("CLARION_LOAD_IMAGE")
        ?? throw new InvalidOperationException("set CLARION_LOAD_IMAGE, for example to 'kind load image-archive'");

    /// <summary>The namespaces and kinds that tests delete, as <c>kubectl get -o name</c> prints them.</summary>
    [GeneratedRegex(@"metallb|gateway\.networking|^namespace/(web|monitoring|company-.|(test-)?load-?balancer)$")]
    public static partial Regex Deleted();

    /// <summary>Nodes take the name from the archive, so Clarion's own is replaced in a copy.</summary>
    public static Task LoadImageAsync(string name, string archive, CancellationToken cancellation) => (Command.Bash(
        $"""
        set -e
        work=$(mktemp -d) && trap 'rm -r "$work"' EXIT
        mkdir "$work/image" && tar -C "$work/image" -xf '{archive}'
        (cd "$work/image" && sed -i 's|{Installation.Image}|{name}|g' *.json && tar -cf ../image.tar *)
        {LoadImage} "$work/image.tar"
        """) with { TimeLimit = TimeSpan.FromMinutes(5) }).RunOrThrowAsync(cancellation);
}
