using Clarion.Api.Gateways;
using Clarion.Api.Meta;

namespace Clarion.Translation.Inputs;

/// <summary>
/// Indexes ReferenceGrants, so that the time for checking a reference does not depend on their number. The references
/// of rejected routes are checked too. An instance is not thread-safe.
/// </summary>
internal sealed class GrantIndex(IEnumerable<ReferenceGrant> grants)
{
    private readonly ILookup<Source, ReferenceGrant> bySource = (
        from grant in grants
        from entry in grant.Spec.From
        select (Source: new Source(entry.Group, entry.Kind, entry.Namespace, grant.Metadata.Namespace), Grant: grant))
        .ToLookup(entry => entry.Source, entry => entry.Grant);

    private readonly Dictionary<Source, HashSet<(string Kind, string Name)>> targetsBySource = [];

    /// <summary>Returns whether a grant allows a reference to an object in the core API group.</summary>
    /// <param name="group">The API group of the object that contains the reference.</param>
    /// <param name="owner">The kind and namespace of that object.</param>
    public bool Allows(string group, (string Kind, string Namespace) owner, string targetKind, ObjectKey target)
    {
        var source = new Source(group, owner.Kind, owner.Namespace, target.Namespace);
        if (!bySource.Contains(source))
            return false;
        if (!targetsBySource.TryGetValue(source, out var targets))
        {
            var entries = bySource[source].SelectMany(grant => grant.Spec.To).Where(entry => entry.Group.Length == 0);
            targets = [.. entries.Select(entry => (entry.Kind, entry.Name ?? ""))];
            targetsBySource.Add(source, targets);
        }

        // An entry without a name allows every object of its kind.
        return targets.Contains((targetKind, "")) || targets.Contains((targetKind, target.Name));
    }

    private readonly record struct Source(string? Group, string Kind, string? Namespace, string? TargetNamespace);
}
