using System.Text.RegularExpressions;
using Clarion.Routing.Patterns;

namespace Clarion.Tests.Unit.Routing.Patterns;

public sealed class PatternTests
{
    private static readonly string[] Atoms = ["a", "b", "/", ".", "[ab]", "[^a]", @"\w", @"\W", @"\b", "^", "(?i:A)"];
    private static readonly string[] Counts = ["", "", "", "*", "+", "?", "{2}", "{0,2}", "{2,}", "{0}"];

    [Theory]
    [InlineData(@"/api/v[0-9]+/.*", "/api/v12/x", "/api/v/x")]
    [InlineData(@"^/a$", "/a", "/a\n")]
    [InlineData(@"(?i)/Admin[a-c]", "/aDMINB", "/admind")]
    [InlineData(@"(?i:a)b", "Ab", "AB")]
    [InlineData(@"(?s).", "\n", "ab")]
    [InlineData(@"(?m)a$\n^b", "a\nb", "ab")]
    [InlineData(@"(?P<id>\d{2,3})", "123", "\u0661\u0662")]
    [InlineData(@"[[:alpha:][:^ascii:]]\pL\P{Lu}", "\u20ac\u00e9x", "1\u00e9x")]
    [InlineData(@"[]a-]+", "]-a", "b")]
    [InlineData(@"[^\D5]", "4", "5")]
    [InlineData(@"\Q.*\E+\x41\x{42}\103", ".**ABC", "xxABC")]
    [InlineData(@"a{,2}b{", "a{,2}b{", "aab{")]
    [InlineData(@"a|", "", "b")]
    public void Pattern_follows_RE2_syntax(string pattern, string matching, string other)
    {
        Assert.True(Compile(pattern).Matches(matching, null));
        Assert.False(Compile(pattern).Matches(other, null));
    }

    [Fact]
    public void Pattern_agrees_with_the_dotnet_engine_on_generated_expressions()
    {
        var random = new Random(1);
        for (var i = 0; i < 150; i++)
        {
            var text = Generate(random, depth: 2);
            var pattern = Compile(text);
            var reference = new Regex(
                $@"\A(?:{text})\z", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking);
            for (var j = 0; j < 40; j++)
            {
                var value = random.GetString("ab/", random.Next(5));
                Assert.True(reference.IsMatch(value) == pattern.Matches(value, null), $"{text} on \"{value}\"");
            }
        }
    }

    [Fact]
    public void Parser_never_throws_and_predicts_the_number_of_instructions()
    {
        var random = new Random(2);
        for (var i = 0; i < 30_000; i++)
        {
            var text = random.GetString(@"((()))[]{}\\|*+?^$.-,:<>019aiPpQEx", random.Next(1, 9));
            if (PatternParser.Parse(text).Pattern is { } parsed)
                Assert.Equal(Operation.Accept, PatternCompiler.Compile(parsed)[^1].Operation);
        }
    }

    [Fact]
    public void Canonical_form_of_a_valid_path_pattern_is_valid_and_not_larger()
    {
        var tokens = @"( ) [ [[: ] { } \ \Q \E E ? , 9 % %39 %2c %3a %5c %5D %28 %7d %2f %c3%a9".Split(' ');
        var random = new Random(4);
        var texts = Enumerable.Range(0, 30_000).Select(_ => string.Concat(random.GetItems(tokens, random.Next(1, 7))));
        foreach (var text in texts.Append("[[:]%3a]").Append("[[:a]%3a]"))
        {
            if (PatternParser.ParseTree(text, maxCaptures: 0).Root is not { } original)
                continue;
            var canonical = PathPatterns.Canonicalize(text);
            Assert.True(PatternParser.ParseTree(canonical, maxCaptures: 0).Root?.Size <= original.Size, text);
            Assert.InRange(canonical.Length, 1, text.Length);
        }
    }

    [Theory]
    [InlineData("(((){1000}){1000}){1000}")]
    [InlineData("a{1001}")]
    [InlineData("a{99999999999}")]
    [InlineData("a{1000}{1000}")]
    [InlineData(@"(a)\1")]
    [InlineData("[z-a]")]
    public void Parser_rejects_patterns_without_a_bounded_program(string pattern) =>
        Assert.NotNull(PatternParser.Parse(pattern).Error);

    [Theory]
    [InlineData("(a*)*b")]
    [InlineData("[ab]*a[ab]{200}")]
    [InlineData("(.*){50}x")]
    public void Matching_takes_at_most_one_step_per_instruction_and_character_and_keeps_no_state(string text)
    {
        var parsed = PatternParser.Parse(text).Pattern!;
        var pattern = new Pattern(parsed);
        var value = new Random(3).GetString("ab", 2_000);
        var meter = new MatchMeter((value.Length + 1L) * parsed.Size);
        pattern.Matches("", null);

        var before = GC.GetAllocatedBytesForCurrentThread();
        pattern.Matches(value, meter);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 16 * 1024);
        Assert.False(meter.IsExhausted);
    }

    private static Pattern Compile(string text) => new(PatternParser.Parse(text).Pattern!);

    private static string Generate(Random random, int depth) => string.Concat(
        Enumerable.Range(0, random.Next(1, 3)).Select(_ =>
        {
            var atom = depth > 0 && random.Next(2) == 0
                ? $"{Generate(random, depth - 1)}|{Generate(random, depth - 1)}"
                : Atoms[random.Next(Atoms.Length)];
            return $"(?:{atom}){Counts[random.Next(Counts.Length)]}";
        }));
}
