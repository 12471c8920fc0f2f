using System.Buffers.Binary;
using System.Text;
using Clarion.Bfd;
using Clarion.Bgp.Session;
using Clarion.Model.Peers;

namespace Clarion.Speaker.Bgp.Handover;

/// <summary>Decodes the format that <see cref="HandoverWriter"/> describes. It never throws on invalid input.</summary>
internal ref struct HandoverReader
{
    private WireReader reader;
    private bool hasInvalidValue;

    private HandoverReader(ReadOnlySpan<byte> bytes) => reader = new WireReader(bytes);

    private readonly bool IsValid => !hasInvalidValue && !reader.IsTruncated;

    /// <summary>Returns the sessions, or null if the input is malformed.</summary>
    public static List<SessionState>? Read(ReadOnlySpan<byte> bytes)
    {
        var decoder = new HandoverReader(bytes);
        List<SessionState> sessions = [];
        for (var count = decoder.ReadInt32(); count > 0 && decoder.IsValid; count--)
            sessions.Add(decoder.ReadSession());
        var hasDistinctKeys = sessions.DistinctBy(session => session.Key).Count() == sessions.Count;
        return decoder.IsValid && decoder.reader.IsEmpty && hasDistinctKeys ? sessions : null;
    }

    private SessionState ReadSession()
    {
        var key = new PeerConnectionKey(
            ReadOptionalAddress() ?? default, ReadInt32(), ReadText(), ReadOptionalAddress(), ReadText());
        var options = (TransportOptions)reader.ReadByte();
        var peerAddress = ReadAddress();
        var bgp = new SessionSnapshot(
            [.. ReadBytes()], [.. ReadBytes()], ReadPrefixes(), TimeSpan.FromSeconds(ReadInt32()),
            (long)reader.ReadUInt64());
        return new SessionState(key, options, peerAddress, bgp)
        {
            Password = ReadPassword(),
            NextHops = ReadNextHops(),
            UnreadBytes = ReadUnreadBytes(),
            Bfd = ReadBfd(),
        };
    }

    private ValueArray<Prefix> ReadPrefixes()
    {
        List<Prefix> prefixes = [];
        for (var count = ReadInt32(); count > 0 && IsValid; count--)
        {
            var network = ReadAddress();
            var length = reader.ReadByte();
            if (Require(length <= network.BitCount))
                prefixes.Add(Prefix.Create(network, length));
        }

        return [.. prefixes];
    }

    private Password? ReadPassword() =>
        ReadText() is { } text && Require(Password.IsValid(text)) ? new Password(text) : null;

    private ValueArray<(IpFamily, IpAddress)> ReadNextHops()
    {
        Dictionary<IpFamily, IpAddress> nextHops = [];
        for (var count = ReadInt32(); count > 0 && IsValid; count--)
        {
            var family = (IpFamily)reader.ReadByte();
            Require(Enum.IsDefined(family) && nextHops.TryAdd(family, ReadAddress()));
        }

        return [.. nextHops.Select(entry => (entry.Key, entry.Value))];
    }

    private ValueArray<byte> ReadUnreadBytes()
    {
        var bytes = ReadBytes();
        Require(bytes.Length <= PeerConnection.ReceiveBufferLength);
        return [.. bytes];
    }

    private (BfdSnapshot, bool)? ReadBfd()
    {
        var local = ReadBfdPacket();
        var remote = ReadBfdPacket();
        var isMultihop = reader.ReadByte() != 0;
        return local is { } packet ? (new BfdSnapshot(packet, remote), isMultihop) : null;
    }

    private BfdPacket? ReadBfdPacket()
    {
        var bytes = ReadBytes();
        if (bytes.IsEmpty)
            return null;
        Require(BfdPacket.Read(bytes, out var packet) == BfdPacketError.None);
        return packet;
    }

    private IpAddress ReadAddress()
    {
        var address = ReadOptionalAddress();
        Require(address is not null);
        return address ?? new IpAddress(IpFamily.IPv4, 0);
    }

    private IpAddress? ReadOptionalAddress()
    {
        var family = (IpFamily)reader.ReadByte();
        BinaryPrimitives.TryReadUInt128BigEndian(reader.ReadBytes(HandoverWriter.AddressValueLength), out var value);
        var address = new IpAddress(family, value);
        var isWellFormed = family == IpFamily.IPv6 || (family == IpFamily.IPv4 && value <= uint.MaxValue);
        return address != default && Require(isWellFormed) ? address : null;
    }

    private string? ReadText() => ReadBytes() is { IsEmpty: false } bytes ? Encoding.UTF8.GetString(bytes) : null;

    private ReadOnlySpan<byte> ReadBytes() => reader.ReadBytes(ReadInt32());

    /// <summary>Reads a value that must not be negative.</summary>
    private int ReadInt32()
    {
        var value = reader.ReadUInt32();
        return Require(value <= int.MaxValue) ? (int)value : 0;
    }

    /// <summary>Marks the input as malformed unless the condition holds, and returns the condition.</summary>
    private bool Require(bool condition)
    {
        hasInvalidValue |= !condition;
        return condition;
    }
}
