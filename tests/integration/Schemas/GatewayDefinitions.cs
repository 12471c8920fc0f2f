using System.Text.Json.Nodes;
using Clarion.Kubernetes.Yaml;
using Clarion.Schemas;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Schemas;

/// <summary>The schemas of the Gateway API, from the files that a cluster is given.</summary>
internal static class GatewayDefinitions
{
    /// <summary>The file of a channel; skips the test where it is missing.</summary>
    public static string PathOf(string channel)
    {
        var path = TestTools.Find($"gateway-api/{channel}.yaml");
        Assert.SkipWhen(path is null, TestTools.GatewayApiSkipReason);
        return path;
    }

    /// <summary>Reads every schema of a channel, by apiVersion and plural.</summary>
    public static Dictionary<(string ApiVersion, string Plural), SchemaNode> Read(string channel)
    {
        var schemas = new Dictionary<(string, string), SchemaNode>();
        // Document by document: all of it is longer than a configuration may be.
        foreach (var text in File.ReadAllText(PathOf(channel)).Split("\n---\n"))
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
