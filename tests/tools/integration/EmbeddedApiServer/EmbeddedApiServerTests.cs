using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Testing.Logging;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.EmbeddedApiServer;

public sealed class EmbeddedApiServerTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("clarion-lab-").FullName;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task Each_kubeconfig_can_read_but_only_the_admin_can_create_ConfigMaps()
    {
        await using var server = await StartAsync();
        (string Kubeconfig, int ErrorCode)[] cases =
        [
            (server.AdminKubeconfigPath, 0),
            (GetKubeconfigPath("controller"), 403),
            (GetKubeconfigPath("speaker"), 403),
        ];
        foreach (var (file, code) in cases)
        {
            await using var client = CreateKubernetesClient(file);
            var list = (await client.ListAsync(Clarion.Api.Kinds.Namespace, ListQuery.All, Cancellation)).ValueOrThrow;
            Assert.Contains("metallb-system", list.Items.Select(item => item.Metadata.Name));
            var name = $"of-{Path.GetFileNameWithoutExtension(file)}";
            var result = await client.CreateAsync(
                Clarion.Api.Kinds.ConfigMap,
                new Api.Core.ConfigMap()
                    { Metadata = new Api.Meta.ObjectMeta() { Namespace = "default", Name = name } }, Cancellation);
            Assert.Equal(code, result.Error?.Code ?? 0);
        }
    }

    [Fact]
    public async Task Forbidden_error_names_the_user_verb_and_resource()
    {
        await using var server = await StartAsync();
        await using var client = CreateKubernetesClient(GetKubeconfigPath("speaker"));
        var result = await client.CreateAsync(
            Clarion.Api.Kinds.ConfigMap,
            new Api.Core.ConfigMap() { Metadata = new Api.Meta.ObjectMeta() { Namespace = "default", Name = "a" } },
            Cancellation);
        Assert.Contains(
            "configmaps is forbidden: User \"system:serviceaccount:metallb-system:speaker\" cannot create resource "
            + "\"configmaps\" in API group \"\" in the namespace \"default\"",
            result.Error!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/readyz", 200)]
    [InlineData("/livez", 200)]
    [InlineData("/healthz", 200)]
    [InlineData("/version", 200)]
    [InlineData("/api/v1/namespaces", 403)]
    public async Task Anonymous_client_can_access_only_the_health_and_version_endpoints(string path, int code)
    {
        await using var server = await StartAsync();
        using var client = CreateHttpClient(server, null);
        using var response = await client.GetAsync(new Uri(path, UriKind.Relative), Cancellation);
        Assert.Equal(code, (int)response.StatusCode);
    }

    [Fact]
    public async Task Token_is_valid_only_for_its_audience()
    {
        await using var server = await StartAsync();
        using var admin = CreateHttpClient(server, server.AdminToken);
        var request = await PostAsync(
            admin, "/api/v1/namespaces/metallb-system/serviceaccounts/clarion-viewer/token",
            """{"spec":{"audiences":["clarion"]}}""");
        var token = (string)request["status"]!["token"]!;
        using var viewer = CreateHttpClient(server, token);
        using var unauthorized = await viewer.GetAsync(new Uri("/api/v1/namespaces", UriKind.Relative), Cancellation);
        Assert.Equal(HttpStatusCode.Unauthorized, unauthorized.StatusCode);
        Assert.True(await IsAuthenticatedAsync(admin, token, "clarion"));
        Assert.False(await IsAuthenticatedAsync(admin, token, "other"));
        Assert.False(await IsAuthenticatedAsync(admin, "nonsense", "clarion"));
    }

    [Fact]
    public async Task Pod_proxy_forwards_a_request_without_the_Authorization_header()
    {
        await using var server = await StartAsync();
        using var admin = CreateHttpClient(server, server.AdminToken);
        using var pod = new TcpListener(IPAddress.Loopback, 0);
        pod.Start();
        var podRequest = ServeOneRequestAsync(pod);
        const string Pods = "/api/v1/namespaces/default/pods";
        await PostAsync(admin, Pods, """
            {"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i"}]}}
            """);
        using var status = new StringContent("""{"status":{"podIP":"127.0.0.1"}}""", Encoding.UTF8);
        status.Headers.ContentType = new MediaTypeHeaderValue("application/merge-patch+json");
        using var patched = await admin.PatchAsync(new Uri($"{Pods}/p/status", UriKind.Relative), status, Cancellation);
        Assert.Equal(HttpStatusCode.OK, patched.StatusCode);
        var port = ((IPEndPoint)pod.LocalEndpoint).Port;
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{Pods}/p:{port}/proxy/a/b?c=d");
        request.Headers.Add("X-Token", "mine");
        using var response = await admin.SendAsync(request, Cancellation);
        Assert.Equal("hello", await response.Content.ReadAsStringAsync(Cancellation));
        var receivedRequest = await podRequest;
        Assert.StartsWith("GET /a/b?c=d HTTP/1.1\r\n", receivedRequest, StringComparison.Ordinal);
        Assert.Contains("X-Token: mine\r\n", receivedRequest, StringComparison.Ordinal);
        Assert.DoesNotContain("Authorization", receivedRequest, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task Truncated_or_malformed_request_logs_no_warning()
    {
        using var log = new CapturingLogger();
        await using var server = await EmbeddedApiServerHost.StartAsync(
            new EmbeddedApiServerOptions(folder) { LoggerFactory = log }, Cancellation);
        foreach (var body in (string[])["Content-Length: 100\r\n\r\n{", "Transfer-Encoding: chunked\r\n\r\nzz\r\n"])
        {
            using var socket = new TcpClient();
            await socket.ConnectAsync(IPAddress.Loopback, server.Address.Port, Cancellation);
            await using var stream = new SslStream(
                socket.GetStream(), false, (_, certificate, _, _) => certificate?.Issuer == "CN=clarion-lab");
            await stream.AuthenticateAsClientAsync("localhost");
            await stream.WriteAsync(Encoding.ASCII.GetBytes(
                $"POST /api/v1/namespaces/default/configmaps HTTP/1.1\r\nHost: a\r\nConnection: close\r\n"
                + $"Authorization: Bearer {server.AdminToken}\r\n{body}"), Cancellation);
            await stream.ShutdownAsync();
            socket.Client.Shutdown(SocketShutdown.Send);
            // The server may reset the connection instead of responding.
            var exception = await Record.ExceptionAsync(() => stream.CopyToAsync(Stream.Null, Cancellation));
            Assert.True(exception is null or IOException, $"{exception}");
        }

        Assert.DoesNotContain(log.Lines, line => line.Level >= LogLevel.Warning);
    }

    [Fact]
    public async Task Pod_proxy_allows_only_GET()
    {
        await using var server = await StartAsync();
        using var admin = CreateHttpClient(server, server.AdminToken);
        using var response = await admin.PostAsync(
            new Uri("/api/v1/namespaces/default/pods/p:80/proxy/", UriKind.Relative), null, Cancellation);
        Assert.Equal(HttpStatusCode.MethodNotAllowed, response.StatusCode);
    }

    [Fact]
    public async Task Speaker_cannot_impersonate_an_administrator()
    {
        await using var server = await StartAsync();
        using var client = CreateHttpClient(
            server, (await File.ReadAllTextAsync(Path.Combine(folder, "speaker.token"), Cancellation)));
        client.DefaultRequestHeaders.Add("Impersonate-User", "admin");
        client.DefaultRequestHeaders.Add("Impersonate-Group", "system:masters");
        using var response = await client.GetAsync(new Uri("/api/v1/namespaces", UriKind.Relative), Cancellation);
        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
        Assert.Contains(
            "cannot impersonate resource", await response.Content.ReadAsStringAsync(Cancellation),
            StringComparison.Ordinal);
    }

    private string GetKubeconfigPath(string component) => Path.Combine(folder, $"{component}.kubeconfig");

    private Task<EmbeddedApiServerHost> StartAsync() =>
        EmbeddedApiServerHost.StartAsync(new EmbeddedApiServerOptions(folder), Cancellation);

    private static KubernetesClient CreateKubernetesClient(string kubeconfig)
    {
        Assert.True(
            ClientConfiguration.TryLoad(kubeconfig, null, out var configuration, out var error), error);
        return KubernetesClient.Connect(configuration, TimeProvider.System, NullLoggerFactory.Instance);
    }

    private static HttpClient CreateHttpClient(EmbeddedApiServerHost server, string? token)
    {
        var client = new HttpClient(new HttpClientHandler
        {
            ServerCertificateCustomValidationCallback = (_, _, _, _) => true,
        })
        {
            BaseAddress = server.Address,
        };
        if (token is not null)
            client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return client;
    }

    private static async Task<JsonNode> PostAsync(HttpClient client, string path, string json)
    {
        using var content = new StringContent(json, Encoding.UTF8, new MediaTypeHeaderValue("application/json"));
        using var response = await client.PostAsync(new Uri(path, UriKind.Relative), content, Cancellation);
        var text = await response.Content.ReadAsStringAsync(Cancellation);
        Assert.True(response.StatusCode == HttpStatusCode.Created, text);
        return JsonNode.Parse(text)!;
    }

    private static async Task<bool> IsAuthenticatedAsync(HttpClient client, string token, string audience)
    {
        var review = await PostAsync(client, "/apis/authentication.k8s.io/v1/tokenreviews", $$$"""
            {"spec":{"token":"{{{token}}}","audiences":["{{{audience}}}"]}}
            """);
        return (bool?)review["status"]!["authenticated"] ?? false;
    }

    private static async Task<string> ServeOneRequestAsync(TcpListener listener)
    {
        using var connection = await listener.AcceptTcpClientAsync(Cancellation);
        await using var stream = connection.GetStream();
        var text = new StringBuilder();
        var buffer = new byte[4096];
        while (!text.ToString().Contains("\r\n\r\n", StringComparison.Ordinal))
            text.Append(Encoding.ASCII.GetString(buffer, 0, await stream.ReadAsync(buffer, Cancellation)));
        await stream.WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello"u8.ToArray(), Cancellation);
        return text.ToString();
    }
}
