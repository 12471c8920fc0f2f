using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Api.Gateways;
using Clarion.Primitives;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Clarion.Tests.Integration.Proxy.Support;

namespace Clarion.Tests.Integration.Processes.Stalls;

/// <summary>Creates the configuration with the bystander's sites and the attacked sites.</summary>
internal sealed class StallRoutes(StallState state)
{
    private const string Gateway = "shared/front";
    private const string CertificateName = "shared/certificate";

    private readonly int[] relayPorts = FreePorts.Take(state.Route == StallRoute.Relay ? state.NamespaceCount : 0);

    public static TlsCertificate Certificate { get; } =
        TestCertificateAuthority.SelfSign("site", "*.sites.example", ECDsa.Create(ECCurve.NamedCurves.nistP256));

    public int HttpPort { get; } = FreePorts.Take(1)[0];

    public int TlsPort { get; } = FreePorts.Take(1)[0];

    private static X509Certificate2 Root { get; } = X509Certificate2.CreateFromPem(Certificate.Chain);

    private IEnumerable<int> Sites => Enumerable.Range(0, state.NamespaceCount);

    public static string GetHost(int site) => $"team{site}.sites.example";

    public static SslClientAuthenticationOptions CreateTlsOptions() => new()
    {
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { Root },
            RevocationMode = X509RevocationMode.NoCheck,
        },
    };

    public int GetAttackedPort(int site)
    {
        if (state.Route == StallRoute.Relay)
            return relayPorts[site];
        return state.Client.Transport == ClientTransport.Cleartext ? HttpPort : TlsPort;
    }

    /// <param name="application">The endpoint for the bystander's requests.</param>
    /// <param name="echo">The endpoint for WebSockets, and for attacked routes on which another server stalls.</param>
    /// <param name="server">The endpoint of the scripted server.</param>
    public RoutingSnapshot CreateSnapshot(string application, string echo, string server)
    {
        var endpoints = Sites.ToDictionary(GetName, IReadOnlyList<string> (_) => [server]);
        endpoints["bystander/web"] = [application];
        endpoints["bystander/chat"] = [echo];
        endpoints["team0/healthy"] = [echo];
        endpoints["team0/empty"] = [];
        return new RoutingSnapshot([.. CreatePorts()], endpoints)
        {
            Certificates = new Dictionary<string, TlsCertificate> { [CertificateName] = Certificate },
            Policies = Sites.ToDictionary(GetName, site => CreatePolicy(GetName(site), server)),
            BackendTls = Sites.Where(_ => state.Route == StallRoute.TlsEndpoint)
                .ToDictionary(GetName, site => new BackendTlsSettings(GetHost(site), Certificate.Chain)),
        };
    }

    /// <summary>Returns the name of a site's route, policy and scripted backend.</summary>
    private static string GetName(int site) => $"team{site}/site";

    private static Prefix ParsePrefix(string text) =>
        Prefix.TryParse(text, out var prefix) ? prefix : throw new FormatException(text);

    private static WeightedBackend[] CreateBackends(string name, bool usesHttp2 = false) =>
        [new WeightedBackend(name, 1, [], usesHttp2)];

    private static HttpRule CreateRule(string name, string host) =>
        new(name, [host], [new HttpRouteMatch()], [], CreateBackends(name));

    private static StreamRule CreateRelay(int site, string host) =>
        new(GetName(site), [host], CreateBackends(GetName(site)));

    private static AuthServer CreateAuthServer(string name, string protocol) => new(
        name,
        new HttpExternalAuth(protocol, new BackendReference("auth"), ForwardBody: new ForwardBody(1024 * 1024)),
        UsesHttp2: protocol == "GRPC");

    private IEnumerable<GatewayPort> CreatePorts()
    {
        var web = CreateRule("bystander/web", Bystander.Host) with { BuffersBody = true };
        var chat = CreateRule("bystander/chat", Bystander.WebSocketHost);
        GatewayListener[] bystanders =
        [
            new GatewayListener("web", Bystander.Host, [web]),
            new GatewayListener("chat", Bystander.WebSocketHost, [chat]),
        ];
        var attacked = new GatewayListener("attacked", "", [.. Sites.Select(CreateAttackedRule)]);
        yield return new GatewayPort(Gateway, HttpPort, HttpPort, [.. bystanders, attacked])
        {
            TrustedProxies = state.Route == StallRoute.ProxyProtocol ? [ParsePrefix("127.0.0.0/8")] : null,
        };

        if (state.Route == StallRoute.ClientCertificate)
            attacked = attacked with { ClientValidation = new ClientValidation(Certificate.Chain, false) };
        if (state.Route == StallRoute.TlsRelay)
        {
            var relays = Sites.Select(site => CreateRelay(site, GetHost(site)));
            attacked = attacked with { Rules = [], Streams = [.. relays] };
        }

        var listeners = bystanders.Append(attacked).Select(entry => entry with { Certificates = [CertificateName] });
        yield return new GatewayPort(Gateway, TlsPort, TlsPort, [.. listeners], PortProtocol.Tls);

        foreach (var (site, port) in relayPorts.Index())
        {
            var listener = new GatewayListener($"relay{site}", "", []) { Streams = [CreateRelay(site, "")] };
            yield return new GatewayPort(Gateway, port, port, [listener], PortProtocol.Tcp);
        }
    }

    private HttpRule CreateAttackedRule(int site)
    {
        var name = GetName(site);
        // The first site accepts any host, because slowhttptest sends an IP address.
        var rule = CreateRule(name, site == 0 ? "" : GetHost(site)) with { Policies = [name] };
        var healthy = rule with { Backends = CreateBackends("team0/healthy") };
        return state.Route switch
        {
            StallRoute.Buffered => rule with { BuffersBody = true },
            StallRoute.Retried => rule with { Retry = new RetryRule([503], 2, TimeSpan.Zero) },
            StallRoute.HttpAuth => healthy with { AuthServers = [CreateAuthServer(name, "HTTP")] },
            StallRoute.GrpcAuth => healthy with { AuthServers = [CreateAuthServer(name, "GRPC")] },
            StallRoute.Mirror => healthy with { Mirrors = [new Mirror(name, 1, 1)] },
            StallRoute.Jwks => healthy,
            StallRoute.ErrorPage => rule with { Backends = CreateBackends("team0/empty") },
            _ => rule with { Backends = CreateBackends(name, state.Server?.IsHttp2 ?? false) },
        };
    }

    private ProxyPolicy CreatePolicy(string name, string server) => state switch
    {
        { Route: StallRoute.Compressed } => new ProxyPolicy { Compression = new CompressionRule() },
        { Route: StallRoute.LocalReply } =>
            new ProxyPolicy { DirectResponse = new DirectResponseRule(200, new ResponseContent(Body: "ok")) },
        { Route: StallRoute.ErrorPage } => new ProxyPolicy
        {
            ErrorPages = [new ErrorPageRule([503], new ResponseContent(Backend: name))],
        },
        { Route: StallRoute.Jwks } => new ProxyPolicy
        {
            Jwt = new JwtRule(TestIssuer.Name, JwksUrl: $"https://{server}/")
            {
                PrivateJwksRanges = [ParsePrefix("192.0.2.0/24")],
            },
        },
        { Server.Behavior: ServerBehavior.DropsSyn } => new ProxyPolicy
        {
            Upstream = new UpstreamRule { ConnectTimeout = TimeSpan.FromMinutes(10) },
        },
        { Route: StallRoute.Streamed or StallRoute.Retried or StallRoute.Mirror } =>
            new ProxyPolicy { Upstream = new UpstreamRule { BuffersBody = false } },
        _ => new ProxyPolicy(),
    };
}
