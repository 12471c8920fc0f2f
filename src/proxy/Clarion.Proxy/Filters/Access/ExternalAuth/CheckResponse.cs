using System.Text;

namespace Clarion.Proxy.Filters.Access.ExternalAuth;

/// <summary>A header that an authorization server adds to the request or the response.</summary>
/// <param name="IsAppended">True to append to an existing header of that name, or false to replace it.</param>
internal readonly record struct HeaderOption(string Name, string Value, bool IsAppended);

/// <summary>
/// An Envoy ext_authz <c>CheckResponse</c> (envoy/service/auth/v3/external_auth.proto). The numeric literals are
/// protobuf field numbers.
/// </summary>
internal sealed class CheckResponse
{
    private const int Forbidden = 403;

    /// <summary>The same limit as for the headers of an HTTP authorization server.</summary>
    private const int MaxHeaderBytes = 64 * 1024;

    /// <summary>The size that each header has in addition to its text. It limits the number of headers.</summary>
    private const int HeaderOverheadBytes = 128;

    private readonly List<HeaderOption> headers = [];
    private readonly List<HeaderOption> responseHeaders = [];
    private readonly List<string> removedHeaders = [];

    /// <summary>The size of all headers to add or remove.</summary>
    public int HeaderBytes { get; private set; }

    public bool IsAllowed { get; private set; } = true;

    /// <summary>The HTTP status code for the client if the request is denied.</summary>
    public int Status { get; private set; } = Forbidden;

    /// <summary>The response body for the client if the request is denied.</summary>
    public byte[] Body { get; private set; } = [];

    /// <summary>
    /// Headers for the upstream request if the request is allowed, or for the client's response if it is denied.
    /// </summary>
    public IReadOnlyList<HeaderOption> Headers => headers;

    /// <summary>Headers to remove from the upstream request.</summary>
    public IReadOnlyList<string> RemovedHeaders => removedHeaders;

    /// <summary>Headers to add to the endpoint's response.</summary>
    public IReadOnlyList<HeaderOption> ResponseHeaders => responseHeaders;

    /// <exception cref="IOException">The message is malformed or uses an unsupported feature.</exception>
    public static CheckResponse Parse(ReadOnlySpan<byte> message)
    {
        var response = new CheckResponse();
        for (var field = new ProtobufReader(message); field.MoveNext();)
        {
            if (field.Number == 1)
                response.IsAllowed &= ReadFirstField(field.Bytes) == 0;
            else if (field.Number == 2)
                response.ReadDeniedResponse(field.Bytes);
            else if (field.Number == 3)
                response.ReadOkResponse(field.Bytes);
        }

        return response;
    }

    private void ReadDeniedResponse(ReadOnlySpan<byte> message)
    {
        IsAllowed = false;
        for (var field = new ProtobufReader(message); field.MoveNext();)
        {
            if (field.Number == 1)
                Status = ReadFirstField(field.Bytes) is >= 200 and < 600 and var status ? (int)status : Forbidden;
            else if (field.Number == 2)
                headers.Add(ReadHeader(field.Bytes));
            else if (field.Number == 3)
                Body = field.Bytes.ToArray();
        }
    }

    private void ReadOkResponse(ReadOnlySpan<byte> message)
    {
        for (var field = new ProtobufReader(message); field.MoveNext();)
        {
            if (field.Number == 2)
                headers.Add(ReadHeader(field.Bytes));
            else if (field.Number == 5)
                removedHeaders.Add(ReadRemovedHeader(field.Bytes));
            else if (field.Number == 6)
                responseHeaders.Add(ReadHeader(field.Bytes));
            else if (field.Number is 7 or 8)
                throw new IOException(
                    "The authorization server tried to change query parameters, which is unsupported.");
        }
    }

    private void CountHeader(int length)
    {
        HeaderBytes += HeaderOverheadBytes + length;
        if (HeaderBytes > MaxHeaderBytes)
            throw new IOException($"The authorization server returned more than {MaxHeaderBytes} bytes of headers.");
    }

    private string ReadRemovedHeader(ReadOnlySpan<byte> name)
    {
        CountHeader(name.Length);
        return DecodeText(name);
    }

    private HeaderOption ReadHeader(ReadOnlySpan<byte> message)
    {
        CountHeader(message.Length);
        var name = "";
        var value = "";
        var isAppended = false;
        for (var field = new ProtobufReader(message); field.MoveNext();)
        {
            if (field.Number == 2)
                isAppended = ReadFirstField(field.Bytes) != 0;
            if (field.Number != 1)
                continue;
            for (var part = new ProtobufReader(field.Bytes); part.MoveNext();)
            {
                if (part.Number == 1)
                    name = DecodeText(part.Bytes);
                else
                    value = DecodeText(part.Bytes);
            }
        }

        if (name.Length == 0)
            throw new IOException("The authorization server returned a header without a name.");
        // These characters would end the header in an HTTP/1.1 request, for example that to a mirror.
        if (value.AsSpan().ContainsAny('\r', '\n', '\0'))
            throw new IOException("The authorization server returned a header whose value contains CR, LF or NUL.");
        return new HeaderOption(name, value, isAppended);
    }

    /// <summary>Returns the integer value of field 1 of a message, or 0 if the field is absent.</summary>
    private static ulong ReadFirstField(ReadOnlySpan<byte> message)
    {
        var value = 0ul;
        for (var field = new ProtobufReader(message); field.MoveNext();)
            value = field.Number == 1 ? field.Value : value;
        return value;
    }

    /// <summary>Decodes as Latin-1, so that bytes above 127 in headers pass through unchanged.</summary>
    private static string DecodeText(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes);
}
