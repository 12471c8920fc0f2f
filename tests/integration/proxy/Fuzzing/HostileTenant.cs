using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;

namespace Clarion.Tests.Integration.Proxy.Fuzzing;

/// <summary>
/// Generates the objects of a tenant that tries to exhaust the controller and the proxies. The objects conform to the
/// Gateway API schemas. Sizes are often the maximum that a schema allows.
/// </summary>
internal sealed class HostileTenant
{
    public const string Namespace = "hostile";

    private const string Regex = "RegularExpression";

    private static readonly string[] PatternParts =
    [
        "(a*)*", "[ab]*a[ab]{30}", "(.*){100}", "(a{30}){30}", "((){999}){999}", @"\pL{1,1000}", "(?i)[^k]+", "(a|b|)+",
        @"\b", "(", "[", @"(a)\1", "(?=a)", "x{1000}",
    ];

    private readonly Random random;

    public HostileTenant(int seed)
    {
        random = new Random(seed);
        Gateways = Repeat(Size(4), CreateGateway);
        ListenerSets = Repeat(Size(4), CreateListenerSet);
        HttpRoutes = Repeat(Size(8), CreateHttpRoute);
        GrpcRoutes = Repeat(Size(3), CreateGrpcRoute);
        TlsRoutes = Repeat(Size(3), index => CreateStreamRoute(index, CreateHostnames()));
        TcpRoutes = Repeat(Size(3), index => CreateStreamRoute(index, []));
        UdpRoutes = Repeat(Size(3), index => CreateStreamRoute(index, []));
        Policies = Repeat(Size(8), CreatePolicy);
        CaBundle = string.Concat(Enumerable.Repeat($"-----BEGIN{new string('x', 1_000)}", Size(1_000)));
        Slices = Repeat(Size(20), CreateSlice);
    }

    public List<Api.Gateways.Gateway> Gateways { get; }

    public List<ListenerSet> ListenerSets { get; }

    public List<HttpRoute> HttpRoutes { get; }

    public List<GrpcRoute> GrpcRoutes { get; }

    public List<StreamRoute> TlsRoutes { get; }

    public List<StreamRoute> TcpRoutes { get; }

    public List<StreamRoute> UdpRoutes { get; }

    public List<BackendTlsPolicy> Policies { get; }

    /// <summary>The text of every ConfigMap that the tenant references.</summary>
    public string CaBundle { get; }

    /// <summary>The slices of every Service that the tenant references.</summary>
    public List<EndpointSlice> Slices { get; }

    public static Service Service { get; } = new()
    {
        Spec = new ServiceSpec { Ports = Repeat(16, index => new ServicePort($"p{index}", "TCP", index + 1)) },
    };

    private static List<T> Repeat<T>(int count, Func<int, T> create) => [.. Enumerable.Range(0, count).Select(create)];

    /// <summary>Returns 1, the maximum or a number in between, with equal probability.</summary>
    private int Size(int max) => Pick(1, max, random.Next(1, max + 1));

    private T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];

    private ObjectMeta CreateMetadata(int index)
    {
        var ranges = string.Join(',', Repeat(Size(2_000), number => $"10.{number / 256}.{number % 256}.0/24"));
        return new ObjectMeta
        {
            Namespace = Namespace,
            Name = $"object-{index}",
            CreationTimestamp = DateTimeOffset.UnixEpoch.AddDays(random.Next(10)),
            Annotations = Pick(null, null, new Dictionary<string, string> { ["clarion-lb.dev/unknown"] = ranges }),
        };
    }

    private Api.Gateways.Gateway CreateGateway(int index)
    {
        var validation = new FrontendTlsValidation(CreateCaReferences());
        return new Api.Gateways.Gateway
        {
            Metadata = CreateMetadata(index),
            Spec = new GatewaySpec
            {
                GatewayClassName = "clarion",
                Listeners = CreateListeners(),
                Tls = Pick(null, new GatewayTls(new FrontendTls(new FrontendTlsConfig(validation)))),
            },
        };
    }

    private ListenerSet CreateListenerSet(int index) => new()
    {
        Metadata = CreateMetadata(index),
        Spec = new ListenerSetSpec
        {
            ParentRef = new ParentReference("shared", Namespace: "victim"),
            Listeners = CreateListeners(),
        },
    };

    private List<Listener> CreateListeners()
    {
        var protocols = Pick<string[]>(["HTTP"], ["HTTP", "HTTPS", "TLS", "TCP", "UDP"]);
        return Repeat(Size(64), index =>
        {
            var protocol = Pick(protocols);
            var secrets = Repeat(Size(8), _ => new SecretObjectReference($"secret-{random.Next(500)}"));
            var hasHostname = protocol is not ("TCP" or "UDP");
            return new Listener
            {
                Name = $"l{index}",
                Protocol = protocol,
                Port = hasHostname ? Pick(80, 1_000 + index) : 1_000 + index,
                Hostname = hasHostname ? $"*.l{index}.hostile.example" : null,
                Tls = protocol is "HTTPS" or "TLS" ? new ListenerTls("Terminate", secrets) : null,
            };
        });
    }

    private List<ParentReference> CreateParents() =>
    [
        new ParentReference(Pick("shared", "private"), Namespace: "victim"),
        .. Repeat(Size(15), index => new ParentReference($"object-{index}")),
        .. Repeat(Size(15), index => new ParentReference($"object-{index}", Kind: "ListenerSet")),
    ];

    private List<string> CreateHostnames() => Repeat(
        Size(16), index => index == 0 ? "*.hostile.example" : $"{new string('h', Size(63))}.l{index}.hostile.example");

    private HttpRoute CreateHttpRoute(int index)
    {
        // The sizes are chosen once per route, so that they multiply. The API server limits the size of an object.
        var ruleCount = Size(16);
        var matchCount = Size(Math.Min(64, 128 / ruleCount));
        var headerCount = Size(Math.Min(16, 256 / (ruleCount * matchCount)));
        var valueLength = Pick(10, 10, 4_096);
        return new HttpRoute
        {
            Metadata = CreateMetadata(index),
            Spec = new HttpRouteSpec
            {
                ParentRefs = CreateParents(),
                Hostnames = Pick([], CreateHostnames()),
                Rules = Repeat(ruleCount, _ => new HttpRouteRule
                {
                    Matches = Repeat(matchCount, _ => new HttpRouteMatch(
                        new HttpPathMatch(Regex, $"/{CreatePattern()}"),
                        CreateValueMatches(Size(headerCount), CreateAsciiPattern),
                        CreateValueMatches(Size(headerCount), CreatePattern))),
                    Filters = [CreateFilter(valueLength)],
                    BackendRefs = CreateBackends(),
                }),
            },
        };
    }

    private GrpcRoute CreateGrpcRoute(int index) => new()
    {
        Metadata = CreateMetadata(index),
        Spec = new GrpcRouteSpec
        {
            ParentRefs = CreateParents(),
            Hostnames = CreateHostnames(),
            Rules = Repeat(Size(8), _ => new GrpcRouteRule
            {
                Matches = Repeat(Size(4), _ => new GrpcRouteMatch(
                    new GrpcMethodMatch(Regex, CreatePattern(), CreatePattern()),
                    CreateValueMatches(Size(4), CreateAsciiPattern))),
                BackendRefs = CreateBackends(),
            }),
        },
    };

    private StreamRoute CreateStreamRoute(int index, List<string> hostnames) => new()
    {
        Metadata = CreateMetadata(index),
        Spec = new StreamRouteSpec
        {
            ParentRefs = CreateParents(),
            Hostnames = hostnames,
            Rules = [new StreamRouteRule(CreateBackends())],
        },
    };

    private static List<HttpValueMatch> CreateValueMatches(int count, Func<string> createPattern) =>
        Repeat(count, index => new HttpValueMatch($"x-{index}", createPattern(), Regex));

    /// <summary>Returns many different characters, or a construct that is expensive for some engine.</summary>
    private string CreatePattern() => random.Next(8) == 0
        ? string.Concat(Repeat(Size(500), index => (char)(0x100 + index)))
        : CreateAsciiPattern();

    private string CreateAsciiPattern() => Pick("a.*", "a.*", Pick(PatternParts));

    private HttpRouteFilter CreateFilter(int valueLength)
    {
        var headers = Repeat(Size(16), index => new HttpHeader($"x-{index}", new string('+', valueLength)));
        var backend = CreateBackends()[0];
        return Pick(
            new HttpRouteFilter("RequestHeaderModifier", new HttpHeaderFilter(headers)),
            new HttpRouteFilter("RequestMirror", RequestMirror: new HttpRequestMirror(backend with { Weight = null })),
            new HttpRouteFilter("ExternalAuth", ExternalAuth: new("HTTP", backend, new ExternalAuthSettings())));
    }

    private List<BackendReference> CreateBackends() => Repeat(Size(16), index => Pick(
        new BackendReference($"service-{random.Next(8)}", Port: index + 1),
        new BackendReference($"{new string('s', 250)}{index}", Namespace: $"n{random.Next(100)}", Port: 80)));

    private List<CaCertificateReference> CreateCaReferences() =>
        Repeat(Size(8), index => new CaCertificateReference($"ca-{index}", "", "ConfigMap"));

    private BackendTlsPolicy CreatePolicy(int index) => new()
    {
        Metadata = CreateMetadata(index),
        Spec = new BackendTlsPolicySpec
        {
            TargetRefs = [new PolicyTargetReference("", "Service", $"service-{random.Next(8)}")],
            Validation = new BackendTlsValidation("hostile.example", CreateCaReferences()),
        },
    };

    private EndpointSlice CreateSlice(int slice) => new()
    {
        AddressType = "IPv4",
        Ports = Repeat(16, index => new EndpointPort($"p{index}", "TCP", 8_000 + index)),
        Endpoints = Repeat(Size(1_000), index => new Endpoint(Addresses: [$"10.{slice}.{index / 256}.{index % 256}"])),
    };
}
