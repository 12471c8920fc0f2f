using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;

namespace Clarion.Kubernetes.Credentials;

/// <summary>Reads the credentials of a kubeconfig user.</summary>
internal static class KubeconfigUser
{
    public static BearerToken? ReadToken(KubeconfigEntry user)
    {
        // As in client-go, a tokenFile that exists takes precedence over token.
        var path = user.GetPath("tokenFile");
        if (File.Exists(path))
            return BearerToken.FromFile(path);
        if (user.GetHeaderValue("token") is { } token)
            return BearerToken.FromValue(token);
        return path is null
            ? AuthProvider.ReadToken(user)
            : throw user.CreateException("tokenFile", $"{path} does not exist");
    }

    /// <summary>
    /// Returns the user's client certificate with its key, and the intermediate certificates. The certificate is null
    /// if the user has none.
    /// </summary>
    public static (X509Certificate2? Certificate, X509Certificate2Collection Intermediates) ReadCertificates(
        KubeconfigEntry user)
    {
        var certificate = user.ReadPem("client-certificate");
        var key = user.ReadPem("client-key");
        if (certificate is null && key is null)
            return (null, []);
        if (certificate is null)
            throw user.CreateException("client-certificate", "it is missing, but client-key is set");
        if (key is null)
            throw user.CreateException("client-key", "it is missing, but client-certificate is set");
        try
        {
            return ClientCertificateLoader.Load(certificate, key);
        }
        catch (CryptographicException exception)
        {
            throw user.CreateException("client-certificate", exception.Message);
        }
    }

    public static Impersonation? ReadImpersonation(KubeconfigEntry user)
    {
        var groups = user.Content["as-groups"] as JsonArray ?? [];
        var extra = user.Content["as-user-extra"] as JsonObject ?? [];
        if (user.GetHeaderValue("as") is not { } name)
        {
            return groups.Count == 0 && extra.Count == 0 && user.GetString("as-uid") is null
                ? null
                : throw user.CreateException("as", "it is missing, but as-uid, as-groups or as-user-extra is set");
        }

        return new Impersonation(name)
        {
            Uid = user.GetHeaderValue("as-uid"),
            Groups =
            [
                .. groups.Select(KubeconfigEntry.AsString).OfType<string>()
                    .Select(group => user.ValidateHeaderValue("as-groups", group)),
            ],
            Extra =
            [
                .. from attribute in extra
                   from value in attribute.Value as JsonArray ?? []
                   select new KeyValuePair<string, string>(
                       attribute.Key, user.ValidateHeaderValue("as-user-extra", KubeconfigEntry.AsString(value) ?? "")),
            ],
        };
    }

    /// <summary>
    /// Returns basic authentication credentials for a proxy in front of the API server. The API server itself dropped
    /// basic authentication in v1.19.
    /// </summary>
    public static string? ReadBasicCredentials(KubeconfigEntry user) => user.GetString("username") is { } name
        ? Convert.ToBase64String(Encoding.UTF8.GetBytes($"{name}:{user.GetString("password")}"))
        : null;
}
