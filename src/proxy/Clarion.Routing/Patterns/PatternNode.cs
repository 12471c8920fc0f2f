namespace Clarion.Routing.Patterns;

/// <summary>A node in the syntax tree of a regular expression.</summary>
/// <param name="Size">The number of instructions that the node compiles to, with repetitions expanded.</param>
internal abstract record PatternNode(long Size)
{
    /// <summary>Matches the empty string. It has an instruction, so that repeating it has a cost.</summary>
    public static PatternNode Empty { get; } = new Assertion(AssertionKind.None);

    /// <summary>Matches one character.</summary>
    public sealed record Literal(char Value, bool IgnoresCase) : PatternNode(1);

    /// <summary>Matches one character of a class.</summary>
    public sealed record Class(CharacterClass Members) : PatternNode(1);

    /// <summary>Matches a position without consuming a character.</summary>
    public sealed record Assertion(AssertionKind Kind) : PatternNode(1);

    public sealed record Sequence(IReadOnlyList<PatternNode> Items) : PatternNode(Items.Sum(item => item.Size));

    public sealed record Alternation(IReadOnlyList<PatternNode> Choices)
        : PatternNode(Choices.Sum(choice => choice.Size + 2) - 2);

    /// <summary>Records the text that its item matches.</summary>
    /// <param name="Number">The number of the group, from 1.</param>
    public sealed record Capture(PatternNode Item, int Number) : PatternNode(Item.Size + 2);

    /// <param name="Max">The maximum count, which is at least 1, or null if it is unlimited.</param>
    /// <param name="IsLazy">Whether fewer repetitions are preferred. This affects only the captured text.</param>
    public sealed record Repetition(PatternNode Item, int Min, int? Max, bool IsLazy)
        : PatternNode(GetSize(Item, Min, Max))
    {
        /// <summary>An unlimited repetition has one instruction that enters its loop and one that repeats it.</summary>
        private const int LoopInstructions = 2;

        private static long GetSize(PatternNode item, int min, int? max)
        {
            if (max is not { } copies)
                return (item.Size * Math.Max(min, 1)) + LoopInstructions;

            // Each optional copy is preceded by an instruction that can skip it.
            var optionalCopies = copies - min;
            return (item.Size * copies) + optionalCopies;
        }
    }
}

internal enum AssertionKind
{
    None,
    TextStart,
    TextEnd,
    LineStart,
    LineEnd,
    WordBoundary,
    NoWordBoundary,
}
