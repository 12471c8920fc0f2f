using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.EmbeddedApiServer.Storage;

namespace Clarion.EmbeddedApiServer.Writes;

/// <summary>Checks the identity and preconditions of an update or patch before admission.</summary>
internal static class UpdateRules
{
    /// <summary>
    /// Returns an error if the name, namespace, UID or resourceVersion of an update does not match the stored object,
    /// otherwise <c>null</c>.
    /// </summary>
    public static ApiFailure? ValidateUpdate(WriteTarget target, StoredObject stored, JsonObject metadata)
    {
        var kind = target.Kind;
        if (metadata.GetStringOrEmpty("name") is not { Length: > 0 } name)
            return ApiFailure.BadRequest("the name of the object was undeterminable: name must be provided");
        if (ValidateNameAndNamespace(target, name, metadata.GetStringOrEmpty("namespace")) is { } mismatch)
            return mismatch;
        if (kind.IsNamespaced)
            metadata["namespace"] = target.Namespace;
        if (metadata.GetStringOrEmpty("uid") is { Length: > 0 } uid && uid != stored.Metadata.Uid)
        {
            return ApiFailure.Conflict(
                kind, name,
                $"StorageError: invalid object, Code: 4, Key: /registry/{kind.Plural}/{stored.Key}, "
                + $"ResourceVersion: 0, AdditionalErrorMsg: Precondition failed: UID in precondition: {uid}, "
                + $"UID in object meta: {stored.Metadata.Uid}");
        }

        return ValidateResourceVersion(kind, stored, metadata.GetStringOrEmpty("resourceVersion"));
    }

    private static ApiFailure? ValidateResourceVersion(ServedKind kind, StoredObject stored, string version)
    {
        if (version is "" or "0")
        {
            return kind.AllowsUnconditionalUpdate
                ? null
                : ApiFailure.Invalid(kind, stored.Name, new FieldFailure(
                    "FieldValueInvalid", "Invalid value: 0: must be specified for an update",
                    "metadata.resourceVersion"));
        }

        if (!ResourceVersions.TryParse(version, out var number))
            return ApiFailure.Internal($"strconv.ParseUint: parsing \"{version}\": invalid syntax");
        return number == stored.ResourceVersion ? null : ApiFailure.StaleResourceVersion(kind, stored.Name);
    }

    /// <summary>
    /// Returns an error if the patched object cannot replace the current object, otherwise <c>null</c>.
    /// </summary>
    public static ApiFailure? ValidatePatch(WriteTarget target, JsonObject current, JsonObject patched)
    {
        if (JsonText.IsTooDeep(patched))
            return ApiFailure.PatchNotApplicable;
        if (patched["metadata"] is not JsonObject metadata)
            return ApiFailure.InvalidPatch(patched.ToJsonString(), "metadata is not an object");
        var kind = patched.GetStringOrEmpty("kind");
        var apiVersion = patched.GetStringOrEmpty("apiVersion");
        if (kind != target.Kind.Kind || apiVersion != target.Kind.ApiVersion)
        {
            return ApiFailure.InvalidPatch(
                patched.ToJsonString(), $"it is no longer {target.Kind.ApiVersion} {target.Kind.Kind}");
        }
        if (ValidateNameAndNamespace(target, metadata.GetStringOrEmpty("name"), metadata.GetStringOrEmpty("namespace"))
            is { } mismatch)
            return mismatch;
        var currentVersion = current.GetOrAddMetadata().GetStringOrEmpty("resourceVersion");
        return metadata.GetStringOrEmpty("resourceVersion") is { Length: > 0 } version && version != currentVersion
            ? ApiFailure.StaleResourceVersion(target.Kind, target.Name)
            : null;
    }

    private static ApiFailure? ValidateNameAndNamespace(WriteTarget target, string name, string @namespace)
    {
        if (name != target.Name)
        {
            return ApiFailure.BadRequest(
                $"the name of the object ({name}) does not match the name on the URL ({target.Name})");
        }

        return @namespace.Length == 0 || @namespace == target.Namespace
            ? null
            : ApiFailure.BadRequest(
                "the namespace of the provided object does not match the namespace sent on the request");
    }
}
