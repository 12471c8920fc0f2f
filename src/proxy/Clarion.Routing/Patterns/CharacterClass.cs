namespace Clarion.Routing.Patterns;

/// <summary>A set of UTF-16 code units. A lookup is a binary search.</summary>
internal sealed class CharacterClass
{
    /// <summary>The Perl and POSIX classes, as pairs of first and last characters. They are ASCII-only.</summary>
    private static readonly Dictionary<string, string> NamedRanges = new(StringComparer.Ordinal)
    {
        ["d"] = "09",
        ["s"] = "\t\n\f\r  ",
        ["w"] = "09AZ__az",
        ["alnum"] = "09AZaz",
        ["alpha"] = "AZaz",
        ["ascii"] = "\0\x7f",
        ["blank"] = "\t\t  ",
        ["cntrl"] = "\0\x1f\x7f\x7f",
        ["digit"] = "09",
        ["graph"] = "!~",
        ["lower"] = "az",
        ["print"] = " ~",
        ["punct"] = "!/:@[`{~",
        ["space"] = "\t\r  ",
        ["upper"] = "AZ",
        ["word"] = "09AZ__az",
        ["xdigit"] = "09AFaf",
    };

    /// <summary>The abbreviations of the Unicode general categories, in the order of <c>UnicodeCategory</c>.</summary>
    private static readonly string[] CategoryNames =
    [
        "Lu", "Ll", "Lt", "Lm", "Lo", "Mn", "Mc", "Me", "Nd", "Nl", "No", "Zs", "Zl", "Zp", "Cc", "Cf", "Cs", "Co",
        "Pc", "Pd", "Ps", "Pe", "Pi", "Pf", "Po", "Sm", "Sc", "Sk", "So", "Cn",
    ];

    /// <summary>The bits of each category, and of all categories with the same first letter.</summary>
    private static readonly Dictionary<string, int> CategoryBits = (
        from category in CategoryNames.Index()
        from name in new[] { category.Item, category.Item[..1] }
        group 1 << category.Index by name).ToDictionary(bits => bits.Key, bits => bits.Sum(), StringComparer.Ordinal);

    /// <summary>Sorted ranges that do not overlap.</summary>
    private readonly (char First, char Last)[] ranges;

    private readonly int categories;
    private readonly bool isNegated;
    private readonly bool ignoresCase;

    /// <param name="members">Inclusive ranges, in any order.</param>
    /// <param name="categories">A bit for each <c>UnicodeCategory</c> that belongs to the class.</param>
    public CharacterClass(
        IEnumerable<(char First, char Last)> members, int categories, bool isNegated, bool ignoresCase)
    {
        var sorted = members.ToArray();
        Array.Sort(Array.ConvertAll(sorted, range => (int)range.First), sorted);
        var merged = new List<(char First, char Last)>();
        foreach (var range in sorted)
        {
            if (merged.Count == 0 || range.First > merged[^1].Last)
                merged.Add(range);
            else if (range.Last > merged[^1].Last)
                merged[^1] = (merged[^1].First, range.Last);
        }

        ranges = [.. merged];
        this.categories = categories;
        this.isNegated = isNegated;
        this.ignoresCase = ignoresCase;
    }

    public static CharacterClass Any { get; } = new([], 0, isNegated: true, ignoresCase: false);

    public static CharacterClass AnyExceptNewline { get; } =
        new([('\n', '\n')], 0, isNegated: true, ignoresCase: false);

    /// <summary>Returns the ranges of a Perl or POSIX class, or null if the name is unknown.</summary>
    public static List<(char First, char Last)>? FindRanges(string name, bool isNegated)
    {
        if (!NamedRanges.TryGetValue(name, out var pairs))
            return null;
        var members = new List<(char First, char Last)>();
        for (var i = 0; i < pairs.Length; i += 2)
            members.Add((pairs[i], pairs[i + 1]));
        if (!isNegated)
            return members;

        var gaps = new List<(char First, char Last)>();
        var next = '\0';
        foreach (var (first, last) in members)
        {
            if (first > next)
                gaps.Add((next, (char)(first - 1)));
            next = (char)(last + 1);
        }

        gaps.Add((next, char.MaxValue));
        return gaps;
    }

    /// <summary>Returns the bits of a Unicode category such as <c>L</c> or <c>Lu</c>, or 0 if it is unknown.</summary>
    public static int FindCategories(string name) => CategoryBits.GetValueOrDefault(name);

    public bool Contains(char character)
    {
        var isMember = HasMember(character) || (ignoresCase
            && (HasMember(char.ToLowerInvariant(character)) || HasMember(char.ToUpperInvariant(character))));
        return isMember != isNegated;
    }

    private bool HasMember(char character)
    {
        var low = 0;
        var high = ranges.Length - 1;
        while (low <= high)
        {
            var middle = (low + high) / 2;
            if (character < ranges[middle].First)
                high = middle - 1;
            else if (character > ranges[middle].Last)
                low = middle + 1;
            else
                return true;
        }

        return categories != 0 && (categories & (1 << (int)char.GetUnicodeCategory(character))) != 0;
    }
}
