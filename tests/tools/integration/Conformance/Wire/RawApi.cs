using System.Net.Http.Headers;
using System.Text;
using Clarion.Testing.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Wire;

/// <summary>Sends raw HTTP requests to an API server as an administrator.</summary>
internal sealed class RawApi(TestServer server, CancellationToken cancellation) : IDisposable
{
    private readonly HttpClient client = server.CreateHttpClient();

    public const string Json = "application/json";
    public const string MergePatch = "application/merge-patch+json";
    public const string JsonPatch = "application/json-patch+json";
    public const string StrategicMergePatch = "application/strategic-merge-patch+json";

    public Task<RawResponse> GetAsync(
        string path, string accept = Json, params (string Name, string Value)[] headers) =>
        SendAsync(new HttpRequestMessage(HttpMethod.Get, path), accept, headers);

    public Task<RawResponse> PostAsync(string path, string json) =>
        SendAsync(new HttpRequestMessage(HttpMethod.Post, path) { Content = CreateContent(json, Json) }, Json);

    /// <summary>Posts a binary body and accepts a response in the same media type or in JSON.</summary>
    public Task<RawResponse> PostAsync(string path, byte[] bytes, string mediaType)
    {
        var content = new ByteArrayContent(bytes);
        content.Headers.ContentType = new MediaTypeHeaderValue(mediaType);
        return SendAsync(new HttpRequestMessage(HttpMethod.Post, path) { Content = content }, $"{mediaType},{Json}");
    }

    public Task<RawResponse> PutAsync(string path, string json) =>
        SendAsync(new HttpRequestMessage(HttpMethod.Put, path) { Content = CreateContent(json, Json) }, Json);

    public Task<RawResponse> PatchAsync(string path, string mediaType, string json) =>
        SendAsync(new HttpRequestMessage(HttpMethod.Patch, path) { Content = CreateContent(json, mediaType) }, Json);

    public Task<RawResponse> DeleteAsync(string path, string? json = null) => SendAsync(
        new HttpRequestMessage(HttpMethod.Delete, path) { Content = json is null ? null : CreateContent(json, Json) },
        Json);

    /// <summary>
    /// Opens a watch, and fails the test if the server rejects it. Retries if the response has a Retry-After header,
    /// which the server sends while another test causes it to reinitialize a watch cache.
    /// </summary>
    public async Task<RawWatch> WatchAsync(string path, string accept = Json)
    {
        while (true)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, path);
            request.Headers.Add("Accept", accept);
            var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
            if (response.IsSuccessStatusCode)
                return new RawWatch(response, await response.Content.ReadAsStreamAsync(cancellation), cancellation);
            var code = (int)response.StatusCode;
            var text = await response.Content.ReadAsStringAsync(cancellation);
            var retryAfter = response.Headers.RetryAfter?.Delta;
            response.Dispose();
            if (retryAfter is null)
                Assert.Fail($"{path}: {code} {text}");
            await Task.Delay(retryAfter.Value, TimeProvider.System, cancellation);
        }
    }

    public void Dispose() => client.Dispose();

    private static StringContent CreateContent(string text, string mediaType) =>
        new StringContent(text, Encoding.UTF8, new MediaTypeHeaderValue(mediaType));

    private async Task<RawResponse> SendAsync(
        HttpRequestMessage request, string accept, params (string Name, string Value)[] headers)
    {
        using (request)
        {
            request.Headers.Add("Accept", accept);
            foreach (var (name, value) in headers)
            {
                request.Headers.Remove(name);
                request.Headers.TryAddWithoutValidation(name, value);
            }

            using var response = await client.SendAsync(request, cancellation);
            var text = await response.Content.ReadAsStringAsync(cancellation);
            return new RawResponse((int)response.StatusCode, text, response.Headers, response.Content.Headers);
        }
    }
}
