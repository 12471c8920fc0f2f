using Clarion.Api.Gateways;
using Clarion.Api.Policies;
using Clarion.Primitives;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Fuzzing;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Paths;

/// <summary>
/// Sends disguised paths to two rules whose logins have alternatives, as <see cref="PathFuzzTests"/> does for required
/// logins. The client skips the login "lan", has a token for "staff", and can pass no other login.
/// </summary>
[NeedsTools]
public sealed class AnyLoginPathFuzzTests : ProxyTest
{
    private const int RequestsPerSeed = 20;

    /// <summary>The logins of a site that admits the client, and of a resource in it that does not.</summary>
    private static readonly (string Site, string Resource)[] Refusing =
    [
        ("staff|password", "password"), ("staff|password", "admins|password"), ("staff", "admins|password"),
        ("lan|staff", "lan admins"),
    ];

    /// <summary>The logins of a site and of a resource in it that admit the same clients.</summary>
    private static readonly (string Site, string Resource)[] Admitting =
        [("staff|password", "password|staff"), ("lan|staff", "staff|lan"), ("lan lan|staff", "lan")];

    [Fact]
    public async Task Choice_of_logins_opens_no_path_of_a_stricter_rule_and_closes_none_of_a_weaker_one()
    {
        await using var oracles = new PathOracles();
        await oracles.StartAsync();
        var api = new HttpPathMatch("PathPrefix", "/api");
        await ServeLoginsAsync(api, ("staff", "staff|password"));
        Assert.Equal("/API", await ForwardAsync(oracles, "/API"));
        await ServeLoginsAsync(api, ("staff|password", "staff"));
        Assert.Null(await ForwardAsync(oracles, "/API"));

        var forwarded = 0;
        foreach (var seed in FuzzSeeds.Enumerate(nameof(AnyLoginPathFuzzTests), count: 12))
        {
            var generator = new PathGenerator(seed);
            var (match, segments) = generator.CreateMatch([], allowsEncodedSlash: true);
            var targets = Enumerable.Range(0, RequestsPerSeed).Select(_ => generator.Disguise(segments)).ToList();
            var context = $"The resource is {match}. {FuzzSeeds.DescribeReproduction(seed)}";

            await ServeLoginsAsync(match, Admitting[Math.Abs(seed % Admitting.Length)]);
            var resources = await oracles.InterpretAsync(generator.Spell(segments));
            foreach (var target in targets)
            {
                var sent = await ForwardAsync(oracles, target);
                Assert.True(sent == target || PathOracles.CanLeaveRoot(target), $"{target} became {sent}. {context}");
            }

            await ServeLoginsAsync(match, Refusing[Math.Abs(seed % Refusing.Length)]);
            foreach (var target in targets.Append("/"))
            {
                if (await ForwardAsync(oracles, target) is not { } sent)
                    continue;
                forwarded++;
                foreach (var (server, path) in await oracles.InterpretAsync(sent))
                {
                    Assert.False(
                        path.Equals(resources[server], StringComparison.OrdinalIgnoreCase),
                        $"{target} was sent as {sent}, which {server} reads as {path}. {context}");
                }
            }

            Logs.Clear();
        }

        Assert.InRange(forwarded, 1, int.MaxValue);
    }

    private static ProxyPolicy CreateLogin(string name)
    {
        var node = Prefix.Create(IpAddress.ParseOrThrow("198.51.100.250"), 32);
        var lan = new LoginSkip([Prefix.Create(IpAddress.ParseOrThrow("127.0.0.0"), 8)], [node]);
        var users = new BasicAuthRule("Site", new Dictionary<string, string>()) { Skip = name == "lan" ? lan : null };
        var tokens = new JwtRule(TestIssuer.Name, Jwks: TestIssuer.CreateJwks(TestIssuer.Ecdsa));
        return name is "lan" or "password"
            ? new ProxyPolicy { BasicAuth = users }
            : new ProxyPolicy { Jwt = tokens with { Allow = [new AllowedUser(name)] } };
    }

    private Task ServeLoginsAsync(HttpPathMatch match, (string Site, string Resource) logins) => ServeAsync(CreatePort(
        CreateRule() with { Policies = AddLogins("site", logins.Site) },
        CreateRule() with { Matches = [new HttpRouteMatch(match)], Policies = AddLogins("part", logins.Resource) }));

    /// <param name="logins">The requirements, separated by spaces. A bar separates alternatives.</param>
    private List<string> AddLogins(string rule, string logins) =>
    [
        .. from requirement in logins.Split(' ')
           let names = requirement.Split('|')
           from name in names
           let policy = CreateLogin(name) with { LoginGroup = names.Length > 1 ? rule : null }
           select AddPolicy(policy, $"a/{rule}-{names.Length}-{name}")[0],
    ];

    private async Task<string?> ForwardAsync(PathOracles oracles, string target) =>
        (await oracles.GetAsync($"127.0.0.1:{Port}", target))?.Split('\n')[0]["GET ".Length..];
}
