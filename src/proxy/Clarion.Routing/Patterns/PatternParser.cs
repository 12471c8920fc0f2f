using System.Globalization;

namespace Clarion.Routing.Patterns;

/// <summary>
/// Parses a regular expression in RE2 syntax (https://github.com/google/re2/wiki/Syntax). Repetitions are not expanded,
/// so the work depends only on the length of the pattern.
/// </summary>
internal sealed class PatternParser
{
    /// <summary>The maximum length of a pattern, in characters.</summary>
    public const int MaxLength = 1_024;

    /// <summary>The maximum number of instructions of one pattern.</summary>
    public const int MaxSize = 5_000;

    /// <summary>The maximum <c>n</c> in <c>x{n}</c>, as in RE2.</summary>
    private const int MaxRepeatCount = 1_000;

    /// <summary>The maximum nesting of groups, which bounds the recursion of the parser and the compiler.</summary>
    private const int MaxDepth = 100;

    private readonly PatternScanner scanner;
    private readonly int maxCaptures;
    private readonly bool skipsLookaround;
    private Modes modes;
    private int depth;
    private int groupCount;

    /// <summary>Whether the scanner is between <c>\Q</c> and <c>\E</c>, where every character is a literal.</summary>
    private bool isQuoted;

    private PatternParser(string pattern, int maxCaptures, bool skipsLookaround)
    {
        scanner = new PatternScanner(pattern);
        this.maxCaptures = maxCaptures;
        this.skipsLookaround = skipsLookaround;
    }

    [Flags]
    private enum Modes
    {
        None = 0,
        IgnoreCase = 1,
        MultiLine = 2,
        DotMatchesNewline = 4,
        Ungreedy = 8,
    }

    private bool IgnoresCase => modes.HasFlag(Modes.IgnoreCase);

    /// <returns>Either the pattern, or a clause such as "is invalid: ..." that explains why it is unusable.</returns>
    public static (ParsedPattern? Pattern, string? Error) Parse(string pattern)
    {
        var (root, _, error) = ParseTree(pattern, maxCaptures: 0);
        return root is null ? (null, error) : (ParsedPattern.Create(root), null);
    }

    /// <param name="maxCaptures">The number of groups that capture their text. Later groups only group.</param>
    /// <param name="skipsLookaround">Whether lookaround is left out instead of rejected.</param>
    /// <returns>Either the syntax tree and its number of captures, or an error as in <see cref="Parse"/>.</returns>
    public static (PatternNode? Root, int CaptureCount, string? Error) ParseTree(
        string pattern, int maxCaptures, bool skipsLookaround = false)
    {
        if (pattern.Length > MaxLength)
            return (null, 0, $"is longer than {MaxLength} characters");
        var parser = new PatternParser(pattern, maxCaptures, skipsLookaround);
        var root = parser.ParseAlternation();
        if (!parser.scanner.IsAtEnd)
            parser.scanner.Fail("is invalid: unexpected )");
        if (parser.scanner.Error is { } error)
            return (null, 0, error);
        return (root, Math.Min(parser.groupCount, maxCaptures), null);
    }

    private PatternNode ParseAlternation()
    {
        List<PatternNode> choices = [ParseSequence()];
        while (scanner.TryRead("|"))
            choices.Add(ParseSequence());
        return CheckSize(choices.Count == 1 ? choices[0] : new PatternNode.Alternation(choices));
    }

    private PatternNode ParseSequence()
    {
        var items = new List<PatternNode>();
        while (!scanner.IsAtEnd && (isQuoted || scanner.Rest is not ['|' or ')', ..]))
        {
            if (ParseAtom() is { } atom)
                items.Add(isQuoted ? atom : ParseRepetition(atom));
        }

        return items.Count == 0 ? PatternNode.Empty : new PatternNode.Sequence(items);
    }

    /// <returns>The atom, or null if the text only changes a mode.</returns>
    private PatternNode? ParseAtom()
    {
        if (isQuoted)
        {
            var literal = new PatternNode.Literal(scanner.ReadCharacter(), IgnoresCase);
            isQuoted = !scanner.TryRead(@"\E");
            return literal;
        }

        if (scanner.TryRead(@"\Q"))
        {
            isQuoted = !scanner.TryRead(@"\E");
            return null;
        }

        if (ReadCounts() is not null)
            scanner.Fail("is invalid: a repetition operator has nothing to repeat");
        if (scanner.TryRead("("))
            return ParseGroup();
        if (scanner.TryRead("."))
        {
            return new PatternNode.Class(
                modes.HasFlag(Modes.DotMatchesNewline) ? CharacterClass.Any : CharacterClass.AnyExceptNewline);
        }

        if (ReadAssertion() is { } kind)
            return new PatternNode.Assertion(kind);
        if (scanner.Rest is ['[' or '\\', ..] && scanner.ReadClass(IgnoresCase) is { } members)
            return new PatternNode.Class(members);
        return new PatternNode.Literal(scanner.ReadLiteral(), IgnoresCase);
    }

    private AssertionKind? ReadAssertion()
    {
        if (scanner.TryRead("^"))
            return modes.HasFlag(Modes.MultiLine) ? AssertionKind.LineStart : AssertionKind.TextStart;
        if (scanner.TryRead("$"))
            return modes.HasFlag(Modes.MultiLine) ? AssertionKind.LineEnd : AssertionKind.TextEnd;
        if (scanner.TryRead(@"\A"))
            return AssertionKind.TextStart;
        if (scanner.TryRead(@"\z"))
            return AssertionKind.TextEnd;
        if (scanner.TryRead(@"\b"))
            return AssertionKind.WordBoundary;
        return scanner.TryRead(@"\B") ? AssertionKind.NoWordBoundary : null;
    }

    /// <summary>Parses the text after an opening parenthesis. Returns null for <c>(?flags)</c>.</summary>
    private PatternNode? ParseGroup()
    {
        var outerModes = modes;
        var isNumbered = true;
        var isLookaround =
            scanner.TryRead("?=") || scanner.TryRead("?!") || scanner.TryRead("?<=") || scanner.TryRead("?<!");
        if (isLookaround)
        {
            if (!skipsLookaround)
                scanner.Fail("uses lookaround");
        }
        else if (scanner.TryRead("?P<") || scanner.TryRead("?<"))
        {
            var name = scanner.ReadUntil(">");
            if (name.Length == 0 || !name.All(character => char.IsAsciiLetterOrDigit(character) || character == '_'))
                scanner.Fail("is invalid: a group has an invalid name");
        }
        else if (scanner.TryRead("?"))
        {
            isNumbered = false;
            ReadModes();
            if (scanner.ReadCharacter() == ')')
                return null;
        }

        if (++depth > MaxDepth)
            scanner.Fail($"has more than {MaxDepth} nested groups");
        var number = isNumbered ? ++groupCount : int.MaxValue;
        var content = ParseAlternation();
        if (!scanner.TryRead(")"))
            scanner.Fail("is invalid: missing )");
        depth--;
        modes = outerModes;
        if (isLookaround)
            return PatternNode.Empty;
        return number <= maxCaptures ? new PatternNode.Capture(content, number) : content;
    }

    private void ReadModes()
    {
        var isClearing = false;
        while (!scanner.IsAtEnd && scanner.Rest is not [':' or ')', ..])
        {
            var letter = scanner.ReadCharacter();
            var index = "imsU".IndexOf(letter, StringComparison.Ordinal);
            if (letter == '-' && !isClearing)
                isClearing = true;
            else if (index < 0)
                scanner.Fail("is invalid: only the flags i, m, s and U can follow (?");
            else if (isClearing)
                modes &= ~(Modes)(1 << index);
            else
                modes |= (Modes)(1 << index);
        }
    }

    private PatternNode ParseRepetition(PatternNode atom)
    {
        if (ReadCounts() is not var (min, max))
            return atom;

        var isLazy = scanner.TryRead("?") != modes.HasFlag(Modes.Ungreedy);
        if (min > MaxRepeatCount || max > MaxRepeatCount || max < min)
            scanner.Fail($"has a repetition count that is out of order or above {MaxRepeatCount}");
        return max == 0 ? PatternNode.Empty : CheckSize(new PatternNode.Repetition(atom, min, max, isLazy));
    }

    /// <summary>Reads a repetition operator. A brace that does not start one is a literal and is not read.</summary>
    private (int Min, int? Max)? ReadCounts()
    {
        if (scanner.TryRead("*"))
            return (0, null);
        if (scanner.TryRead("+"))
            return (1, null);
        if (scanner.TryRead("?"))
            return (0, 1);
        if (scanner.Rest is not ['{', .. var tail] || tail.IndexOf('}') is not (> 0 and var length))
            return null;

        var comma = tail[..length].IndexOf(',');
        var min = ParseCount(tail[..(comma < 0 ? length : comma)]);
        var max = ParseCount(tail[(comma + 1)..length]);
        if (min is null || (max is null && comma != length - 1))
            return null;
        scanner.Position += length + 2;
        return (min.Value, max);
    }

    private static int? ParseCount(ReadOnlySpan<char> digits)
    {
        if (digits.IsEmpty || digits.ContainsAnyExceptInRange('0', '9'))
            return null;
        return int.TryParse(digits, CultureInfo.InvariantCulture, out var count) ? count : int.MaxValue;
    }

    private PatternNode CheckSize(PatternNode node)
    {
        if (node.Size <= MaxSize)
            return node;
        scanner.Fail($"has too many repetitions: it needs more than {MaxSize} instructions");
        return PatternNode.Empty;
    }
}

/// <summary>A valid regular expression that has not been compiled.</summary>
/// <param name="Prefix">The literal text with which every matching value starts.</param>
/// <param name="Rest">The expression for the text after the prefix.</param>
internal sealed record ParsedPattern(string Prefix, PatternNode Rest)
{
    /// <summary>The number of instructions. Matching executes each at most once for each character.</summary>
    public int Size => (int)Rest.Size + 1;

    public static ParsedPattern Create(PatternNode root)
    {
        if (root is not PatternNode.Sequence sequence)
            return new ParsedPattern("", root);
        var items = sequence.Items.SkipWhile(item => item is PatternNode.Assertion { Kind: AssertionKind.TextStart })
            .ToList();
        var prefix = string.Concat(items.TakeWhile(item => item is PatternNode.Literal { IgnoresCase: false })
            .Select(item => ((PatternNode.Literal)item).Value));
        return new ParsedPattern(prefix, new PatternNode.Sequence(items[prefix.Length..]));
    }
}
