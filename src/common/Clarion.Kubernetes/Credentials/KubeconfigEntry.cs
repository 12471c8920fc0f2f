using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Clarion.Kubernetes.Credentials;

/// <summary>A cluster, user or context of a kubeconfig file.</summary>
/// <param name="File">The path of the kubeconfig file. Relative paths are resolved against its directory.</param>
/// <param name="Location">The section (clusters, users or contexts) and name of the entry, for error messages.</param>
internal sealed record KubeconfigEntry(string File, string Location, JsonObject Content)
{
    /// <summary>Converts a scalar to a string. Returns null if the node is absent or is not a scalar.</summary>
    public static string? AsString(JsonNode? node) => node?.GetValueKind() switch
    {
        JsonValueKind.String => node.GetValue<string>(),
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => node.ToJsonString(),
        _ => null,
    };

    /// <summary>Returns a scalar field as a string, or null if it is absent or empty.</summary>
    public string? GetString(string field) => AsString(Content[field]) is { Length: > 0 } text ? text : null;

    public bool GetBoolean(string field) => Content[field]?.GetValueKind() == JsonValueKind.True;

    public string GetRequiredString(string field) => GetString(field) ?? throw CreateException(field, "it is missing");

    /// <summary>Returns a field that is used as a header value, or null if it is absent or empty.</summary>
    public string? GetHeaderValue(string field) =>
        GetString(field)?.Trim() is { Length: > 0 } text ? ValidateHeaderValue(field, text) : null;

    /// <summary>Returns the text unchanged, or throws if it is not a valid header value.</summary>
    public string ValidateHeaderValue(string field, string text) => Credential.IsValidHeaderValue(text)
        ? text : throw CreateException(field, "it contains a line break or another control character");

    /// <summary>Returns a path field as an absolute path, resolved against the kubeconfig's directory.</summary>
    public string? GetPath(string field) => GetString(field) is { } path
        ? Path.Combine(Path.GetDirectoryName(Path.GetFullPath(File))!, path) : null;

    /// <summary>Decodes a Base64 field such as <c>client-key-data</c>.</summary>
    public string? DecodeBase64(string field)
    {
        try
        {
            return GetString(field) is { } base64 ? Encoding.UTF8.GetString(Convert.FromBase64String(base64)) : null;
        }
        catch (FormatException)
        {
            throw CreateException(field, "it is not valid base64");
        }
    }

    /// <summary>
    /// Returns the PEM text for a field such as <c>client-key</c>. The inline variant (<c>client-key-data</c>) takes
    /// precedence over the file that the field names.
    /// </summary>
    public string? ReadPem(string field)
    {
        try
        {
            return DecodeBase64($"{field}-data")
                ?? (GetPath(field) is { } path ? System.IO.File.ReadAllText(path) : null);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw CreateException(field, exception.Message);
        }
    }

    public KubeconfigException CreateException(string field, string detail) =>
        new KubeconfigException($"kubeconfig {File}, {Location}, {field}: {detail}");
}

/// <summary>
/// Aborts the loading of a kubeconfig. <see cref="Kubeconfig.TryLoad"/> catches it and returns its message.
/// </summary>
internal sealed class KubeconfigException(string message) : Exception(message);
