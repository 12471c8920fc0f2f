using Clarion.Api.Gateways;
using Clarion.Api.Policies;
using Clarion.Primitives;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Unit.Routing.Snapshots;

public sealed class ProtectionTests
{
    private static readonly AuthServer Server = new("a/login", new HttpExternalAuth("HTTP", new BackendReference("")));
    private static readonly WeightedBackend Backend = new("a/www", 1, []);
    private static readonly HttpRule Rule = new("a/www", [""], [], [], [Backend]);
    private static readonly GatewayListener Listener = new("http", "", []);
    private static readonly GatewayPort Port = new("a/front", 80, 80, []);

    private readonly Dictionary<string, ProxyPolicy> policies = new()
    {
        ["office"] = CreateRanges("10.0.0.0/8") with { Overridable = OverridableControls.AllowList },
        ["override"] = new ProxyPolicy { Overrides = OverridableControls.AllowList },
        ["login"] = CreateLogin("Staff", "ann"),
        ["redirect"] = new ProxyPolicy { RegexRedirect = new RegexRedirectRule("^", "/") },
    };

    [Theory]
    [InlineData("10.0.0.0/9 10.128.0.0/9", "10.0.0.0/8 10.1.0.0/16", true, true)]
    [InlineData("10.0.0.0/8 !10.0.0.0/9", "10.128.0.0/9", true, true)]
    [InlineData("fd00::/8 10.0.0.0/8", "10.0.0.0/8 fd00::/8", true, true)]
    [InlineData("10.1.0.0/16", "10.0.0.0/8", true, false)]
    [InlineData("10.0.0.0/32", "10.0.0.0/31", true, false)]
    [InlineData("10.0.0.1/32", "10.0.0.0/31", true, false)]
    [InlineData("!10.0.0.0/8", "!10.1.0.0/16", true, false)]
    [InlineData("10.0.0.0/8", "!192.0.2.0/24", true, false)]
    [InlineData("10.0.0.0/8", "11.0.0.0/8", false, false)]
    [InlineData("0.0.0.0/0", "::/0", false, false)]
    public void Ranges_are_compared_by_their_addresses(string first, string second, bool covers, bool isCovered)
    {
        var left = Create(CreateRanges(first));
        var right = Create(CreateRanges(second));

        Assert.Equal((covers, isCovered), (left.Covers(right), right.Covers(left)));
        Assert.Equal(covers && isCovered, left.Equals(right));
        Assert.Equal(covers && isCovered, new HashSet<Protection> { left }.Contains(right));
    }

    [Fact]
    public void Ranges_can_admit_all_clients_or_none()
    {
        Assert.True(Create(CreateRanges("0.0.0.0/0 ::/0")).IsOpen);
        Assert.False(Create(CreateRanges("0.0.0.0/0")).IsOpen);
        Assert.True(Create(CreateRanges("10.0.0.0/8"), CreateRanges("11.0.0.0/8")).IsClosed);
    }

    [Fact]
    public void Presentation_and_order_do_not_distinguish_logins()
    {
        Assert.Equal(Create(CreateLogin("A", "ann", "bob")), Create(CreateLogin("B", "bob", "ann")));
        Assert.Equal(Create(Server), Create(Server with { SignInUrl = "/in", SignInParameter = "next" }));
        Assert.Equal(Create(new JwtRule("i", ["a", "b"])), Create(new JwtRule("i", ["b", "a"])));
    }

    [Fact]
    public void Logins_that_can_admit_different_clients_do_not_cover_each_other()
    {
        var ca = new ClientValidation("ca", AllowsInsecureFallback: false);
        var otherPassword = new BasicAuthRule("A", new Dictionary<string, string> { ["ann"] = "other" });
        HttpExternalAuth[] settings =
        [
            Server.Settings,
            Server.Settings with { Protocol = "GRPC" },
            Server.Settings with { Http = new ExternalAuthSettings(Path: "/admins") },
            Server.Settings with { Http = new ExternalAuthSettings(["Cookie"]) },
            Server.Settings with { Grpc = new ExternalAuthSettings(["Cookie"]) },
            Server.Settings with { ForwardBody = new ForwardBody(1) },
        ];
        AuthSubrequest[] subrequests = [new("/"), new("/?group=a"), new("/", "a"), new("/", Method: "POST")];
        JwtRule[] tokens =
        [
            new("i"), new("j"), new("i", ["ab"]), new("i", ["a", "b"]), new("i", Jwks: "k"), new("i", JwksUrl: "k"),
        ];
        Protection[] values =
        [
            Create(CreateLogin("A", "ann")), Create(CreateLogin("A", "bob")),
            Create(new ProxyPolicy { BasicAuth = otherPassword }),
            Create(Server with { Name = "b/login" }), Create(Server with { HasFixedPath = true }),
            .. settings.Select(entry => Create(Server with { Settings = entry })),
            .. subrequests.Select(entry => Create(Server with { Subrequest = entry })),
            .. tokens.Select(Create),
            Protection.Create(ca), Protection.Create(ca with { CaCertificates = "other" }),
            Protection.Create(ca with { Options = new ClientCertificateOptions { SubjectPattern = "CN=a" } }),
            Protection.Create(ca with { Options = new ClientCertificateOptions { MaxIntermediates = 1 } }),
        ];

        Assert.All(values, value => Assert.Single(values, value.Covers));
        Assert.All(values, value => Assert.True(value.RequiresIdentity));
    }

    [Fact]
    public void Provider_allow_list_and_skipped_ranges_distinguish_sign_ins()
    {
        var provider = new IdentityProviderRule("https://a", "client", "secret", "openid", TimeSpan.FromHours(1));
        var admins = new SignInRule([new AllowedUser(Group: "admins")]);
        var lan = new LoginSkip([Prefix.Create(IpAddress.ParseOrThrow("10.0.0.0"), 8)], []);
        Protection[] values =
        [
            SignIn(provider, admins), SignIn(provider, admins with { Skip = lan }),
            SignIn(provider with { Issuer = "https://b" }, admins), SignIn(provider with { ClientId = "b" }, admins),
            SignIn(provider, new SignInRule([new AllowedUser(Group: "staff")])),
            SignIn(provider, new SignInRule([new AllowedUser(Email: "admins")])),
        ];
        var anyUser = SignIn(provider, new SignInRule([new AllowedUser(AnyUser: true)]));

        Assert.All(values, value => Assert.Single(values, value.Covers));
        Assert.Equal((true, false), (values[0].Covers(anyUser), anyUser.Covers(values[0])));

        static Protection SignIn(IdentityProviderRule provider, SignInRule rule) =>
            Create(new ProxyPolicy { IdentityProvider = provider }, new ProxyPolicy { SignIn = rule });
    }

    [Fact]
    public void Further_requirement_covers_in_only_one_direction()
    {
        var login = Create(policies["login"]);
        var twoLogins = login.And(Create(Server));
        var all = twoLogins.And(Create(policies["office"]));
        Protection[] ascending = [Protection.Open, login, twoLogins, all, all.And(Protection.Closed)];

        Assert.Equal([1, 2, 3, 4, 5], ascending.Select(value => ascending.Count(value.Covers)));
        Assert.Equal("Basic authentication, external authorization, source ranges", all.ToString());
        Assert.Equal(Protection.Closed.GetHashCode(), ascending[^1].GetHashCode());
    }

    [Theory]
    [InlineData(false, false, null, "client certificate")]
    [InlineData(true, false, null, "open")]
    [InlineData(false, true, null, "open")]
    [InlineData(false, true, "CN=a", "client certificate")]
    public void Optional_client_certificate_is_no_protection(bool invalid, bool missing, string? subject, string text)
    {
        var options = new ClientCertificateOptions { AllowsMissingCertificate = missing, SubjectPattern = subject };
        var listener = Listener with { ClientValidation = new ClientValidation("ca", invalid) { Options = options } };
        Assert.Equal(text, Protection.Create(policies, Port, listener, Rule).ToString());
    }

    [Fact]
    public void Rule_inherits_from_its_port_and_listener_unless_it_overrides()
    {
        var port = Port with { Policies = ["office"] };
        var listener = Listener with { Policies = ["login"], AuthServers = [Server] };
        var logins = Create(policies["login"]).And(Create(Server));

        Assert.Equal(logins.And(Create(policies["office"])), Protection.Create(policies, port, listener, Rule));
        Assert.Equal(logins, Protection.Create(policies, port, listener, Rule with { Policies = ["override"] }));
        Assert.True(Create(policies["office"], policies["override"]).IsOpen);
        Assert.False(Create(policies["override"], policies["office"]).IsOpen);
        Assert.False(Create(CreateRanges("10.0.0.0/8"), policies["override"]).IsOpen);
    }

    [Fact]
    public void Guard_admits_no_client_but_a_redirect_and_a_missing_Service_are_open()
    {
        var guard = Rule with { Backends = [] };
        var redirect = new HttpRouteFilter("RequestRedirect", RequestRedirect: new HttpRequestRedirect());

        Assert.True(Create(guard).IsClosed);
        Assert.True(Create(Rule with { Policies = ["missing"] }).IsClosed);
        Assert.True(Create(Rule with { AuthServers = [Server with { Name = null }] }).IsClosed);
        Assert.True(Create(guard with { Filters = [redirect] }).IsOpen);
        Assert.True(Create(guard with { Policies = ["redirect"] }).IsOpen);
        Assert.True(Create(Rule with { Backends = [Backend with { Name = null }] }).IsOpen);
    }

    [Fact]
    public void Server_of_only_some_backends_neither_covers_nor_is_ignored()
    {
        var authorized = Backend with { AuthServers = [Server] };
        var mixed = Create(Rule with { Backends = [authorized, Backend] });

        Assert.Equal(Create(Server), Create(Rule with { Backends = [authorized, authorized] }));
        Assert.False(mixed.Covers(Create(Server)));
        Assert.False(mixed.IsOpen);
    }

    [Theory]
    [InlineData("office", "source ranges")]
    [InlineData("login", "open")]
    [InlineData("missing", "admits no client")]
    public void Only_source_ranges_protect_a_stream(string policy, string expected)
    {
        var rule = new StreamRule("a/db", [], [Backend]) { Policies = [policy] };
        Assert.Equal(expected, Protection.Create(policies, Port, Listener, rule).ToString());
    }

    internal static ProxyPolicy CreateLogin(string realm, params string[] users) =>
        new() { BasicAuth = new BasicAuthRule(realm, users.ToDictionary(user => user, _ => "hash")) };

    /// <param name="text">The ranges, separated by spaces. A denied range starts with an exclamation mark.</param>
    internal static ProxyPolicy CreateRanges(string text)
    {
        var byDenial = text.Split(' ').ToLookup(range => range[0] == '!', range =>
        {
            Assert.True(Prefix.TryParse(range.TrimStart('!'), out var prefix));
            return prefix;
        });
        var allowed = byDenial.Contains(false) ? byDenial[false].ToList() : null;
        return new ProxyPolicy { SourceRanges = new SourceRangeRule(allowed, [.. byDenial[true]]) };
    }

    private static Protection Create(params ProxyPolicy[] list) => Protection.Create(list);

    private static Protection Create(AuthServer server) => Create(new ProxyPolicy { ExternalAuth = server });

    private static Protection Create(JwtRule jwt) => Create(new ProxyPolicy { Jwt = jwt });

    private Protection Create(HttpRule rule) => Protection.Create(policies, Port, Listener, rule);
}
