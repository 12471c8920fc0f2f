using System.Text;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Proxy.Transport.Kestrel;

/// <summary>
/// Hides the bytes above 127 in the request targets of an HTTP/1.x connection from Kestrel, which rejects them and has
/// no setting for that. curl sends a query as it was typed.
/// </summary>
/// <remarks>
/// Each such byte is overwritten in place, so no length or delimiter changes and Kestrel alone determines the framing.
/// Kestrel also determines where a request starts: it clears <see cref="IHttpRequestFeature.RawTarget"/> after the end
/// of a body, and sets it when it has parsed the next request line. <c>RawTargetTests</c> fails if that changes.
/// </remarks>
/// <param name="charge">Charges the connection for memory, or releases a negative number of bytes.</param>
internal sealed class RequestLineMask(Action<long> charge)
{
    /// <summary>A character that Kestrel accepts in a path and in a query, but not in a host.</summary>
    private const byte Placeholder = (byte)'^';

    /// <summary>The length up to which the fixed charge of a connection covers a request line.</summary>
    private const int FreeLength = 512;

    /// <summary>Kestrel keeps two UTF-16 copies of a target while it waits for the headers, and the mask one.</summary>
    private const int BytesPerCharacter = 5;

    /// <summary>Kestrel's object for all requests of the connection, or null before the first request.</summary>
    private IHttpRequestFeature? request;

    private bool hasSeenLine;
    private byte[]? originalTarget;
    private long chargedBytes;

    private bool ExpectsRequestLine => request is null ? !hasSeenLine : request.RawTarget is null;

    /// <summary>Masks the target if Kestrel is about to parse a complete request line from its input.</summary>
    public void Apply(Span<byte> input)
    {
        if (!ExpectsRequestLine)
            return;
        // Empty lines can precede a request (RFC 9112, section 2.2).
        input = input.TrimStart("\r\n"u8);
        var length = input.IndexOf((byte)'\n');
        if (length < 0)
            return;
        hasSeenLine = true;
        if (length > FreeLength)
            SetCharge((long)length * BytesPerCharacter);
        if (!Ascii.IsValid(input[..length]))
            MaskTarget(input[..length]);
    }

    /// <summary>Starts a request, from which on the caller charges for its target.</summary>
    /// <returns>The target that the client has sent, or null if Kestrel has received it unchanged.</returns>
    public byte[]? TakeTarget(IHttpRequestFeature started)
    {
        request = started;
        SetCharge(0);
        var target = originalTarget;
        originalTarget = null;
        return target;
    }

    private void MaskTarget(Span<byte> line)
    {
        var rest = line[(line.IndexOf((byte)' ') + 1)..];
        var target = rest[..Math.Max(0, rest.IndexOf((byte)' '))];
        originalTarget = target.ToArray();
        foreach (ref var value in target)
        {
            if (!Ascii.IsValid(value))
                value = Placeholder;
        }
    }

    private void SetCharge(long bytes)
    {
        if (bytes != chargedBytes)
            charge(bytes - chargedBytes);
        chargedBytes = bytes;
    }
}
