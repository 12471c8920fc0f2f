using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies.Foreign;

namespace Clarion.Translation.Policies;

/// <summary>The policies that affect one object and its sections.</summary>
internal sealed class TargetPolicies
{
    private readonly ILookup<string?, PolicyBinding> bySection;

    /// <param name="bindings">The bindings to the object and its sections, in any order.</param>
    public TargetPolicies(IReadOnlyList<PolicyBinding> bindings)
    {
        Bindings = bindings;

        // One policy that denies all traffic is enough, which bounds the lists even for rejected policies.
        var deniedSections = new HashSet<string?>(StringComparer.Ordinal);
        var effective = bindings.Where(binding => binding.Part is not null).OrderBy(binding => binding.Policy.Age)
            .Where(binding => !binding.DeniesAll || deniedSections.Add(binding.Scope.Section)).ToList();

        // The oldest provider of each level precedes its other policies, so that their sign-ins use it.
        effective.AddRange(bindings.OrderBy(binding => binding.Policy.Age)
            .Select(binding => binding.CreateProviderBinding()).OfType<PolicyBinding>()
            .DistinctBy(binding => binding.Scope.Section));
        effective.Reverse();
        All = effective;
        bySection = effective.ToLookup(binding => binding.Scope.Section, StringComparer.Ordinal);
        Denials = PolicyBinding.FindDenials(effective);
        ForService =
        [
            .. bindings.Where(binding => binding.Fields.Any(entry => entry.Needs.HasFlag(TargetFeatures.Service)))
                .OrderByDescending(binding => binding.Policy.Age),
        ];
    }

    public static TargetPolicies None { get; } = new([]);

    /// <summary>All bindings, including those without an effect.</summary>
    public IReadOnlyList<PolicyBinding> Bindings { get; }

    /// <summary>The bindings that have an effect. Each has a <see cref="PolicyBinding.Part"/>.</summary>
    public IReadOnlyList<PolicyBinding> All { get; }

    /// <summary>The bindings with settings for a Gateway's Service, even invalid ones, the newest first.</summary>
    public IReadOnlyList<PolicyBinding> ForService { get; }

    /// <summary>An error for the object and for each of its sections that fails closed.</summary>
    public IReadOnlyList<Diagnostic> Denials { get; }

    /// <summary>The effects of other products' policies on the object.</summary>
    public IReadOnlyList<Diagnostic> ForeignDiagnostics => ForeignReport?.Diagnostics ?? [];

    /// <summary>The report about other products' policies, or null if there are none.</summary>
    public ForeignPolicyReport? ForeignReport { get; init; }

    /// <summary>The bindings to the whole object, the newest first.</summary>
    public IEnumerable<PolicyBinding> ForObject => bySection[null];

    /// <summary>Returns the bindings to only one section, the newest first. An unnamed section has none.</summary>
    public IEnumerable<PolicyBinding> GetForSection(string? section) => section is null ? [] : bySection[section];

    /// <summary>Returns the bindings that affect a section, from the lowest precedence to the highest.</summary>
    public IReadOnlyList<PolicyBinding> GetEffective(string? section) =>
        All.Count == 0 ? [] : [.. ForObject, .. GetForSection(section)];

    /// <summary>Returns the protection that the policies give a section, or the whole object for null.</summary>
    public Protection GetProtection(string? section) =>
        Protection.Combine(GetEffective(section).Select(binding => binding.Protection));
}
