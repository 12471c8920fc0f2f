namespace Clarion.Testing.Clusters;

/// <summary>The status of a Clarion pod as reported by the API server.</summary>
/// <param name="Component">The component label: <c>controller</c> or <c>speaker</c>.</param>
/// <param name="Node">The node name, or an empty string before the pod is scheduled.</param>
/// <param name="IsReady">Whether the pod is Ready and not being deleted.</param>
/// <param name="Restarts">The restart count of the pod's only container.</param>
/// <param name="ContainerId">
/// The container ID in the form <c>containerd://ID</c>, or an empty string before the container starts.
/// </param>
/// <param name="Image">The image in the pod's spec.</param>
public sealed record PodSummary(
    string Name, string Component, string Node, bool IsReady, int Restarts, string ContainerId, string Image);
