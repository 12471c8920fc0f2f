using Clarion.Api.Vocabulary;
using Clarion.Model.Validation;

namespace Clarion.Model.Services;

/// <summary>Reads the annotations with which Cilium and kube-vip request or share an IP.</summary>
public static class ForeignAnnotationParser
{
    /// <summary>kube-vip has no sharing keys, so all Services with its annotation get the same key.</summary>
    private const string KubeVipSharingKey = "kube-vip";

    /// <summary>Limits the entries that are read from Cilium's namespace list, which has no size limit.</summary>
    private const int MaxSharingNamespaces = 256;

    /// <summary>
    /// Returns a warning for each supported annotation that has no effect, because another annotation overrides it or
    /// a required annotation is missing.
    /// </summary>
    public static IEnumerable<Diagnostic> FindIneffective(
        ServiceRequest request, IReadOnlyDictionary<string, string>? annotations)
    {
        if (annotations is null)
            yield break;
        foreach (var name in annotations.Keys.Where(ForeignAnnotations.IsSupported).Order(StringComparer.Ordinal))
        {
            if (DescribeIneffective(request, annotations, name) is var (detail, fix))
            {
                yield return ValidationReason.SettingIgnored.ToWarning(
                    request.Name.ToObjectId(), GetField(name), detail, fix);
            }
        }
    }

    /// <summary>Adds the foreign address request, and the foreign sharing key unless MetalLB's key is set.</summary>
    internal static ServiceRequest AddTo(ServiceRequest request, IReadOnlyDictionary<string, string>? annotations)
    {
        if (annotations is null)
            return request;
        if (FindName(annotations, ForeignAnnotations.RequestedIPs) is { } name)
            request = request with { ForeignRequest = ReadRequest(request, name, annotations[name].Trim()) };
        if (request.SharingKey is not null)
            return request;
        if (FindName(annotations, ForeignAnnotations.CiliumSharingKey) is { } keyName)
        {
            return request with
            {
                SharingKey = annotations[keyName],
                SharingScope = SharingScope.Cilium,
                SharingNamespaces = [.. ReadSharingNamespaces(annotations).Take(MaxSharingNamespaces)],
            };
        }

        return string.IsNullOrWhiteSpace(annotations.GetValueOrDefault(ForeignAnnotations.KubeVipLoadBalancerIPs))
            ? request
            : request with { SharingKey = KubeVipSharingKey, SharingScope = SharingScope.KubeVip };
    }

    private static ForeignRequest ReadRequest(ServiceRequest request, string name, string text)
    {
        var addresses = ServiceParser.ReadAddresses(text, request.Name.ToObjectId(), GetField(name), out var error);
        return new ForeignRequest(name, addresses, error);
    }

    private static string[] ReadSharingNamespaces(IReadOnlyDictionary<string, string> annotations) =>
        FindName(annotations, ForeignAnnotations.CiliumSharingNamespaces) is { } name
            ? annotations[name].Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            : [];

    private static (string Detail, string Fix)? DescribeIneffective(
        ServiceRequest request, IReadOnlyDictionary<string, string> annotations, string name)
    {
        ImmutableArray<string>[] groups =
        [
            ForeignAnnotations.RequestedIPs, ForeignAnnotations.CiliumSharingKey,
            ForeignAnnotations.CiliumSharingNamespaces,
        ];
        var value = annotations[name];
        var alternatives = groups.First(group => group.Contains(name));
        if (string.IsNullOrWhiteSpace(value) || FindName(annotations, alternatives) is not { } effectiveName)
            return null;
        if (annotations[effectiveName] != value)
            return ($"{UserText.Quote(value)} has no effect, because {effectiveName} takes precedence",
                "Remove one annotation.");
        if (ForeignAnnotations.RequestedIPs.Contains(name))
            return null;
        if (request is { SharingKey: not null, SharingScope: SharingScope.MetalLb })
        {
            return (
                $"{UserText.Quote(value)} has no effect, because {Annotations.AllowSharedIp.Name} takes precedence",
                "Remove one annotation.");
        }

        if (request.SharingScope != SharingScope.Cilium)
        {
            return ($"{UserText.Quote(value)} has no effect without a sharing key",
                $"Set {ForeignAnnotations.CiliumSharingKey[0]}.");
        }

        var isTruncated = ForeignAnnotations.CiliumSharingNamespaces.Contains(name)
            && ReadSharingNamespaces(annotations).Length > MaxSharingNamespaces;
        return isTruncated ? ($"only the first {MaxSharingNamespaces} namespaces apply", "Shorten the list.") : null;
    }

    /// <summary>Returns the first of the names that has a nonempty value, or null.</summary>
    private static string? FindName(IReadOnlyDictionary<string, string> annotations, ImmutableArray<string> names)
    {
        foreach (var name in names)
        {
            if (!string.IsNullOrWhiteSpace(annotations.GetValueOrDefault(name)))
                return name;
        }

        return null;
    }

    private static string GetField(string annotation) => $"metadata.annotations[{annotation}]";
}
