using System.Text.Json;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>The settings that a provider publishes (OpenID Connect Discovery, section 3).</summary>
/// <param name="UserInfoEndpoint">The endpoint for the claims that an ID token lacks, or null.</param>
/// <param name="SendsIssuer">Whether each authorization response must have the parameter iss (RFC 9207).</param>
/// <param name="AcceptsBasicAuth">Whether the client sends its secret in a header instead of the body.</param>
internal sealed record ProviderMetadata(
    string AuthorizationEndpoint, string TokenEndpoint, string JwksUri, string? UserInfoEndpoint, bool SendsIssuer,
    bool AcceptsBasicAuth)
{
    /// <summary>The endpoint of RP-Initiated Logout, or null.</summary>
    public string? EndSessionEndpoint { get; init; }

    /// <exception cref="ProviderException">The document is invalid or belongs to another issuer.</exception>
    public static ProviderMetadata Read(JsonElement document, string issuer)
    {
        if (document.FindString("issuer") is var actual && actual != issuer)
        {
            throw new ProviderException(
                $"Its discovery document has the issuer {UserText.QuoteUrl(actual ?? "")}. Use exactly that text as "
                + "identityProvider.issuer, or correct the provider's public URL.");
        }

        var methods = document.Find("token_endpoint_auth_methods_supported");
        return new ProviderMetadata(
            ReadUrl("authorization_endpoint"), ReadUrl("token_endpoint"), ReadUrl("jwks_uri"),
            document.FindString("userinfo_endpoint") is null ? null : ReadUrl("userinfo_endpoint"),
            document.Find("authorization_response_iss_parameter_supported")?.ValueKind == JsonValueKind.True,
            methods is not { ValueKind: JsonValueKind.Array } list
                || list.EnumerateArray().Any(method => method.ToString() == "client_secret_basic"))
        {
            // Sign-ins work without this endpoint, so an invalid one only removes the link.
            EndSessionEndpoint = FindUrl("end_session_endpoint"),
        };

        string? FindUrl(string name) => Uri.TryCreate(document.FindString(name), UriKind.Absolute, out var url)
            && url is { Scheme: "https", Fragment: "" }
                ? url.AbsoluteUri
                : null;

        string ReadUrl(string name) => FindUrl(name) ?? throw new ProviderException(
            $"Its discovery document has the {name} {UserText.QuoteUrl(document.FindString(name) ?? "")}, which is not "
            + "an HTTPS URL. Correct the provider's public URL, or let it trust X-Forwarded-Proto.");
    }
}

/// <summary>A fault of a provider or of its settings. The message has the cause and, if known, the fix.</summary>
internal sealed class ProviderException(string message) : Exception(message)
{
    /// <summary>Whether the provider can hold the request against the proxy, so that a test must back off.</summary>
    public bool IsPenalized { get; init; }
}

/// <summary>Reads the members of a provider's JSON objects.</summary>
internal static class JsonMembers
{
    public static JsonElement? Find(this JsonElement element, string name) =>
        element.ValueKind == JsonValueKind.Object && element.TryGetProperty(name, out var value) ? value : null;

    /// <summary>Returns a member, or null if it is missing, empty or not a string.</summary>
    public static string? FindString(this JsonElement element, string name) =>
        element.Find(name) is { ValueKind: JsonValueKind.String } value && value.GetString() is { Length: > 0 } text
            ? text
            : null;
}
