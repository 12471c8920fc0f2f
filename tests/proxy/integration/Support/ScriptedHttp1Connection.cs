using System.Globalization;
using System.Net.Sockets;

namespace Clarion.Tests.Integration.Proxy.Support;

internal sealed class ScriptedHttp1Connection(Socket socket, Stream stream) : ScriptedConnection(socket, stream)
{
    private int bodyLength;

    public override async Task ReadHeadersAsync()
    {
        var text = "";
        var next = new byte[1];
        while (!text.EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            await Stream.ReadExactlyAsync(next);
            text += (char)next[0];
        }

        bodyLength = text.Split("Content-Length: ") is [_, var rest]
            ? int.Parse(rest.Split('\r')[0], CultureInfo.InvariantCulture)
            : 0;
    }

    public override async Task<int> ReadBodyAsync()
    {
        await Stream.ReadExactlyAsync(new byte[bodyLength]);
        return bodyLength;
    }

    public override Task SendHeadersAsync(int status, string header = "content-length: 0") =>
        SendRawAsync($"HTTP/1.1 {status} Status\r\n{header}\r\n\r\n");

    public override Task StartBodyAsync() => SendHeadersAsync(200, "transfer-encoding: chunked");

    public override Task SendDataAsync(string text) => SendRawAsync($"{text.Length:x}\r\n{text}\r\n");

    public override Task EndBodyAsync(string trailer = "x-end: yes") => SendRawAsync($"0\r\n{trailer}\r\n\r\n");

    public override Task AcceptWebSocketAsync() => SendHeadersAsync(101, "connection: upgrade\r\nupgrade: websocket");

    public override Task ReadStreamByteAsync() => Stream.ReadExactlyAsync(new byte[1]).AsTask();

    public override Task SendStreamDataAsync(string text) => SendRawAsync(text);
}
