using System.Text;
using System.Threading.Channels;
using Clarion.Proxy.Telemetry;

namespace Clarion.Tests.Integration.Proxy.Telemetry;

public sealed class LogBufferTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Single_line_is_written_without_a_flush()
    {
        using var output = new GatedOutput();
        output.Open();
        using var buffer = new LogBuffer(output, _ => Assert.Fail("A line was dropped."));

        buffer.Append("one\n"u8);

        Assert.Equal("one\n", await output.Batches.ReadAsync(Cancellation));
    }

    [Fact]
    public async Task Blocked_output_drops_whole_lines_and_counts_them()
    {
        const int LineCount = 3 * LogBuffer.Capacity / 100;
        var line = new string('x', 99) + "\n";
        var dropped = 0;
        using var output = new GatedOutput();
        using var buffer = new LogBuffer(output, count => dropped += count);

        for (var i = 0; i < LineCount; i++)
            buffer.Append(Encoding.ASCII.GetBytes(line));
        output.Open();

        Assert.InRange(dropped, LineCount / 4, LineCount * 3 / 4);
        var written = "";
        while (written.Length < (LineCount - dropped) * line.Length)
            written += await output.Batches.ReadAsync(Cancellation);
        Assert.Equal(string.Concat(Enumerable.Repeat(line, LineCount - dropped)), written);
    }

    [Fact]
    public async Task Failed_write_is_counted()
    {
        var dropped = Channel.CreateUnbounded<int>();
        await using var fullDisk = new FileStream("/dev/full", FileMode.Open, FileAccess.Write, FileShare.Write, 0);
        using var buffer = new LogBuffer(fullDisk, count => dropped.Writer.TryWrite(count));

        buffer.Append("one\n"u8);

        Assert.Equal(1, await dropped.Reader.ReadAsync(Cancellation));
    }

    /// <summary>A stream whose writes block until it is opened.</summary>
    private sealed class GatedOutput : MemoryStream
    {
        private readonly TaskCompletionSource opened = new();
        private readonly Channel<string> batches = Channel.CreateUnbounded<string>();

        public ChannelReader<string> Batches => batches.Reader;

        public void Open() => opened.SetResult();

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            opened.Task.Wait();
            batches.Writer.TryWrite(Encoding.ASCII.GetString(buffer));
        }
    }
}
