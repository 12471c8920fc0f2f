using Clarion.EmbeddedApiServer.Access;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Tables;
using Microsoft.AspNetCore.Http;

namespace Clarion.EmbeddedApiServer.Http;

/// <summary>An authenticated request for a resource.</summary>
internal sealed record ResourceRequest(HttpContext Context, ServedKind Kind, ResourcePath Path, ApiUser User)
{
    /// <summary>The namespace in the path, or empty if there is none.</summary>
    public string Namespace => Path.Namespace ?? "";

    /// <summary>The object name in the path, or empty for a collection.</summary>
    public string Name => Path.Name ?? "";

    public CancellationToken RequestAborted => Context.RequestAborted;

    public ApiOutcome<ResponseFormat> Format =>
        ResponseFormat.Parse(Context.Request.Headers.Accept.ToString(), GetQueryParameter("includeObject"));

    /// <summary>Returns the value of a query parameter, or an empty string if it is absent.</summary>
    public string GetQueryParameter(string name) => Context.Request.Query[name].ToString();

    /// <summary>
    /// Returns whether a Boolean query parameter is present and is neither <c>0</c> nor <c>false</c>.
    /// </summary>
    public bool GetQueryFlag(string name) =>
        Context.Request.Query.TryGetValue(name, out var value) && value.ToString() is not ("0" or "false");
}

/// <summary>A parsed request path below <c>/api/VERSION</c> or <c>/apis/GROUP/VERSION</c>.</summary>
/// <param name="Group">The API group, or empty for the core group.</param>
/// <param name="Plural">The plural resource name, or empty if the path ends after the version.</param>
/// <param name="Namespace">The namespace, or <c>null</c> if the path has none.</param>
/// <param name="Name">The object name, or <c>null</c> for a collection.</param>
/// <param name="Subresource">The subresource, or empty for the object itself.</param>
/// <param name="RemainingPath">The path after the subresource, including the leading slash, or empty.</param>
/// <param name="IsWatch">Whether the path uses the deprecated <c>/watch/</c> prefix.</param>
internal sealed record ResourcePath(
    string Group, string Version, string Plural, string? Namespace, string? Name, string Subresource,
    string RemainingPath, bool IsWatch)
{
    // After namespaces/NAME, these segments are subresources of the Namespace rather than namespaced resources.
    private static readonly string[] NamespaceSubresources = ["status", "finalize"];

    /// <summary>Parses a request path. Returns <c>null</c> if it is not a resource path.</summary>
    public static ResourcePath? Parse(string path) => path.Split('/')[1..] switch
    {
        ["api", var version, .. var segments] => Parse("", version, segments),
        ["apis", var group, var version, .. var segments] => Parse(group, version, segments),
        _ => null,
    };

    private static ResourcePath? Parse(string group, string version, string[] parts)
    {
        if (parts is [.., ""])
            parts = parts[..^1];
        if (parts.Contains(""))
            return null;
        var isWatch = parts is ["watch", _, ..];
        if (isWatch)
            parts = parts[1..];
        string? @namespace = null;
        if (parts is ["namespaces", var namespaceName, var nextSegment, ..]
            && !NamespaceSubresources.Contains(nextSegment))
        {
            @namespace = namespaceName;
            parts = parts[2..];
        }
        var remainingPath = parts.Length > 3 ? "/" + string.Join('/', parts[3..]) : "";
        return new ResourcePath(
            group, version, parts.ElementAtOrDefault(0) ?? "", @namespace, parts.ElementAtOrDefault(1),
            parts.ElementAtOrDefault(2) ?? "", remainingPath, isWatch);
    }
}

/// <summary>The response format that a client requested in its <c>Accept</c> header.</summary>
/// <param name="Table">The requested Table, or <c>null</c> if the client requested objects.</param>
/// <param name="IsMetadataOnly">Whether the client requested only metadata (PartialObjectMetadata).</param>
internal sealed record ResponseFormat(TableRequest? Table, bool IsMetadataOnly)
{
    private static readonly string[] JsonTypes = ["application/json", "application/*", "*/*"];

    // Protobuf is accepted, but the response is always JSON. Clients that request protobuf can also decode JSON.
    private static readonly string[] AcceptableTypes = [.. JsonTypes, "", "application/vnd.kubernetes.protobuf"];

    private static readonly ApiFailure NotAcceptable = new(
        406, "NotAcceptable", "only the following media types are accepted: application/json");

    /// <summary>Selects the first supported format from an <c>Accept</c> header.</summary>
    /// <param name="includeObject">
    /// The <c>includeObject</c> query parameter, which determines what each table row contains.
    /// </param>
    public static ApiOutcome<ResponseFormat> Parse(string accept, string includeObject)
    {
        var mediaRanges = accept.Split(',', StringSplitOptions.TrimEntries)
            .Select(mediaRange => mediaRange.Split(';', StringSplitOptions.TrimEntries)).ToList();
        var version = mediaRanges.Where(mediaRange => JsonTypes.Contains(mediaRange[0])).Select(GetTableVersion)
            .FirstOrDefault(version => version != "");
        if (version is not null)
            return CreateTableFormat(version, includeObject);
        var supportedConversion = mediaRanges.Where(mediaRange => AcceptableTypes.Contains(mediaRange[0]))
            .Select(
                mediaRange => mediaRange.FirstOrDefault(part => part.StartsWith("as=", StringComparison.Ordinal)) ?? "")
            .FirstOrDefault(
                conversion => conversion is "" or "as=PartialObjectMetadata" or "as=PartialObjectMetadataList");
        return supportedConversion is null ? NotAcceptable : new ResponseFormat(null, supportedConversion.Length > 0);
    }

    /// <summary>
    /// Returns the API version of the Table that a media range requests. Returns <c>null</c> if it does not request a
    /// Table, and an empty string if the Table version is unsupported.
    /// </summary>
    private static string? GetTableVersion(string[] mediaRange)
    {
        if (!mediaRange.Contains("as=Table"))
            return null;
        if (!mediaRange.Contains("g=meta.k8s.io"))
            return "";
        if (mediaRange.Contains("v=v1"))
            return "meta.k8s.io/v1";
        return mediaRange.Contains("v=v1beta1") ? "meta.k8s.io/v1beta1" : "";
    }

    private static ApiOutcome<ResponseFormat> CreateTableFormat(string version, string includeObject) =>
        includeObject switch
        {
            "" or "Metadata" => new ResponseFormat(new TableRequest(version, IncludedObject.Metadata), false),
            "Object" => new ResponseFormat(new TableRequest(version, IncludedObject.Object), false),
            "None" => new ResponseFormat(new TableRequest(version, IncludedObject.None), false),
            _ => ApiFailure.BadRequest("Unable to convert to Table as requested: includeObject: Invalid value: "
                + $"\"{includeObject}\": must be 'Metadata', 'Object', 'None', or empty"),
        };
}
