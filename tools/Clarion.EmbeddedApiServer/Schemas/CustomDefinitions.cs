using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Schemas;

/// <summary>One version of a custom resource, as defined by its CRD.</summary>
/// <param name="OpenApi">The version's <c>openAPIV3Schema</c>.</param>
/// <param name="Columns">The version's <c>additionalPrinterColumns</c>.</param>
internal sealed record CustomResourceVersion(ServedKind Kind, JsonObject OpenApi, SchemaNode Schema, JsonArray Columns);

/// <summary>
/// The custom resources that the embedded API server serves, loaded from the CRDs that <c>deploy/generator</c>
/// produces.
/// </summary>
internal static class CustomDefinitions
{
    private const string EmbeddedResourceName = "Clarion.EmbeddedApiServer.Schemas.CustomDefinitions.json";

    /// <summary>
    /// All versions, sorted by plural name. The storage version of a resource comes first, as in discovery.
    /// </summary>
    public static IReadOnlyList<CustomResourceVersion> All { get; } = [.. Load()];

    public static CustomResourceVersion Get(ServedKind kind) => All.First(definition =>
        definition.Kind.Plural == kind.Plural && definition.Kind.Version == kind.Version);

    private static IEnumerable<CustomResourceVersion> Load()
    {
        using var stream = typeof(CustomDefinitions).Assembly.GetManifestResourceStream(EmbeddedResourceName)!;
        foreach (var definition in JsonNode.Parse(stream)!.AsArray())
        {
            var spec = definition!["spec"]!.AsObject();
            var versions = spec["versions"]!.AsArray().Select(version => version!.AsObject());
            foreach (var version in versions.OrderByDescending(version => (bool)version["storage"]!))
                yield return ParseVersion(spec, version);
        }
    }

    private static CustomResourceVersion ParseVersion(JsonObject spec, JsonObject version)
    {
        var names = spec.GetObject("names")!;
        var kind = new ServedKind(
            (string)spec["group"]!, (string)version["name"]!, (string)names["kind"]!, (string)names["plural"]!)
        {
            ShortNames = [.. names.GetArray("shortNames").EnumerateStrings()],
            Categories = [.. names.GetArray("categories").EnumerateStrings()],
            IsNamespaced = (string)spec["scope"]! == "Namespaced",
            IsCustom = true,
            // Use kube-apiserver's verb order for custom resources, which "kubectl api-resources -o wide" displays.
            Verbs = ["delete", "deletecollection", "get", "list", "patch", "create", "update", "watch"],
            HasGeneration = true,
            AllowsUnconditionalUpdate = false,
            DeprecationWarning = (string?)version["deprecationWarning"],
            Subresources = version["subresources"]?["status"] is null
                ? []
                : [new ServedSubresource("status", ["get", "patch", "update"])],
        };
        var schema = version["schema"]!["openAPIV3Schema"]!.AsObject();
        return new CustomResourceVersion(
            kind, schema, SchemaReader.Read(schema), version["additionalPrinterColumns"]?.AsArray() ?? []);
    }
}
