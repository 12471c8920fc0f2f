using Clarion.Api.MetalLb;
using Clarion.Model.Validation;

namespace Clarion.Model.Communities;

/// <summary>The named BGP communities that one Community object defines.</summary>
internal sealed record CommunityNames(ImmutableArray<KeyValuePair<string, CommunitySet>> Values);

/// <summary>Validates a <c>metallb.io/v1beta1</c> Community and converts it to <see cref="CommunityNames"/>.</summary>
internal static class CommunityParser
{
    /// <summary>The part of an error message that describes the valid community formats.</summary>
    public const string FormatHint =
        "Use ASN:VALUE with numbers up to 65535, such as 65000:100, or a large community such "
        + "as large:65000:1:2.";

    public static Parsed<CommunityNames> Parse(Community community)
    {
        var errors = DiagnosticCollector.Create("Community", community.Metadata);
        var values = ImmutableArray.CreateBuilder<KeyValuePair<string, CommunitySet>>();
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, alias) in (community.Spec.Communities ?? []).Index())
        {
            var field = $"spec.communities[{index}]";
            if (string.IsNullOrEmpty(alias.Name))
                errors.Add($"{field}.name", ValidationReason.Required, "the community has no name", "Add one.");
            else if (!names.Add(alias.Name))
                errors.Add(
                    $"{field}.name", ValidationReason.Duplicate, $"\"{alias.Name}\" is listed twice", "Remove one.");
            else if (!CommunitySet.TryParse(alias.Value ?? "", out var value))
                errors.Add($"{field}.value", ValidationReason.OutOfRange,
                    $"\"{alias.Value}\" is not a valid BGP community", FormatHint);
            else
                values.Add(new KeyValuePair<string, CommunitySet>(alias.Name, value));
            if (alias.Name?.Contains(':', StringComparison.Ordinal) == true)
                errors.AddWarning($"{field}.name", ValidationReason.SettingIgnored,
                    $"no BGPAdvertisement can refer to \"{alias.Name}\", because text with a colon is read as a "
                        + "number",
                    "Remove the colon.");
        }

        errors.WarnAboutUnknownAnnotations(community.Metadata);
        return errors.ToResult(new CommunityNames(values.ToImmutable()));
    }
}
