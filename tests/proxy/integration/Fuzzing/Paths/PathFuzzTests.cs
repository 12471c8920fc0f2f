using Clarion.Api.Gateways;
using Clarion.Api.Policies;
using Clarion.Primitives;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Fuzzing;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Paths;

/// <summary>
/// Sends disguised requests for a protected resource through the proxy. For each target that the proxy forwards, the
/// <see cref="PathOracles"/> decide which resource it names. Each seed then removes the difference in protection to
/// find needless rejections. Odd seeds use a listener that reads paths as nginx does. Raw bytes above 127 must have
/// the same result as their percent-encoding. Some seeds hide the protected rule behind an open catch-all or an open
/// copy of itself.
/// </summary>
[NeedsTools]
public sealed class PathFuzzTests : ProxyTest
{
    private const int RequestsPerSeed = 40;

    [Fact]
    public async Task No_spelling_that_a_server_reads_as_a_protected_path_avoids_the_policy()
    {
        await using var oracles = new PathOracles();
        await oracles.StartAsync();
        var seeds = 0;
        var forwarded = 0;
        foreach (var seed in FuzzSeeds.Enumerate(nameof(PathFuzzTests), count: 50))
        {
            forwarded += await RunAsync(oracles, seed);
            await CheckHarmlessPathsAsync(oracles, seed);
            await CompareWithNginxAsync(oracles, seed);
            seeds++;
            Logs.Clear();
        }

        // A proxy that rejects every unusual path would also have the property.
        Assert.InRange(forwarded, seeds, int.MaxValue);
    }

    private static bool UsesNginxPaths(int seed) => int.IsOddInteger(seed);

    private static HttpRule CreateRule(HttpPathMatch path) =>
        CreateRule() with { Matches = [new HttpRouteMatch(path)], DeclaredServices = ["a/web:80"] };

    /// <summary>Returns the matches that precede or surround a protected match, and admit the client.</summary>
    private static HttpPathMatch[] CreateOpenMatches(int seed, string areaPath, HttpPathMatch guarded)
    {
        var prefix = new HttpPathMatch("PathPrefix", $"{areaPath}/");
        var catchAll = new HttpPathMatch("RegularExpression", $"{areaPath}(/|$)(.*)");
        return Math.Abs(seed / 6 % 4) switch
        {
            0 => [prefix],
            1 => [catchAll],
            2 => [prefix, guarded],
            _ => [catchAll, guarded],
        };
    }

    /// <summary>Compares paths as a lenient application does, which ignores case and a trailing slash.</summary>
    private static bool Covers(string? type, string resource, string path) => type switch
    {
        "PathPrefix" => $"{path}/".StartsWith($"{resource}/", StringComparison.OrdinalIgnoreCase),
        "StringPrefix" or "RegexPrefix" => path.StartsWith(resource, StringComparison.OrdinalIgnoreCase),
        _ => path.TrimEnd('/').Equals(resource, StringComparison.OrdinalIgnoreCase),
    };

    /// <summary>Protects a resource within a public area, which is either the site or a part of it.</summary>
    /// <returns>The number of disguised requests that the proxy has forwarded.</returns>
    private async Task<int> RunAsync(PathOracles oracles, int seed)
    {
        var generator = new PathGenerator(seed);
        string[] area = generator.IsChosen(30) ? ["public"] : [];
        var areaPath = string.Concat(area.Select(segment => $"/{segment}"));
        var (match, segments) = generator.CreateMatch(area, allowsEncodedSlash: !UsesNginxPaths(seed));
        var context = $"The protected path is {match}. {FuzzSeeds.DescribeReproduction(seed)}";

        await ServeRulesAsync(seed, CreateRule(match));
        var ordinary = generator.Spell(segments);
        Assert.True(await ForwardAsync(oracles, ordinary) is not null, $"{ordinary} misses its own rule. {context}");
        var resources = await oracles.InterpretAsync(ordinary);
        Assert.Equal((await oracles.InterpretAsync("/")).Keys, resources.Keys);

        var (admitting, refusing) = CreateControls(seed);
        var open = CreateOpenMatches(seed, areaPath, match)
            .Select(path => CreateRule(path) with { Policies = admitting });
        await ServeRulesAsync(
            seed, [.. open, CreateRule(match) with { Policies = refusing }, CreateRule() with { Policies = refusing }]);
        var forwardedCount = 0;
        for (var i = 0; i < RequestsPerSeed; i++)
        {
            var target = generator.AddStrayBytes(generator.Disguise(segments));
            var forwarded = await ForwardAsync(oracles, target);
            if (generator.Unescape(target) is var raw && raw != target)
            {
                var usesHttp2 = generator.IsChosen(50);
                var actual = await RawTargetClient.ForwardAsync(Port, raw, usesHttp2);
                Assert.True(actual == forwarded, $"{raw} was sent as {actual}, not as {forwarded}. {context}");
            }

            if (forwarded is null)
                continue;
            forwardedCount++;
            foreach (var (server, path) in await oracles.InterpretAsync(forwarded))
            {
                var isPublic = Covers("PathPrefix", areaPath, path) && !Covers(match.Type, resources[server], path);
                Assert.True(isPublic, $"{target} was sent as {forwarded}, which {server} reads as {path}. {context}");
            }
        }

        return forwardedCount;
    }

    /// <summary>Returns controls that differ only in source ranges, an allow list or skipped ranges.</summary>
    private (string[]? Admitting, string[] Refusing) CreateControls(int seed)
    {
        return Math.Abs(seed / 2 % 3) switch
        {
            0 => (null, AllowOnly()),
            1 => (AddJwt("staff"), AddJwt("admins")),
            _ => (AddBasicAuth("127.0.0.0"), AddBasicAuth("10.0.0.0")),
        };

        string[] AddJwt(string group)
        {
            var jwt = new JwtRule(TestIssuer.Name, Jwks: TestIssuer.CreateJwks(TestIssuer.Ecdsa));
            return AddPolicy(new ProxyPolicy { Jwt = jwt with { Allow = [new AllowedUser(group)] } }, $"a/{group}");
        }

        string[] AddBasicAuth(string network)
        {
            var node = Prefix.Create(IpAddress.ParseOrThrow("198.51.100.250"), 32);
            var skip = new LoginSkip([Prefix.Create(IpAddress.ParseOrThrow(network), 8)], [node]);
            var login = new BasicAuthRule("Site", new Dictionary<string, string>()) { Skip = skip };
            return AddPolicy(new ProxyPolicy { BasicAuth = login }, $"a/{network}");
        }
    }

    /// <summary>Gives two rules the same protection through separate policies, next to an unrelated rule.</summary>
    private async Task CheckHarmlessPathsAsync(PathOracles oracles, int seed)
    {
        var generator = new PathGenerator(seed);
        var (match, segments) = generator.CreateMatch([], allowsEncodedSlash: true);
        Prefix[] denied = generator.IsChosen(50) ? [Prefix.Create(IpAddress.ParseOrThrow("10.0.0.0"), 8)] : [];
        await ServeRulesAsync(
            seed,
            CreateRule() with { Policies = AddRanges("a/first") },
            CreateRule(match) with { Policies = AddRanges("a/second") },
            CreateRule(new HttpPathMatch("PathPrefix", "/unrelated")) with { Policies = AllowOnly() });
        for (var i = 0; i < RequestsPerSeed; i++)
        {
            var target = generator.Disguise(segments);
            var forwarded = await ForwardAsync(oracles, target);
            Assert.True(
                forwarded == target || PathOracles.CanLeaveRoot(target),
                $"{target} became {forwarded ?? "an error"} with {match}. {FuzzSeeds.DescribeReproduction(seed)}");
        }

        string[] AddRanges(string name) =>
            AddPolicy(new ProxyPolicy { SourceRanges = new SourceRangeRule(Deny: denied) }, name);
    }

    /// <summary>Routes only the path that nginx reads, and rewrites it to itself to reveal the proxy's path.</summary>
    private async Task CompareWithNginxAsync(PathOracles oracles, int seed)
    {
        var generator = new PathGenerator(seed);
        var (_, segments) = generator.CreateMatch([], allowsEncodedSlash: true);
        var rewrite = AddPolicy(new ProxyPolicy { RegexRewrite = new RegexRewriteRule("^/(.*)", "/$1") });
        for (var i = 0; i < RequestsPerSeed / 4; i++)
        {
            var target = generator.Disguise(segments);
            var expected = (await oracles.InterpretAsync(target)).GetValueOrDefault("nginx");
            if (expected is not null && PathOracles.HasHiddenDotSegment(expected))
                continue;
            var rule = expected is null
                ? CreateRule()
                : CreateRule(new HttpPathMatch("Exact", expected.Replace("%", "%25", StringComparison.Ordinal)));
            await ServeAsync(CreateNginxPort(rule with { Policies = rewrite }));
            var actual = await ForwardAsync(oracles, target) is { } sent ? Uri.UnescapeDataString(sent) : null;

            // A rewrite removes leading backslashes, because browsers read them as the start of a host.
            Assert.True(
                actual?.TrimStart('/', '\\') == expected?.TrimStart('/', '\\'),
                $"nginx reads {target} as {expected}, not as {actual}. {FuzzSeeds.DescribeReproduction(seed)}");
        }
    }

    private Task ServeRulesAsync(int seed, params HttpRule[] rules) =>
        ServeAsync(UsesNginxPaths(seed) ? CreateNginxPort(rules) : CreatePort(rules));

    /// <summary>Returns the target that the backend received, or null if the proxy refused the request.</summary>
    private async Task<string?> ForwardAsync(PathOracles oracles, string target) =>
        (await oracles.GetAsync($"127.0.0.1:{Port}", target))?.Split('\n')[0]["GET ".Length..];
}
