using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Kubernetes.Yaml;
using Clarion.Model.Validation;
using Clarion.Schemas;

namespace Clarion.Commands.Validate;

/// <summary>
/// Validates the name, API version and schema of individual metallb.io objects and TrafficPolicies. The schemas come
/// from the same CRDs that are installed in a cluster. <c>deploy/generator</c> generates these CRDs from Clarion.Api.
/// </summary>
internal static class CrdValidator
{
    private const string Group = "metallb.io";
    private const string CrdResourceName = "clarion-crds.yaml";

    private static readonly Dictionary<(string ApiVersion, string Kind), SchemaNode> Schemas = LoadSchemas();

    /// <summary>Returns whether the object is in the metallb.io API group, even if its kind is unknown.</summary>
    public static bool IsInMetalLbGroup(ManifestObject manifest) =>
        manifest.ApiVersion.StartsWith(Group + "/", StringComparison.Ordinal);

    public static bool IsTrafficPolicy(ManifestObject manifest) =>
        manifest.Kind == Kinds.TrafficPolicy.Kind && manifest.Group == Kinds.TrafficPolicy.Group;

    /// <summary>Validates one object without considering any other objects.</summary>
    public static IEnumerable<ManifestDiagnostic> Validate(ManifestObject manifest)
    {
        if (Schemas.TryGetValue((manifest.ApiVersion, manifest.Kind), out var schema))
            return ValidateName(manifest).Concat(SchemaFindings.Validate(manifest, schema));
        if (IsTrafficPolicy(manifest))
        {
            return [manifest.CreateError("apiVersion", ValidationReason.OutOfRange,
                $"{manifest.Kind} does not exist in \"{manifest.ApiVersion}\"",
                $"Use {Kinds.TrafficPolicy.ApiVersion}.")];
        }

        var kinds = Schemas.Keys.Where(key => key.ApiVersion.StartsWith(Group + "/", StringComparison.Ordinal))
            .Select(key => key.Kind).Distinct().Order(StringComparer.Ordinal).ToList();
        return
        [
            kinds.Contains(manifest.Kind)
                ? manifest.CreateError("apiVersion", ValidationReason.OutOfRange,
                    $"{manifest.Kind} does not exist in \"{manifest.ApiVersion}\"",
                    "Use metallb.io/v1beta1 (v1beta2 for BGPPeer).")
                : manifest.CreateError("kind", ValidationReason.OutOfRange,
                    $"unknown kind \"{manifest.Kind}\" in {Group}", $"Use one of {string.Join(", ", kinds)}."),
        ];
    }

    /// <summary>Loads the schemas from the embedded CRDs, which takes about 20 ms.</summary>
    private static Dictionary<(string ApiVersion, string Kind), SchemaNode> LoadSchemas()
    {
        var schemas = new Dictionary<(string, string), SchemaNode>();
        using var stream = typeof(CrdValidator).Assembly.GetManifestResourceStream(CrdResourceName)!;
        var documents = YamlText.ParseAll(new StreamReader(stream).ReadToEnd(), out var error);
        Invariant.Check(error is null, $"Cannot parse the embedded CRDs: {error}");
        var specs = documents.Select(document => document.Root?["spec"]).OfType<JsonObject>();
        foreach (var spec in specs)
        {
            foreach (var version in spec.GetArray("versions").EnumerateObjects())
            {
                schemas.Add(
                    ($"{spec.GetString("group")}/{version.GetString("name")}", (string)spec["names"]!["kind"]!),
                    SchemaReader.Read(version["schema"]!["openAPIV3Schema"]!.AsObject()));
            }
        }

        return schemas;
    }

    private static IEnumerable<ManifestDiagnostic> ValidateName(ManifestObject manifest)
    {
        if (manifest.Name.Length == 0)
        {
            if (manifest.Json.GetObject("metadata")?["generateName"] is not null)
                return [];
            return [manifest.CreateError(
                "metadata.name", ValidationReason.Required, "required field \"name\" is missing")];
        }

        return StringFormats.Validate("dns1123Subdomain", manifest.Name).Take(1).Select(_ => manifest.CreateError(
            "metadata.name", ValidationReason.OutOfRange,
            $"invalid name \"{manifest.Name}\"",
            "Use lowercase letters, digits, '-' and '.', and start and end with a letter or digit."));
    }
}
