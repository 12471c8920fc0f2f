using System.Text.Json.Nodes;
using Clarion.Model.Validation;

namespace Clarion.Model.Legacy.Migration;

/// <summary>Converts an entry of <c>address-pools</c> to an IPAddressPool and its advertisements.</summary>
internal sealed class PoolMigration(
    MigratedObjectBuilder writer, Func<string, string> getPoolName, DiagnosticCollector errors)
{
    private const int Ipv4Bits = 32;
    private const int Ipv6Bits = 128;

    private readonly ObjectNames advertisementNames = new();

    public List<MigratedObject> Convert(LegacyPool pool, JsonObject entry)
    {
        var name = getPoolName(pool.Name.Value);
        var comments = new List<string>();
        if (name != pool.Name.Value)
        {
            comments.Add($"Renamed from \"{pool.Name}\". Services that request this pool by annotation must now use "
                + $"\"{name}\".");
        }

        var spec = CreatePoolSpec(pool, entry);
        var objects = new List<MigratedObject>
        {
            writer.Write(MigratedObjectBuilder.V1Beta1, "IPAddressPool", name, spec, comments),
        };
        if (pool.IsLayer2)
            objects.Add(writer.Write(
                MigratedObjectBuilder.V1Beta1, "L2Advertisement", name, CreateAdvertisementSpec(name), []));
        else
            objects.AddRange(ConvertBgpAdvertisements(pool, entry, name));
        return objects;
    }

    /// <summary>
    /// Converts a pool's BGP advertisements. Returns an empty list if any advertisement is invalid, because applying
    /// only some of them would change the advertised routes.
    /// </summary>
    private List<MigratedObject> ConvertBgpAdvertisements(LegacyPool pool, JsonObject entry, string name)
    {
        var errorCountBefore = errors.Count;
        var specs = CreateBgpSpecs(pool, entry, name);
        if (errors.Count > errorCountBefore)
            return [];
        return specs.ConvertAll(spec =>
            writer.Write(
                MigratedObjectBuilder.V1Beta1, "BGPAdvertisement", advertisementNames.CreateUnique(name), spec, []));
    }

    private static JsonObject CreatePoolSpec(LegacyPool pool, JsonObject entry)
    {
        var spec = new JsonObject { ["addresses"] = entry["addresses"]!.DeepClone() };
        if (!pool.Parsed.Value.AutoAssign)
            spec["autoAssign"] = false;
        if (pool.Parsed.Value.AvoidBuggyIps)
            spec["avoidBuggyIPs"] = true;
        return spec;
    }

    /// <summary>
    /// Returns one spec per legacy advertisement. As in MetalLB, a BGP pool without advertisements gets a default one.
    /// </summary>
    private List<JsonObject> CreateBgpSpecs(LegacyPool pool, JsonObject entry, string name)
    {
        var specs = new LegacyReader(entry, pool.Field, errors).ReadMappings("bgp-advertisements")
            .Select(item => CreateBgpSpec(new LegacyReader(item.Mapping, item.Field, errors), name))
            .ToList();
        return specs.Count > 0 ? specs : [CreateAdvertisementSpec(name)];
    }

    private static JsonObject CreateBgpSpec(LegacyReader reader, string poolName)
    {
        reader.RejectUnknownKeys("aggregation-length", "aggregation-length-v6", "localpref", "communities");
        var spec = CreateAdvertisementSpec(poolName);
        SetIfNotDefault(spec, "aggregationLength", reader.ReadNumber("aggregation-length", 1, Ipv4Bits), Ipv4Bits);
        SetIfNotDefault(spec, "aggregationLengthV6", reader.ReadNumber("aggregation-length-v6", 1, Ipv6Bits), Ipv6Bits);
        SetIfNotDefault(spec, "localPref", reader.ReadNumber("localpref", 0, uint.MaxValue), 0);
        var communities = reader.ReadStrings("communities").Distinct(StringComparer.Ordinal).ToList();
        if (communities.Count > 0)
            spec["communities"] = new JsonArray([.. communities.Select(text => (JsonNode?)text)]);
        return spec;
    }

    private static void SetIfNotDefault(JsonObject spec, string field, long? value, long defaultValue)
    {
        if (value is { } number && number != defaultValue)
            spec[field] = number;
    }

    private static JsonObject CreateAdvertisementSpec(string poolName) =>
        new() { ["ipAddressPools"] = new JsonArray(poolName) };
}
