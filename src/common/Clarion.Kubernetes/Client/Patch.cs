using System.Text;
using System.Text.Json.Nodes;

namespace Clarion.Kubernetes.Client;

/// <summary>The body of a PATCH request, which changes some fields of an object and preserves the others.</summary>
public sealed record Patch
{
    private Patch(string mediaType, ReadOnlyMemory<byte> body)
    {
        MediaType = mediaType;
        Body = body;
    }

    public string MediaType { get; }

    /// <summary>Gets the patch as UTF-8 JSON.</summary>
    public ReadOnlyMemory<byte> Body { get; }

    /// <summary>Gets the subresource to patch, such as <c>status</c>, or null for the object itself.</summary>
    public string? Subresource { get; init; }

    /// <summary>
    /// Creates a JSON merge patch (RFC 7386), in which null removes a key and arrays are replaced as a whole. If the
    /// patch contains <c>metadata.resourceVersion</c>, it fails with Conflict when the object has changed.
    /// </summary>
    public static Patch Merge(JsonNode body) => Merge(Encoding.UTF8.GetBytes(body.ToJsonString()));

    /// <inheritdoc cref="Merge(JsonNode)"/>
    public static Patch Merge(ReadOnlyMemory<byte> body) => new("application/merge-patch+json", body);

    /// <summary>
    /// Creates a strategic merge patch. Only built-in resources support this format. Unlike a JSON merge patch, it
    /// merges an array item by item if the items have a merge key, such as the type of a condition.
    /// </summary>
    public static Patch Strategic(JsonNode body) =>
        new Patch("application/strategic-merge-patch+json", Encoding.UTF8.GetBytes(body.ToJsonString()));
}
