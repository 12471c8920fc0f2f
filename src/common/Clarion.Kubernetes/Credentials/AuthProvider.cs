using System.Buffers.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Clarion.Kubernetes.Credentials;

/// <summary>
/// Reads the <c>auth-provider</c> of a kubeconfig user. Only kubectl refreshes the token, because a refresh can
/// invalidate the refresh token and must therefore rewrite the kubeconfig.
/// </summary>
internal static class AuthProvider
{
    private const string RefreshHint = "run any kubectl command, such as kubectl version, to refresh it";

    /// <summary>Returns the OIDC ID token, or null if the user has no provider.</summary>
    public static BearerToken? ReadToken(KubeconfigEntry user)
    {
        if (user.Content["auth-provider"] is not JsonObject content)
            return null;
        var provider = user with { Content = content, Location = $"{user.Location}, auth-provider" };
        var name = provider.GetRequiredString("name");
        if (name != "oidc")
            throw provider.CreateException("name", $"kubectl supports only oidc, not \"{name}\": use an exec plugin");

        var config = provider with { Content = content["config"] as JsonObject ?? [] };
        var token = config.GetHeaderValue("id-token")
            ?? throw config.CreateException("id-token", $"it is missing: {RefreshHint}");
        var expiresAt = FindExpiration(token)
            ?? throw config.CreateException("id-token", "it is not a JWT with an expiration time: log in again");
        return expiresAt > TimeProvider.System.GetUtcNow().ToUnixTimeSeconds()
            ? BearerToken.FromValue(token)
            : throw config.CreateException("id-token", $"it has expired: {RefreshHint}");
    }

    /// <summary>Returns the claim <c>exp</c> in seconds since 1970, or null if the token is malformed.</summary>
    private static double? FindExpiration(string token)
    {
        if (token.Split('.') is not [_, var payload, _])
            return null;
        try
        {
            var claims = JsonNode.Parse(Base64Url.DecodeFromChars(payload)) as JsonObject;
            return claims?["exp"] is JsonValue claim && claim.TryGetValue<double>(out var seconds) ? seconds : null;
        }
        catch (Exception exception) when (exception is FormatException or JsonException)
        {
            return null;
        }
    }
}
