using Clarion.Translation.Policies.Reading;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Removes the credentials from the values of ingress-nginx's annotations and ConfigMap keys.</summary>
public static class AnnotationRedactor
{
    /// <summary>Returns a value, or an entry of it, as messages can show it. The value must not be a snippet.</summary>
    /// <param name="name">The name without its prefix.</param>
    public static string Redact(string name, string value) => name switch
    {
        // The header value that selects a canary is often a credential.
        "canary-by-header-value" or "canary-by-header-pattern" => UrlCredentials.Placeholder,

        // Their at signs and question marks belong to no URL.
        "auth-tls-match-cn" or "server-alias" or "auth-realm" => UrlCredentials.RemoveAll(value),

        // These take names. A whole header line, or a user with a password, is a common mistake.
        "auth-secret" or "auth-proxy-set-headers" or "auth-response-headers" or "canary-by-header" or "custom-headers"
            or "proxy-set-headers" or "add-headers" => ValueReader.RedactHeaderName(value),
        _ => UrlCredentials.Remove(value),
    };
}
