using Clarion.Api.Meta;

namespace Clarion.Kubernetes.Informers;

/// <summary>The net change of one object since the subscriber last took a change for it.</summary>
/// <param name="Before">The state that the subscriber last took, or null if the object is new.</param>
/// <param name="After">The latest state, or null if the object was deleted.</param>
public readonly record struct ObjectChange<T>(ObjectKey Key, T? Before, T? After)
    where T : class, IObject
{
    /// <summary>
    /// Gets whether the change leaves the UID, the generation, the labels and the annotations as they were. The
    /// generation changes only with the spec. The result is false for a resource without a generation.
    /// </summary>
    public bool IsStatusOnly =>
        Before?.Metadata is { Generation: not null } before && After?.Metadata is { } after
        && before.Generation == after.Generation && before.Uid == after.Uid
        && AreEqual(before.Annotations, after.Annotations) && AreEqual(before.Labels, after.Labels);

    private static bool AreEqual(
        IEnumerable<KeyValuePair<string, string>>? left, IEnumerable<KeyValuePair<string, string>>? right) =>
        (left ?? []).SequenceEqual(right ?? []);
}
