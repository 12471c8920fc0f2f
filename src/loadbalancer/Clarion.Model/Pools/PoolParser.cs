using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Model.Validation;
using Clarion.Primitives.Selectors;

namespace Clarion.Model.Pools;

/// <summary>
/// Validates a <c>metallb.io/v1beta1</c> IPAddressPool and converts it to an <see cref="AddressPool"/>.
/// </summary>
public static class PoolParser
{
    /// <summary>Parses one pool in isolation. <c>ConfigurationTracker</c> checks for overlaps between pools.</summary>
    public static Parsed<AddressPool> Parse(IPAddressPool pool)
    {
        var errors = DiagnosticCollector.Create("IPAddressPool", pool.Metadata);
        errors.WarnAboutUnknownAnnotations(
            pool.Metadata, Annotations.Acknowledge, Annotations.IgnoreConflicts, Annotations.PreventShrinking,
            Annotations.Unmaintained);
        var isOwned = pool.Metadata.Labels?.GetValueOrDefault(Labels.ManagedBy) == Labels.ManagedByController;
        if (isOwned && ReadFlag(pool, Annotations.Unmaintained, errors))
        {
            errors.AddWarning(
                "", ValidationReason.PoolNotMaintained,
                "The Helm value \"addresses\" has been removed, so the pool keeps its last ranges");
        }

        var ranges = AddressParser.Parse(pool.Spec.Addresses ?? [], "spec.addresses", errors);
        return errors.ToResult(new AddressPool(new PoolName(pool.Metadata.Name), ranges)
        {
            AutoAssign = pool.Spec.AutoAssign ?? true,
            AvoidBuggyIps = pool.Spec.AvoidBuggyIPs ?? false,
            IgnoresConflicts = ReadFlag(pool, Annotations.IgnoreConflicts, errors),
            PreventsShrinking = ReadFlag(pool, Annotations.PreventShrinking, errors),
            Labels = LabelSet.From(pool.Metadata.Labels),
            Allocation = pool.Spec.ServiceAllocation is { } allocation ? ReadAllocation(allocation, errors) : null,
            Acknowledged = LayoutNotices.Parse(pool.Metadata, errors),
        });
    }

    private static bool ReadFlag(IPAddressPool pool, string annotation, DiagnosticCollector errors)
    {
        var text = pool.Metadata.Annotations?.GetValueOrDefault(annotation) ?? bool.FalseString;
        if (!bool.TryParse(text, out var isSet))
        {
            errors.Add($"metadata.annotations[{annotation}]", ValidationReason.OutOfRange,
                $"\"{text}\" is not a valid value", "Use true or false.");
        }

        return isSet;
    }

    private static PoolAllocation ReadAllocation(ServiceAllocation allocation, DiagnosticCollector errors)
    {
        const string Field = "spec.serviceAllocation";
        return new PoolAllocation()
        {
            Priority = allocation.Priority ?? 0,
            Namespaces = errors.RejectDuplicates(allocation.Namespaces ?? [], $"{Field}.namespaces"),
            NamespaceSelectors =
                SelectorParser.ParseAll(allocation.NamespaceSelectors, $"{Field}.namespaceSelectors", errors),
            ServiceSelectors =
                SelectorParser.ParseAll(allocation.ServiceSelectors, $"{Field}.serviceSelectors", errors),
        };
    }
}
