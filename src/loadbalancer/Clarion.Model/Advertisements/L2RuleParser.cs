using Clarion.Api.MetalLb;
using Clarion.Model.Validation;

namespace Clarion.Model.Advertisements;

/// <summary>Validates a <c>metallb.io/v1beta1</c> L2Advertisement and converts it to an <see cref="L2Rule"/>.</summary>
public static class L2RuleParser
{
    private const int MinWeight = 1;
    private const int MaxWeight = 100;

    public static Parsed<L2Rule> Parse(L2Advertisement advertisement)
    {
        var errors = DiagnosticCollector.Create("L2Advertisement", advertisement.Metadata);
        var spec = advertisement.Spec;
        var scope = new AdvertisementScope(
            spec.IpAddressPools, spec.IpAddressPoolSelectors, spec.NodeSelectors, spec.ServiceSelectors);
        return errors.ToResult(scope.ApplyTo(
            new L2Rule(advertisement.Metadata.Name)
            {
                Interfaces = [.. (spec.Interfaces ?? []).Distinct(StringComparer.Ordinal)],
                Preferences = ReadPreferences(spec.PreferredNodeSelectors ?? [], errors),
            },
            errors));
    }

    private static ImmutableArray<NodePreference> ReadPreferences(
        IReadOnlyList<PreferredNodeSelector> preferences, DiagnosticCollector errors)
    {
        var result = ImmutableArray.CreateBuilder<NodePreference>(preferences.Count);
        for (var i = 0; i < preferences.Count; i++)
        {
            var field = $"spec.preferredNodeSelectors[{i}]";
            var errorCountBefore = errors.Count;
            var nodeSelector = SelectorParser.Parse(preferences[i].Preference, $"{field}.preference", errors);
            if (preferences[i].Weight is < MinWeight or > MaxWeight)
            {
                errors.Add($"{field}.weight", ValidationReason.OutOfRange,
                    $"{preferences[i].Weight} is not a valid weight", $"Use {MinWeight} to {MaxWeight}.");
            }

            if (errors.Count == errorCountBefore)
                result.Add(new NodePreference(preferences[i].Weight, nodeSelector));
        }

        return result.ToImmutable();
    }
}
