using System.Text.Json.Nodes;

namespace Clarion.Model.Legacy.Migration;

/// <summary>Builds the JSON of migrated objects in one namespace.</summary>
internal sealed class MigratedObjectBuilder(string ns)
{
    public const string V1Beta1 = "metallb.io/v1beta1";
    public const string V1Beta2 = "metallb.io/v1beta2";

    public MigratedObject Write(
        string apiVersion, string kind, string name, JsonObject spec, IEnumerable<string> comments)
    {
        var root = CreateObject(apiVersion, kind, name);
        root["spec"] = spec;
        return new MigratedObject(root, [.. comments]);
    }

    /// <summary>Creates a Secret in the format that a BGPPeer's <c>passwordSecret</c> requires.</summary>
    public MigratedObject WritePasswordSecret(string name, string password)
    {
        var root = CreateObject("v1", "Secret", name);
        root["type"] = "kubernetes.io/basic-auth";
        root["stringData"] = new JsonObject { ["password"] = password };
        return new MigratedObject(root, ImmutableArray<string>.Empty);
    }

    private JsonObject CreateObject(string apiVersion, string kind, string name) => new()
    {
        ["apiVersion"] = apiVersion,
        ["kind"] = kind,
        ["metadata"] = new JsonObject { ["name"] = name, ["namespace"] = ns },
    };
}
