using System.Net.Http.Headers;
using System.Text;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>Sends the request that redeems a code (RFC 6749, section 4.1.3).</summary>
internal static class TokenEndpoint
{
    public static Task<ProviderResponse> SendAsync(
        ProviderHttp http, IdentityProviderRule rule, ProviderMetadata metadata, string code, string redirectUri,
        string verifier)
    {
        var form = new Dictionary<string, string>
        {
            ["grant_type"] = "authorization_code",
            ["code"] = code,
            ["redirect_uri"] = redirectUri,
            ["code_verifier"] = verifier,
        };
        var request = new HttpRequestMessage(HttpMethod.Post, metadata.TokenEndpoint);
        if (metadata.AcceptsBasicAuth)
        {
            // RFC 6749, section 2.3.1.
            var pair = $"{Uri.EscapeDataString(rule.ClientId)}:{Uri.EscapeDataString(rule.ClientSecret)}";
            request.Headers.Authorization =
                new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.ASCII.GetBytes(pair)));
        }
        else
        {
            form["client_id"] = rule.ClientId;
            form["client_secret"] = rule.ClientSecret;
        }

        request.Content = new FormUrlEncodedContent(form);
        return http.SendAsync("token endpoint", request);
    }

    /// <summary>A malformed code can provoke the status 500, so only the other errors prove an outage.</summary>
    /// <exception cref="ProviderException">The provider has not looked at the request.</exception>
    public static void CheckAvailability(ProviderResponse response)
    {
        if (response.Status == 429)
        {
            throw new ProviderException(
                "Its token endpoint responded with status 429. Raise the provider's rate limit for that endpoint, "
                + "because the requests of all users come from the proxies.")
            {
                IsPenalized = true,
            };
        }

        if (response.Status is >= 502 and <= 504)
        {
            throw new ProviderException(
                $"Its token endpoint responded with status {response.Status}. Check that the provider is running.");
        }
    }

    /// <exception cref="ProviderException">The response rejects the proxy's credentials, and not the code.</exception>
    public static void CheckClient(ProviderResponse response)
    {
        var error = response.ErrorCode;
        if (error is "invalid_client" or "unauthorized_client" || (response.Status == 401 && error != "invalid_grant"))
        {
            throw new ProviderException(
                "It rejects the client. Correct client-id and client-secret in the Secret of clientRef, and allow the "
                + "authorization code flow with client_secret_basic.")
            {
                IsPenalized = true,
            };
        }
    }
}
