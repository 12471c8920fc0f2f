namespace Clarion.Bgp.Messages;

/// <summary>
/// A ROUTE-REFRESH message, which requests all routes of a family again (RFC 2918) or marks the beginning or end of the
/// resent routes (RFC 7313).
/// </summary>
/// <param name="Family">The address family, or null if it is not supported.</param>
internal sealed record RouteRefreshMessage(IpFamily? Family, RouteRefreshKind Kind)
{
    private const int BodyLength = 4;

    /// <summary>
    /// Parses a message body. A request may be longer than four bytes because route filters can follow it.
    /// </summary>
    /// <returns>The message, or null if it is malformed (RFC 7313, section 5).</returns>
    public static RouteRefreshMessage? Read(ReadOnlySpan<byte> body)
    {
        var reader = new WireReader(body);
        var afi = reader.ReadUInt16();
        var kind = (RouteRefreshKind)reader.ReadByte();
        var family = AddressFamilies.Find(afi, reader.ReadByte());
        var isMarker = kind is RouteRefreshKind.Begin or RouteRefreshKind.End;
        return isMarker && body.Length != BodyLength ? null : new RouteRefreshMessage(family, kind);
    }

    public static int Write(Span<byte> buffer, IpFamily family, RouteRefreshKind kind)
    {
        var writer = new BgpWriter(buffer);
        MessageHeader.BeginMessage(ref writer, MessageType.RouteRefresh);
        writer.WriteUInt16(family.ToAfi());
        writer.WriteByte((byte)kind);
        writer.WriteByte(AddressFamilies.Unicast);
        return MessageHeader.EndMessage(ref writer);
    }
}

/// <summary>The message subtype of a ROUTE-REFRESH message (RFC 7313, section 3.2).</summary>
internal enum RouteRefreshKind : byte
{
    Request = 0,
    Begin = 1,
    End = 2,
}
