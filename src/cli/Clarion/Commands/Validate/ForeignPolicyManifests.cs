using System.Text.Json;
using Clarion.Api.Policies;
using Clarion.Model.Validation;
using Clarion.Schemas;
using Clarion.Translation.Inputs;

namespace Clarion.Commands.Validate;

/// <summary>Reads the targets of other products' policies from manifests. Their settings are not validated.</summary>
internal static class ForeignPolicyManifests
{
    /// <summary>Returns the readable policies, and adds a finding for each of the others.</summary>
    public static List<(ForeignPolicyKind Kind, ForeignPolicy Policy)> Read(
        IReadOnlyList<ManifestObject> objects, List<ManifestDiagnostic> findings)
    {
        var policies = new List<(ForeignPolicyKind Kind, ForeignPolicy Policy)>();
        foreach (var kind in ForeignPolicyKind.All)
        {
            var resource = kind.Resource;
            foreach (var manifest in objects.Where(item => item.Kind == resource.Kind && item.Group == resource.Group))
            {
                var json = manifest.Json.DeepClone().AsObject();
                json.GetOrAddObject("metadata").SetDefault("namespace", GatewayManifests.DefaultNamespace);
                try
                {
                    policies.Add((kind, json.Deserialize(resource.Json)!));
                }
                catch (JsonException exception)
                {
                    findings.Add(manifest.CreateError(
                        (exception.Path ?? "").TrimStart('$', '.'), ValidationReason.Malformed,
                        "the policy's targets are unknown, because a value does not match its field's type"));
                }
            }
        }

        return policies;
    }
}
