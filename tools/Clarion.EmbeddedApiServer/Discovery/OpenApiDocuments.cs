using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Discovery;

/// <summary>
/// Provides the OpenAPI v3 documents of all resources, limited to the parts that <c>kubectl create</c>, <c>apply</c>,
/// <c>edit</c> and <c>diff</c> use. <c>/openapi/v2</c> is not served, and clients continue without it.
/// </summary>
internal static class OpenApiDocuments
{
    private const string Root = "/openapi/v3";

    private static readonly Dictionary<string, DiscoveryDocument> DocumentsByPath = CreateDocuments();

    /// <summary>
    /// Returns the document for a request path without its query string, or <c>null</c> if there is none.
    /// </summary>
    public static DiscoveryDocument? Find(string path) => DocumentsByPath.GetValueOrDefault(path);

    private static Dictionary<string, DiscoveryDocument> CreateDocuments()
    {
        var documents = new Dictionary<string, DiscoveryDocument>(StringComparer.Ordinal);
        var paths = new JsonObject();
        foreach (var version in ServedKinds.All.GroupBy(kind => kind.RootPath))
        {
            var path = Root + version.Key;
            var document = Serialize("application/json", CreateGroupVersionDocument(version));
            documents.Add(path, document);
            paths[version.Key[1..]] = new JsonObject
            {
                ["serverRelativeURL"] = $"{path}?hash={Convert.ToHexString(SHA512.HashData(document.Body))}",
            };
        }

        // kube-apiserver serves the index as text/plain, although kubectl parses it as JSON.
        documents.Add(Root, Serialize("text/plain; charset=utf-8", new JsonObject { ["paths"] = paths }));
        return documents;
    }

    private static DiscoveryDocument Serialize(string contentType, JsonObject content) =>
        new DiscoveryDocument(contentType, Encoding.UTF8.GetBytes(content.ToJsonString()));

    private static JsonObject CreateGroupVersionDocument(IEnumerable<ServedKind> kinds)
    {
        var paths = new JsonObject();
        var schemas = new JsonObject();
        foreach (var kind in kinds.Where(kind => kind.IsStored))
        {
            paths[GetObjectPath(kind)] = CreatePathItem(kind);
            var schema = kind.IsCustom ? CreateCustomResourceSchema(kind) : CreateBuiltInSchema(kind, schemas);
            schema["x-kubernetes-group-version-kind"] = new JsonArray(CreateGroupVersionKind(kind));
            schemas[$"{kind.Group}.{kind.Version}.{kind.Kind}".TrimStart('.')] = schema;
        }

        return new JsonObject()
        {
            ["openapi"] = "3.0.0",
            ["info"] = new JsonObject { ["title"] = "Clarion embedded API server",
                ["version"] = DiscoveryDocuments.KubernetesVersion },
            ["paths"] = paths,
            ["components"] = new JsonObject { ["schemas"] = schemas },
        };
    }

    private static string GetObjectPath(ServedKind kind) =>
        $"{kind.RootPath}{(kind.IsNamespaced ? "/namespaces/{namespace}" : "")}/{kind.Plural}/{{name}}";

    // kubectl looks for the fieldValidation parameter of PATCH to detect server-side field validation. If the parameter
    // is missing, kubectl validates on the client.
    private static JsonObject CreatePathItem(ServedKind kind) => new()
    {
        ["get"] = CreateOperation(kind, "get", []),
        ["patch"] = CreateOperation(kind, "patch", ["dryRun", "fieldManager", "fieldValidation", "force"]),
    };

    private static JsonObject CreateOperation(ServedKind kind, string action, string[] parameters) => new()
    {
        ["x-kubernetes-action"] = action,
        ["x-kubernetes-group-version-kind"] = CreateGroupVersionKind(kind),
        ["parameters"] = new JsonArray([.. parameters.Select(name => new JsonObject
        {
            ["name"] = name,
            ["in"] = "query",
            ["schema"] = new JsonObject { ["type"] = name == "force" ? "boolean" : "string" },
        })]),
        ["responses"] = new JsonObject { ["200"] = new JsonObject { ["description"] = "OK" } },
    };

    private static JsonObject CreateBuiltInSchema(ServedKind kind, JsonObject types) =>
        CreateObjectSchema(CoreSchemas.Get(kind), types, new JsonObject
        {
            ["apiVersion"] = new JsonObject { ["type"] = "string" },
            ["kind"] = new JsonObject { ["type"] = "string" },
        });

    private static JsonObject CreateCustomResourceSchema(ServedKind kind)
    {
        var schema = CustomDefinitions.Get(kind).OpenApi.DeepClone().AsObject();
        schema["properties"]!["metadata"] = new JsonObject { ["type"] = "object" };
        return schema;
    }

    private static JsonObject CreateGroupVersionKind(ServedKind kind) =>
        new JsonObject() { ["group"] = kind.Group, ["version"] = kind.Version, ["kind"] = kind.Kind };

    /// <summary>
    /// Creates the schema of an object and adds the types that it references to the document's types.
    /// </summary>
    private static JsonObject CreateObjectSchema(SchemaNode node, JsonObject types, JsonObject properties)
    {
        foreach (var (name, field) in node.Fields)
            properties[name] = CreateFieldSchema(field, types);
        return new JsonObject() { ["type"] = "object", ["properties"] = properties };
    }

    private static JsonObject CreateFieldSchema(SchemaNode node, JsonObject types)
    {
        var field = CreateTypeSchema(node, types);
        if (node.Merge is { } merge)
        {
            field["x-kubernetes-patch-strategy"] = "merge";
            if (merge.Key is { } key)
                field["x-kubernetes-patch-merge-key"] = key;
        }

        if (node.ItemKeys.Count > 0)
        {
            field["x-kubernetes-list-type"] = "map";
            field["x-kubernetes-list-map-keys"] = node.ItemKeys.ToJson();
        }

        return field;
    }

    private static JsonObject CreateTypeSchema(SchemaNode node, JsonObject types) => node.Type switch
    {
        SchemaType.Object => CreateReference(node, types),
        SchemaType.Map => new JsonObject()
        {
            ["type"] = "object",
            ["additionalProperties"] = CreateTypeSchema(node.Items!, types),
        },
        SchemaType.Array => new JsonObject() { ["type"] = "array", ["items"] = CreateTypeSchema(node.Items!, types) },
        SchemaType.Integer => new JsonObject() { ["type"] = "integer", ["format"] = node.Format },
        SchemaType.Boolean => new JsonObject() { ["type"] = "boolean" },
        SchemaType.Number => new JsonObject() { ["type"] = "number" },
        SchemaType.IntegerOrString => new JsonObject() { ["x-kubernetes-int-or-string"] = true },
        SchemaType.String => new JsonObject() { ["type"] = "string" },
        _ => new JsonObject() { ["type"] = "object", ["x-kubernetes-preserve-unknown-fields"] = true },
    };

    private static JsonObject CreateReference(SchemaNode node, JsonObject types)
    {
        var name = node.Name!;
        if (!types.ContainsKey(name))
        {
            // Register the name before visiting the fields, so that a recursive type does not cause infinite recursion.
            types[name] = null;
            types[name] = CreateObjectSchema(node, types, []);
        }

        return new JsonObject()
            { ["allOf"] = new JsonArray(new JsonObject { ["$ref"] = $"#/components/schemas/{name}" }) };
    }
}
