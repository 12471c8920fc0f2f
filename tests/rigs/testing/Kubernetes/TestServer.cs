using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Clarion.Kubernetes.Credentials;

namespace Clarion.Testing.Kubernetes;

/// <summary>
/// A Kubernetes API server on a loopback port: either kube-apiserver or the embedded API server. Tests that use this
/// type work with both.
/// </summary>
public abstract class TestServer : IAsyncDisposable
{
    private readonly Lazy<HttpClient> adminClient;

    protected TestServer() => adminClient = new Lazy<HttpClient>(CreateHttpClient);

    /// <summary>The port on 127.0.0.1.</summary>
    public abstract int Port { get; }

    /// <summary>The administrator's bearer token.</summary>
    public abstract string Token { get; }

    /// <summary>The path of the PEM file with the CA certificates that verify the server.</summary>
    public abstract string CaFile { get; }

    /// <summary>
    /// Whether several test classes use the server. A shared server rejects changes to CRDs and webhook
    /// configurations, compaction, and outages. Nodes and RBAC objects are allowed, and need unique names.
    /// </summary>
    public bool IsShared { get; set; }

    /// <summary>An HTTP client that is authenticated as the administrator.</summary>
    protected HttpClient AdminClient => adminClient.Value;

    /// <summary>Creates a client configuration that connects directly or through a proxy on another port.</summary>
    /// <param name="port">A port on 127.0.0.1, or <c>null</c> for the server's port.</param>
    /// <param name="token">The bearer token, or <c>null</c> for the administrator's token.</param>
    public ClientConfiguration CreateConfiguration(int? port = null, string? token = null) => new()
    {
        Server = new Uri($"https://127.0.0.1:{port ?? Port}"),
        Token = BearerToken.FromValue(token ?? Token),
        CertificateAuthority = CertificateAuthority.FromFile(CaFile),
        UserAgent = "clarion-test",
    };

    /// <summary>
    /// Creates an administrator's HTTP client that skips certificate validation. The caller must dispose it.
    /// </summary>
    public HttpClient CreateHttpClient()
    {
        var handler = new HttpClientHandler
        {
            // HttpClient would follow a redirect without the token, and the result would be a misleading 403.
            AllowAutoRedirect = false,
            ServerCertificateCustomValidationCallback = (_, _, _, _) => true,
            UseProxy = false,
        };
        var client = new HttpClient(handler) { BaseAddress = new Uri($"https://127.0.0.1:{Port}") };
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Token);
        client.DefaultRequestHeaders.UserAgent.ParseAdd("clarion-test");
        return client;
    }

    /// <summary>
    /// Sends a request as the administrator and returns the response body. Use it for requests that the client under
    /// test does not support. A write to a CRD, an RBAC object or a webhook configuration is in effect on return.
    /// </summary>
    /// <exception cref="InvalidOperationException">The request would affect other tests on a shared server.</exception>
    public async Task<string> SendAsync(
        HttpMethod method, string path, string? json, CancellationToken cancellationToken)
    {
        if (method == HttpMethod.Get)
            return await SendWithoutWaitingAsync(method, path, json, cancellationToken);
        if (path.Split('/') is [_, _, WriteBarrier.CrdGroup or WriteBarrier.AdmissionGroup, ..])
            ThrowIfShared();
        var body = await SendWithoutWaitingAsync(method, path, json, cancellationToken);
        await WaitForWritesAsync(path, cancellationToken);
        return body;
    }

    /// <summary>Creates a namespace that no other test uses.</summary>
    public async Task<string> CreateNamespaceAsync(CancellationToken cancellationToken)
    {
        var body = """{"metadata":{"generateName":"test-"}}""";
        var response = await SendAsync(HttpMethod.Post, "/api/v1/namespaces", body, cancellationToken);
        return JsonNode.Parse(response)!["metadata"]!["name"]!.GetValue<string>();
    }

    /// <summary>Discards all resource versions except the current one.</summary>
    public abstract Task CompactAsync(CancellationToken cancellationToken);

    public async ValueTask DisposeAsync()
    {
        if (adminClient.IsValueCreated)
            adminClient.Value.Dispose();
        await StopAsync();
        GC.SuppressFinalize(this);
    }

    internal async Task<string> SendWithoutWaitingAsync(
        HttpMethod method, string path, string? json, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(method, path);
        if (json is not null)
            request.Content = new StringContent(json, Encoding.UTF8, new MediaTypeHeaderValue("application/json"));
        using var response = await AdminClient.SendAsync(request, cancellationToken);
        var body = await response.Content.ReadAsStringAsync(cancellationToken);
        return response.IsSuccessStatusCode
            ? body
            : throw new HttpRequestException($"{method} {path}: {(int)response.StatusCode} {body}");
    }

    /// <summary>Waits until the writes to the API groups that a text mentions are in effect.</summary>
    protected virtual Task WaitForWritesAsync(string text, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Rejects an operation that would affect other tests.</summary>
    protected void ThrowIfShared()
    {
        if (IsShared)
        {
            throw new InvalidOperationException(
                "The test changes the global state of a shared API server. Add IClassFixture to its class.");
        }
    }

    /// <summary>Stops the server and deletes its files.</summary>
    protected abstract ValueTask StopAsync();
}
