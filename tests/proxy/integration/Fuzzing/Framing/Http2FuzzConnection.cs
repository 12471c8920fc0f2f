using System.Globalization;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Framing;

/// <summary>Sends generated requests over HTTP/2 (RFC 9113), and interleaves the frames of a batch.</summary>
internal sealed class Http2FuzzConnection(Random random, CancellationToken cancellation)
    : FuzzConnection(random, cancellation)
{
    private const int DataFrame = 0;
    private const int HeadersFrame = 1;
    private const int ResetFrame = 3;
    private const int SettingsFrame = 4;
    private const int GoAwayFrame = 7;
    private const int EndStream = 1;
    private const int EndHeaders = 4;
    private const int FrameHeaderLength = 9;
    private const int HeaderTableSizeSetting = 1;
    private const int NoError = 0;
    private const int Cancel = 8;

    private readonly Dictionary<int, FuzzRequest> streams = [];

    protected override async Task SendAsync(FuzzRequest[] batch)
    {
        var isFirstBatch = streams.Count == 0;
        var queues = new List<Queue<string>>();
        foreach (var request in batch)
        {
            var stream = (2 * streams.Count) + 1;
            streams[stream] = request;
            queues.Add(new Queue<string>(EncodeRequest(request, stream)));
        }

        if (isFirstBatch)
        {
            var noDynamicTable = EncodeNumber(HeaderTableSizeSetting, 2) + EncodeNumber(0, 4);
            await WriteAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + EncodeFrame(SettingsFrame, 0, 0, noDynamicTable));
        }

        // Streams must be opened in the order of their IDs.
        foreach (var queue in queues)
            await WriteAsync(queue.Dequeue());
        while (queues.FindAll(queue => queue.Count > 0) is [_, ..] remaining)
            await WriteAsync(remaining[Random.Next(remaining.Count)].Dequeue());
    }

    protected override async Task ReceiveAsync(FuzzRequest[] batch)
    {
        var pending = batch.ToHashSet();
        while (pending.Count > 0)
        {
            var header = await ReadAsync(FrameHeaderLength);
            var payload = await ReadAsync(DecodeNumber(header[..3]));
            int type = header[3];
            if (type == GoAwayFrame)
                throw new IOException("The proxy is closing the connection.");
            if (!streams.TryGetValue(DecodeNumber(header[5..]), out var request))
                continue;
            var response = Responses[request];
            if (type == HeadersFrame)
                ReadHeaders(payload, response);
            if (type == DataFrame)
                response.Body += payload;
            response.IsComplete |= type is HeadersFrame or DataFrame && (header[4] & EndStream) != 0;
            if (response.IsComplete || type == ResetFrame)
                pending.Remove(request);
        }
    }

    private static void ReadHeaders(string block, FuzzResponse response)
    {
        foreach (var (name, value) in HeaderBlock.Decode(block))
        {
            if (name == ":status" && value == "100")
                response.HasContinue = true;
            else if (name == ":status")
                response.Status = int.Parse(value, CultureInfo.InvariantCulture);
            else if (name == "x-target")
                response.Target = value;
        }
    }

    private static string EncodeHeaders(int flags, int stream, params IEnumerable<(string, string)> headers) =>
        EncodeFrame(HeadersFrame, flags | EndHeaders, stream, HeaderBlock.Encode(headers));

    private static string EncodeFrame(int type, int flags, int stream, string payload) =>
        $"{EncodeNumber(payload.Length, 3)}{(char)type}{(char)flags}{EncodeNumber(stream, 4)}{payload}";

    private static string EncodeNumber(int number, int length) =>
        string.Concat(Enumerable.Range(1, length).Select(index => (char)((number >> (8 * (length - index))) & 0xff)));

    private static int DecodeNumber(string bytes) => bytes.Aggregate(0, (number, next) => (number << 8) | next);

    private static IEnumerable<(string, string)> ListPseudoHeaders(FuzzRequest request)
    {
        yield return (":method", request.IsExtendedConnect ? "CONNECT" : request.Method);
        yield return (":scheme", request.Protocol == ClientProtocol.H2c ? "http" : "https");
        yield return (":authority", FuzzRequest.Host);
        yield return (":path", request.SentTarget);
        if (request.Upgrade is { } protocol)
            yield return (":protocol", protocol);
    }

    private IEnumerable<string> EncodeRequest(FuzzRequest request, int stream)
    {
        var hasExtraData = request.Fault == ClientFault.ExtraData
            && (request.DeclaredLength is not null || request.IsExtendedConnect);
        var data = request.CreateBody() + (hasExtraData ? request.CreateHiddenRequest() : "");
        var canOmitData = data.Length == 0 || request.Fault == ClientFault.MissingData;
        var endsWithHeaders = canOmitData && !request.IsExtendedConnect && Random.Next(3) > 0;
        yield return EncodeHeaders(
            endsWithHeaders ? EndStream : 0, stream, ListPseudoHeaders(request).Concat(request.ListHeaders()));
        if (endsWithHeaders)
            yield break;
        foreach (var part in Split(data))
            yield return EncodeFrame(DataFrame, 0, stream, part);

        var staysOpen = request.Fault is ClientFault.Stall or ClientFault.ResetWithinBody
            || (request.IsExtendedConnect && request.Fault == ClientFault.None);
        if (request.Fault == ClientFault.InvalidEnd)
            yield return EncodeHeaders(EndStream, stream, (":path", "/hidden"));
        else if (!staysOpen && request.Trailer is { } trailer)
            yield return EncodeHeaders(EndStream, stream, trailer);
        else if (!staysOpen)
            yield return EncodeFrame(DataFrame, EndStream, stream, "");
        if (request.IsReset)
            yield return EncodeFrame(ResetFrame, 0, stream, EncodeNumber(Random.Next(2) == 0 ? NoError : Cancel, 4));
    }
}
