using Clarion.Api.Core;

namespace Clarion.Inputs;

/// <summary>The container of a role in a pod of Clarion's own, and what the role was started with.</summary>
public static class RoleContainer
{
    /// <summary>Finds it; null where the pod has none.</summary>
    public static Container? Of(Pod pod) =>
        pod.Spec.Containers?.FirstOrDefault(container => container.Name is "speaker" or "controller")
        ?? (pod.Spec.Containers is [var first, ..] ? first : null);

    /// <summary>An option that it was started with, as <c>--name=value</c> or <c>--name value</c>.</summary>
    public static string? Option(Pod pod, string name)
    {
        var arguments = Of(pod)?.Args ?? [];
        for (var i = 0; i < arguments.Count; i++)
        {
            if (arguments[i] == name)
                return i + 1 < arguments.Count && !arguments[i + 1].StartsWith('-') ? arguments[i + 1] : "";
            if (arguments[i].StartsWith(name + "=", StringComparison.Ordinal))
                return arguments[i][(name.Length + 1)..];
        }

        return null;
    }

    /// <summary>Whether it was started with an option that is on or off, and on.</summary>
    public static bool HasFlag(Pod pod, string name) =>
        Option(pod, name) is { } value && value is not ("false" or "0");
}
