using System.Text.Json.Nodes;
using Clarion.Kubernetes.Yaml;
using Clarion.Schemas;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>Reads the Gateway API schemas from the CRD manifests.</summary>
internal static class GatewayCrds
{
    /// <summary>Returns the path of a release channel's manifest, or skips the test if it is missing.</summary>
    public static string GetPath(string channel) => TestTools.GetPath($"gateway-api/{channel}.yaml");

    /// <summary>Reads all schemas of a release channel, keyed by apiVersion and plural resource name.</summary>
    public static Dictionary<(string ApiVersion, string Plural), SchemaNode> Read(string channel)
    {
        var schemas = new Dictionary<(string, string), SchemaNode>();
        // Parse each document separately, because the whole file exceeds the parser's size limit.
        foreach (var text in File.ReadAllText(GetPath(channel)).Split("\n---\n"))
        {
            Assert.True(YamlText.TryParse(text, out var document, out _));
            if ((string?)document?["kind"] != "CustomResourceDefinition")
                continue;
            var spec = document["spec"]!;
            foreach (var version in spec["versions"]!.AsArray())
            {
                schemas.Add(
                    ($"{spec["group"]}/{version!["name"]}", (string)spec["names"]!["plural"]!),
                    SchemaReader.Read((JsonObject)version["schema"]!["openAPIV3Schema"]!));
            }
        }

        return schemas;
    }
}
