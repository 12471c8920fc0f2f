using Clarion.Api.Gateways;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Filters.Access;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

/// <summary>Tests that a policy change ends the requests in flight that it does not allow, and no others.</summary>
public sealed class PolicyRevocationTests : AccessFilterTest
{
    private static readonly JwtRule Jwt = new(TestIssuer.Name, ["shop"], TestIssuer.CreateJwks(TestIssuer.Rsa));

    private static readonly AuthServer Server = new("pod", new HttpExternalAuth("HTTP", new BackendReference("")));

    public static MatrixTheoryData<string, string> NewControls =>
        new(["port", "listener", "rule"], ["denyAll", "sourceRanges", "basicAuth", "jwt", "externalAuth", "page"]);

    [Theory]
    [MemberData(nameof(NewControls))]
    public async Task Attached_access_control_closes_a_WebSocket(string level, string control)
    {
        await ServeAsync(CreateRule());
        using var socket = await OpenWebSocketAsync(First);
        await ServeAtAsync(level, control switch
        {
            "denyAll" => ProxyPolicy.DenyAll,
            "sourceRanges" => new ProxyPolicy { SourceRanges = new SourceRangeRule([]) },
            "basicAuth" => CreateBasicAuth(("ann", "a")),
            "jwt" => new ProxyPolicy { Jwt = Jwt },
            "page" => new ProxyPolicy { DirectResponse = new DirectResponseRule(503, null) },
            _ => new ProxyPolicy { ExternalAuth = Server },
        });
        Assert.False(await EchoesAsync(socket));
    }

    [Theory]
    [InlineData("a/login", "a/web:80", false)]
    [InlineData("a/login", "a/api:80", true)]
    [InlineData("b/login", "a/web:80", true)]
    public async Task Login_of_a_hidden_rule_closes_only_the_WebSockets_of_its_Service(
        string route, string service, bool staysOpen)
    {
        var open = CreateRule() with { DeclaredServices = ["a/web:80"] };
        await ServeAsync(CreatePort(open));
        using var socket = await OpenWebSocketAsync(First);

        var policies = AddPolicy(CreateBasicAuth(("ann", "a")));
        await ServeAsync(
            CreatePort(open, CreateRule() with { Route = route, DeclaredServices = [service], Policies = policies }));

        Assert.Equal(staysOpen, await EchoesAsync(socket));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task User_of_a_hidden_rule_keeps_a_WebSocket_until_the_user_is_removed(bool keepsWinner)
    {
        var open = CreateRule() with { DeclaredServices = ["a/web:80"] };
        var hidden = open with { Route = "a/login", Policies = AddPolicy(CreateBasicAuth(("ann", "a"), ("bob", "b"))) };
        await ServeAsync(CreatePort(open, hidden));
        using var ann = await OpenWebSocketAsync(First, Basic("ann", "a"));
        using var bob = await OpenWebSocketAsync(First, Basic("bob", "b"));

        AddPolicy(CreateBasicAuth(("ann", "a")));
        await ServeAsync(keepsWinner ? CreatePort(open, hidden) : CreatePort(hidden));

        Assert.True(await EchoesAsync(ann));
        Assert.False(await EchoesAsync(bob));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Removed_user_and_changed_password_close_only_the_WebSockets_of_that_user(bool keepsRule)
    {
        var original = CreateBasicAuth(("ann", "a"), ("bob", "b"), ("eve", "e"));
        var port = CreatePort(CreateRule() with { Policies = AddPolicy(original) });
        await ServeAsync(port);
        using var ann = await OpenWebSocketAsync(First, Basic("ann", "a"));
        using var bob = await OpenWebSocketAsync(First, Basic("bob", "b"));
        using var eve = await OpenWebSocketAsync(First, Basic("eve", "e"));
        AddPolicy(CreateBasicAuth(("ann", "a"), ("bob", "changed"), ("joe", "j")));
        await ServeAsync(keepsRule ? port : CreatePort());
        Assert.True(await EchoesAsync(ann));
        Assert.False(await EchoesAsync(bob));
        Assert.False(await EchoesAsync(eve));
    }

    [Theory]
    [InlineData("added key", true)]
    [InlineData("added audience", true)]
    [InlineData("removed key", false)]
    [InlineData("other audience", false)]
    [InlineData("other issuer", false)]
    [InlineData("URL", false)]
    public async Task WebSocket_stays_open_while_its_token_is_accepted(string change, bool isKept)
    {
        await ServeAsync(new ProxyPolicy { Jwt = Jwt });
        using var socket = await OpenWebSocketAsync(First, TestIssuer.Rsa.Bearer());
        var changed = change switch
        {
            "added key" => Jwt with { Jwks = TestIssuer.CreateJwks(TestIssuer.Ecdsa, TestIssuer.Rsa) },
            "added audience" => Jwt with { Audiences = ["admin", "shop"] },
            "removed key" => Jwt with { Jwks = TestIssuer.CreateJwks(TestIssuer.Ecdsa) },
            "other audience" => Jwt with { Audiences = ["admin"] },
            "other issuer" => Jwt with { Issuer = "other" },
            _ => Jwt with { Jwks = null, JwksUrl = "https://localhost/keys" },
        };
        await ServeAsync(new ProxyPolicy { Jwt = changed });
        Assert.Equal(isKept, await EchoesAsync(socket));
    }

    [Theory]
    [InlineData("WebSocket", true)]
    [InlineData("spdy", false)]
    public async Task WebSocket_stays_open_while_its_protocol_is_allowed(string allowed, bool isKept)
    {
        await ServeAsync(new ProxyPolicy { Upstream = new UpstreamRule { AllowedUpgrades = ["websocket", "spdy"] } });
        using var socket = await OpenWebSocketAsync(First);
        await ServeAsync(new ProxyPolicy { Upstream = new UpstreamRule { AllowedUpgrades = [allowed] } });
        Assert.Equal(isKept, await EchoesAsync(socket));
    }

    [Fact]
    public async Task Unrelated_edits_and_removal_of_the_route_with_its_policy_close_nothing()
    {
        var policy = CreateBasicAuth(("ann", "a")) with { ExternalAuth = Server };
        await ServeAsync(policy);
        using var socket = await OpenWebSocketAsync(First, Basic("ann", "a"));
        await ServeAtAsync("port", policy with
        {
            BasicAuth = policy.BasicAuth! with { Realm = "Other" },
            ExternalAuth = Server with { SignInUrl = "/login" },
            SourceRanges = new SourceRangeRule(ParseRanges("127.0.0.0/8")),
            RateLimits = [new RateLimitRule(1, TimeSpan.FromHours(1), 1, new LimitKey())],
        });
        Assert.True(await EchoesAsync(socket));
        Policies.Clear();
        await ServeAsync(CreatePort());
        Assert.True(await EchoesAsync(socket));
    }

    [Fact]
    public async Task Policy_of_another_rule_does_not_apply_to_the_WebSocket_of_a_removed_rule()
    {
        var admin = CreateRule() with
        {
            Matches = [new HttpRouteMatch(new HttpPathMatch("PathPrefix", "/admin"))],
            Policies = AddPolicy(CreateBasicAuth(("ann", "a"))),
        };
        await ServeAsync(CreatePort(admin, CreateRule()));
        using var socket = await OpenWebSocketAsync(First);
        await ServeAsync(CreatePort(admin));
        Assert.True(await EchoesAsync(socket));
    }

    /// <summary>Tests changes that arrive while a password waits. The test runs the scheduler's turns.</summary>
    public sealed class DuringVerification : AccessFilterTest
    {
        private readonly FairScheduler scheduler;

        public DuringVerification()
            : this(new FairScheduler())
        {
        }

        private DuringVerification(FairScheduler scheduler)
            : base(new AccessOptions { PasswordScheduler = scheduler }) => this.scheduler = scheduler;

        [Theory]
        [InlineData("ann", 200)]
        [InlineData("bob", 403)]
        public async Task Request_is_forwarded_only_if_its_user_remains(string remainingUser, int status)
        {
            await ServeAsync(CreateBasicAuth(("ann", "a"), ("bob", "a")));
            var response = GetStatusAsync(First, Basic("ann", "a"));
            var verify = await Task.Run(() => scheduler.Dequeue(out _), Cancellation);
            await ServeAsync(CreateBasicAuth((remainingUser, "a")));
            verify();
            Assert.Equal(status, await response);
        }
    }
}
