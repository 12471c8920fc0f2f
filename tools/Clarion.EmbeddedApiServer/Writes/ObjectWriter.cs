using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.EmbeddedApiServer.Storage;

namespace Clarion.EmbeddedApiServer.Writes;

/// <summary>The result of a successful create, update or patch.</summary>
/// <param name="Content">The object in the requested API version.</param>
internal sealed record WriteResult(JsonObject Content, IReadOnlyList<string> Warnings);

/// <summary>Creates, updates and patches objects. Each operation is atomic.</summary>
internal sealed class ObjectWriter(ObjectStore store, WriteCommitter committer, TimeProvider time)
{
    private const int MaxGenerateNameAttempts = 8;

    /// <summary>Creates an object and takes ownership of the body.</summary>
    public ApiOutcome<WriteResult> Create(WriteTarget target, JsonObject body)
    {
        using var scope = store.EnterWrite();
        if (!ResolveName(target, body).TryGetValue(out var name, out var failure))
            return failure;
        if (target.Kind.IsNamespaced && ValidateNamespace(target, name) is { } validationFailure)
            return validationFailure;
        var admission = ObjectAdmission.Create(target.Kind, body);
        if (GetAdmissionFailure(target, admission) is { } admissionFailure)
            return admissionFailure;
        if (store.Find(target.Kind, target.Namespace, name) is { } existing)
            return ApiFailure.AlreadyExists(target.Kind, name, existing.Metadata.IsTerminating);
        SystemMetadata.Initialize(target.Kind, admission.Object!, time.GetUtcNow());
        return Commit(target, admission, null);
    }

    /// <summary>Replaces an object or its status and takes ownership of the body.</summary>
    public ApiOutcome<WriteResult> Update(WriteTarget target, JsonObject body)
    {
        using var scope = store.EnterWrite();
        if (store.Find(target.Kind, target.Namespace, target.Name) is not { } stored)
            return ApiFailure.NotFound(target.Kind, target.Name);
        if (UpdateRules.ValidateUpdate(target, stored, body.GetOrAddMetadata()) is { } validationFailure)
            return validationFailure;
        return Replace(target, stored, VersionConverter.ToJsonObject(target.Kind, stored), body);
    }

    public ApiOutcome<WriteResult> Patch(WriteTarget target, Func<JsonObject, ApiOutcome<JsonObject>> patch)
    {
        using var scope = store.EnterWrite();
        if (store.Find(target.Kind, target.Namespace, target.Name) is not { } stored)
            return ApiFailure.NotFound(target.Kind, target.Name);
        var content = VersionConverter.ToJsonObject(target.Kind, stored);
        if (!patch(content).TryGetValue(out var updated, out var failure))
            return failure;
        if (UpdateRules.ValidatePatch(target, content, updated) is { } validationFailure)
            return validationFailure;
        return Replace(target, stored, content, updated);
    }

    /// <summary>
    /// Modifies an object on behalf of the server, bypassing admission. Does nothing if the object no longer exists.
    /// </summary>
    public void Edit(StoredObject stored, Action<JsonObject> edit)
    {
        using var scope = store.EnterWrite();
        if (store.Find(stored.Kind, stored.Namespace, stored.Name) is not { } current)
            return;
        var content = current.Parse();
        edit(content);
        committer.Commit(current.Kind, content, current, isDryRun: false);
    }

    private ApiOutcome<WriteResult> Replace(
        WriteTarget target, StoredObject stored, JsonObject content, JsonObject updated)
    {
        var admission = ObjectAdmission.Update(target.Kind, content, updated, target.Scope);
        if (target.IsPatch && admission.Failure?.DecodingError is { } decodingError)
            return ApiFailure.InvalidPatch(updated.ToJsonString(), decodingError);
        if (GetAdmissionFailure(target, admission) is { } admissionFailure)
            return admissionFailure;
        SystemMetadata.Update(target.Kind, content, admission.Object!);
        return Commit(target, admission, stored);
    }

    private ApiOutcome<WriteResult> Commit(WriteTarget target, ObjectAdmissionResult admission, StoredObject? stored) =>
        committer.Commit(target.Kind, admission.Object!, stored, target.Options.IsDryRun)
            .TryGetValue(out var content, out var failure)
            ? new WriteResult(content, GetWarnings(target, admission))
            : failure;

    /// <summary>
    /// Returns the error that rejects a write, or <c>null</c>. Strict decoding errors take precedence, because decoding
    /// happens before validation.
    /// </summary>
    private static ApiFailure? GetAdmissionFailure(WriteTarget target, ObjectAdmissionResult admission)
    {
        var fieldErrors = GetFieldErrors(target, admission);
        if (target.Options.Validation != FieldValidation.Strict || fieldErrors.Count == 0)
            return admission.Failure;
        var strictError = $"strict decoding error: {string.Join(", ", fieldErrors)}";
        if (!target.IsPatch)
            return ApiFailure.NotDecodable(target.Kind, strictError);
        return admission.Object is { } patched
            ? ApiFailure.InvalidPatch(patched.ToJsonString(), strictError)
            : admission.Failure;
    }

    private static IReadOnlyList<string> GetWarnings(WriteTarget target, ObjectAdmissionResult admission) =>
    [
        .. target.Kind.DeprecationWarning is { } deprecationWarning ? [deprecationWarning] : (string[])[],
        .. admission.Warnings,
        .. target.Options.Validation == FieldValidation.Warn ? GetFieldErrors(target, admission) : [],
    ];

    private static List<string> GetFieldErrors(WriteTarget target, ObjectAdmissionResult admission) =>
    [
        .. admission.UnknownFields.Select(field => $"unknown field \"{field}\""),
        .. target.DuplicateFields.Select(field => $"duplicate field \"{field}\""),
    ];

    /// <summary>
    /// Returns an error if the target namespace does not exist or is terminating, otherwise <c>null</c>.
    /// </summary>
    private ApiFailure? ValidateNamespace(WriteTarget target, string name)
    {
        var ns = target.Namespace;
        if (store.Find(CoreKinds.Namespace, "", ns) is not { } namespaceObject)
            return ApiFailure.NotFound(CoreKinds.Namespace, ns);
        if (!namespaceObject.Metadata.IsTerminating)
            return null;
        return ApiFailure.Forbidden(
            target.Kind, name, $"unable to create new content in namespace {ns} because it is being terminated",
            new FieldFailure("NamespaceTerminating", $"namespace {ns} is being terminated", "metadata.namespace"));
    }

    /// <summary>
    /// Returns the name of a new object. If the body has no name, generates one from <c>generateName</c> and sets it in
    /// the body.
    /// </summary>
    private ApiOutcome<string> ResolveName(WriteTarget target, JsonObject body)
    {
        var kind = target.Kind;
        var metadata = body.GetOrAddMetadata();
        if (metadata.GetStringOrEmpty("resourceVersion") is not ("" or "0"))
            return ApiFailure.Internal("resourceVersion should not be set on objects to be created");
        if (metadata.GetStringOrEmpty("namespace") is { Length: > 0 } bodyNamespace
            && bodyNamespace != target.Namespace)
        {
            return ApiFailure.BadRequest(
                "the namespace of the provided object does not match the namespace sent on the request");
        }

        if (kind.IsNamespaced)
            metadata["namespace"] = target.Namespace;
        if (metadata.GetStringOrEmpty("name") is { Length: > 0 } name)
            return name;
        if (metadata.GetStringOrEmpty("generateName") is not { Length: > 0 } prefix)
        {
            return ApiFailure.Invalid(kind, "", new FieldFailure(
                "FieldValueRequired", "Required value: name or generateName is required", "metadata.name"));
        }

        name = SystemMetadata.GenerateName(prefix);
        for (var i = 1; i < MaxGenerateNameAttempts && store.Find(kind, target.Namespace, name) is not null; i++)
            name = SystemMetadata.GenerateName(prefix);
        metadata["name"] = name;
        return name;
    }
}
