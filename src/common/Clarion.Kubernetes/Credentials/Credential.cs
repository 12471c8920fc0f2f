using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Clarion.Kubernetes.Credentials;

/// <summary>
/// The credentials for a request: an optional bearer token and an optional client certificate with its key.
/// </summary>
/// <param name="ExpiresAt">When the credential expires, or null to use it until the API server rejects it.</param>
internal sealed record Credential(string? Token, X509Certificate2? Certificate, DateTimeOffset? ExpiresAt)
{
    /// <summary>Gets the intermediate certificates to send after the client certificate.</summary>
    public X509Certificate2Collection? Intermediates { get; init; }

    /// <summary>
    /// Parses the output of an exec plugin, which is an <c>ExecCredential</c> of <c>client.authentication.k8s.io</c>.
    /// </summary>
    /// <exception cref="FormatException">
    /// The output is invalid. The message completes the phrase "it printed ...".
    /// </exception>
    public static Credential Parse(string output, string version)
    {
        JsonObject root;
        try
        {
            root = JsonNode.Parse(output) as JsonObject ?? throw new FormatException("no JSON object");
        }
        catch (JsonException exception)
        {
            throw new FormatException($"invalid JSON: {exception.Message}");
        }

        if (KubeconfigEntry.AsString(root["kind"]) != "ExecCredential")
            throw new FormatException("no object of kind ExecCredential");
        var actualVersion = KubeconfigEntry.AsString(root["apiVersion"]);
        if (actualVersion != version)
            throw new FormatException($"apiVersion {actualVersion ?? "none"}, but the kubeconfig specifies {version}");
        if (root["status"] is not JsonObject status)
            throw new FormatException("no status");
        var token = KubeconfigEntry.AsString(status["token"])?.Trim() is { Length: > 0 } text ? text : null;
        if (token is not null && !IsValidHeaderValue(token))
            throw new FormatException("a token with a line break or another control character in it");
        var (certificate, intermediates) = ReadCertificates(status);
        if (token is null && certificate is null)
            throw new FormatException("neither a token nor a client certificate");
        return new Credential(token, certificate, ReadExpiration(status)) { Intermediates = intermediates };
    }

    /// <summary>
    /// Returns whether a string is safe to use as a header value. An invalid header would be dropped, and a request
    /// without its Impersonate-User header would run with the full permissions of the impersonating user.
    /// </summary>
    public static bool IsValidHeaderValue(string text) => !text.Any(char.IsControl);

    private static (X509Certificate2? Certificate, X509Certificate2Collection Intermediates) ReadCertificates(
        JsonObject status)
    {
        var certificate = KubeconfigEntry.AsString(status["clientCertificateData"]);
        var key = KubeconfigEntry.AsString(status["clientKeyData"]);
        if (string.IsNullOrEmpty(certificate) && string.IsNullOrEmpty(key))
            return (null, []);
        if (string.IsNullOrEmpty(certificate) || string.IsNullOrEmpty(key))
            throw new FormatException("only one of clientCertificateData and clientKeyData");
        try
        {
            return ClientCertificateLoader.Load(certificate, key);
        }
        catch (CryptographicException exception)
        {
            throw new FormatException($"a client certificate that cannot be read: {exception.Message}");
        }
    }

    private static DateTimeOffset? ReadExpiration(JsonObject status) => status["expirationTimestamp"] switch
    {
        null => null,
        JsonValue value when value.TryGetValue<DateTimeOffset>(out var timestamp) => timestamp,
        _ => throw new FormatException("an expirationTimestamp that is not an RFC 3339 time"),
    };
}

/// <summary>Thrown when no credentials are available for a request. The message gives the cause.</summary>
internal sealed class CredentialException(string message) : IOException(message);
