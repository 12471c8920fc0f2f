using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Migration.Sources;
using Clarion.Model.Legacy.Migration;
using Clarion.Model.Pools;
using Clarion.Schemas;

namespace Clarion.Migration;

/// <summary>Gives a source access to all input objects and to the results of the earlier sources.</summary>
internal sealed class MigrationContext(MigrationInput input)
{
    public const string MetalLbGroup = "metallb.io";

    private readonly ILookup<(string Group, string Kind), InputObject> objectsByKind =
        input.Objects.ToLookup(item => (item.Group, item.Kind));

    private readonly HashSet<(string Kind, string Name)> createdNames = [];
    private readonly Dictionary<InputObject, ObjectReport> reportsByObject = [];

    public MigrationInput Input => input;

    /// <summary>The namespace of Clarion's gateway controller and proxies, or the chart's default.</summary>
    public string GatewayNamespace => field ??= Workload.FindAll(this)
        .Where(workload => workload.PodMetadata.GetObject("labels").GetString("component") == "gateway-controller")
        .FirstOrDefault(workload => workload.Item.Namespace.Length > 0 && workload.IsTrusted(this, "endpointslices"))
        ?.Item.Namespace ?? "clarion-gateway";

    /// <summary>The valid objects that exist after the migration: unchanged inputs and converted output.</summary>
    public List<InputObject> Accepted { get; } = [];

    /// <summary>The reports of the earlier sources.</summary>
    public List<ObjectReport> Reports { get; } = [];

    /// <summary>Whether an IP outside <see cref="GetPools"/> is known to be in no pool.</summary>
    public bool ArePoolsKnown =>
        input.IsCluster ? !input.HasUnreadPools : FindAccepted(Kinds.IPAddressPool.Kind).Any();

    public void AddReports(List<ObjectReport> reports)
    {
        Reports.AddRange(reports);
        foreach (var report in reports)
            reportsByObject.TryAdd(report.Input, report);
    }

    public bool HasService(ObjectKey key) => input.Objects.Any(
        item => item is { Kind: "Service", Group: "" } && item.Namespace == key.Namespace && item.Name == key.Name);

    public bool HasReport(InputObject item) => reportsByObject.ContainsKey(item);

    /// <summary>Returns the existing report of an object, or a new one that the source must return.</summary>
    public ObjectReport GetReport(InputObject item)
    {
        if (!reportsByObject.TryGetValue(item, out var report))
        {
            report = new ObjectReport(item);
            reportsByObject.Add(item, report);
        }

        return report;
    }

    /// <summary>Returns the input objects of a resource, in any API version.</summary>
    public IEnumerable<InputObject> Find(SourceResource resource) => objectsByKind[(resource.Group, resource.Kind)];

    /// <summary>Returns the accepted objects of a kind that are in Clarion's namespace.</summary>
    public IEnumerable<InputObject> FindAccepted(string kind) =>
        Accepted.Where(item => item.Kind == kind && (item.Namespace.Length == 0 || item.Namespace == input.Namespace));

    /// <summary>Returns the address pools that exist after the migration.</summary>
    public List<AddressPool> GetPools() =>
    [
        .. FindAccepted(Kinds.IPAddressPool.Kind)
            .Select(item => PoolParser.Parse(item.Json.Deserialize(Kinds.IPAddressPool.Json)!).Value),
    ];

    /// <summary>Adds a metallb.io object to a report's output.</summary>
    /// <returns>The object's name, which has a numeric suffix if a different object has the requested name.</returns>
    public string AddOutput(ObjectReport report, string kind, string name, JsonObject spec)
    {
        var baseName = string.Concat(
            name.Select(character => char.IsAsciiLetterOrDigit(character) ? char.ToLowerInvariant(character) : '-'))
            .Trim('-');
        var uniqueName = baseName;
        for (var suffix = 2; IsTaken(kind, uniqueName, spec) || !createdNames.Add((kind, uniqueName)); suffix++)
            uniqueName = $"{baseName}-{suffix}";

        var json = CreateObject($"{MetalLbGroup}/{(kind == "BGPPeer" ? "v1beta2" : "v1beta1")}", kind, uniqueName);
        json["spec"] = spec;
        report.Output.Add(new MigratedObject(json, []));
        return uniqueName;
    }

    /// <summary>Creates an empty object in Clarion's namespace.</summary>
    public JsonObject CreateObject(string apiVersion, string kind, string name) => new()
    {
        ["apiVersion"] = apiVersion,
        ["kind"] = kind,
        ["metadata"] = new JsonObject { ["name"] = name, ["namespace"] = input.Namespace },
    };

    public static JsonArray ToArray(IEnumerable<string> values) => new([.. values.Select(value => (JsonNode?)value)]);

    /// <summary>Returns whether an object has all given fields. It may have more, such as defaults.</summary>
    public static bool HasSpec(InputObject existing, JsonObject spec) =>
        spec.All(entry => entry.Value?.ToJsonString() == existing.Spec[entry.Key]?.ToJsonString()
            || JsonNode.DeepEquals(entry.Value, existing.Spec[entry.Key]));

    private bool IsTaken(string kind, string name, JsonObject spec) =>
        FindAccepted(kind).Any(existing => existing.Name == name && !HasSpec(existing, spec));
}
