using System.Text.Json.Nodes;
using Clarion.Api.Core;
using Clarion.Model.Validation;
using Clarion.Schemas;

namespace Clarion.Commands.Validate;

/// <summary>
/// Checks the references between objects in the manifests. A missing object is only a warning, because it may already
/// be in the cluster or be created later, but it often indicates a typo.
/// </summary>
internal static class ReferenceValidator
{
    /// <summary>
    /// Returns warnings for unresolved references and unannounced pools, and errors for unusable BGP password Secrets.
    /// </summary>
    public static IEnumerable<ManifestDiagnostic> Validate(IReadOnlyList<ManifestObject> objects)
    {
        var referenceFindings = objects.SelectMany(manifest => manifest.Kind switch
        {
            "L2Advertisement" => FindUnresolvedNames(manifest, objects, "ipAddressPools", "IPAddressPool"),
            "BGPAdvertisement" => FindUnresolvedNames(manifest, objects, "ipAddressPools", "IPAddressPool")
                .Concat(FindUnresolvedNames(manifest, objects, "peers", "BGPPeer"))
                .Concat(FindUnresolvedCommunities(manifest, objects)),
            "BGPPeer" => FindUnresolvedNames(manifest, objects, "bfdProfile", "BFDProfile")
                .Concat(ValidatePasswordSecret(manifest, objects)),
            _ => [],
        });
        return referenceFindings.Concat(
            from pool in objects
            where pool.Kind == "IPAddressPool" && !objects.Any(manifest => MaySelectPool(manifest, pool))
            select pool.CreateWarning("", ValidationReason.UnannouncedPool,
                $"no advertisement in these files selects pool \"{pool.Name}\", so its IPs would be allocated but not "
                + "announced",
                "Add an advertisement unless the cluster already has one."));
    }

    private static IEnumerable<ManifestDiagnostic> FindUnresolvedNames(
        ManifestObject manifest, IReadOnlyList<ManifestObject> objects, string field, string kind) =>
        from entry in GetReferencedNames(manifest, field)
        where !objects.Any(candidate => candidate.Kind == kind && candidate.Name == entry.Name)
        select manifest.CreateWarning(entry.Field, ValidationReason.UnknownReference,
            $"{kind} \"{entry.Name}\" not found in these files",
            "Correct the name unless it exists in the cluster.");

    /// <summary>
    /// Validates a peer's password Secret if the manifests contain it. A missing Secret is not reported, because
    /// Secrets are usually managed separately.
    /// </summary>
    private static IEnumerable<ManifestDiagnostic> ValidatePasswordSecret(
        ManifestObject peer, IReadOnlyList<ManifestObject> objects) =>
        from secret in objects
        where secret.Kind == "Secret" && secret.Namespace == peer.Namespace
            && secret.Name == peer.Json.GetObject("spec").GetObject("passwordSecret").GetString("name")
            && (secret.Json.GetString("type") != Secret.BasicAuth || (secret.Json.GetObject("data")?["password"]
                ?? secret.Json.GetObject("stringData")?["password"]) is null)
        select secret.CreateError("type", ValidationReason.OutOfRange,
            $"{peer.Title} requires a Secret of type {Secret.BasicAuth} with the key \"password\"",
            "Correct the Secret's type or key.");

    private static IEnumerable<ManifestDiagnostic> FindUnresolvedCommunities(
        ManifestObject manifest, IReadOnlyList<ManifestObject> objects)
    {
        var aliases = objects.Where(candidate => candidate.Kind == "Community")
            .SelectMany(candidate => candidate.Json.GetObject("spec").GetArray("communities").EnumerateObjects())
            .Select(alias => alias["name"]?.ToString())
            .ToHashSet();
        return from entry in GetReferencedNames(manifest, "communities")
               where !entry.Name.Contains(':') && !aliases.Contains(entry.Name)
               select manifest.CreateWarning(entry.Field, ValidationReason.UnknownReference,
                   $"community alias \"{entry.Name}\" not found in these files",
                   "Use a numeric community unless the cluster defines the alias.");
    }

    /// <summary>
    /// Returns the names in a spec field that holds one name or a list of names, each with its field path.
    /// </summary>
    private static IEnumerable<(string Field, string Name)> GetReferencedNames(ManifestObject manifest, string field) =>
        manifest.Json.GetObject("spec")?[field] switch
        {
            JsonArray list => list.Select((item, i) => ($"spec.{field}[{i}]", item?.ToString() ?? "")),
            JsonValue value when value.ToString().Length > 0 => [($"spec.{field}", value.ToString())],
            _ => [],
        };

    /// <summary>
    /// Returns whether an object is an advertisement that may select the pool. An advertisement without pool names
    /// selects all pools. Label selectors are not evaluated and are assumed to match.
    /// </summary>
    private static bool MaySelectPool(ManifestObject manifest, ManifestObject pool)
    {
        if (manifest.Kind is not ("L2Advertisement" or "BGPAdvertisement"))
            return false;
        var names = GetReferencedNames(manifest, "ipAddressPools").Select(entry => entry.Name).ToList();
        return names.Count == 0 || names.Contains(pool.Name)
            || manifest.Json.GetObject("spec").GetArray("ipAddressPoolSelectors") is { Count: > 0 };
    }
}
