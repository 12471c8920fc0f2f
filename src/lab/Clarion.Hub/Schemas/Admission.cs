using System.Text.Json.Nodes;
using Clarion.Hub.Kinds;
using Clarion.Schemas;

namespace Clarion.Hub.Schemas;

/// <summary>Which part of an object a write is for.</summary>
internal enum WrittenPath
{
    /// <summary>The object itself: everything but its status.</summary>
    Main,

    /// <summary>.../status: the status, and of core kinds the metadata too.</summary>
    Status,

    /// <summary>.../finalize of a Namespace: spec.finalizers.</summary>
    Finalize,
}

/// <summary>What admission makes of an object that somebody wants to store.</summary>
/// <param name="Object">The object as it is to be stored, or null when it is refused.</param>
internal sealed record Admitted(JsonObject? Object, ApiFailure? Refusal)
{
    /// <summary>
    /// Fields that the schema does not know, in order, for example <c>spec.bogus</c>; they are dropped. What that means
    /// is for <c>fieldValidation</c> to say: Strict refuses, Warn warns.
    /// </summary>
    public IReadOnlyList<string> UnknownFields { get; init; } = [];

    /// <summary>Texts for <c>Warning</c> headers, besides the unknown fields.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}

/// <summary>
/// What the API server does to an object between reading and storing it: drops what is unknown, fills in defaults,
/// checks every field, and takes from the stored object what a writer may not change. Metadata that the store gives
/// (uid, creationTimestamp, resourceVersion, generation) is the caller's to set on what comes out.
/// </summary>
internal sealed class Admission
{
    private readonly HubKind kind;
    private readonly SchemaNode schema;
    private readonly CauseList causes = new();
    private readonly CoreDecoder decoder;
    private readonly ReportedFields unknown = new();

    private Admission(HubKind kind)
    {
        this.kind = kind;
        schema = kind.IsCustom ? CustomDefinitions.Of(kind).Schema : CoreSchemas.Of(kind);
        decoder = new(kind.Kind);
    }

    /// <summary>
    /// A new object, from a body that is taken over. The caller has set metadata.name (also from generateName) and
    /// metadata.namespace. A status in the body is dropped where the kind has one of its own.
    /// </summary>
    public static Admitted Create(HubKind kind, JsonObject body) => new Admission(kind).Create(body);

    /// <summary>
    /// The next state of a stored object. Metadata that only the store sets is taken from <paramref name="stored"/>,
    /// except metadata.resourceVersion, which stays as given for the caller to compare.
    /// </summary>
    /// <param name="kind">The kind and version of the path; <paramref name="stored"/> is in that version.</param>
    /// <param name="stored">The object as it is; not changed.</param>
    /// <param name="body">The whole object as it shall be; taken over.</param>
    /// <param name="path">What of it was written.</param>
    public static Admitted Update(HubKind kind, JsonObject stored, JsonObject body, WrittenPath path) =>
        new Admission(kind).Update(stored, body, path);

    /// <summary>
    /// Whether a change counts in metadata.generation: anything outside metadata and status (and for EndpointSlice the
    /// labels). Setting deletionTimestamp counts too, which is the caller's to add.
    /// </summary>
    public static bool ChangesGeneration(HubKind kind, JsonObject stored, JsonObject next)
    {
        if (!kind.HasGeneration)
            return false;
        if (kind == CoreKinds.EndpointSlice
            && !JsonNode.DeepEquals(stored.Object("metadata")?["labels"], next.Object("metadata")?["labels"]))
            return true;
        return Names(stored).Union(Names(next)).Any(name => !JsonNode.DeepEquals(stored[name], next[name]));
    }

    private static IEnumerable<string> Names(JsonObject value) =>
        value.Select(field => field.Key).Where(name => name is not ("metadata" or "status" or "apiVersion" or "kind"));

    private Admitted Create(JsonObject body)
    {
        if (Decode(body) is { } refusal)
            return new(null, refusal);
        MetadataRules.PrepareNew(body.Metadata());
        // Unlike other kinds, a Node brings its status along: kubelets register with it.
        if (kind.HasStatus && kind != CoreKinds.Node)
            body.Remove("status");
        KindDefaults.Begin(kind, body);
        return Finish(body, null);
    }

    private Admitted Update(JsonObject stored, JsonObject body, WrittenPath path)
    {
        if (Decode(body) is { } refusal)
            return new(null, refusal);
        var metadata = body.Metadata();
        MetadataRules.PrepareNext(metadata, stored.Metadata(), causes);
        if (path == WrittenPath.Main)
        {
            if (kind.HasStatus)
                body.CopyFrom(stored, "status");
            KindDefaults.Continue(kind, body, stored);
            return Finish(body, stored);
        }

        var next = stored.DeepClone().AsObject();
        next["apiVersion"] = kind.ApiVersion;
        next.CopyFrom(body, path == WrittenPath.Status ? "status" : "spec");
        if (kind.IsCustom)
            next.Metadata().CopyFrom(metadata, "resourceVersion");
        else
            next.CopyFrom(body, "metadata");
        return Finish(next, stored);
    }

    private ApiFailure? Decode(JsonObject body)
    {
        if (BodyIdentity.Check(kind, body) is { } refusal)
            return refusal;
        if ((kind.IsCustom ? decoder.DecodeMetadata(body) : decoder.Decode(body, schema)) is { } problem)
            return ApiFailure.NotDecodable(kind, problem);
        if (kind.IsCustom)
            SchemaPruner.Prune(body, schema, "", (path, name, _) => unknown.Add(path, name));
        return null;
    }

    private Admitted Finish(JsonObject value, JsonObject? stored)
    {
        SchemaDefaults.Fill(value, schema);
        KindDefaults.Fill(kind, value);
        MetadataRules.Check(value.Metadata(), kind, causes);
        foreach (var violation in SchemaChecker.Check(value, stored, schema))
            causes.Add(violation);
        var refusal = causes.IsEmpty
            ? null
            : ApiFailure.Invalid(kind, value.Metadata().TextOrEmpty("name"), causes.All);
        return new(refusal is null ? value : null, refusal)
        {
            UnknownFields = [.. decoder.UnknownFields, .. unknown.Names],
            Warnings = kind == CoreKinds.Service ? [.. ServiceDefaults.Warnings(value)] : [],
        };
    }
}
