using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Model.Refusals;
using Clarion.Model.Tracking;

namespace Clarion.Model.Admission;

/// <summary>
/// Validates a write before it is stored: reads the configuration with and without it, as the roles would, and blames
/// it for the difference. What was wrong before stops nothing, so a broken configuration can be repaired step by step.
/// </summary>
public static class AdmissionCheck
{
    /// <summary>Nobody reads more, and anybody may send an object with a hundred thousand mistakes.</summary>
    private const int ProblemsMax = 100;

    /// <param name="present">The objects of Clarion's namespace.</param>
    /// <param name="services">Those that Clarion handles; read only when a pool loses a range.</param>
    public static AdmissionVerdict Validate(
        ProposedWrite write, string ownNamespace, ConfigurationInput present, IEnumerable<Service> services)
    {
        if (write.Metadata.Namespace != ownNamespace)
            return write.Before is null ? new([Misplaced(write, ownNamespace)], []) : AdmissionVerdict.Fine;

        // A tracker each: last good versions would hide what a restart brings out.
        var before = new ConfigurationTracker().Update(Put(present, write, write.Before));
        var after = new ConfigurationTracker().Update(Put(present, write, write.After));
        var known = before.Refusals.Concat(before.Warnings).ToHashSet();
        var isRefused = after.Refusals.Concat(after.Warnings).Concat(UsesOf(write, before, after, services))
            .Where(problem => problem.Source == write.Source || !known.Contains(problem))
            .OrderBy(known.Contains).Take(ProblemsMax)
            .ToLookup(problem => !known.Contains(problem) && Stops(write, problem, before, after));
        return new([.. isRefused[true]], [.. isRefused[false]]);
    }

    private static bool Stops(ProposedWrite write, Refusal problem, Configuration before, Configuration after) =>
        problem.Reason switch
        {
            RefusalReason.ProfileInUse => true,
            // Deleting a pool and creating it again is how it is renamed or split.
            _ when write.After is null => false,
            // Objects may be applied in any order.
            RefusalReason.UnknownReference => false,
            RefusalReason.AddressesInUse =>
                write.Metadata.Annotations?.GetValueOrDefault(Annotations.AllowShrinking) != "true",
            // Only a warning once it is stored, but one of the two peers would be without effect.
            RefusalReason.Duplicate when problem.Source.Kind == "BGPPeer" => IsOwnOrNew(write, problem, before),
            _ => after.Refusals.Contains(problem) && IsOwnOrNew(write, problem, before),
        };

    /// <summary>Not so where another object has the same trouble as before, now with a third one.</summary>
    private static bool IsOwnOrNew(ProposedWrite write, Refusal problem, Configuration before) =>
        problem.Source == write.Source || !before.Refusals.Concat(before.Warnings)
            .Any(old => old.Source == problem.Source && old.Reason == problem.Reason);

    private static IEnumerable<Refusal> UsesOf(
        ProposedWrite write, Configuration before, Configuration after, IEnumerable<Service> services) => write switch
        {
            { Before: IPAddressPool } => Dependents.OfPool(write.Source, before, after, services),
            { Before: BfdProfile, After: null } => Dependents.OfProfile(write.Source, after),
            _ => [],
        };

    private static Refusal Misplaced(ProposedWrite write, string ownNamespace) => new(
        write.Source, "metadata.namespace", RefusalReason.OtherNamespace,
        $"it has no effect in namespace '{write.Metadata.Namespace}'; create it in '{ownNamespace}'");

    /// <param name="version">Takes the place of the written object; null removes that.</param>
    private static ConfigurationInput Put(ConfigurationInput input, ProposedWrite write, ApiObject? version)
    {
        // Timestamps have whole seconds; without one, a new object is the youngest for certain.
        if (write.Before is null && version is not null)
            version = version with { Metadata = version.Metadata with { CreationTimestamp = null } };
        return input with
        {
            Pools = In(input.Pools),
            L2Advertisements = In(input.L2Advertisements),
            BgpAdvertisements = In(input.BgpAdvertisements),
            BgpPeers = In(input.BgpPeers),
            Communities = In(input.Communities),
            BfdProfiles = In(input.BfdProfiles),
        };

        ImmutableArray<T> In<T>(ImmutableArray<T> all)
            where T : ApiObject
        {
            if (write.Subject is not T)
                return all;
            var others = all.RemoveAll(each => each.Metadata.Name == write.Metadata.Name);
            return version is T typed ? others.Add(typed) : others;
        }
    }
}

/// <summary>An object is about to be created, changed or deleted.</summary>
/// <param name="Before">Null: it is created.</param>
/// <param name="After">Null: it is deleted.</param>
public sealed record ProposedWrite(string Kind, ApiObject? Before, ApiObject? After)
{
    /// <summary>The newer of the two.</summary>
    public ApiObject Subject => After ?? Before!;

    public ObjectMeta Metadata => Subject.Metadata;

    public ConfigurationSource Source => new(Kind, Metadata.Name);
}

/// <param name="Refusals">Why it must not be stored; empty when it may.</param>
/// <param name="Warnings">What its author should know either way.</param>
public sealed record AdmissionVerdict(ImmutableArray<Refusal> Refusals, ImmutableArray<Refusal> Warnings)
{
    public static readonly AdmissionVerdict Fine = new([], []);
}
