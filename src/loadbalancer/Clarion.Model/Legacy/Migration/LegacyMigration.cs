using System.Text.Json.Nodes;
using Clarion.Model.Validation;

namespace Clarion.Model.Legacy.Migration;

/// <summary>
/// Converts the ConfigMap of MetalLB v0.9 to v0.12 to equivalent custom resources. Invalid entries are reported and
/// omitted, and the remaining entries are converted.
/// </summary>
public static class LegacyMigration
{
    private const string Communities = "communities";

    /// <param name="ns">The namespace of the generated objects.</param>
    public static MigrationResult Convert(LegacyDocument document, string ns)
    {
        ArgumentException.ThrowIfNullOrEmpty(ns);
        return Convert(document, ns, new ObjectNames().GetOrCreate);
    }

    /// <param name="getPoolName">Maps a legacy pool name to the name used in the generated objects.</param>
    internal static MigrationResult Convert(LegacyDocument document, string ns, Func<string, string> getPoolName)
    {
        var parsed = LegacyParser.Parse(document);
        if (!parsed.Errors.IsEmpty || document.Root is not JsonObject root)
            return new MigrationResult([], parsed.Errors);

        var errors = new DiagnosticCollector(new ObjectId("ConfigMap", document.Name));
        var reader = new LegacyReader(root, "", errors);
        var writer = new MigratedObjectBuilder(ns);
        var profileNames = new ObjectNames();
        var profileMigration = new BfdProfileMigration(writer, profileNames, errors);
        var peerMigration = new PeerMigration(writer, profileNames, errors);
        ImmutableArray<MigratedObject> objects =
        [
            .. reader.ReadMappings("bfd-profiles")
                .Select(profile => profileMigration.Convert(profile.Mapping, profile.Field))
                .OfType<MigratedObject>(),
            .. ConvertCommunities(root, writer, errors),
            .. reader.ReadMappings("peers")
                .SelectMany((peer, index) => peerMigration.Convert(peer.Mapping, peer.Field, index + 1)),
            .. ConvertPools(root, parsed, new PoolMigration(writer, getPoolName, errors), errors),
        ];
        return new MigrationResult(objects, errors.ToImmutable());
    }

    private static List<MigratedObject> ConvertPools(
        JsonObject root, LegacyConfiguration parsed, PoolMigration migration, DiagnosticCollector errors)
    {
        var objects = new List<MigratedObject>();
        for (var i = 0; i < parsed.Pools.Length; i++)
        {
            var pool = parsed.Pools[i];
            foreach (var error in pool.Parsed.Errors)
                errors.Add(error);
            if (pool.Parsed.IsValid)
                objects.AddRange(migration.Convert(pool, (JsonObject)root["address-pools"]![i]!));
        }

        return objects;
    }

    private static ImmutableArray<MigratedObject> ConvertCommunities(
        JsonObject root, MigratedObjectBuilder writer, DiagnosticCollector errors)
    {
        const string Section = "bgp-communities";
        if (root[Section] is not JsonObject { Count: > 0 } aliases)
        {
            if (root[Section] is not (null or JsonObject))
                errors.Add(Section, ValidationReason.Malformed,
                    $"\"{Section}\" must map names to values, as in NAME: 65000:100");
            return [];
        }

        var list = new JsonArray(
        [
            .. aliases.OrderBy(alias => alias.Key, StringComparer.Ordinal)
                .Select(alias => new JsonObject { ["name"] = alias.Key, ["value"] = alias.Value?.ToString() }),
        ]);
        var spec = new JsonObject { [Communities] = list };
        return [writer.Write(MigratedObjectBuilder.V1Beta1, "Community", Communities, spec, [])];
    }
}

/// <summary>The result of converting a legacy ConfigMap.</summary>
/// <param name="Objects">The generated objects, in the order to apply them.</param>
/// <param name="Errors">The errors of the entries that were omitted.</param>
public sealed record MigrationResult(ImmutableArray<MigratedObject> Objects, ImmutableArray<Diagnostic> Errors);

/// <summary>A Kubernetes object generated from a part of a legacy ConfigMap.</summary>
/// <param name="Comments">Notes for the user about differences from the original and required manual steps.</param>
public sealed record MigratedObject(JsonObject Json, ImmutableArray<string> Comments);
