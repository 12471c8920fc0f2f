using System.Globalization;
using System.Text;

namespace Clarion.Output;

/// <summary>Measures, wraps and sanitizes text for display on a terminal.</summary>
internal static class TextWidth
{
    /// <summary>The code point ranges that occupy two columns (Unicode East Asian Width W and F).</summary>
    private static readonly (int First, int Last)[] WideRanges =
    [
        (0x1100, 0x115F), (0x231A, 0x231B), (0x2329, 0x232A), (0x23E9, 0x23EC), (0x23F0, 0x23F0), (0x23F3, 0x23F3),
        (0x25FD, 0x25FE), (0x2614, 0x2615), (0x2648, 0x2653), (0x267F, 0x267F), (0x2693, 0x2693), (0x26A1, 0x26A1),
        (0x26AA, 0x26AB), (0x26BD, 0x26BE), (0x26C4, 0x26C5), (0x26CE, 0x26CE), (0x26D4, 0x26D4), (0x26EA, 0x26EA),
        (0x26F2, 0x26F3), (0x26F5, 0x26F5), (0x26FA, 0x26FA), (0x26FD, 0x26FD), (0x2705, 0x2705), (0x270A, 0x270B),
        (0x2728, 0x2728), (0x274C, 0x274C), (0x274E, 0x274E), (0x2753, 0x2755), (0x2757, 0x2757), (0x2795, 0x2797),
        (0x27B0, 0x27B0), (0x27BF, 0x27BF), (0x2B1B, 0x2B1C), (0x2B50, 0x2B50), (0x2B55, 0x2B55), (0x2E80, 0x303E),
        (0x3041, 0x33FF), (0x3400, 0x4DBF), (0x4E00, 0x9FFF), (0xA000, 0xA4CF), (0xA960, 0xA97F), (0xAC00, 0xD7A3),
        (0xF900, 0xFAFF), (0xFE30, 0xFE6F), (0xFF00, 0xFF60), (0xFFE0, 0xFFE6), (0x1F300, 0x1F64F),
        (0x1F680, 0x1F6FF), (0x1F900, 0x1F9FF), (0x1FA70, 0x1FAFF), (0x20000, 0x3FFFD),
    ];

    private const int EmojiVariationSelector = 0xFE0F;

    /// <summary>Returns the number of terminal columns that the text occupies.</summary>
    public static int Measure(string text)
    {
        if (!text.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            return text.Length;
        var width = 0;
        var elements = StringInfo.GetTextElementEnumerator(text);
        while (elements.MoveNext())
        {
            var widest = 0;
            foreach (var rune in elements.GetTextElement().EnumerateRunes())
                widest = Math.Max(widest, MeasureRune(rune));
            width += widest;
        }

        return width;
    }

    /// <summary>
    /// Returns the text as a single line in which control characters are replaced with U+FFFD. The text comes from
    /// untrusted cluster objects and must not be able to control the terminal.
    /// </summary>
    public static string Sanitize(string text)
    {
        if (!text.AsSpan().ContainsAnyExceptInRange(' ', '~') || !text.Any(IsUnsafe))
            return text;
        var sanitized = new StringBuilder(text.Length);
        foreach (var character in text)
        {
            if (character is '\n' or '\t')
                sanitized.Append(' ');
            else if (character != '\r')
                sanitized.Append(IsUnsafe(character) ? '\uFFFD' : character);
        }
        return sanitized.ToString();
    }

    /// <summary>Cuts the text to at most the given width, and marks a cut with an ellipsis.</summary>
    public static string Truncate(string text, int width)
    {
        if (Measure(text) <= width)
            return text;
        var length = 0;
        var remainingWidth = width - 1;
        while (true)
        {
            var element = StringInfo.GetNextTextElement(text, length);
            remainingWidth -= Measure(element);
            if (remainingWidth < 0)
                return $"{text[..length]}…";
            length += element.Length;
        }
    }

    /// <summary>
    /// Breaks the text at spaces into lines of at most the given width. A longer word gets a separate line.
    /// </summary>
    public static IEnumerable<string> Wrap(string text, int width)
    {
        var line = "";
        var lineWidth = 0;
        foreach (var word in text.Split(' '))
        {
            var wordWidth = Measure(word);
            if (line.Length > 0 && lineWidth + 1 + wordWidth > width)
            {
                yield return line;
                line = "";
            }

            if (line.Length > 0)
            {
                line = $"{line} {word}";
                lineWidth += 1 + wordWidth;
            }
            else
            {
                line = word;
                lineWidth = wordWidth;
            }
        }

        yield return line;
    }

    private static int MeasureRune(Rune rune) => Rune.GetUnicodeCategory(rune) switch
    {
        _ when rune.Value == EmojiVariationSelector => 2,
        UnicodeCategory.NonSpacingMark or UnicodeCategory.EnclosingMark or UnicodeCategory.Format
            or UnicodeCategory.Control => 0,
        _ => rune.Value >= WideRanges[0].First && IsWide(rune.Value) ? 2 : 1,
    };

    private static bool IsWide(int value) => WideRanges.Any(range => value >= range.First && value <= range.Last);

    /// <summary>
    /// Returns whether a character is a control character, a line separator or a bidirectional control.
    /// </summary>
    private static bool IsUnsafe(char character) => char.IsControl(character)
        || character is '\u061C' or '\u200E' or '\u200F' or (>= '\u2028' and <= '\u202E')
            or (>= '\u2066' and <= '\u2069');
}
