using System.Text.Json.Nodes;

namespace Clarion.Tests.Integration.Support;

/// <summary>The parsed path of a request to the recorded API server.</summary>
/// <param name="Resource">The plural resource name, optionally followed by a slash and a subresource.</param>
/// <param name="Namespace">The namespace, or <c>null</c> for all namespaces.</param>
/// <param name="Name">The object name, or <c>null</c> for a list.</param>
internal sealed record RecordedRequestPath(string Resource, string? Namespace, string? Name)
{
    public static RecordedRequestPath Parse(string path)
    {
        var parts = path.Trim('/').Split('/');
        if (parts is [var single])
            return new RecordedRequestPath(single, null, null);

        // Recorded objects are selected by kind, and every recorded TrafficPolicy is Clarion's rather than kgateway's.
        if (parts[1] == "gateway.kgateway.dev")
            return new RecordedRequestPath($"{parts[^1]}.{parts[1]}", null, null);
        var resourceParts = parts.Skip(parts[0] == "api" ? 2 : 3).ToArray();
        string? ns = null;
        if (resourceParts is ["namespaces", var name, _, ..])
        {
            ns = name;
            resourceParts = resourceParts[2..];
        }
        var subresource = resourceParts.Length > 2 ? $"/{resourceParts[2]}" : "";
        return new RecordedRequestPath(
            resourceParts[0] + subresource, ns, resourceParts.Length > 1 ? resourceParts[1] : null);
    }

    public static string GetPlural(string kind) => kind.ToLowerInvariant() switch
    {
        [.., 's'] name => name + "es",
        [.., not 'a', 'y'] name => name[..^1] + "ies",
        var name => name + "s",
    };

    /// <summary>Returns whether the path refers to the object or to a list that contains it.</summary>
    public bool Matches(JsonObject item)
    {
        var plural = GetPlural((string)item["kind"]!);
        var metadata = item["metadata"];
        return plural == Resource && (Namespace is null || (string?)metadata?["namespace"] == Namespace)
            && (Name is null || (string?)metadata?["name"] == Name);
    }
}
