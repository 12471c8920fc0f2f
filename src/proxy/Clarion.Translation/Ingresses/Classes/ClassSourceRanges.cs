using Clarion.Api.Core;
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
    public static IReadOnlyList<Prefix>? Read(
        string text, IReadOnlyDictionary<string, string>? annotations, List<Diagnostic> errors)
    {
        if (annotations is null && text.Contains(Service.SourceRangesAnnotation, StringComparison.Ordinal))
        {
            errors.Add(CreateError(
                "The class admits no client, because its source ranges cannot be read.", "Correct the JSON."));
            return [];
        }

        var value = annotations?.GetValueOrDefault(Service.SourceRangesAnnotation);
        if (string.IsNullOrWhiteSpace(value))
            return null;
        var ranges = new List<Prefix>();
        var entries = value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        foreach (var entry in entries.DefaultIfEmpty(value))
        {
            if (Prefix.TryParse(entry, out var range))
            {
                ranges.Add(range);
                continue;
            }

            errors.Add(CreateError(
                $"The source range {UserText.Quote(entry)} of the Service is invalid, and admits no client.",
                "Use a CIDR such as 192.0.2.0/24."));
        }

        return ranges;
    }

    /// <summary>Returns the value for <see cref="ServiceSpec.LoadBalancerSourceRanges"/>.</summary>
    public static List<string>? Format(IReadOnlyList<Prefix>? ranges)
    {
        var texts = ranges?.Select(range => $"{range}").ToList();
        return texts?.Concat(NoClients.Where(none => !texts.Exists(text => IsIPv6(text) == IsIPv6(none)))).ToList();
    }

    /// <summary>Reports a Service in use that cannot enforce the ranges, and that hides the client's IP.</summary>
    public static Diagnostic DescribeHiddenClients(ExistingService service) => CreateError(
        $"The class admits no client, because Service {service.Key} has no source ranges and hides the client's IP.",
        "Set its loadBalancerSourceRanges, or its externalTrafficPolicy to Local.");

    /// <summary>Reports the ranges that have no effect, if the class and an existing Service differ in them.</summary>
    /// <param name="isEnforcedByProxies">Whether the proxies apply the ranges of the class to all clients.</param>
    public static IEnumerable<Diagnostic> FindIgnored(IngressClassService owner, bool isEnforcedByProxies)
    {
        if (owner.SourceRanges is not { } classRanges)
            yield break;

        // Before the cutover, the class's own Service copies the ranges of the first existing one.
        foreach (var existing in owner.Existing.Where((entry, index) => entry.IsServed || index == 0))
        {
            if (existing.Service is not { } service || ExistingService.GetSourceRanges(service) is not [_, ..] texts
                || AreEqual(texts, classRanges))
                continue;
            if (!isEnforcedByProxies)
            {
                yield return CreateError(
                    $"The source ranges of the class have no effect, because Service {existing.Key} has its own: "
                        + $"{UserText.Quote(string.Join(',', texts))}.",
                    "Give that Service and the class the same ranges, or remove them from one of the two.");
            }
            else if (service.Spec.LoadBalancerSourceRanges is null or [])
            {
                yield return CreateError(
                    $"The source ranges in the annotation of Service {existing.Key} have no effect on kube-proxy or "
                        + "the proxies, which apply those of the class.",
                    "Move the ranges to the Service's loadBalancerSourceRanges, or remove them.");
            }
        }
    }

    private static bool AreEqual(IReadOnlyList<string> texts, IReadOnlyList<Prefix> ranges) =>
        texts.Except(NoClients).Select(text => Prefix.TryParse(text.Trim(), out var range) ? $"{range}" : text)
            .ToHashSet(StringComparer.Ordinal).SetEquals(ranges.Select(range => $"{range}").Except(NoClients));

    private static Diagnostic CreateError(string detail, string fix) =>
        RoutingReason.SettingIgnored.ToDiagnostic(detail, fix).AtAnnotation(IngressClassAnnotations.ServiceAnnotations);

    private static bool IsIPv6(string range) => range.Contains(':', StringComparison.Ordinal);
}
