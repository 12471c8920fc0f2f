using System.Globalization;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Model.Communities;
using Clarion.Model.Validation;

namespace Clarion.Model.Advertisements;

/// <summary>
/// Validates a <c>metallb.io/v1beta1</c> BGPAdvertisement and converts it to a <see cref="BgpRule"/>.
/// </summary>
internal static class BgpRuleParser
{
    private const int Ipv4Bits = 32;
    private const int Ipv6Bits = 128;
    private const int MaxAsPathPrepend = 10;

    public static Parsed<BgpRule> Parse(BgpAdvertisement advertisement)
    {
        var errors = DiagnosticCollector.Create("BGPAdvertisement", advertisement.Metadata);
        var spec = advertisement.Spec;
        var scope = new AdvertisementScope(
            spec.IpAddressPools, spec.IpAddressPoolSelectors, spec.NodeSelectors, spec.ServiceSelectors);
        var communities = errors.RejectDuplicates(spec.Communities ?? [], "spec.communities");
        var rule = scope.ApplyTo(
            new BgpRule(advertisement.Metadata.Name)
            {
                Peers = errors.RejectDuplicates(spec.Peers ?? [], "spec.peers"),
                AggregationLength =
                    ReadNumber(spec.AggregationLength, 1, Ipv4Bits, Ipv4Bits, "aggregationLength", errors),
                AggregationLengthV6 =
                    ReadNumber(spec.AggregationLengthV6, 1, Ipv6Bits, Ipv6Bits, "aggregationLengthV6", errors),
                LocalPref = spec.LocalPref ?? 0,
                AsPathPrepend = ReadNumber(spec.AsPathPrepend, 0, MaxAsPathPrepend, 0, "asPathPrepend", errors),
                Communities = ReadCommunities(communities, errors),
                CommunityNames = communities.RemoveAll(IsNumeric),
            },
            errors);
        rule = ReadAnnotations(rule, advertisement.Metadata, errors);
        var isAggregated = rule.AggregationLength != Ipv4Bits || rule.AggregationLengthV6 != Ipv6Bits;
        if (isAggregated && !rule.ServiceSelectors.IsEmpty)
        {
            errors.Add("spec.serviceSelectors", ValidationReason.OutOfRange,
                "serviceSelectors cannot be combined with an aggregation length, because a shorter prefix also "
                    + "covers other Services",
                "Remove one of the two.");
        }

        return errors.ToResult(rule);
    }

    /// <summary>Reads the annotations, which hold the settings that MetalLB's CRD has no fields for.</summary>
    private static BgpRule ReadAnnotations(BgpRule rule, ObjectMeta metadata, DiagnosticCollector errors)
    {
        foreach (var (name, value) in Annotations.GetClarionAnnotations(metadata))
        {
            var field = $"metadata.annotations[{name}]";
            switch (name)
            {
                case Annotations.Med when uint.TryParse(
                    value, NumberStyles.None, CultureInfo.InvariantCulture, out var med):
                    rule = rule with { Med = med };
                    break;
                case Annotations.Weighted when bool.TryParse(value, out var isWeighted):
                    rule = rule with { IsWeighted = isWeighted };
                    break;
                case Annotations.Med or Annotations.Weighted:
                    errors.Add(field, ValidationReason.OutOfRange, $"\"{value}\" is not a valid value",
                        name == Annotations.Med ? $"Use a number from 0 to {uint.MaxValue}." : "Use true or false.");
                    break;
                default:
                    errors.AddWarning(field, ValidationReason.SettingIgnored,
                        $"unknown annotation \"{name}\" is ignored",
                        $"Use {Annotations.Med} or {Annotations.Weighted}.");
                    break;
            }
        }

        return rule;
    }

    /// <summary>Distinguishes a community value from a community name. As in MetalLB, names contain no colon.</summary>
    private static bool IsNumeric(string community) => community.Contains(':', StringComparison.Ordinal);

    private static CommunitySet ReadCommunities(IEnumerable<string> texts, DiagnosticCollector errors)
    {
        var communities = CommunitySet.Empty;
        foreach (var text in texts.Where(IsNumeric))
        {
            if (CommunitySet.TryParse(text, out var community))
                communities = communities.Union(community);
            else
                errors.Add("spec.communities", ValidationReason.OutOfRange,
                    $"\"{text}\" is not a valid BGP community", CommunityParser.FormatHint);
        }

        return communities;
    }

    private static int ReadNumber(
        int? value, int min, int max, int defaultValue, string field, DiagnosticCollector errors)
    {
        if (value is null || (value >= min && value <= max))
            return value ?? defaultValue;
        errors.Add($"spec.{field}", ValidationReason.OutOfRange, $"{value} is out of range", $"Use {min} to {max}.");
        return defaultValue;
    }
}
