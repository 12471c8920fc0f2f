namespace Clarion.Routing.Patterns;

/// <summary>Creates short values that a regular expression matches.</summary>
internal static class PatternSamples
{
    /// <summary>The number of choices of an alternation that get a sample.</summary>
    private const int MaxChoices = 4;

    /// <summary>The limit on the steps for confirming the samples of one pattern.</summary>
    private const int MaxSteps = 10_000;

    /// <summary>The number of instructions up to which a path is searched. It also limits the path's length.</summary>
    private const int MaxSize = 256;

    /// <summary>The characters that can represent a character class in a sample.</summary>
    private const string SampleCharacters = "z1abcdefghijklmnopqrstuvwxy023456789/-_.";

    /// <summary>Returns one sample for each choice. A sample may violate an assertion such as <c>$</c>.</summary>
    public static IEnumerable<string> Create(PatternNode root) =>
        Enumerable.Range(0, MaxChoices).Select(choice => Create(root, choice));

    /// <summary>Returns a path that a pattern matches, or null if the pattern is invalid or none was found.</summary>
    public static string? FindPath(string pattern)
    {
        if (PatternParser.ParseTree(pattern, maxCaptures: 0).Root is not { Size: <= MaxSize } root)
            return null;
        var compiled = new Pattern(ParsedPattern.Create(root));
        var meter = new MatchMeter(MaxSteps);
        return Create(root).Select(sample => sample.StartsWith('/') ? sample : $"/{sample}")
            .FirstOrDefault(path => compiled.Matches(path, meter));
    }

    private static string Create(PatternNode node, int choice) => node switch
    {
        PatternNode.Literal literal => $"{literal.Value}",
        PatternNode.Class characters => $"{SampleCharacters.FirstOrDefault(characters.Members.Contains, 'Z')}",
        PatternNode.Sequence sequence => string.Concat(sequence.Items.Select(item => Create(item, choice))),
        PatternNode.Alternation { Choices: var choices } => Create(choices[choice % choices.Count], choice),
        PatternNode.Repetition loop => string.Concat(Enumerable.Repeat(Create(loop.Item, choice), loop.Min)),
        _ => "",
    };
}
