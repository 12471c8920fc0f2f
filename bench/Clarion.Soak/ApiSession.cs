using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Clarion.Kubernetes.Yaml;

namespace Clarion.Soak;

/// <summary>
/// A minimal API server client. It does not use Clarion's client, because that client is part of what the soak run
/// tests.
/// </summary>
internal sealed class ApiSession : IDisposable
{
    public const string Namespace = "bench";

    private readonly HttpClient http;

    private ApiSession(Uri server, string token, X509Certificate2Collection caCertificates)
    {
        var handler = new SocketsHttpHandler
        {
            SslOptions =
                new SslClientAuthenticationOptions { CertificateChainPolicy = CreateChainPolicy(caCertificates) },
        };
        http = new HttpClient(handler)
        {
            BaseAddress = server,
            DefaultRequestVersion = HttpVersion.Version20,
            Timeout = Timeout.InfiniteTimeSpan,
        };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
    }

    /// <summary>Opens a session with the first cluster and the first user of a kubeconfig.</summary>
    public static ApiSession Open(string kubeconfig)
    {
        if (!YamlText.TryParse(File.ReadAllText(kubeconfig), out var file, out var error) || file is null)
            throw new InvalidDataException($"{kubeconfig}: {error}");
        var cluster = file["clusters"]![0]!["cluster"]!;
        var caCertificates = new X509Certificate2Collection();
        caCertificates.ImportFromPem(Encoding.UTF8.GetString(
            Convert.FromBase64String((string)cluster["certificate-authority-data"]!)));
        return new ApiSession(
            new Uri((string)cluster["server"]!),
            (string)file["users"]![0]!["user"]!["token"]!,
            caCertificates);
    }

    /// <summary>Reads an object or a list.</summary>
    public async Task<JsonNode> GetAsync(string path, CancellationToken cancellation) =>
        JsonNode.Parse(await GetTextAsync(path, cancellation))!;

    public Task<string> GetTextAsync(string path, CancellationToken cancellation) =>
        http.GetStringAsync(new Uri(path, UriKind.Relative), cancellation);

    /// <summary>Creates an object in a collection.</summary>
    public async Task CreateAsync(string collection, string json, CancellationToken cancellation)
    {
        using var content = new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await http.PostAsync(new Uri(collection, UriKind.Relative), content, cancellation);
        await EnsureSuccessAsync(response, cancellation);
    }

    /// <summary>
    /// Creates a LoadBalancer Service in the <c>bench</c> namespace and returns when the response has been received.
    /// </summary>
    /// <param name="name">The name of the Service.</param>
    /// <param name="address">The requested load balancer IP, or null for any.</param>
    /// <param name="allocateNodePorts">
    /// Whether to allocate node ports.
    /// </param>
    public async Task CreateServiceAsync(
        string name, string? address, bool allocateNodePorts, CancellationToken cancellation)
    {
        var service = new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                ["name"] = name,
                ["annotations"] = address is null ? null : new JsonObject { ["metallb.io/loadBalancerIPs"] = address },
            },
            ["spec"] = new JsonObject
            {
                ["type"] = "LoadBalancer",
                ["selector"] = new JsonObject { ["app"] = "page" },
                ["ports"] = new JsonArray(new JsonObject { ["port"] = 80 }),
                ["allocateLoadBalancerNodePorts"] = allocateNodePorts,
            },
        };
        await CreateAsync($"api/v1/namespaces/{Namespace}/services", service.ToJsonString(), cancellation);
    }

    /// <summary>Deletes an object.</summary>
    public async Task DeleteAsync(string path, CancellationToken cancellation)
    {
        using var response = await http.DeleteAsync(new Uri(path, UriKind.Relative), cancellation);
        await EnsureSuccessAsync(response, cancellation);
    }

    /// <summary>Deletes a Service in the <c>bench</c> namespace.</summary>
    public Task DeleteServiceAsync(string name, CancellationToken cancellation) =>
        DeleteAsync($"api/v1/namespaces/{Namespace}/services/{name}", cancellation);

    public void Dispose() => http.Dispose();

    private static X509ChainPolicy CreateChainPolicy(X509Certificate2Collection caCertificates)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        policy.CustomTrustStore.AddRange(caCertificates);
        return policy;
    }

    private static async Task EnsureSuccessAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        if (!response.IsSuccessStatusCode)
            throw new HttpRequestException(await response.Content.ReadAsStringAsync(cancellation));
        await response.Content.CopyToAsync(Stream.Null, cancellation);
    }
}
