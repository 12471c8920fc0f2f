using System.Text;
using Clarion.Proxy.Protocols.Http;

namespace Clarion.Tests.Integration.Proxy.Forwarding;

public sealed class ResponseHeaderTests
{
    [Fact]
    public void Lines_that_share_a_cache_entry_keep_their_own_values()
    {
        // There are more lines than entries, and each line is parsed again after others may have replaced it.
        foreach (var number in Enumerable.Range(0, 2_000).Concat(Enumerable.Range(0, 2_000)))
        {
            var header = Parse($"Set-Cookie: session={number:0000}");

            Assert.Equal("Set-Cookie", header.Name);
            Assert.Equal($"session={number:0000}", header.Value);
        }
    }

    [Fact]
    public void Repeated_line_is_decoded_once() =>
        Assert.Same(Parse("Content-Type: text/html"), Parse("Content-Type: text/html"));

    [Fact]
    public void Long_line_is_not_kept_in_memory()
    {
        var line = $"Link: {new string('x', 1_000)}";

        Assert.NotSame(Parse(line), Parse(line));
    }

    [Theory]
    [InlineData(" folded: value")]
    [InlineData("Content-Length : 5")]
    [InlineData(": value")]
    [InlineData("no colon")]
    public void Malformed_line_is_rejected_every_time(string line)
    {
        Assert.Throws<IOException>(() => Parse(line));
        Assert.Throws<IOException>(() => Parse(line));
    }

    private static ResponseHeader Parse(string line) => ResponseHeader.Parse(Encoding.Latin1.GetBytes(line));
}
