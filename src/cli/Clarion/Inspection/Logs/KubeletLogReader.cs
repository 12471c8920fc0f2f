using System.Buffers.Text;
using System.Text;

namespace Clarion.Inspection.Logs;

/// <summary>Splits the kubelet's response into lines, each of which starts with the time of its receipt.</summary>
internal sealed class KubeletLogReader(Stream stream)
{
    /// <summary>The limit on a line. The fields of a request have a few hundred kilobytes at most.</summary>
    public const int MaxLineBytes = 1 << 20;

    /// <summary>The length of the longest timestamp and a space: 2027-01-04T12:00:00.000000000+01:00.</summary>
    public const int MaxPrefixBytes = 36;

    private const int InitialBufferBytes = 32 << 10;

    private byte[] buffer = new byte[InitialBufferBytes];
    private int start;
    private int end;
    private bool isSkippingLine;

    /// <summary>The time at the start of the text that follows the last complete line, or null.</summary>
    public DateTimeOffset? RemainderTime => ParseTime(Pending, out _);

    /// <summary>
    /// The text after the last complete line, if it is not a part of the log. The kubelet reports an error in this way
    /// after it has sent the status 200.
    /// </summary>
    public string? RemainderError =>
        Pending is [var first, ..] && char.IsAsciiLetter((char)first) && !isSkippingLine
            ? Encoding.UTF8.GetString(Pending)
            : null;

    private ReadOnlySpan<byte> Pending => buffer.AsSpan(start..end);

    /// <summary>Reads more bytes. Call it after <see cref="TryReadLine"/> has returned false.</summary>
    /// <returns>False at the end of the response.</returns>
    public async ValueTask<bool> FillAsync(CancellationToken cancellationToken)
    {
        Pending.CopyTo(buffer);
        end -= start;
        start = 0;
        if (end == MaxLineBytes)
        {
            isSkippingLine = true;
            end = 0;
        }
        else if (end == buffer.Length)
        {
            Array.Resize(ref buffer, 2 * buffer.Length);
        }

        var count = await stream.ReadAsync(buffer.AsMemory(end), cancellationToken);
        end += count;
        return count > 0;
    }

    /// <summary>Returns the next complete line, which is valid until the next call.</summary>
    /// <param name="received">The time of the line, or null if the line has none or is too long.</param>
    public bool TryReadLine(out DateTimeOffset? received, out ReadOnlySpan<byte> text)
    {
        received = null;
        text = [];
        var length = Pending.IndexOf((byte)'\n');
        if (length < 0)
            return false;
        if (!isSkippingLine)
            received = ParseTime(Pending[..length], out text);
        isSkippingLine = false;
        start += length + 1;
        return true;
    }

    /// <summary>Parses RFC 3339 with nine decimals. The standard parser for that format accepts only seven.</summary>
    private static DateTimeOffset? ParseTime(ReadOnlySpan<byte> line, out ReadOnlySpan<byte> text)
    {
        const int TickEnd = 27;
        const int NanosecondEnd = 29;
        var space = line.IndexOf((byte)' ');
        text = line[(space + 1)..];
        if (space is <= NanosecondEnd or >= MaxPrefixBytes)
            return null;
        Span<byte> shortened = stackalloc byte[space - (NanosecondEnd - TickEnd)];
        line[..TickEnd].CopyTo(shortened);
        line[NanosecondEnd..space].CopyTo(shortened[TickEnd..]);
        return Utf8Parser.TryParse(shortened, out DateTimeOffset time, out _, 'O') ? time : null;
    }
}
