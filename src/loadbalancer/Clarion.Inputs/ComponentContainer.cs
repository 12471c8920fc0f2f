using Clarion.Api.Core;

namespace Clarion.Inputs;

/// <summary>Finds the component's container in a Clarion pod and reads its command-line arguments.</summary>
public static class ComponentContainer
{
    /// <summary>
    /// Returns the speaker or controller container, or else the first container. Returns null if the pod has no
    /// containers.
    /// </summary>
    public static Container? Find(Pod pod) =>
        pod.Spec.Containers?.FirstOrDefault(container => container.Name is "speaker" or "controller")
        ?? (pod.Spec.Containers is [var first, ..] ? first : null);

    /// <summary>
    /// Returns the value of an option given as <c>--name=value</c> or <c>--name value</c>. Returns an empty string if
    /// the option has no value and null if it is absent.
    /// </summary>
    public static string? GetOption(Pod pod, string name) => GetOptions(pod, name).FirstOrDefault();

    /// <summary>Returns the value of each occurrence of an option, in the forms of <see cref="GetOption"/>.</summary>
    public static IEnumerable<string> GetOptions(Pod pod, string name)
    {
        var arguments = Find(pod)?.Args ?? [];
        for (var i = 0; i < arguments.Count; i++)
        {
            if (arguments[i] == name)
                yield return i + 1 < arguments.Count && !arguments[i + 1].StartsWith('-') ? arguments[i + 1] : "";
            if (arguments[i].StartsWith(name + "=", StringComparison.Ordinal))
                yield return arguments[i][(name.Length + 1)..];
        }
    }

    /// <summary>Returns whether a Boolean option is present and not set to <c>false</c> or <c>0</c>.</summary>
    public static bool HasFlag(Pod pod, string name) =>
        GetOption(pod, name) is { } value && value is not ("false" or "0");
}
