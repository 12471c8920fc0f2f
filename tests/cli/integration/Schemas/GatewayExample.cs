using System.Text.Json.Nodes;
using Clarion.Testing.Clusters;

namespace Clarion.Tests.Integration.Schemas;

/// <summary>A Gateway API object and the validation errors that kube-apiserver returns for it.</summary>
/// <param name="Name">The name of the example, which describes the schema feature that it tests.</param>
/// <param name="Plural">The plural resource name.</param>
/// <param name="Object">The object to validate.</param>
/// <param name="Causes">
/// The expected validation errors, or an empty list if the object is valid. They are sorted, because the API server
/// returns them in no defined order.
/// </param>
public sealed record GatewayExample(string Name, string Plural, JsonObject Object, IReadOnlyList<string> Causes)
{
    private static readonly Lazy<Dictionary<string, GatewayExample>> All = new(() => Read().ToDictionary(e => e.Name));

    /// <summary>The names of all examples.</summary>
    public static TheoryData<string> Names => [.. All.Value.Keys];

    public string ApiVersion => (string)Object["apiVersion"]!;

    public static GatewayExample Get(string name) => All.Value[name];

    private static IEnumerable<GatewayExample> Read()
    {
        var file = Path.Combine(LabFolder.Repository, "tests/cli/integration/Schemas/Examples/gateway.json");
        foreach (var row in JsonNode.Parse(File.ReadAllText(file))!.AsArray())
        {
            var resource = new JsonObject
            {
                ["apiVersion"] = (string)row!["apiVersion"]!,
                ["kind"] = (string)row["kind"]!,
                ["metadata"] = new JsonObject { ["name"] = "example" },
                ["spec"] = row["spec"]!.DeepClone(),
            };
            yield return new GatewayExample(
                (string)row["about"]!, (string)row["plural"]!, resource,
                [.. row["causes"]!.AsArray().Select(cause => (string)cause!).Order(StringComparer.Ordinal)]);
        }
    }
}
