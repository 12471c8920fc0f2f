using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Validation;

/// <summary>Finds the annotations that TrafficPolicy has replaced. An object that has one fails closed.</summary>
internal static class RemovedAnnotations
{
    private static readonly (string Name, string Field)[] Replacements =
    [
        (Annotations.ClarionPrefix + "external-auth", "externalAuth"),
        (Annotations.ClarionPrefix + "source-ranges", "sourceRanges.allow"),
        (Annotations.ClarionPrefix + "trusted-proxies", "clientIP.trustedProxies"),
        (Annotations.ClarionPrefix + "max-body-size", "limits.bodySize"),
        (Annotations.ClarionPrefix + "max-header-size", "limits.headerSize"),
    ];

    public static bool Contains(string name) => FindReplacement(name) is not null;

    /// <summary>Returns the TrafficPolicy field that replaces an annotation, or null if it was not removed.</summary>
    public static string? FindReplacement(string name) => Array.Find(Replacements, entry => entry.Name == name).Field;

    /// <summary>Returns the error that keeps an object from being served, or null.</summary>
    public static RoutingError? Find(
        string kind, ObjectMeta metadata, RoutingReason reason = RoutingReason.UnsupportedValue)
    {
        if (metadata.Annotations is not { } annotations)
            return null;
        return RoutingError.Combine(
            from entry in Replacements
            where annotations.ContainsKey(entry.Name)
            select new RoutingError(
                reason,
                $"{kind} {metadata.Key} is not served because annotation {entry.Name} is no longer supported.",
                $"Set spec.{entry.Field} in a TrafficPolicy, and then remove the annotation."));
    }
}
