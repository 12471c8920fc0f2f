using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Clarion.Primitives;
using Clarion.Proxy.Backends.Dns;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Filters.Access.Jwt;
using Clarion.Routing.Addresses;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

/// <summary>Tests key sets that the proxy downloads from an HTTPS server on loopback.</summary>
public sealed class JwksDownloadTests : AccessFilterTest
{
    private static readonly TestCertificateAuthority Authority = new();

    private readonly ScriptedDnsServer dns = new();
    private readonly LoopbackListener server;
    private readonly string rsaBearer = TestIssuer.Rsa.Bearer();
    private volatile string? status = "200 OK";
    private volatile string jwks = TestIssuer.CreateJwks(TestIssuer.Rsa);
    private int connections;

    public JwksDownloadTests()
        : base(new AccessOptions { JwksCaCertificates = Authority.CertificatePem })
    {
        server = new LoopbackListener(RespondAsync);
        dns.Records["id.test"] = ("127.0.0.1", 60);
        dns.Records["keycloak.auth.svc.cluster.local"] = ("127.0.0.1", 60);
        ClassifyAddresses(_ => DestinationKind.Public);
    }

    private string Url => $"https://id.test:{IPEndPoint.Parse(server.Endpoint).Port}/keys";

    private int Connections => Volatile.Read(ref connections);

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        server.Dispose();
        dns.Dispose();
    }

    [Fact]
    public async Task Keys_are_cached_across_snapshots_and_an_unknown_key_ID_causes_one_download_per_interval()
    {
        await ServeUrlAsync();
        Assert.Equal(200, await GetStatusAsync(First, rsaBearer));
        await ServeUrlAsync();
        jwks = TestIssuer.CreateJwks(TestIssuer.Ecdsa);
        Assert.Equal(200, await GetStatusAsync(First, rsaBearer));
        Assert.Equal(401, await GetStatusAsync(First, TestIssuer.Ecdsa.Bearer()));
        Assert.Equal(1, Connections);

        Time.Advance(JwksSource.MinDownloadInterval);
        var statuses = await Task.WhenAll(
            Enumerable.Range(0, 5).Select(_ => GetStatusAsync(First, TestIssuer.Ecdsa.Bearer())));
        Assert.All(statuses, actual => Assert.Equal(200, actual));
        Assert.Equal(401, await GetStatusAsync(First, rsaBearer));
        Assert.Equal(2, Connections);
    }

    [Fact]
    public async Task Refresh_revokes_a_removed_key()
    {
        await ServeUrlAsync();
        Assert.Equal(200, await GetStatusAsync(First, rsaBearer));
        jwks = TestIssuer.CreateJwks(TestIssuer.Ecdsa);
        Time.Advance(JwksSource.RefreshInterval);
        await WaitUntilAsync(() => GetStatusAsync(First, rsaBearer), actual => actual == 401, "the refresh");
    }

    [Fact]
    public async Task Stale_keys_are_used_for_a_limited_time_during_an_outage()
    {
        await ServeUrlAsync();
        Assert.Equal(200, await GetStatusAsync(First, rsaBearer));
        status = "500 Error";
        Time.Advance(JwksSource.MaxAge - TimeSpan.FromMinutes(1));
        await WaitUntilAsync(() => Logs.Warnings.Any(), "a failed refresh");
        Assert.Equal(200, await GetStatusAsync(First, rsaBearer));
        Time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(503, await GetStatusAsync(First, rsaBearer));

        status = "200 OK";
        Time.Advance(JwksSource.MinDownloadInterval);
        Assert.Equal(200, await GetStatusAsync(First, rsaBearer));
    }

    [Theory]
    [InlineData("302 Found\r\nLocation: /other", 0, "status 302")]
    [InlineData("200 OK", GuardedHttpClients.MaxResponseBytes, "131072")]
    public async Task Redirect_and_oversized_response_fail_closed(string statusLine, int padding, string cause)
    {
        status = statusLine;
        jwks += new string(' ', padding);
        await ServeUrlAsync();
        Assert.Equal(503, await GetStatusAsync(First, rsaBearer));
        Assert.Equal(1, Connections);
        Assert.Contains(Logs.Warnings, line => line.Contains(cause, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Recent_failure_of_the_route_names_the_URL_without_its_query_and_the_cause()
    {
        status = "404 Not Found";
        await ServeAsync(new ProxyPolicy { Jwt = new JwtRule(TestIssuer.Name, JwksUrl: $"{Url}?key=pw42") });

        Assert.Equal(503, await GetStatusAsync(First, rsaBearer));

        var failures = await Eventually.WaitUntilAsync(
            "the failure is recorded", TimeSpan.FromSeconds(30),
            _ => Task.FromResult(Statistics.Failures.GetRecent(["HTTPRoute/a/www"]).Failures!),
            recent => recent.Count > 0, TestContext.Current.CancellationToken);
        var failure = Assert.Single(failures);
        Assert.Equal("JwksUnavailable", failure.Cause);
        Assert.EndsWith($"from {Url}: The server responded with status 404.", failure.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("keycloak.auth.svc", null)]
    [InlineData("keycloak.auth.svc.cluster.local", null)]
    [InlineData("keycloak.auth", "DNS name keycloak.auth does not exist (NXDOMAIN).")]
    public async Task Service_name_resolves_only_with_its_svc_suffix(string host, string? error)
    {
        var options = new AccessOptions { JwksCaCertificates = Authority.CertificatePem };
        var client = CreateClient(options);
        Assert.Equal(error, (await client.DownloadAsync($"https://{host}:{new Uri(Url).Port}/keys")).Error);
    }

    [Fact]
    public async Task Exhausted_download_budget_is_logged_once_per_interval()
    {
        var client = CreateClient(new AccessOptions());
        while (client.Downloads.TryAcquireSlot("a"))
            continue;
        var source = new JwksSource("a/policy", new JwtRule(TestIssuer.Name, JwksUrl: Url), client, Time, Logs);
        await source.LoadAsync();
        await source.LoadAsync();
        Assert.Contains("share of concurrent downloads", Assert.Single(Logs.Warnings), StringComparison.Ordinal);
        Time.Advance(JwksSource.MinDownloadInterval);
        await source.LoadAsync();
        Assert.Equal(2, Logs.Warnings.Count());
    }

    [Fact]
    public async Task Silent_server_times_out()
    {
        status = null;
        await ServeUrlAsync();
        var response = GetStatusAsync(First, rsaBearer);
        await WaitUntilAsync(() => Connections == 1, "the download");
        Time.Advance(GuardedHttpClients.Timeout);
        Assert.Equal(503, await response);
    }

    [Theory]
    [InlineData("https://id.test", "only loopback")]
    [InlineData("https://127.0.0.1", "only loopback")]
    [InlineData("https://[::ffff:127.0.0.1]", "only loopback")]
    [InlineData("https://0.0.0.0", "only loopback")]
    [InlineData("http://id.test", "HTTPS")]
    public async Task Forbidden_URL_is_never_contacted(string origin, string cause)
    {
        var client = CreateClient(new AccessOptions());
        ClassifyAddresses(Destinations.Classify);
        var keySet = await client.DownloadAsync(
            $"{origin}:{new Uri(Url).Port}/keys", [Prefix.Create(IpAddress.ParseOrThrow("0.0.0.0"), 0)]);
        Assert.Contains(cause, keySet.Error, StringComparison.Ordinal);
        Assert.Equal(0, Connections);
    }

    [Theory]
    [InlineData(DestinationKind.Private, "192.0.2.1")]
    [InlineData(DestinationKind.Public, "127.0.0.1")]
    public async Task Name_of_a_private_address_or_a_Gateway_is_contacted_only_with_consent(
        DestinationKind kind, string gatewayAddress)
    {
        ClassifyAddresses(_ => kind);
        Assert.Equal(503, await ServeAndGetAsync(null));
        Assert.Equal(503, await ServeAndGetAsync([Prefix.Create(IpAddress.ParseOrThrow("10.96.0.7"), 32)]));
        Assert.Equal(0, Connections);
        var error = Assert.Single(Proxy.Errors);
        Assert.Equal("a/policy (Policy)", error.Subject);
        Assert.Contains("gateway.allowExternalNames", error.Message, StringComparison.Ordinal);

        Assert.Equal(200, await ServeAndGetAsync([Prefix.Create(IpAddress.ParseOrThrow("0.0.0.0"), 0)]));
        Assert.Empty(Proxy.Errors);
        Assert.Equal(503, await ServeAndGetAsync(null));

        async Task<int> ServeAndGetAsync(Prefix[]? ranges)
        {
            var jwt = new JwtRule(TestIssuer.Name, JwksUrl: Url) { PrivateJwksRanges = ranges };
            var rule = CreateRule() with { Policies = AddPolicy(new ProxyPolicy { Jwt = jwt }) };
            await ServeAsync(CreatePort(rule) with { Addresses = [gatewayAddress] });
            return await GetStatusAsync(First, rsaBearer);
        }
    }

    [Fact]
    public async Task Name_of_the_API_server_is_never_contacted()
    {
        await ServeAsync(CreatePort(CreateRule()) with { ApiServerEndpoints = [$"127.0.0.1:{new Uri(Url).Port}"] });
        var client = CreateClient(new AccessOptions());

        Assert.Contains("API server", (await client.DownloadAsync(Url)).Error, StringComparison.Ordinal);
        Assert.Equal(0, Connections);
    }

    [Fact]
    public async Task Server_with_an_untrusted_certificate_is_rejected()
    {
        var client = CreateClient(new AccessOptions());
        Assert.Contains("certificate", (await client.DownloadAsync(Url)).Error, StringComparison.Ordinal);
    }

    private void ClassifyAddresses(Func<IPAddress, DestinationKind> classify) => Proxy.DnsBackends.Resolver =
        new AddressResolver(
            dns.Settings with { ClusterDomain = "cluster.local", Classify = classify }, TimeProvider.System);

    private JwksClient CreateClient(AccessOptions options) =>
        new(new GuardedHttpClients(options, Proxy.DnsBackends), Time);

    private Task ServeUrlAsync() => ServeAsync(new ProxyPolicy { Jwt = new JwtRule(TestIssuer.Name, JwksUrl: Url) });

    private async Task RespondAsync(Socket client)
    {
        Interlocked.Increment(ref connections);
        await using var stream = new SslStream(new NetworkStream(client, ownsSocket: true));
        await stream.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
        {
            ServerCertificateSelectionCallback =
                (_, name) => TestCertificateAuthority.LoadWithKey(Authority.Issue(name!.TrimEnd('.'))),
        });
        using var reader = new StreamReader(stream);
        var line = await reader.ReadLineAsync();
        while (!string.IsNullOrEmpty(line))
            line = await reader.ReadLineAsync();
        var body = jwks;
        if (status is not null)
        {
            await stream.WriteAsync(
                Encoding.ASCII.GetBytes($"HTTP/1.1 {status}\r\nContent-Length: {body.Length}\r\n\r\n{body}"));
        }

        await reader.ReadToEndAsync();
    }
}
