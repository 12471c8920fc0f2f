namespace Clarion.Routing.Patterns;

/// <summary>
/// Creates short values for a regular expression. A sample may violate an assertion such as <c>$</c>, so the engine
/// that runs the expression must confirm it.
/// </summary>
public static class PatternSamples
{
    /// <summary>The number of choices of an alternation that get one of the shortest samples.</summary>
    private const int MaxChoices = 4;

    /// <summary>The limit on the steps for confirming the samples of one pattern.</summary>
    private const int MaxSteps = 10_000;

    /// <summary>The number of instructions up to which a path is searched. It also limits the path's length.</summary>
    private const int MaxSize = 256;

    /// <summary>The characters that can represent a character class in the shortest samples.</summary>
    private const string ShortestAlphabet = "z1abcdefghijklmnopqrstuvwxy023456789/-_.";

    /// <summary>
    /// Returns paths that use every alternative of a pattern, and in which every optional part is both present and
    /// absent. Lookaround is skipped. There are no paths if the pattern is otherwise invalid.
    /// </summary>
    /// <param name="alphabet">The characters that can represent a character class, in order of preference.</param>
    public static IEnumerable<string> CreateCoveringPaths(string pattern, string alphabet)
    {
        ArgumentNullException.ThrowIfNull(pattern);
        return PatternParser.ParseTree(pattern, maxCaptures: 0, skipsLookaround: true).Root is { } root
            ? GetVariants(root).Select(variant => ToPath(Write(variant, choice: 0, alphabet)))
            : [];
    }

    /// <summary>Returns a few samples without the optional parts. The work is linear in the pattern's size.</summary>
    internal static IEnumerable<string> CreateShortest(PatternNode root) =>
        Enumerable.Range(0, MaxChoices).Select(choice => Write(root, choice, ShortestAlphabet));

    /// <summary>Returns a path that a pattern matches, or null if the pattern is invalid or none was found.</summary>
    internal static string? FindPath(string pattern)
    {
        if (PatternParser.ParseTree(pattern, maxCaptures: 0).Root is not { Size: <= MaxSize } root)
            return null;
        var compiled = new Pattern(ParsedPattern.Create(root));
        var meter = new MatchMeter(MaxSteps);
        return CreateShortest(root).Select(ToPath).FirstOrDefault(path => compiled.Matches(path, meter));
    }

    private static string ToPath(string sample) => sample.StartsWith('/') ? sample : $"/{sample}";

    /// <summary>Returns copies of a tree that have no alternations and no optional parts.</summary>
    private static IEnumerable<PatternNode> GetVariants(PatternNode node) => node switch
    {
        PatternNode.Sequence sequence => VaryItems(sequence),
        PatternNode.Alternation alternation => alternation.Choices.SelectMany(GetVariants),
        PatternNode.Repetition { Min: 0 } optional => GetVariants(optional.Item).Append(PatternNode.Empty),
        PatternNode.Repetition loop => GetVariants(loop.Item).Select(item => loop with { Item = item }),
        _ => [node],
    };

    /// <summary>Varies one item at a time, because all combinations would grow exponentially.</summary>
    private static IEnumerable<PatternNode> VaryItems(PatternNode.Sequence sequence)
    {
        var variantsByItem = sequence.Items.Select(item => GetVariants(item).ToList()).ToList();
        var firsts = variantsByItem.ConvertAll(variants => variants[0]);
        yield return new PatternNode.Sequence(firsts);
        foreach (var (index, variants) in variantsByItem.Index())
        {
            foreach (var variant in variants.Skip(1))
                yield return new PatternNode.Sequence([.. firsts[..index], variant, .. firsts[(index + 1)..]]);
        }
    }

    /// <summary>Returns the shortest text for a tree, with the same choice in each alternation.</summary>
    private static string Write(PatternNode node, int choice, string alphabet) => node switch
    {
        PatternNode.Literal literal => $"{literal.Value}",
        PatternNode.Class characters => $"{alphabet.FirstOrDefault(characters.Members.Contains, 'Z')}",
        PatternNode.Sequence sequence => string.Concat(sequence.Items.Select(item => Write(item, choice, alphabet))),
        PatternNode.Alternation { Choices: var choices } => Write(choices[choice % choices.Count], choice, alphabet),
        PatternNode.Repetition loop => string.Concat(Enumerable.Repeat(Write(loop.Item, choice, alphabet), loop.Min)),
        _ => "",
    };
}
