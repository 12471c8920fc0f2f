namespace Clarion.Bgp.Messages;

/// <summary>An OPEN message, which identifies a speaker and lists its capabilities (RFC 4271, section 4.2).</summary>
/// <param name="Asn">The speaker's AS number, taken from the four-octet AS capability if present.</param>
/// <param name="HoldTimeSeconds">The proposed hold time: 0, or 3 to 65535.</param>
/// <param name="RouterId">The BGP Identifier, which must not be 0.</param>
internal sealed record OpenMessage(Asn Asn, int HoldTimeSeconds, uint RouterId, Capabilities Capabilities)
{
    private const byte Version = 4;
    private const byte CapabilitiesParameter = 2;

    /// <summary>
    /// If the first parameter has this type, the message uses the extended optional parameters format (RFC 9072).
    /// </summary>
    private const byte ExtendedParametersMarker = 255;

    /// <summary>Parses an OPEN message and runs the checks that do not depend on the peer's configuration.</summary>
    /// <returns>The NOTIFICATION to send if the message is invalid, or null if it is valid.</returns>
    public static Notification? Read(ReadOnlySpan<byte> body, out OpenMessage open)
    {
        var reader = new WireReader(body);
        var version = reader.ReadByte();
        var asn = reader.ReadUInt16();
        var holdTimeSeconds = reader.ReadUInt16();
        var routerId = reader.ReadUInt32();
        var error = ReadParameters(ref reader, out var capabilities);
        open = new OpenMessage(capabilities.FourOctetAsn ?? new Asn(asn), holdTimeSeconds, routerId, capabilities);
        if (version != Version)
            return new Notification(NotificationCode.UnsupportedVersion) { Data = [0, Version] };
        if (error is not null)
            return error;
        if (open.Asn.Value == 0)
            return new Notification(NotificationCode.BadPeerAs);
        if (routerId == 0)
            return new Notification(NotificationCode.BadBgpIdentifier);
        if (holdTimeSeconds is 1 or 2)
            return new Notification(NotificationCode.UnacceptableHoldTime);
        return null;
    }

    public int Write(Span<byte> buffer)
    {
        var writer = new BgpWriter(buffer);
        MessageHeader.BeginMessage(ref writer, MessageType.Open);
        writer.WriteByte(Version);
        writer.WriteUInt16(Asn.TwoOctetValue);
        writer.WriteUInt16(HoldTimeSeconds);
        writer.WriteUInt32(RouterId);
        var parametersOffset = writer.Length;
        writer.WriteByte(0);
        if (Capabilities == Capabilities.None)
            return MessageHeader.EndMessage(ref writer);
        writer.WriteBytes([CapabilitiesParameter, 0]);
        Capabilities.Write(ref writer);
        // Fill in the total length of the optional parameters and the length of the Capabilities parameter.
        var length = writer.Length - parametersOffset - 3;
        buffer[parametersOffset] = (byte)(length + 2);
        buffer[parametersOffset + 2] = (byte)length;
        return MessageHeader.EndMessage(ref writer);
    }

    /// <summary>Returns the encoded message without its header, as <see cref="Read"/> expects it.</summary>
    public ValueArray<byte> GetBody()
    {
        var buffer = new byte[MessageHeader.MaxLength];
        return [.. buffer.AsSpan(MessageHeader.Size..Write(buffer))];
    }

    private static Notification? ReadParameters(ref WireReader reader, out Capabilities capabilities)
    {
        capabilities = new Capabilities();
        int length = reader.ReadByte();
        var isExtended = length > 0 && reader.Remaining is [ExtendedParametersMarker, ..];
        if (isExtended)
        {
            reader.ReadByte();
            length = reader.ReadUInt16();
        }

        if (reader.IsTruncated || length != reader.Length)
            return new Notification(NotificationCode.OpenMalformed);
        while (!reader.IsEmpty)
        {
            var type = reader.ReadByte();
            var value = reader.ReadBytes(isExtended ? reader.ReadUInt16() : reader.ReadByte());
            if (reader.IsTruncated)
                return new Notification(NotificationCode.OpenMalformed);
            if (type != CapabilitiesParameter)
                return new Notification(NotificationCode.UnsupportedOptionalParameter);
            capabilities = Capabilities.Read(value, capabilities);
        }

        return null;
    }
}
