using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Proxy.Tls;
using Clarion.Routing.Snapshots;
using Clarion.Translation;
using Clarion.Translation.Inputs;

namespace Clarion.Tests.Integration.Proxy.Translation.Policies;

/// <summary>
/// Translates the examples in docs/reference/policies.md and serves the result with a real proxy. The example for
/// <c>service</c> does not affect the proxy, and <see cref="SignInPolicyTests"/> has a provider for the sign-in.
/// </summary>
public sealed class TrafficPolicyProxyTests : TlsProxyTest
{
    private const string Trusted = "clientIP: {trustedProxies: [127.0.0.1/32]}";

    private static readonly RSA ServerKey = RSA.Create(2_048);

    /// <param name="request">The method, the target and any headers, separated by vertical bars.</param>
    /// <param name="expected">Parts of the response. The backend echoes the request in the body.</param>
    [Theory]
    [InlineData("source-ranges", "GET /", "HTTP/1.1 403")]
    [InlineData("basic-auth", "GET /", "HTTP/1.1 401", "Basic realm=\"Staff\"")]
    [InlineData("basic-auth", "GET /|Authorization: Basic YW5uOnNlY3JldA==", "HTTP/1.1 200")]
    [InlineData("lan", "GET /", "HTTP/1.1 401")]
    [InlineData("jwt", "GET /", "HTTP/1.1 401", "Bearer")]
    [InlineData("external-auth", "GET /|Cookie: ann", "HTTP/1.1 200", "X-User: ann")]
    [InlineData("external-auth", "GET /|Accept: text/html", "HTTP/1.1 302", "Location: /oauth2/start")]
    [InlineData("compression", "GET /large|Accept-Encoding: gzip", "Content-Encoding: gzip")]
    [InlineData("regex-rewrite", "GET /pages/about", "GET /index.php?page=about\n")]
    [InlineData("regex-redirect", "GET /old/a", "HTTP/1.1 308", "Location: https://new.example/a\r")]
    [InlineData("error-pages", "GET /404", "HTTP/1.1 404", "text/html", "Gone")]
    [InlineData("error-pages", "GET /503", "HTTP/1.1 503", "GET /sorry")]
    [InlineData("direct-response", "GET /", "HTTP/1.1 503", "Back soon")]
    [InlineData("headers", "GET /", "X-Edge: front", "Strict-Transport-Security: max-age=600; includeSubDomains")]
    [InlineData("upstream", "GET /|Cookie: session=1", "HTTP/1.1 200", "Connection: close\n")]
    public async Task Example_has_its_effect(string name, string request, params string[] expected)
    {
        await using var backend = await ServeAsync(name);

        var response = await SendAsync(request);

        Assert.All(expected, part => Assert.Contains(part, response, StringComparison.Ordinal));
    }

    [Fact]
    public async Task JWT_example_accepts_a_token_if_the_keys_come_from_a_ConfigMap()
    {
        const string Jwks = "{configMapRef: {name: pages, key: jwks}}";
        await using var backend = await ServeAsync("jwt", ("jwt", "jwks", Jwks), ("jwt", "issuer", TestIssuer.Name));
        var expiry = TimeProvider.System.GetUtcNow().AddHours(1).ToUnixTimeSeconds();
        var claims = $$"""{"aud": "shop", "sub": "ann", "scope": "orders.read", "exp": {{expiry}}}""";

        var response = await SendAsync($"GET /|{TestIssuer.Ecdsa.Bearer(claims)}");

        Assert.Contains("X-User: ann", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Size_limit_example_rejects_a_larger_body()
    {
        await using var backend = await ServeAsync("limits");
        await using var stream = await ConnectAsync("a.example");
        var request = "POST / HTTP/1.1\r\nHost: a.example\r\nContent-Length: 10485761\r\n\r\n"u8.ToArray();

        await stream!.WriteAsync(request, Cancellation);

        using var reader = new StreamReader(stream);
        Assert.StartsWith("HTTP/1.1 413", await reader.ReadLineAsync(Cancellation), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rate_limit_example_allows_its_burst()
    {
        await using var backend = await ServeAsync("rate-limit", ("rateLimit", "per", "24h"));
        for (var i = 0; i < 40; i++)
            Assert.StartsWith("HTTP/1.1 200", await SendAsync("GET /"), StringComparison.Ordinal);

        Assert.StartsWith("HTTP/1.1 429", await SendAsync("GET /"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Connection_limit_example_counts_the_requests_of_each_key()
    {
        await using var backend = await ServeAsync("connection-limit");
        var requests = Enumerable.Range(0, 11).Select(_ => SendAsync("GET /wait|X-Api-Key: a")).ToList();

        Assert.StartsWith("HTTP/1.1 429", await await Task.WhenAny(requests), StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 200", await SendAsync("GET /release|X-Api-Key: b"), StringComparison.Ordinal);
        var responses = await Task.WhenAll(requests);
        Assert.Equal(10, responses.Count(response => response.StartsWith("HTTP/1.1 200", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Client_IP_example_reads_the_header_of_a_trusted_proxy()
    {
        await using var backend = await ServeAsync("client-ip", ("clientIP", "trustedProxies", "[127.0.0.1/32]"));

        var response = await SendAsync("GET /|CF-Connecting-IP: 192.0.2.7");

        Assert.Contains("X-Real-IP: 192.0.2.7", response, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task TLS_example_sets_the_cipher_suite_and_the_default_certificate()
    {
        await using var backend = await ServeAsync("tls");

        await using var named = await ConnectAsync("a.example", SslProtocols.Tls12);
        await using var unnamed = await ConnectAsync("b.example");

        Assert.Equal(TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, named!.NegotiatedCipherSuite);
        Assert.Equal("CN=other", unnamed!.RemoteCertificate!.Subject);
    }

    [Theory]
    [InlineData("GET /|X-Forwarded-For: 192.0.2.7", "200")]
    [InlineData("GET /|X-Forwarded-For: 198.51.100.7", "403")]
    [InlineData("GET /", "403")]
    public async Task Allow_list_of_a_Gateway_need_not_contain_its_trusted_proxies(string request, string status)
    {
        await using var backend = await TestBackend.StartAsync();
        var result = Translator.Translate(
            WithGatewayPolicy(CreateObjects(backend), $"{Trusted}, sourceRanges: {{allow: [192.0.2.0/24]}}"));
        await Proxy.ApplySnapshotAsync(result.Snapshot);

        Assert.StartsWith($"HTTP/1.1 {status}", await SendAsync(request), StringComparison.Ordinal);
        var serviceRanges = result.ServiceSettings.Values.Single().SourceRanges!;
        Assert.Equal("192.0.2.0/24 127.0.0.1/32", string.Join(' ', serviceRanges));
    }

    [Fact]
    public async Task Access_control_of_another_product_fails_requests()
    {
        await using var backend = await TestBackend.StartAsync();
        var kind = ForeignPolicyKind.EnvoySecurity;
        var policy = ExampleCluster.Parse(
            "{metadata: {name: a, namespace: a}, spec: {targetRef: {kind: HTTPRoute, name: www}, jwt: {}}}");
        var objects = CreateObjects(backend) with
        {
            ForeignPolicies = [(kind, policy.Deserialize(kind.Resource.Json)!)],
        };
        await Proxy.ApplySnapshotAsync(Translator.Translate(objects).Snapshot);

        Assert.StartsWith("HTTP/1.1 500", await SendAsync("GET /"), StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public void Controller_accepts_the_cipher_suites_that_the_proxy_supports_except_CCM()
    {
        var objects = new ExampleCluster().ToGatewayObjects();
        foreach (var name in Enum.GetNames<TlsCipherSuite>())
        {
            var result = Translator.Translate(WithGatewayPolicy(objects, $"tls: {{cipherSuites: [{name}]}}"));
            var isSupported = TlsRequirements.Get(new ListenerTlsSettings(CipherSuites: [name])).FindError([]) is null
                && !name.Contains("_CCM", StringComparison.Ordinal);
            Assert.True(isSupported == result.Snapshot.Policies.Count > 0, name);
        }
    }

    private static GatewayObjects WithGatewayPolicy(GatewayObjects objects, string settings)
    {
        var policy = ExampleCluster.Parse(
            $"metadata: {{name: a, namespace: a}}\nspec: {{targetRefs: [{{kind: Gateway, name: front}}], {settings}}}");
        return objects with { TrafficPolicies = [policy.Deserialize(Kinds.TrafficPolicy.Json)!] };
    }

    /// <summary>
    /// Starts a backend that also acts as the authorization server, and echoes the request's headers.
    /// </summary>
    private static Task<TestBackend> StartBackendAsync()
    {
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return TestBackend.StartAsync(async context =>
        {
            var request = context.Request;
            var path = request.Path.Value;
            if (path == "/release")
                release.SetResult();
            if (path == "/wait")
                await release.Task.WaitAsync(context.RequestAborted);
            context.Response.StatusCode = path switch
            {
                "/404" => 404,
                "/503" => 503,
                "/oauth2/auth" when request.Headers.Cookie.Count == 0 => 401,
                _ => 200,
            };
            if (path == "/oauth2/auth")
                context.Response.Headers["X-User"] = request.Headers.Cookie;
            context.Response.ContentType = "text/plain";
            var headers = string.Concat(request.Headers.Select(header => $"{header.Key}: {header.Value}\n"));
            var body = $"{request.Method} {path}{request.QueryString}\n{headers}".PadRight(path == "/large" ? 4096 : 0);
            await context.Response.Body.WriteAsync(Encoding.ASCII.GetBytes(body), context.RequestAborted);
        });
    }

    /// <param name="edits">The values that must differ from the example for a test on loopback.</param>
    private async Task<TestBackend> ServeAsync(string name, params (string Field, string Key, string Value)[] edits)
    {
        var example = TrafficPolicyExampleTests.GetExample(name);
        foreach (var (field, key, value) in edits)
            example["spec"]![field]![key] = ExampleCluster.Parse(value);
        var backend = await StartBackendAsync();
        var policy = example.Deserialize(Kinds.TrafficPolicy.Json)!;
        var objects = CreateObjects(backend) with { TrafficPolicies = [policy] };
        await Proxy.ApplySnapshotAsync(Translator.Translate(objects).Snapshot);
        return backend;
    }

    private GatewayObjects CreateObjects(TestBackend backend)
    {
        var cluster = new ExampleCluster()
            .Set(["gateways", "spec", "listeners"], ExampleCluster.Parse(
                "[{name: a, port: 443, protocol: HTTPS, hostname: a.example, tls: {certificateRefs: [{name: web}]}}]"))
            .Set(["httproutes", "spec", "rules"], ExampleCluster.Parse("[{backendRefs: [{name: web, port: 80}]}]"));
        var slice = new EndpointSlice
        {
            AddressType = "IPv4",
            Ports = [new EndpointPort("web", "TCP", new Uri($"http://{backend.Endpoint}").Port)],
            Endpoints = [new Endpoint(Addresses: ["127.0.0.1"])],
        };
        var users = Convert.ToBase64String("ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ="u8);
        var pages = new Dictionary<string, string>
        {
            ["404.html"] = "Gone",
            ["jwks"] = TestIssuer.CreateJwks(TestIssuer.Ecdsa),
        };
        return cluster.ToGatewayObjects() with
        {
            ListenerSets = [],
            GrpcRoutes = [],
            BackendTlsPolicies = [],
            GetEndpointSlices = key => key == new ObjectKey("a", "web") ? [slice] : [],
            FindProxyPort = (_, _) => Port,
            FindTlsSecret = key => new(TestCertificateAuthority.SelfSign(key.Name, "a.example", ServerKey)),
            FindSecretContent = _ =>
                ObjectContent.FromSecret(new Secret { Data = new Dictionary<string, string> { ["auth"] = users } }),
            FindConfigMapContent = _ => ObjectContent.FromConfigMap(new ConfigMap { Data = pages }),
        };
    }

    private async Task<string> SendAsync(string request)
    {
        var lines = request.Split('|');
        var headers = string.Concat(lines.Skip(1).Select(line => $"{line}\r\n"));
        await using var stream = await ConnectAsync("a.example");
        var text = $"{lines[0]} HTTP/1.1\r\nHost: a.example\r\nConnection: close\r\n{headers}\r\n";
        await stream!.WriteAsync(Encoding.ASCII.GetBytes(text), Cancellation);
        using var reader = new StreamReader(stream);
        return await reader.ReadToEndAsync(Cancellation);
    }
}
