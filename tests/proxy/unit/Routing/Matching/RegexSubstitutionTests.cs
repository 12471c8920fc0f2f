using System.Text.RegularExpressions;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Unit.Routing.Matching;

public sealed class RegexSubstitutionTests
{
    private const string NginxPattern = "(?i)^/something(/|$)(.*)";

    private static readonly string[] Characters = ["a", "b", "/", ".", "[ab]", "[^a]", @"\w", "(?i:A)"];
    private static readonly string[] Assertions = ["^", "$", @"\b"];

    private static readonly string[] Counts =
        ["", "", "", "*", "+", "?", "{2}", "{0,2}", "{2,}", "*?", "+?", "??", "{1,3}?"];

    [Fact]
    public void Captures_agree_with_the_dotnet_backtracking_engine_on_generated_expressions()
    {
        var random = new Random(1);
        var matchCount = 0;
        for (var i = 0; i < 1_000; i++)
        {
            var text = $"({Generate(random, depth: 2)})";
            var (root, captureCount, _) = PatternParser.ParseTree(text, maxCaptures: 9);
            var pattern = new CapturingPattern(root!, captureCount);
            var reference = new Regex(text, RegexOptions.CultureInvariant);
            for (var j = 0; j < 20; j++)
            {
                var value = random.GetString("aab/", random.Next(9));
                var slots = new int[pattern.SlotCount];
                var isMatch = pattern.TryFind(value, new MatchMeter(long.MaxValue), slots);
                var expected = reference.Match(value);
                Assert.True(expected.Success == isMatch, $"{text} on \"{value}\"");
                var expectedSlots = expected.Groups.Values.Skip(1).Take(captureCount)
                    .SelectMany(group => group.Success ? new[] { group.Index, group.Index + group.Length } : [-1, -1]);
                Assert.True(!isMatch || expectedSlots.SequenceEqual(slots), $"{text} on \"{value}\"");
                matchCount += isMatch ? 1 : 0;
            }
        }

        Assert.InRange(matchCount, 5_000, 19_000);
    }

    [Theory]
    [InlineData("(a*)*b")]
    [InlineData("((a|b)*?){50}x")]
    public void Search_takes_linear_work_and_stops_at_the_limit(string pattern)
    {
        var substitution = RegexSubstitution.Create(new RegexRewriteRule(pattern, "/$1")).Substitution!;
        var target = "/" + new string('a', 2_000);
        var bound = (target.Length + 1L) * substitution.InstructionCount * CapturingPattern.StepsPerInstruction;

        Assert.Equal(SubstitutionStatus.NoMatch, substitution.Apply(target, "", "", new MatchMeter(bound)).Status);
        Assert.Equal(SubstitutionStatus.TooExpensive, substitution.Apply(target, "", "", new MatchMeter(999)).Status);
    }

    [Theory]
    [InlineData(NginxPattern, "/$2", "/something", "/")]
    [InlineData(NginxPattern, "/$2", "/something/", "/")]
    [InlineData(NginxPattern, "/$2", "/SomeThing/New/a%20b?x=1", "/New/a%20b?x=1")]
    [InlineData(NginxPattern, "/$2", "/somethingelse", "")]
    [InlineData(NginxPattern, "$2", "/something/a", "/a")]
    [InlineData(NginxPattern, "$2", "/something", "/")]
    [InlineData(NginxPattern, "/$2", "/something//a", "/a")]
    [InlineData(NginxPattern, "/i.php?p=$2", "/something/a&admin=1?x=1", "/i.php?p=a%26admin%3D1&x=1")]
    [InlineData(NginxPattern, "/i.php?p=$2?", "/something/a?x=1", "/i.php?p=a")]
    [InlineData(NginxPattern, "/$2?", "/something/a?x=1", "/a")]
    [InlineData("v(?P<number>[0-9]+)", "/$10", "/api/v12/v3", "/120")]
    [InlineData("(?U)(a+)(x)?", "/$1$2", "/aaa", "/a")]
    [InlineData("^/(a|)*(b*)+$", "/$2", "/aabb", "/bb")]
    public void Rewrite_replaces_the_whole_path(string pattern, string replacement, string target, string expected)
    {
        var substitution = RegexSubstitution.Create(new RegexRewriteRule(pattern, replacement)).Substitution!;

        Assert.Equal(expected, substitution.Apply(target, "http", "a.example", new MatchMeter(9_999)).Text);
    }

    [Theory]
    [InlineData("https://example.com/x?", "/old/a?q=1", "https://example.com/x")]
    [InlineData("https://example.com", "/old", "https://example.com/")]
    [InlineData("https://example.com:8443$request_uri", "/old/a?q=1", "https://example.com:8443/old/a?q=1")]
    [InlineData("https://example.com$request_uri?", "/old/a?q=1", "https://example.com/old/a?q=1")]
    [InlineData("$scheme://www.$host$request_uri", "/old", "http://www.a.example/old")]
    [InlineData("/login?rd=$request_uri", "/old?a=1&b", "/login?rd=%2Fold%3Fa%3D1%26b")]
    [InlineData("/app#$1", "/old/a?q=1", "/app?q=1#/a")]
    [InlineData("https://example.com$1", "/old.evil.example", "https://example.com/.evil.example")]
    [InlineData("https://example.com$1", "/old@evil.example", "https://example.com/@evil.example")]
    [InlineData("$1", "/old//evil.example", "/evil.example")]
    [InlineData("/$1", @"/old\evil.example", "/evil.example")]
    [InlineData("$1", "/oldhttps://evil.example", "/https://evil.example")]
    public void Capture_cannot_change_the_host_of_a_redirect(string location, string target, string expected)
    {
        var substitution = RegexSubstitution.Create(new RegexRedirectRule("^/old(.*)", location)).Substitution!;

        Assert.Equal(expected, substitution.Apply(target, "http", "a.example", new MatchMeter(9_999)).Text);
    }

    [Theory]
    [InlineData("https://$host/$1", "")]
    [InlineData("/$1$1$1$1$1", "a.example")]
    public void Result_without_a_host_or_of_excessive_length_is_invalid(string location, string host)
    {
        var substitution = RegexSubstitution.Create(new RegexRedirectRule("^/(.*)", location)).Substitution!;

        var result = substitution.Apply("/" + new string('a', 3_000), "http", host, new MatchMeter(999_999));

        Assert.Equal(SubstitutionStatus.Invalid, result.Status);
    }

    [Theory]
    [InlineData("(a", "/", "missing )")]
    [InlineData("(a)(?:b)", "/$2", "unknown group $2")]
    [InlineData("a", "/a\r\nX: y", "U+000D")]
    [InlineData("a", "/a b", "U+0020")]
    [InlineData("a", "/a#b", "U+0023")]
    [InlineData("(a)", "/%2$1", "two hexadecimal digits")]
    [InlineData("a", "/$uri", "variable $uri")]
    [InlineData("a", "$request_uri", "variable $request_uri")]
    [InlineData("a", "/a/%2E./b", "segment")]
    [InlineData("a", "https://example.com/", "is a URL")]
    public void Invalid_rewrite_is_reported(string pattern, string replacement, string expected) => Assert.Contains(
        expected, RegexSubstitution.Create(new RegexRewriteRule(pattern, replacement)).Error, StringComparison.Ordinal);

    [Theory]
    [InlineData("https://$1/", "invalid host")]
    [InlineData("https://a$1.example.com/", "invalid host")]
    [InlineData("https://user@example.com/", "invalid host")]
    [InlineData("//example.com", "no supported scheme")]
    [InlineData("$1://example.com", "no supported scheme")]
    [InlineData("$request_uri/more", "Move it to the end")]
    public void Invalid_redirect_is_reported(string location, string expected) => Assert.Contains(
        expected, RegexSubstitution.Create(new RegexRedirectRule("(a)", location)).Error, StringComparison.Ordinal);

    /// <summary>
    /// Generates an expression that cannot match the empty string. Engines disagree on the captures of an empty
    /// iteration of a loop.
    /// </summary>
    private static string Generate(Random random, int depth)
    {
        var prefix = random.Next(8) == 0 ? Assertions[random.Next(Assertions.Length)] : "";
        var optional = GenerateAtom(random, depth) + Counts[random.Next(Counts.Length)];
        var required = GenerateAtom(random, depth);
        return prefix + (random.Next(2) == 0 ? optional + required : required + optional);
    }

    private static string GenerateAtom(Random random, int depth) => random.Next(depth > 0 ? 5 : 2) switch
    {
        0 => Characters[random.Next(Characters.Length)],
        1 => $"({Characters[random.Next(Characters.Length)]})",
        2 => $"({Generate(random, depth - 1)})",
        3 => $"(?:{GenerateAtom(random, 0)}|{Generate(random, depth - 1)})",
        _ => $"({Generate(random, depth - 1)}|{GenerateAtom(random, 0)})",
    };
}
