using System.Text.Json;
using System.Text.Json.Serialization;
using Clarion.Api;
using Clarion.Api.Meta;

namespace Clarion.Lab.Objects;

/// <summary>An untyped Kubernetes object. The lab uses it to write fields that Clarion's own types omit.</summary>
internal sealed record UntypedObject : IObject
{
    public ObjectMeta Metadata { get; init => field = value ?? new(); } = new();

    /// <summary>All top-level fields except <c>metadata</c>.</summary>
    [JsonExtensionData]
    public Dictionary<string, JsonElement>? Fields { get; set; }
}

/// <summary>Source-generated JSON serialization for the objects that the lab reads and writes.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ObjectList<UntypedObject>))]
[JsonSerializable(typeof(ObjectList<ExposedService>))]
[JsonSerializable(typeof(ObjectList<BackendSlice>))]
internal sealed partial class LabJson : JsonSerializerContext;

/// <summary>The Kubernetes resources that the lab reads and writes.</summary>
internal static class LabKinds
{
    public static readonly ObjectKind<ExposedService> ExposedService = new(
        "", "v1", "Service", "services", true,
        LabJson.Default.ExposedService, LabJson.Default.ObjectListExposedService);

    public static readonly ObjectKind<BackendSlice> BackendSlice = new(
        "discovery.k8s.io", "v1", "EndpointSlice", "endpointslices", true,
        LabJson.Default.BackendSlice, LabJson.Default.ObjectListBackendSlice);

    public static readonly ObjectKind<UntypedObject> Namespace = AsUntyped(Kinds.Namespace);
    public static readonly ObjectKind<UntypedObject> Node = AsUntyped(Kinds.Node);
    public static readonly ObjectKind<UntypedObject> Pod = AsUntyped(Kinds.Pod);
    public static readonly ObjectKind<UntypedObject> Service = AsUntyped(Kinds.Service);
    public static readonly ObjectKind<UntypedObject> EndpointSlice = AsUntyped(Kinds.EndpointSlice);
    public static readonly ObjectKind<UntypedObject> IPAddressPool = AsUntyped(Kinds.IPAddressPool);
    public static readonly ObjectKind<UntypedObject> L2Advertisement = AsUntyped(Kinds.L2Advertisement);
    public static readonly ObjectKind<UntypedObject> BgpPeer = AsUntyped(Kinds.BgpPeer);
    public static readonly ObjectKind<UntypedObject> BgpAdvertisement = AsUntyped(Kinds.BgpAdvertisement);
    public static readonly ObjectKind<UntypedObject> BfdProfile = AsUntyped(Kinds.BfdProfile);

    public static UntypedObject ParseObject(string json) =>
        JsonSerializer.Deserialize(json, LabJson.Default.UntypedObject)!;

    private static ObjectKind<UntypedObject> AsUntyped<T>(ObjectKind<T> kind)
        where T : IObject => new ObjectKind<UntypedObject>(
        kind.Group, kind.Version, kind.Kind, kind.Plural, kind.IsNamespaced,
        LabJson.Default.UntypedObject, LabJson.Default.ObjectListUntypedObject);
}
