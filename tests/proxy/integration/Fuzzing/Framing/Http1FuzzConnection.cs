using System.Globalization;
using System.Net.Sockets;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Framing;

/// <summary>Sends generated requests over HTTP/1.1 (RFC 9112).</summary>
internal sealed class Http1FuzzConnection(Random random, CancellationToken cancellation)
    : FuzzConnection(random, cancellation)
{
    private static readonly string[] ChunkExtensions = ["", "", "", ";a=b", ";a=\"b;c\""];

    private static readonly string[] InvalidLastChunks =
    [
        "zz\r\n\r\n", "-0\r\n\r\n", "0x0\r\n\r\n", "ffffffff\r\n\r\n", "10000000000000000\r\n\r\n", "0;a\n\r\n\r\n",
        "0\r\nGET /hidden HTTP/1.1\r\n\r\n",
    ];

    protected override async Task SendAsync(FuzzRequest[] batch)
    {
        foreach (var request in batch)
        {
            var isChunked = request.BodyLength > 0 && request.DeclaredLength is null;
            await WriteAsync(EncodeHeaders(request, isChunked));
            var body = isChunked ? EncodeChunks(request) : request.CreateBody();
            if (request.Fault == ClientFault.ExtraData)
                body += request.CreateHiddenRequest();
            foreach (var part in Split(body))
                await WriteAsync(part);
            if (request.Fault == ClientFault.MissingData)
                Socket.Shutdown(SocketShutdown.Send);
        }
    }

    protected override async Task ReceiveAsync(FuzzRequest[] batch)
    {
        foreach (var request in batch)
        {
            var response = Responses[request];
            var headers = await ReadHeadersAsync(response);
            response.Target = headers.GetValueOrDefault("x-target");
            if (response.Status == 101)
                await ReadDataAsync(response, request.CreateResponseBody().Length);
            else if (FramingOracle.HasResponseBody(request, response))
                await ReadBodyAsync(response, headers);
            response.IsComplete = true;
        }
    }

    private static string EncodeHeaders(FuzzRequest request, bool isChunked)
    {
        List<string> lines = [$"{request.Method} {request.SentTarget} HTTP/1.1", $"host: {FuzzRequest.Host}"];
        if (isChunked)
            lines.Add("transfer-encoding: chunked");
        if (request.Upgrade is { } protocol)
            lines.AddRange("connection: upgrade", $"upgrade: {protocol}", "sec-websocket-key: a");
        lines.AddRange(request.ListHeaders().Select(header => $"{header.Name}: {header.Value}"));
        return $"{string.Join("\r\n", lines)}\r\n\r\n";
    }

    private string EncodeChunks(FuzzRequest request)
    {
        var extension = ChunkExtensions[Random.Next(ChunkExtensions.Length)];
        var chunks = string.Concat(
            Split(request.CreateBody()).Select(part => $"{part.Length:x}{extension}\r\n{part}\r\n"));
        if (request.Fault == ClientFault.InvalidEnd)
            return chunks + InvalidLastChunks[Random.Next(InvalidLastChunks.Length)] + request.CreateHiddenRequest();
        if (request.IsAborted)
            return chunks;
        return request.Trailer is var (name, value) ? $"{chunks}0\r\n{name}: {value}\r\n\r\n" : $"{chunks}0\r\n\r\n";
    }

    private async Task<Dictionary<string, string>> ReadHeadersAsync(FuzzResponse response)
    {
        while (true)
        {
            var statusLine = await ReadLineAsync();
            if (statusLine.Split(' ') is not ["HTTP/1.1", var status, ..])
                throw new InvalidDataException($"The proxy sent \"{statusLine}\" instead of a status line.");
            var headers = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
            while ((await ReadLineAsync()).Split(": ", 2) is [var name, var value])
                headers[name] = value;
            if (status != "100")
            {
                response.Status = int.Parse(status, CultureInfo.InvariantCulture);
                return headers;
            }

            response.HasContinue = true;
        }
    }

    private async Task ReadBodyAsync(FuzzResponse response, Dictionary<string, string> headers)
    {
        if (headers.TryGetValue("content-length", out var declaredLength))
        {
            await ReadDataAsync(response, int.Parse(declaredLength, CultureInfo.InvariantCulture));
            return;
        }

        int length;
        do
        {
            var line = await ReadLineAsync();
            if (!int.TryParse(line, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out length))
                throw new InvalidDataException($"The proxy sent \"{line}\" instead of a chunk size.");
            await ReadDataAsync(response, length);
            if (await ReadLineAsync() is { Length: > 0 } excess)
                throw new InvalidDataException($"The proxy sent \"{excess}\" after the end of a chunk.");
        }
        while (length > 0);
    }

    /// <summary>Reads byte by byte, so that the oracle also sees the beginning of a truncated body.</summary>
    private async Task ReadDataAsync(FuzzResponse response, int length)
    {
        for (var i = 0; i < length; i++)
            response.Body += await ReadAsync(1);
    }
}
