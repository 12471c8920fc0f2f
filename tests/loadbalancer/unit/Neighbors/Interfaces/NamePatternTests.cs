using System.Text.RegularExpressions;
using Clarion.Neighbors.Interfaces;

namespace Clarion.Tests.Unit.Neighbors.Interfaces;

/// <summary>
/// Tests that patterns optimized to string comparisons match the same names as the equivalent regular expressions.
/// </summary>
public sealed class NamePatternTests
{
    private static readonly string[] Names =
        ["", "lo", "lo0", "xlo", "eth0", "veth12", "cali.x", "a-b_c", "docker0", "DOCKER0", "^lo$", "lo.*"];

    [Theory]
    [InlineData("^lo$")]
    [InlineData("^lo")]
    [InlineData("^lo.*")]
    [InlineData("^")]
    [InlineData("^$")]
    [InlineData("^.*")]
    [InlineData(".*")]
    [InlineData("")]
    [InlineData("lo$")]
    [InlineData("lo")]
    [InlineData("^lo.*$")]
    [InlineData("^l.$")]
    [InlineData("^cali\\..*")]
    [InlineData("^a-b_.*")]
    [InlineData("^(lo|eth0)$")]
    [InlineData("^lo*")]
    [InlineData("^docker|lo$")]
    public void Pattern_matches_the_same_names_as_Regex(string pattern)
    {
        var parsed = NamePattern.Parse(pattern);

        foreach (var name in Names)
            Assert.True(Regex.IsMatch(name, pattern) == parsed.Matches(name), $"'{pattern}' on '{name}'");
        Assert.Equal(pattern, parsed.Text);
    }

    [Fact]
    public void Pattern_that_requires_backtracking_is_rejected() =>
        Assert.Throws<NotSupportedException>(() => NamePattern.Parse("(?=lo)x"));
}
