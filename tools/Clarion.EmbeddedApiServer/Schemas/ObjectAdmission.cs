using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Schemas;

/// <summary>The part of an object that a write modifies.</summary>
internal enum WriteScope
{
    /// <summary>The main resource, which covers everything except the status.</summary>
    Main,

    /// <summary>
    /// The <c>status</c> subresource, which covers the status and, for built-in resources, the metadata.
    /// </summary>
    Status,

    /// <summary>The <c>finalize</c> subresource of a Namespace, which covers <c>spec.finalizers</c>.</summary>
    Finalize,
}

/// <summary>The result of decoding, defaulting and validating an object.</summary>
/// <param name="Object">The object to store, or <c>null</c> if it was rejected.</param>
internal sealed record ObjectAdmissionResult(JsonObject? Object, ApiFailure? Failure)
{
    /// <summary>
    /// The paths of the unknown fields that were dropped, in order, for example <c>spec.bogus</c>. The
    /// <c>fieldValidation</c> parameter determines whether unknown fields cause an error (Strict) or a warning (Warn).
    /// </summary>
    public IReadOnlyList<string> UnknownFields { get; init; } = [];

    /// <summary>The messages for <c>Warning</c> headers, other than those about unknown fields.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}

/// <summary>
/// Prepares an object for storage: prunes unknown fields, applies defaults, validates every field, and restores
/// immutable fields from the stored object. The caller sets the server-assigned metadata (uid, creationTimestamp,
/// resourceVersion and generation) on the result.
/// </summary>
internal sealed class ObjectAdmission
{
    private readonly ServedKind kind;
    private readonly SchemaNode schema;
    private readonly FieldFailureList causes = new();
    private readonly CoreDecoder decoder;
    private readonly ReportedFields unknownFields = new();

    private ObjectAdmission(ServedKind kind)
    {
        this.kind = kind;
        schema = kind.IsCustom ? CustomDefinitions.Get(kind).Schema : CoreSchemas.Get(kind);
        decoder = new CoreDecoder(kind.Kind);
    }

    /// <summary>
    /// Admits a new object and takes ownership of the body. The caller must have set <c>metadata.name</c> (generating
    /// it if necessary) and <c>metadata.namespace</c>. A status in the body is dropped if the resource has a status
    /// subresource.
    /// </summary>
    public static ObjectAdmissionResult Create(ServedKind kind, JsonObject body) =>
        new ObjectAdmission(kind).Create(body);

    /// <summary>
    /// Admits an update. Server-assigned metadata is copied from <paramref name="stored"/>, except for
    /// <c>metadata.resourceVersion</c>, which is left for the caller to compare.
    /// </summary>
    /// <param name="kind">
    /// The kind and version of the request, which is also the version of <paramref name="stored"/>.
    /// </param>
    /// <param name="stored">The current object, which is not modified.</param>
    /// <param name="body">The complete desired object. This method takes ownership of it.</param>
    /// <param name="scope">The part of the object that the request writes.</param>
    public static ObjectAdmissionResult Update(ServedKind kind, JsonObject stored, JsonObject body, WriteScope scope) =>
        new ObjectAdmission(kind).Update(stored, body, scope);

    /// <summary>
    /// Returns whether an update increments <c>metadata.generation</c>. Any change outside metadata and status does,
    /// and so does a change to the labels of an EndpointSlice. Setting deletionTimestamp also increments the
    /// generation, but the caller handles that case.
    /// </summary>
    public static bool ChangesGeneration(ServedKind kind, JsonObject stored, JsonObject updated)
    {
        if (!kind.HasGeneration)
            return false;
        if (kind == CoreKinds.EndpointSlice
            && !JsonNode.DeepEquals(stored.GetObject("metadata")?["labels"], updated.GetObject("metadata")?["labels"]))
            return true;
        return GetGenerationFieldNames(stored).Union(GetGenerationFieldNames(updated)).Any(
            name => !JsonNode.DeepEquals(stored[name], updated[name]));
    }

    private static IEnumerable<string> GetGenerationFieldNames(JsonObject value) =>
        value.Select(field => field.Key).Where(name => name is not ("metadata" or "status" or "apiVersion" or "kind"));

    private ObjectAdmissionResult Create(JsonObject body)
    {
        if (Decode(body) is { } failure)
            return new ObjectAdmissionResult(null, failure);
        MetadataRules.PrepareForCreate(body.GetOrAddMetadata());
        // Unlike other resources, a Node keeps its status on creation, because the kubelet sends the status when it
        // registers the Node.
        if (kind.HasStatus && kind != CoreKinds.Node)
            body.Remove("status");
        KindDefaults.PrepareForCreate(kind, body);
        return ApplyDefaultsAndValidate(body, null);
    }

    private ObjectAdmissionResult Update(JsonObject stored, JsonObject body, WriteScope scope)
    {
        if (Decode(body) is { } failure)
            return new ObjectAdmissionResult(null, failure);
        var metadata = body.GetOrAddMetadata();
        MetadataRules.PrepareForUpdate(metadata, stored.GetOrAddMetadata(), causes);
        if (scope == WriteScope.Main)
        {
            if (kind.HasStatus)
                body.CopyFrom(stored, "status");
            KindDefaults.PrepareForUpdate(kind, body, stored);
            return ApplyDefaultsAndValidate(body, stored);
        }

        var updated = stored.DeepClone().AsObject();
        updated["apiVersion"] = kind.ApiVersion;
        updated.CopyFrom(body, scope == WriteScope.Status ? "status" : "spec");
        if (kind.IsCustom)
            updated.GetOrAddMetadata().CopyFrom(metadata, "resourceVersion");
        else
            updated.CopyFrom(body, "metadata");
        return ApplyDefaultsAndValidate(updated, stored);
    }

    private ApiFailure? Decode(JsonObject body)
    {
        if (TypeMetaValidator.Validate(kind, body) is { } failure)
            return failure;
        if ((kind.IsCustom ? decoder.DecodeMetadata(body) : decoder.Decode(body, schema)) is { } error)
            return ApiFailure.NotDecodable(kind, error);
        if (kind.IsCustom)
            SchemaPruner.Prune(body, schema, "", (path, name, _) => unknownFields.Add(path, name));
        return null;
    }

    private ObjectAdmissionResult ApplyDefaultsAndValidate(JsonObject value, JsonObject? stored)
    {
        SchemaDefaults.Apply(value, schema);
        KindDefaults.ApplyDefaults(kind, value);
        MetadataRules.Validate(value.GetOrAddMetadata(), kind, causes);
        foreach (var violation in SchemaValidator.Validate(value, stored, schema))
            causes.Add(violation);
        var failure = causes.IsEmpty
            ? null
            : ApiFailure.Invalid(kind, value.GetOrAddMetadata().GetStringOrEmpty("name"), causes.All);
        return new ObjectAdmissionResult(failure is null ? value : null, failure)
        {
            UnknownFields = [.. decoder.UnknownFields, .. unknownFields.Paths],
            Warnings = kind == CoreKinds.Service ? [.. ServiceDefaults.GetWarnings(value)] : [],
        };
    }
}
