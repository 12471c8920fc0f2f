using System.Text.Json.Nodes;
using Clarion.Model.Pools;
using Clarion.Model.Validation;

namespace Clarion.Model.Legacy;

/// <summary>
/// Parses the ConfigMap format of MetalLB v0.9 to v0.12. Each entry of <c>address-pools</c> is validated separately. A
/// document that is not a mapping or has an unknown section is rejected as a whole, so that a misspelled section is not
/// mistaken for an empty one.
/// </summary>
internal static class LegacyParser
{
    public const string PoolSection = "address-pools";

    public static LegacyConfiguration Parse(LegacyDocument document)
    {
        var errors = new DiagnosticCollector(new ObjectId("ConfigMap", document.Name));
        if (document.Error is not null || document.Root is not JsonObject root)
        {
            errors.Add($"data.{LegacyDocument.DataKey}", ValidationReason.Malformed,
                document.Error ?? $"the configuration must be a YAML mapping with the key \"{PoolSection}\"");
            return new LegacyConfiguration(errors.ToImmutable(), [], []);
        }

        var reader = new LegacyReader(root, "", errors);
        reader.RejectUnknownKeys(PoolSection, "peers", "bgp-communities", "bfd-profiles");
        var entries = root[PoolSection] switch
        {
            null => [],
            JsonArray list => list,
            _ => null,
        };
        if (entries is null || entries.Any(entry => entry is not JsonObject))
        {
            errors.Add(PoolSection, ValidationReason.Malformed,
                $"\"{PoolSection}\" must be a list of mappings, each beginning with \"- name: NAME\"");
        }

        return errors.Count > 0 ? new LegacyConfiguration(errors.ToImmutable(), [], []) : ReadPools(entries!, document);
    }

    private static LegacyConfiguration ReadPools(JsonArray entries, LegacyDocument document)
    {
        var warnings = new DiagnosticCollector(new ObjectId("ConfigMap", document.Name));
        var names = new HashSet<string>(StringComparer.Ordinal);
        var pools = ImmutableArray.CreateBuilder<LegacyPool>(entries.Count);
        for (var i = 0; i < entries.Count; i++)
            pools.Add(ReadPool((JsonObject)entries[i]!, $"{PoolSection}[{i}]", names, warnings));
        return new LegacyConfiguration([], pools.ToImmutable(), warnings.ToImmutable());
    }

    private static LegacyPool ReadPool(
        JsonObject entry, string path, HashSet<string> names, DiagnosticCollector warnings)
    {
        var errors = new DiagnosticCollector(warnings.Subject);
        var reader = new LegacyReader(entry, path, errors);
        reader.RejectUnknownKeys(
            "name", "protocol", "addresses", "avoid-buggy-ips", "auto-assign", "bgp-advertisements");
        var name = reader.ReadRequiredString("name");
        if (name.Length > 0 && !names.Add(name))
        {
            errors.Add($"{path}.name", ValidationReason.Duplicate,
                $"pool name \"{name}\" is already taken", "Choose another one.");
            name = "";
        }

        var isLayer2 = ReadIsLayer2(reader, errors);
        var ranges = AddressParser.Parse(reader.ReadStrings("addresses"), reader.GetFieldPath("addresses"), errors);
        var pool = new AddressPool(new PoolName(name), ranges)
        {
            AutoAssign = reader.ReadBoolean("auto-assign", true),
            AvoidBuggyIps = reader.ReadBoolean("avoid-buggy-ips", false),
        };
        return new LegacyPool(path, errors.ToResult(pool), isLayer2);
    }

    private static bool ReadIsLayer2(LegacyReader reader, DiagnosticCollector errors)
    {
        const string ProtocolKey = "protocol";
        var protocol = reader.ReadRequiredString(ProtocolKey);
        switch (protocol)
        {
            case "bgp":
                return false;
            case "layer2" when reader.ContainsKey("bgp-advertisements"):
                errors.Add(reader.GetFieldPath("bgp-advertisements"), ValidationReason.Malformed,
                    "a layer2 pool cannot have bgp-advertisements", "Remove them, or use protocol: bgp.");
                return true;
            case "layer2" or "":
                return true;
            default:
                errors.Add(reader.GetFieldPath(ProtocolKey), ValidationReason.OutOfRange,
                    $"unknown protocol \"{protocol}\"", "Use layer2 or bgp.");
                return true;
        }
    }
}
