using Clarion.Testing.Sources;

namespace Clarion.Testing.Clusters;

/// <summary>The paths and names of the test cluster. They match <c>testcluster/layout.py</c>.</summary>
public static class LabFolder
{
    /// <summary>The folder in which the running cluster keeps its configuration, data and logs.</summary>
    public const string State = "/run/kube-lab";

    /// <summary>The root of the repository that this executable was built from.</summary>
    public static string Repository => SourceTree.Root;

    /// <summary>The prefix of the names of the cluster's network namespaces.</summary>
    public static string Prefix { get; } = ExternalCluster.IsUsed ? "klext-" : "kl-";
}
