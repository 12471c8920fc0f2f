using System.Net;
using System.Net.WebSockets;
using Clarion.Proxy.Backends.Dns;
using Clarion.Routing.Addresses;
using Clarion.Testing.Clocks;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Filters.Access.SignIn;

/// <summary>
/// The base class for tests of the built-in sign-in, from the resources to the browser. The class's default policy has
/// a provider with a private CA and a <c>redirectURL</c>. Any user may enter the wiki, and admins may enter the shop.
/// </summary>
public abstract class SignInTest : IngressProxyTest
{
    protected const string Wiki = "https://wiki.corp.example/";
    protected const string Shop = "https://shop.corp.example/";
    protected const string RedirectUrl = "https://login.corp.example/callback";

    protected const string Ann = """
        {"sub": "u1", "email": "ann@corp.example", "email_verified": true, "groups": ["admins", "staff"],
         "preferred_username": "ann", "department": "sales"}
        """;

    protected const string Bob = """
        {"sub": "u2", "email": "bob@partner.example", "email_verified": true, "groups": ["staff"]}
        """;

    private readonly ScriptedDnsServer dns = new();
    private readonly List<ScriptedProvider> providers = [];

    protected SignInTest()
        : this(new ManualTime())
    {
    }

    private SignInTest(ManualTime time)
        : base(time)
    {
        Time = time;
        Browser = CreateBrowser();
    }

    protected ManualTime Time { get; }

    private protected TestBrowser Browser { get; }

    private protected ScriptedProvider Provider => providers[0];

    /// <summary>The problems that the proxy reports to the controller, one in each line.</summary>
    protected string ProxyErrors => string.Join('\n', Proxy.Errors.Select(error => error.Message));

    public override async ValueTask InitializeAsync()
    {
        Cluster.Now = Time.GetUtcNow();
        ResolveNames();
        await StartServicesAsync("a/web", "b/web");
        await StartProviderAsync("id.test", "edge");
        foreach (var ns in new[] { "edge", "a", "b" })
            Cluster.PutSecret($"{ns}/cert", Authority.Issue("*.corp.example"));
        Cluster.PutClassWithPolicy();
        PutDefaults();
        PutSite("a/wiki", "anyUser");
        PutSite("a/shop", "group:admins");
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        foreach (var provider in providers)
            await provider.DisposeAsync();
        dns.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static void AssertContains(string expected, string actual) =>
        Assert.Contains(expected, actual, StringComparison.Ordinal);

    /// <summary>Returns the field <c>identityProvider</c> in YAML flow style.</summary>
    private protected static string Declare(ScriptedProvider provider, string fields = "") =>
        $"identityProvider: {{issuer: '{provider.Issuer}', clientRef: {{name: client}}, "
        + $"caCertificateRef: {{name: ca, key: ca.crt}}, {fields}}}";

    /// <summary>Starts a provider, and stores its credentials and its CA in a namespace.</summary>
    private protected async Task<ScriptedProvider> StartProviderAsync(string host, string ns)
    {
        var provider = new ScriptedProvider(host, Time);
        providers.Add(provider);
        await provider.StartAsync(Authority);
        AddAddress(host);
        PutClient(ns, ScriptedProvider.ClientSecret);
        Cluster.PutNamedConfigMap($"{ns}/ca", "ca.crt", Authority.CertificatePem);
        return provider;
    }

    protected void AddAddress(string host, string address = "127.0.0.1") => dns.Records[host] = (address, 60);

    protected void PutClient(string ns, string secret) => Cluster.PutNamedSecret(
        $"{ns}/client", ("client-id", ScriptedProvider.ClientId), ("client-secret", secret));

    /// <summary>Replaces the default policy of the class. All fields are in YAML flow style.</summary>
    /// <param name="provider">The optional fields of the provider.</param>
    /// <param name="others">The other fields of the policy.</param>
    protected void PutDefaults(string provider = $"redirectURL: '{RedirectUrl}'", string others = "") =>
        Cluster.PutPolicy(
            "edge/defaults", null,
            $"{Declare(Provider, provider)}, tls: {{defaultCertificateRef: {{name: cert}}}}, {others}");

    /// <summary>Creates an Ingress with TLS and one path, whose backend is the Service web.</summary>
    /// <param name="signIn">The value of the annotation for the sign-in, or null for none.</param>
    /// <param name="host">The host, or null for the name of the Ingress below corp.example.</param>
    /// <param name="annotations">Further annotations in YAML flow style.</param>
    protected void PutSite(string name, string? signIn, string path = "/", string? host = null, string annotations = "")
    {
        host ??= $"{name.Split('/')[1]}.corp.example";
        Cluster.PutIngress(
            name, $"tls: [{{hosts: ['{host}'], secretName: cert}}], rules: [{Rule(host, $"Prefix {path} web")}]",
            signIn is null ? annotations : $"clarion-lb.dev/signin: '{signIn}', {annotations}");
    }

    /// <summary>Replaces the class with a Gateway.</summary>
    /// <param name="listeners">Further listeners in YAML flow style, each after a comma.</param>
    protected void PutGateway(string listeners = "")
    {
        Delete(Cluster.Informers.Ingress.Classes, "/clarion");
        Delete(Cluster.Informers.TrafficPolicies, "edge/defaults");
        Cluster.Put(
            Cluster.Informers.Classes, "metadata: {name: own}\nspec: {controllerName: clarion-lb.dev/gateway}");
        Cluster.Put(Cluster.Informers.Gateways, $$"""
            metadata: {namespace: edge, name: front}
            spec:
              gatewayClassName: own
              listeners: [
                {name: http, port: 80, protocol: HTTP},
                {name: https, hostname: "*.corp.example", port: 443, protocol: HTTPS,
                 tls: {certificateRefs: [{name: cert}]}, allowedRoutes: {namespaces: {from: All} } }{{listeners}}]
            """);
    }

    protected void PutGatewayPolicy(string fields) =>
        PutRoutingPolicy("edge", "login", "kind: Gateway, name: front", fields);

    protected void PutRoutingPolicy(string ns, string name, string target, string fields) => Cluster.Put(
        Cluster.Informers.TrafficPolicies,
        $"metadata: {{namespace: {ns}, name: {name}}}\n"
            + $"spec: {{targetRefs: [{{group: gateway.networking.k8s.io, {target}}}], {fields}}}");

    /// <summary>Gives the proxy the test's DNS server. By default, loopback counts as a public address.</summary>
    protected void ResolveNames(DestinationKind loopback = DestinationKind.Public) => Proxy.DnsBackends.Resolver =
        new AddressResolver(dns.Settings with { Classify = Classify(loopback) }, TimeProvider.System);

    private protected TestBrowser CreateBrowser() => new((url, configure) => SendAsync(url, configure), Time);

    /// <summary>Opens a URL, and follows the redirects. A provider logs the user in.</summary>
    private protected async Task<TestPage> VisitAsync(string url, string user = Ann, TestBrowser? browser = null)
    {
        for (var redirects = 0; redirects < 20; redirects++)
        {
            if (providers.Find(provider => url.StartsWith(provider.Issuer, StringComparison.Ordinal)) is { } target)
                url = target.Authorize(url, user);
            var page = await (browser ?? Browser).OpenAsync(url);
            if (page.Status is < 300 or > 399)
                return page;
            url = page.Location;
        }

        throw new InvalidOperationException("The browser is in a redirect loop.");
    }

    /// <summary>Signs in with a new browser, and returns the status of the last page.</summary>
    protected async Task<int> GetStatusAsync(string url, string user = Ann) =>
        (await VisitAsync(url, user, CreateBrowser())).Status;

    /// <summary>Starts a sign-in, and returns the URL to which the provider sends the browser back.</summary>
    private protected async Task<string> LogInAsync(string url, string user = Ann, TestBrowser? browser = null) =>
        Provider.Authorize((await (browser ?? Browser).OpenAsync(url)).Location, user);

    /// <summary>Runs a sign-in until the site's callback, and returns its URL.</summary>
    private protected async Task<string> GetCallbackAsync(string url, string user = Ann, TestBrowser? browser = null) =>
        (await (browser ?? Browser).OpenAsync(await LogInAsync(url, user, browser))).Location;

    /// <summary>Returns whether the browser's cookies admit a request that cannot start a sign-in.</summary>
    private protected async Task<bool> IsSignedInAsync(string url, TestBrowser? browser = null)
    {
        var page = await (browser ?? Browser).SendAsync(HttpMethod.Get, url);
        Assert.True(page.Status is 200 or 401, $"The status is {page.Status}.");
        return page.Status == 200;
    }

    /// <summary>Opens a WebSocket with the browser's cookies. Its state shows whether that succeeded.</summary>
    private protected async Task<ClientWebSocket> OpenWebSocketAsync(
        string url, string? origin = null, TestBrowser? browser = null, Version? version = null)
    {
        var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true } };
        socket.Options.HttpVersion = version ?? HttpVersion.Version11;
        socket.Options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        socket.Options.SetRequestHeader("Cookie", (browser ?? Browser).GetCookies(new Uri(url).Host));
        if (origin is not null)
            socket.Options.SetRequestHeader("Origin", origin);
        var client = await CreateClientAsync();
        await socket.ConnectAsync(new Uri($"wss{url["https".Length..]}"), client, Cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return socket;
    }

    private static Func<IPAddress, DestinationKind> Classify(DestinationKind loopback) =>
        address => address.Equals(IPAddress.Loopback) ? loopback : Destinations.Classify(address);
}
