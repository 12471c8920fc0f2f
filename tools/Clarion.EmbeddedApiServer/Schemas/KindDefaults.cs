using System.Text;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Schemas;

/// <summary>
/// Applies the defaults that depend on other fields. Constant defaults are defined in CoreSchemas.txt.
/// </summary>
internal static class KindDefaults
{
    private const string NotReadyTaint = "node.kubernetes.io/not-ready";

    /// <summary>Sets the initial values of a new object, regardless of what the client sent.</summary>
    public static void PrepareForCreate(ServedKind kind, JsonObject value)
    {
        if (kind == CoreKinds.Namespace)
        {
            value.GetOrAddObject("spec")["finalizers"] = new JsonArray("kubernetes");
            value["status"] = new JsonObject { ["phase"] = "Active" };
        }
        else if (kind == CoreKinds.Pod)
        {
            value["status"] = new JsonObject { ["phase"] = "Pending", ["qosClass"] = "BestEffort" };
        }
        else if (kind == CoreKinds.Node)
        {
            var spec = value.GetOrAddObject("spec");
            if (spec.GetArray("taints") is not { } taints)
            {
                taints = [];
                spec["taints"] = taints;
            }
            if (!taints.EnumerateObjects().Any(taint => taint.GetString("key") == NotReadyTaint))
                taints.Add((JsonNode)new JsonObject { ["key"] = NotReadyTaint, ["effect"] = "NoSchedule" });
        }
    }

    /// <summary>
    /// Prepares an update of the main resource. Fields that the client omitted or cannot change are copied from the
    /// stored object.
    /// </summary>
    public static void PrepareForUpdate(ServedKind kind, JsonObject value, JsonObject stored)
    {
        if (kind == CoreKinds.Namespace)
            value["spec"] = stored["spec"]?.DeepClone();
        else if (kind == CoreKinds.Secret && value.GetString("type") is null)
            value["type"] = stored["type"]?.DeepClone();
        else if (kind == CoreKinds.Service)
            ServiceDefaults.PrepareForUpdate(value, stored);
    }

    /// <summary>Applies the remaining defaults to a new or updated object.</summary>
    public static void ApplyDefaults(ServedKind kind, JsonObject value)
    {
        if (kind == CoreKinds.Service)
            ServiceDefaults.ApplyDefaults(value);
        else if (kind == CoreKinds.Namespace && value.GetObject("metadata").GetString("name") is { } name)
            value.GetOrAddObject("metadata").GetOrAddObject("labels")["kubernetes.io/metadata.name"] = name;
        else if (kind == CoreKinds.Node && value.GetObject("spec").GetString("podCIDR") is { } podCidr)
            value.GetOrAddObject("spec").SetDefault("podCIDRs", new JsonArray(podCidr));
        else if (kind == CoreKinds.Pod)
            ApplyPodDefaults(value.GetOrAddObject("spec"));
        else if (kind == CoreKinds.Secret)
            ApplySecretDefaults(value);
        else if (kind == CoreKinds.EndpointSlice)
            AddNullIfMissing(value, "endpoints", "ports");
        else if (kind == CoreKinds.Event)
            ApplyEventDefaults(value, "firstTimestamp", "lastTimestamp", "reportingComponent");
        else if (kind == CoreKinds.EventsV1Event)
            ApplyEventDefaults(value, "deprecatedFirstTimestamp", "deprecatedLastTimestamp", "reportingController");
    }

    private static void ApplyPodDefaults(JsonObject spec)
    {
        foreach (var container in spec.GetArray("initContainers").EnumerateObjects().Concat(
            spec.GetArray("containers").EnumerateObjects()))
        {
            var image = container.GetString("image") ?? "";
            var tag = image[(image.LastIndexOf('/') + 1)..];
            container.SetDefault("imagePullPolicy",
                tag.Contains(':', StringComparison.Ordinal) && !tag.EndsWith(":latest", StringComparison.Ordinal)
                    ? "IfNotPresent"
                    : "Always");
        }
    }

    private static void ApplySecretDefaults(JsonObject value)
    {
        foreach (var (key, text) in value.GetObject("stringData") ?? [])
            value.GetOrAddObject("data")[key] = Convert.ToBase64String(Encoding.UTF8.GetBytes(text.AsString() ?? ""));
        value.Remove("stringData");
    }

    private static void ApplyEventDefaults(
        JsonObject value, string firstTimestampField, string lastTimestampField, string reporterField)
    {
        AddNullIfMissing(value, "eventTime", firstTimestampField, lastTimestampField);
        value.SetDefault(reporterField, "");
        value.SetDefault("reportingInstance", "");
    }

    // Go serializes these fields as null instead of omitting them.
    private static void AddNullIfMissing(JsonObject value, params string[] names)
    {
        foreach (var name in names)
            value.TryAdd(name, null);
    }
}
