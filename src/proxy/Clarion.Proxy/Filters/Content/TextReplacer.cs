using System.IO.Pipelines;
using System.Text;
using Clarion.Proxy.Forwarding.Http1;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Content;

/// <summary>
/// Replaces texts in one stream as nginx's <c>sub_filter</c> does. The leftmost occurrence wins, and then the text that
/// is listed first. A replacement is not searched again.
/// </summary>
/// <param name="texts">The result of <see cref="Encode"/>.</param>
internal sealed class TextReplacer((byte[] From, byte[] To)[] texts, bool isOnce)
{
    /// <summary>The input of one step. It exceeds <see cref="SubstitutionRule.MaxSearchBytes"/>.</summary>
    private const int MaxStepBytes = 8 * 1024;

    private const int MaxStepReplacements = 1_024;

    /// <summary>The output after which a step makes no further replacement.</summary>
    private const int MaxStepOutput = 32 * 1024;

    private const int NotFound = int.MaxValue;

    private readonly bool[] isUsedUp = new bool[texts.Length];

    public int TextCount => texts.Length;

    public static (byte[] From, byte[] To)[] Encode(IEnumerable<TextReplacement> replacements) =>
    [
        .. from replacement in replacements
           let search = Encoding.UTF8.GetBytes(replacement.From)
           where search.Length is > 0 and <= SubstitutionRule.MaxSearchBytes
           select (Fold(search, search).ToArray(), Encoding.UTF8.GetBytes(replacement.To)),
    ];

    /// <summary>Processes the start of the input, with a bounded amount of work and output.</summary>
    /// <param name="isFinal">Whether the stream ends with the input.</param>
    /// <returns>The lengths. Nothing is consumed if the whole input could be the start of a text.</returns>
    public (int Consumed, int Written) Step(ReadOnlySpan<byte> input, bool isFinal, PipeWriter output)
    {
        if (!isUsedUp.Contains(false))
            return (input.Length, Write(output, input));
        var folded = Fold(input, stackalloc byte[Math.Min(input.Length, MaxStepBytes)]);
        var canContinue = !isFinal || folded.Length < input.Length;
        Span<int> positions = stackalloc int[texts.Length];
        positions.Fill(-1);
        var consumed = 0;
        var written = 0;
        for (var count = 0; count < MaxStepReplacements && written < MaxStepOutput; count++)
        {
            var first = 0;
            for (var index = 0; index < texts.Length; index++)
            {
                if (positions[index] < consumed)
                    positions[index] = isUsedUp[index] ? NotFound : Find(folded, consumed, index, canContinue);
                if (positions[index] < positions[first])
                    first = index;
            }

            var start = Math.Min(positions[first], folded.Length);
            written += Write(output, input[consumed..start]);
            consumed = start + texts[first].From.Length;
            if (consumed > folded.Length)
                return (start, written);
            written += Write(output, texts[first].To);
            isUsedUp[first] = isOnce;
        }

        return (consumed, written);
    }

    private static int Write(PipeWriter output, ReadOnlySpan<byte> bytes)
    {
        ResponseBody.Write(output, bytes);
        return bytes.Length;
    }

    /// <summary>Fills the destination with the start of the source, with ASCII letters in lowercase.</summary>
    private static Span<byte> Fold(ReadOnlySpan<byte> source, Span<byte> destination)
    {
        source[..destination.Length].CopyTo(destination);
        for (var rest = destination; rest.IndexOfAnyInRange((byte)'A', (byte)'Z') is >= 0 and var start;)
        {
            // The conversion stops at the first byte that is not ASCII.
            Ascii.ToLowerInPlace(rest[start..], out var length);
            rest = rest[(start + length)..];
        }

        return destination;
    }

    /// <returns>The position of the next occurrence of a text, or of its start at the end of the input.</returns>
    private int Find(ReadOnlySpan<byte> input, int start, int index, bool canContinue)
    {
        ReadOnlySpan<byte> text = texts[index].From;
        if (input[start..].IndexOf(text) is >= 0 and var offset)
            return start + offset;
        var position = canContinue ? Math.Max(start, input.Length - text.Length + 1) : input.Length;
        while (position < input.Length && !text.StartsWith(input[position..]))
            position++;
        return position < input.Length ? position : NotFound;
    }
}
