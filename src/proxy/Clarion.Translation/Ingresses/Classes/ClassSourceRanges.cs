using Clarion.Api.Core;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Classes;

/// <summary>
/// Reads <see cref="Service.SourceRangesAnnotation"/> from the annotations for the Service of a class. kube-proxy
/// ignores the annotation, and enforces only the Service's field.
/// </summary>
internal static class ClassSourceRanges
{
    /// <summary>Ranges without a client. kube-proxy does not restrict an IP family that has no range.</summary>
    private static readonly string[] NoClients = ["0.0.0.0/32", "::/128"];

    /// <param name="text">The value of <see cref="IngressClassAnnotations.ServiceAnnotations"/>.</param>
    /// <param name="annotations">The parsed value, or null if it is invalid.</param>
    /// <returns>The ranges, or null if all clients are allowed. An invalid range admits no client.</returns>
    public static IReadOnlyList<string>? Read(
        string text, IReadOnlyDictionary<string, string>? annotations, List<Diagnostic> errors)
    {
        if (annotations is null)
            return text.Contains(Service.SourceRangesAnnotation, StringComparison.Ordinal) ? NoClients : null;
        if (AnnotationSyntax.Split(annotations.GetValueOrDefault(Service.SourceRangesAnnotation) ?? "")
            is not [_, ..] entries)
            return null;

        var ranges = new List<string>();
        foreach (var entry in entries)
        {
            if (Prefix.TryParse(entry, out var range))
            {
                ranges.Add($"{range}");
                continue;
            }

            errors.Add(RoutingReason.SettingIgnored.ToDiagnostic(
                $"The source range {UserText.Quote(entry)} of the Service is invalid, and admits no client.",
                "Use a CIDR such as 192.0.2.0/24.").AtAnnotation(IngressClassAnnotations.ServiceAnnotations));
        }

        return [.. ranges, .. NoClients.Where(none => !ranges.Exists(range => IsIPv6(range) == IsIPv6(none)))];
    }

    private static bool IsIPv6(string range) => range.Contains(':', StringComparison.Ordinal);
}
