using System.Text.RegularExpressions;
using Clarion.Routing.Patterns;

namespace Clarion.Tests.Unit.Routing.Patterns;

/// <summary>Tests that the keywords of a list of expressions save work and change no result.</summary>
public sealed class PatternListTests
{
    [Theory]
    [InlineData("(?i).*(?:GPTBot*).*")]
    [InlineData(".*(?:^curl|bo?t|x).*")]
    [InlineData("(curl/)?8.*|")]
    [InlineData("curl.(7|8)")]
    public void List_matches_the_same_values_as_dotnet(string pattern) => Assert.All(
        ["", "curl/8", "8", "a gptbo", "bt", "BOT", "x"],
        value => Assert.Equal(
            Regex.IsMatch(value, $"^(?:{pattern})$"),
            new PatternList([pattern]).Matches(value, new MatchMeter(10_000))));

    [Fact]
    public void Long_list_needs_less_than_one_step_for_each_entry_and_character()
    {
        var list = new PatternList(Enumerable.Range(0, 150).Select(index => $"(?i).*(?:(Bot{index}|Spider)).*"));
        var meter = new MatchMeter(150 * 512);

        Assert.False(list.Matches(new string('b', 512), meter));
        Assert.False(meter.IsExhausted);
    }
}
