using System.Net.Security;
using Clarion.Proxy.Tls;

namespace Clarion.Tests.Integration.Proxy.Tls;

/// <summary>Tests how the server name (SNI) is parsed from a TLS ClientHello.</summary>
public sealed class ClientHelloTests
{
    [Theory]
    [InlineData("www.example", "www.example")]
    [InlineData("WWW.Example", "www.example")]
    [InlineData("", "")]
    public async Task Server_name_is_found_once_the_ClientHello_is_complete_even_across_records(
        string host, string expected)
    {
        var hello = await CaptureClientHelloAsync(host);
        Assert.True(ClientHello.TryRead(hello, out var parsed));
        Assert.Equal(expected, parsed?.ServerName);
        for (var length = 0; length < hello.Length; length++)
            Assert.False(ClientHello.TryRead(hello.AsSpan(0, length), out _));

        // The same ClientHello, fragmented across several TLS records.
        var body = hello.AsSpan(5);
        List<byte> fragmented = [];
        for (var i = 0; i < body.Length; i += 100)
        {
            var part = body[i..Math.Min(i + 100, body.Length)];
            fragmented.AddRange([22, 3, 1, 0, (byte)part.Length, .. part]);
        }

        Assert.True(ClientHello.TryRead([.. fragmented], out parsed));
        Assert.Equal(expected, parsed?.ServerName);
    }

    [Fact]
    public async Task Parser_does_not_throw_on_non_TLS_or_corrupted_input()
    {
        Assert.True(ClientHello.TryRead("GET / HTTP/1.1"u8, out var parsed));
        Assert.Null(parsed);
        var hello = await CaptureClientHelloAsync("www.example");
        var random = new Random(7);
        for (var i = 0; i < 20_000; i++)
        {
            var corrupted = (byte[])hello.Clone();
            for (var j = random.Next(1, 5); j > 0; j--)
                corrupted[random.Next(corrupted.Length)] = (byte)random.Next(256);
            ClientHello.TryRead(corrupted.AsSpan(0, random.Next(corrupted.Length + 1)), out _);
        }
    }

    private static async Task<byte[]> CaptureClientHelloAsync(string host)
    {
        using var recorder = new Recorder();
        await using var stream = new SslStream(recorder);
        await Record.ExceptionAsync(() => stream.AuthenticateAsClientAsync(host));
        return recorder.ToArray();
    }

    /// <summary>A stream that records all writes and returns end-of-stream for every read.</summary>
    private sealed class Recorder : MemoryStream
    {
        public override int Read(byte[] buffer, int offset, int count) => 0;

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            new ValueTask<int>(0);
    }
}
