using System.Text.RegularExpressions;
using Clarion.Testing.Processes;

namespace Clarion.Testing.Clusters;

/// <summary>
/// Describes an existing cluster that a contributor provides, such as kind or k3s (see docs/development.md).
/// </summary>
public static partial class ExternalCluster
{
    /// <summary>
    /// The kubeconfig from <c>CLARION_KUBECONFIG</c>, or <c>null</c> if the tests start their own cluster.
    /// <c>KUBECONFIG</c> is deliberately ignored, because it may point to a production cluster.
    /// </summary>
    public static string? Kubeconfig { get; } =
        Environment.GetEnvironmentVariable("CLARION_KUBECONFIG") is { Length: > 0 } path
            ? Path.GetFullPath(path) : null;

    public static bool IsUsed => Kubeconfig is not null;

    /// <summary>
    /// Whether the cluster's nodes are not attached to the test network (tests/rigs/cluster/external-network). This
    /// machine is then the only client.
    /// </summary>
    public static bool IsOffTestNetwork => IsUsed && Environment.GetEnvironmentVariable("CLARION_WIRED") != "yes";

    /// <summary>The command that loads an image archive into the nodes.</summary>
    private static string LoadImageCommand => Environment.GetEnvironmentVariable("CLARION_LOAD_IMAGE")
        ?? throw new InvalidOperationException(
            "CLARION_LOAD_IMAGE is not set. Set it to a command such as \"kind load image-archive\".");

    /// <summary>
    /// Matches the namespaces and CRDs that the tests delete, in the format of <c>kubectl get -o name</c>.
    /// </summary>
    [GeneratedRegex(
        @"metallb|clarion|gateway\.networking|^namespace/(web|monitoring|company-.|(test-)?load-?balancer)$")]
    public static partial Regex DeletedResourcesRegex();

    /// <summary>
    /// Loads an image under the given name. Nodes take the name from the archive, so this method changes the name in a
    /// copy of the archive.
    /// </summary>
    public static Task LoadImageAsync(string name, string archive, CancellationToken cancellation) => (Command.Bash(
        $"""
        set -e
        work=$(mktemp -d) && trap 'rm -r "$work"' EXIT
        mkdir "$work/image" && tar -C "$work/image" -xf '{archive}'
        (cd "$work/image" && sed -i 's|{Installation.Image}|{name}|g' *.json && tar -cf ../image.tar *)
        {LoadImageCommand} "$work/image.tar"
        """) with { TimeLimit = TimeSpan.FromMinutes(5) }).RunOrThrowAsync(cancellation);
}
