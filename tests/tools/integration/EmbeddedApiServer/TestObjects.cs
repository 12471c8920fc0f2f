using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Storage;

namespace Clarion.Tests.Integration.EmbeddedApiServer;

/// <summary>Creates objects for the storage tests.</summary>
internal static class TestObjects
{
    public static JsonObject CreateConfigMap(string name, string @namespace = "t", string value = "1") => new()
    {
        ["kind"] = "ConfigMap",
        ["apiVersion"] = "v1",
        ["metadata"] = new JsonObject { ["name"] = name, ["namespace"] = @namespace },
        ["data"] = new JsonObject { ["value"] = value },
    };

    public static StoredObject ToStoredObject(JsonObject content, long version = 1) =>
        StoredObject.Create(CoreKinds.ConfigMap, content, version);

    public static string GetValue(StoredObject stored) => (string)stored.Parse()["data"]!["value"]!;
}
