using System.Text.Json.Nodes;
using Clarion.Testing.Clusters;

namespace Clarion.Tests.Integration.Schemas;

/// <summary>An object of the Gateway API, and what kube-apiserver says about it.</summary>
/// <param name="About">What of the schemas it tries.</param>
/// <param name="Plural">The resource.</param>
/// <param name="Object">The object.</param>
/// <param name="Causes">Why it is refused; empty: it is not. Sorted: the API server has no order of its own.</param>
public sealed record GatewayExample(string About, string Plural, JsonObject Object, IReadOnlyList<string> Causes)
{
    private static readonly Lazy<Dictionary<string, GatewayExample>> All = new(() => Read().ToDictionary(e => e.About));

    /// <summary>What the examples are about.</summary>
    public static TheoryData<string> Names => [.. All.Value.Keys];

    public string ApiVersion => (string)Object["apiVersion"]!;

    public static GatewayExample Of(string about) => All.Value[about];

    private static IEnumerable<GatewayExample> Read()
    {
        var file = Path.Combine(LabFolder.Repository, "tests/integration/Schemas/Examples/gateway.json");
        foreach (var row in JsonNode.Parse(File.ReadAllText(file))!.AsArray())
        {
            var value = new JsonObject
            {
                ["apiVersion"] = (string)row!["apiVersion"]!,
                ["kind"] = (string)row["kind"]!,
                ["metadata"] = new JsonObject { ["name"] = "example" },
                ["spec"] = row["spec"]!.DeepClone(),
            };
            yield return new(
                (string)row["about"]!, (string)row["plural"]!, value,
                [.. row["causes"]!.AsArray().Select(cause => (string)cause!).Order(StringComparer.Ordinal)]);
        }
    }
}
