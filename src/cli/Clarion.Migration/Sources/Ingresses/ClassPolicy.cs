using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Policies;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>The converted default TrafficPolicy of a class.</summary>
internal sealed record ClassPolicy(ObjectKey Key, JsonObject Spec)
{
    public static SourceResource Resource { get; } = new(
        Kinds.TrafficPolicy.Group, Kinds.TrafficPolicy.Kind, Kinds.TrafficPolicy.Plural, "v1alpha1");

    public IngressClassParameters Parameters =>
        new(Resource.Group, Resource.Kind, Key.Name, Key.Namespace, "Namespace");

    public JsonObject ToJson() => new()
    {
        ["apiVersion"] = Kinds.TrafficPolicy.ApiVersion,
        ["kind"] = Resource.Kind,
        ["metadata"] = new JsonObject { ["name"] = Key.Name, ["namespace"] = Key.Namespace },
        ["spec"] = Spec.DeepClone(),
    };

    /// <summary>Returns the Services that the policy references.</summary>
    public List<PolicyServiceReference> GetBackends()
    {
        var spec = IngressSimulation.Read(ToJson(), Kinds.TrafficPolicy).Value?.Spec;
        PolicyServiceReference?[] backends = [spec?.ExternalAuth?.BackendRef, spec?.ErrorPages?[0].Body?.BackendRef];
        return [.. backends.OfType<PolicyServiceReference>()];
    }

    /// <summary>Creates the ReferenceGrants that allow the policy to reference its Services.</summary>
    public IEnumerable<JsonObject> CreateGrants() => GetBackends().Select(service => new JsonObject
    {
        ["apiVersion"] = Kinds.ReferenceGrant.ApiVersion,
        ["kind"] = Kinds.ReferenceGrant.Kind,
        ["metadata"] = new JsonObject { ["name"] = $"clarion-{service.Name}", ["namespace"] = service.Namespace },
        ["spec"] = new JsonObject
        {
            ["from"] = new JsonArray(
                new JsonObject { ["group"] = Resource.Group, ["kind"] = Resource.Kind, ["namespace"] = Key.Namespace }),
            ["to"] = new JsonArray(new JsonObject { ["group"] = "", ["kind"] = "Service", ["name"] = service.Name }),
        },
    });
}
