using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Clarion.Kubernetes.Credentials;

/// <summary>A bearer token, a certificate with its key, or neither.</summary>
/// <param name="ExpiresAt">When to ask for another one; null: when it is refused.</param>
internal sealed record Credential(string? Token, X509Certificate2? Certificate, DateTimeOffset? ExpiresAt)
{
    /// <summary>Reads what a plug-in printed: an <c>ExecCredential</c> of client.authentication.k8s.io.</summary>
    /// <exception cref="FormatException">It is something else; the message continues "it printed ".</exception>
    public static Credential Read(string output, string version)
    {
        JsonObject root;
        try
        {
            root = JsonNode.Parse(output) as JsonObject ?? throw new FormatException("no JSON object");
        }
        catch (JsonException problem)
        {
            throw new FormatException($"no JSON: {problem.Message}");
        }

        if (KubeconfigEntry.TextOf(root["kind"]) != "ExecCredential")
            throw new FormatException("no object of kind ExecCredential");
        var said = KubeconfigEntry.TextOf(root["apiVersion"]);
        if (said != version)
            throw new FormatException($"apiVersion {said ?? "none"}, though the kubeconfig says {version}");
        if (root["status"] is not JsonObject status)
            throw new FormatException("no status");
        var token = KubeconfigEntry.TextOf(status["token"])?.Trim() is { Length: > 0 } text ? text : null;
        if (token is not null && !FitsHeader(token))
            throw new FormatException("a token with a line break or another control character in it");
        var certificate = CertificateOf(status);
        if (token is null && certificate is null)
            throw new FormatException("neither a token nor a client certificate");
        return new(token, certificate, ExpiryOf(status));
    }

    /// <summary>
    /// Whether a header can carry a text. One with anything else in it is not sent at all, and a request without its
    /// Impersonate-User would be made with all the permissions of whoever impersonates.
    /// </summary>
    public static bool FitsHeader(string text) => !text.Any(char.IsControl);

    private static X509Certificate2? CertificateOf(JsonObject status)
    {
        var certificate = KubeconfigEntry.TextOf(status["clientCertificateData"]);
        var key = KubeconfigEntry.TextOf(status["clientKeyData"]);
        if (string.IsNullOrEmpty(certificate) && string.IsNullOrEmpty(key))
            return null;
        if (string.IsNullOrEmpty(certificate) || string.IsNullOrEmpty(key))
            throw new FormatException("only one of clientCertificateData and clientKeyData");
        try
        {
            return X509Certificate2.CreateFromPem(certificate, key);
        }
        catch (CryptographicException problem)
        {
            throw new FormatException($"a client certificate that cannot be read: {problem.Message}");
        }
    }

    private static DateTimeOffset? ExpiryOf(JsonObject status) => status["expirationTimestamp"] switch
    {
        null => null,
        JsonValue value when value.TryGetValue<DateTimeOffset>(out var moment) => moment,
        _ => throw new FormatException("an expirationTimestamp that is not an RFC 3339 time"),
    };
}

/// <summary>There are no credentials to send a request with; the message says why and what to do.</summary>
internal sealed class CredentialException(string message) : IOException(message);
