using System.Text.Json;
using Clarion.Api.Vocabulary;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>Sends the requests to one provider over shared connections. It is thread-safe.</summary>
internal sealed class ProviderHttp(HttpClient http, TimeProvider time) : IDisposable
{
    /// <summary>Sends a request and disposes it.</summary>
    /// <param name="endpoint">The name of the endpoint for messages, such as "token endpoint".</param>
    /// <exception cref="ProviderException">There is no complete response from the provider itself.</exception>
    public async Task<ProviderResponse> SendAsync(string endpoint, HttpRequestMessage request)
    {
        using var owner = request;
        using var timeoutSource = new CancellationTokenSource(GuardedHttpClients.Timeout, time);
        ProviderResponse result;
        var proxyStatus = "";
        try
        {
            // The response can complete on a loop, which must not parse it.
            using var response = await http.SendAsync(request, timeoutSource.Token);
            var body = await response.Content.ReadAsStringAsync(timeoutSource.Token)
                .ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            result = new ProviderResponse(endpoint, (int)response.StatusCode, body);
            if (response.Headers.NonValidated.TryGetValues("Proxy-Status", out var values))
                proxyStatus = values.ToString();
        }
        catch (Exception exception)
        {
            var fix = exception is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
                ? "If the provider has a private CA, set identityProvider.caCertificateRef."
                : "Check that the provider is running, and that the proxies can resolve and reach its host.";
            throw new ProviderException(
                $"Its {endpoint} is unreachable: {GuardedHttpClients.DescribeFailure(exception).TrimEnd('.')}. {fix}");
        }

        return proxyStatus.Contains($"\"{LocalReplyReason.Unauthenticated}\"", StringComparison.Ordinal)
            ? throw new ProviderException(
                $"Its {endpoint} is itself behind a login. Serve the provider without that login, for example in "
                + "another class.")
            : result;
    }

    public void Dispose() => http.Dispose();
}

/// <summary>A complete response of a provider.</summary>
internal sealed record ProviderResponse(string Endpoint, int Status, string Body)
{
    private const int MaxErrorLength = 40;

    /// <summary>The error of a token response, in a form that is safe to show.</summary>
    public string ErrorCode => ToErrorCode(FindObject()?.FindString("error"));

    /// <summary>Returns the value of the parameter <c>error</c> if it is safe to show, or else "unknown".</summary>
    public static string ToErrorCode(string? error) =>
        error is { Length: <= MaxErrorLength } && error.All(character => character is '_' or (>= 'a' and <= 'z'))
            ? error
            : "unknown";

    /// <summary>Returns the JSON object of a successful response.</summary>
    /// <param name="fix">The sentence that follows the error for another status.</param>
    /// <exception cref="ProviderException">The status is not 200, or the body is not a JSON object.</exception>
    public JsonElement ReadObject(string fix)
    {
        if (Status != 200)
            throw new ProviderException($"Its {Endpoint} responded with status {Status}. {fix}");
        return FindObject() ?? throw new ProviderException($"Its {Endpoint} did not return a JSON object. {fix}");
    }

    /// <summary>Returns the body if it is a JSON object, and otherwise null.</summary>
    public JsonElement? FindObject()
    {
        try
        {
            return JsonElement.Parse(Body) is { ValueKind: JsonValueKind.Object } root ? root : null;
        }
        catch (JsonException)
        {
            // The position of the error in a page such as an HTML error would not help the operator.
            return null;
        }
    }

    public override string ToString() => $"{Endpoint}: {Status}";
}
