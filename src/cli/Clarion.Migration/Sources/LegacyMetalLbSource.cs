using System.Text.Json.Nodes;
using Clarion.Model.Legacy;
using Clarion.Model.Legacy.Migration;
using Clarion.Schemas;

namespace Clarion.Migration.Sources;

/// <summary>Converts MetalLB's legacy ConfigMap, the Helm value <c>configInline</c> and AddressPools.</summary>
internal sealed class LegacyMetalLbSource : IMigrationSource
{
    private const string ConfigInline = "configInline";

    private static readonly SourceResource AddressPools =
        new(MigrationContext.MetalLbGroup, "AddressPool", "addresspools", "v1beta1", "v1alpha1");

    public IReadOnlyList<SourceResource> Resources { get; } =
    [
        new SourceResource("", "ConfigMap", "configmaps", "v1") { Name = "config", IsInClarionNamespace = true },
        // MetalLB's Helm chart named the ConfigMap after the release.
        new SourceResource("", "ConfigMap", "configmaps", "v1") { Name = "metallb", IsInClarionNamespace = true },
        AddressPools,
    ];

    public IEnumerable<ObjectReport> Analyze(MigrationContext context) =>
        context.Input.Objects.Select(item => ConvertConfiguration(context, item)).OfType<ObjectReport>()
            .Concat(context.Find(AddressPools).Select(pool => ConvertAddressPool(context, pool)));

    private static ObjectReport? ConvertConfiguration(MigrationContext context, InputObject item)
    {
        // In any other namespace of a cluster, a tenant could have created the object.
        if (context.Input.IsCluster && item.Namespace != context.Input.Namespace)
            return null;
        if (FindConfiguration(item) is not { } root)
            return null;
        var document = new LegacyDocument("config", "", root, null);
        if (root.AsString() is { } text)
        {
            var (parsed, error) = context.Input.ParseYaml(text, LegacyDocument.TypedKeys);
            document = document with { Root = parsed, Error = error };
        }

        // Other applications also have ConfigMaps with the key "config".
        var isConfigMap = item.Kind == "ConfigMap";
        var isMetalLbConfigMap = item.Name == "config"
            && (item.Namespace == context.Input.Namespace || LegacyDocument.IsLegacy(document.Root));
        var mentionsPools = root.AsString()?.Contains("address-pools", StringComparison.Ordinal) == true;
        if (isConfigMap && !isMetalLbConfigMap && !mentionsPools)
            return null;

        var report = new ObjectReport(item);
        var result = LegacyMigration.Convert(document, context.Input.Namespace);
        report.Output.AddRange(result.Objects);
        report.Notes.AddRange(result.Objects.SelectMany(output => output.Comments));
        foreach (var error in result.Errors)
            report.Lose(error.Field, $"The entry is omitted: {error.Detail}.", error.Fix, LossImpact.Invalid);
        if (report.Output.Count == 0)
            return report;
        if (isConfigMap)
            report.Notes.Add("Clarion ignores the ConfigMap after you apply the output. You can then delete it.");
        else if (root != item.Json)
            report.Notes.Add($"Remove {ConfigInline} from the Helm values. The other values were not checked.");
        return report;
    }

    /// <summary>Returns the legacy configuration in an object, as a mapping or as YAML text, or null.</summary>
    private static JsonNode? FindConfiguration(InputObject item) => item switch
    {
        { Kind: "ConfigMap", Group: "" } => item.Json.GetObject("data")?[LegacyDocument.DataKey],
        { Kind: "HelmRelease", Group: "helm.toolkit.fluxcd.io" } => FindInValues(item.Spec.GetObject("values")),
        { Kind: "" } when LegacyDocument.IsLegacy(item.Json) => item.Json,
        { Kind: "" } => FindInValues(item.Json),
        _ => null,
    };

    private static JsonNode? FindInValues(JsonObject? values)
    {
        // An umbrella chart has the values under the name of the dependency.
        var configuration = values?[ConfigInline] ?? values.GetObject("metallb")?[ConfigInline];
        return configuration is JsonObject { Count: 0 } || configuration.AsString() is "" ? null : configuration;
    }

    private static ObjectReport ConvertAddressPool(MigrationContext context, InputObject pool)
    {
        var report = new ObjectReport(pool);
        var protocol = pool.Spec.GetString("protocol");
        if (protocol is not ("layer2" or "bgp"))
        {
            report.Lose("spec.protocol", $"Unknown protocol \"{protocol}\".", "Use layer2 or bgp.", LossImpact.Invalid);
            return report;
        }

        string[] poolFields = ["addresses", "autoAssign", "avoidBuggyIPs"];
        report.LoseOtherFields(pool.Spec, "spec", [.. poolFields, "protocol", "bgpAdvertisements"]);
        // Services request pools by name, so the pool must keep its name.
        var json = context.CreateObject("metallb.io/v1beta1", "IPAddressPool", pool.Name);
        json["spec"] = pool.Spec.CopyFields(poolFields);
        report.Output.Add(new MigratedObject(json, []));

        var advertisements = pool.Spec.GetArray("bgpAdvertisements").EnumerateObjects().ToList();
        if (protocol == "layer2" && advertisements.Count > 0)
        {
            report.Lose("spec.bgpAdvertisements", "A layer2 pool has no BGP advertisements.", "Use protocol: bgp.");
            advertisements.Clear();
        }

        string[] fields = ["aggregationLength", "aggregationLengthV6", "localPref", "communities"];
        foreach (var (index, advertisement) in advertisements.DefaultIfEmpty([]).Index())
        {
            report.LoseOtherFields(advertisement, $"spec.bgpAdvertisements[{index}]", fields);
            var spec = advertisement.CopyFields(fields);
            spec["ipAddressPools"] = MigrationContext.ToArray([pool.Name]);
            context.AddOutput(report, protocol == "bgp" ? "BGPAdvertisement" : "L2Advertisement", pool.Name, spec);
        }

        return report;
    }
}
