using Clarion.EmbeddedApiServer.Schemas;

namespace Clarion.EmbeddedApiServer.Kinds;

/// <summary>A subresource, for example <c>status</c>.</summary>
/// <param name="Verbs">The supported verbs, as listed by discovery.</param>
internal sealed record ServedSubresource(string Name, IReadOnlyList<string> Verbs)
{
    /// <summary>
    /// The group, version and kind of the request and response bodies, or <c>null</c> if the bodies have the parent
    /// resource's kind.
    /// </summary>
    public (string Group, string Version, string Kind)? ResponseKind { get; init; }
}

/// <summary>One version of a resource that the embedded API server serves.</summary>
/// <param name="Group">The API group, or empty for the core group.</param>
/// <param name="Plural">The resource name in request paths, for example <c>services</c>.</param>
internal sealed record ServedKind(string Group, string Version, string Kind, string Plural)
{
    public IReadOnlyList<string> ShortNames { get; init; } = [];

    /// <summary>
    /// The categories that <c>kubectl get</c> accepts in place of a resource name, for example <c>all</c>.
    /// </summary>
    public IReadOnlyList<string> Categories { get; init; } = [];

    public bool IsNamespaced { get; init; } = true;

    /// <summary>Whether a CRD defines the resource. Some responses differ for custom resources.</summary>
    public bool IsCustom { get; init; }

    /// <summary>
    /// Whether objects have a <c>metadata.generation</c>, which counts changes outside metadata and status.
    /// </summary>
    public bool HasGeneration { get; init; }

    /// <summary>Whether an update may omit <c>metadata.resourceVersion</c>.</summary>
    public bool AllowsUnconditionalUpdate { get; init; } = true;

    public IReadOnlyList<string> Verbs { get; init; } =
        ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"];

    public IReadOnlyList<ServedSubresource> Subresources { get; init; } = [];

    /// <summary>
    /// The fields that field selectors support in addition to <c>metadata.name</c> and <c>metadata.namespace</c>.
    /// </summary>
    public IReadOnlyList<string> SelectableFields { get; init; } = [];

    /// <summary>
    /// The warning returned for writes to a deprecated version, or <c>null</c> if the version is not deprecated.
    /// </summary>
    public string? DeprecationWarning { get; init; }

    /// <summary>
    /// The storage key, which is shared by all versions and groups that expose the same objects. See
    /// <see cref="VersionConverter"/>.
    /// </summary>
    public string StorageKey { get; init; } = $"{Group}/{Plural}";

    /// <summary>The <c>apiVersion</c> value: <c>v1</c> or <c>GROUP/VERSION</c>.</summary>
    public string ApiVersion => Group.Length == 0 ? Version : $"{Group}/{Version}";

    /// <summary>The path prefix of this group and version: <c>/api/v1</c> or <c>/apis/GROUP/VERSION</c>.</summary>
    public string RootPath => Group.Length == 0 ? $"/api/{ApiVersion}" : $"/apis/{ApiVersion}";

    /// <summary>
    /// The resource name in error messages, for example <c>services</c> or <c>ipaddresspools.metallb.io</c>.
    /// </summary>
    public string QualifiedResource => Group.Length == 0 ? Plural : $"{Plural}.{Group}";

    /// <summary>The kind in validation errors, for example <c>Service</c> or <c>IPAddressPool.metallb.io</c>.</summary>
    public string QualifiedKind => Group.Length == 0 ? Kind : $"{Kind}.{Group}";

    /// <summary>Whether the resource has a <c>status</c> subresource.</summary>
    public bool HasStatus => FindSubresource("status") is not null;

    /// <summary>Whether objects are stored. This is <c>false</c> for reviews.</summary>
    public bool IsStored => Verbs.Contains("get");

    public ServedSubresource? FindSubresource(string name) =>
        Subresources.FirstOrDefault(subresource => subresource.Name == name);
}

/// <summary>The catalog of all built-in and custom resources that the embedded API server serves.</summary>
internal static class ServedKinds
{
    /// <summary>All resources. The preferred version of a resource comes before its other versions.</summary>
    public static IReadOnlyList<ServedKind> All { get; } =
        [.. CoreKinds.All, .. CustomDefinitions.All.Select(definition => definition.Kind)];

    public static ServedKind? Find(string group, string version, string plural) =>
        All.FirstOrDefault(kind => (kind.Group, kind.Version, kind.Plural) == (group, version, plural));

    public static bool HasVersion(string group, string version) =>
        All.Any(kind => kind.Group == group && kind.Version == version);
}
