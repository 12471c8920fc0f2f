using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Clarion.Bfd;

namespace Clarion.Speaker.Bgp.Handover;

/// <summary>Encodes the sessions of a handover.</summary>
/// <remarks>
/// Integers are in network byte order. A list or a byte string starts with its 32-bit length, and a missing text or BFD
/// packet is empty. An address is its IP version and 16 bytes, and a missing address is all zeros. Any change to the
/// encoding needs a new <see cref="Version"/>.
/// </remarks>
internal sealed class HandoverWriter
{
    /// <summary>The version of the format. Speakers with different versions restart their sessions instead.</summary>
    public const byte Version = 1;

    public const int AddressValueLength = 16;

    private readonly ArrayBufferWriter<byte> buffer = new();

    public static byte[] Write(IReadOnlyCollection<SessionState> sessions)
    {
        var writer = new HandoverWriter();
        writer.WriteInt32(sessions.Count);
        foreach (var session in sessions)
            writer.WriteSession(session);
        return writer.buffer.WrittenSpan.ToArray();
    }

    private void WriteSession(SessionState session)
    {
        WriteAddress(session.Key.Address);
        WriteInt32(session.Key.Port);
        WriteText(session.Key.Device);
        WriteAddress(session.Key.Source ?? default);
        WriteText(session.Key.SourceInterface);
        WriteByte((byte)session.Options);
        WriteAddress(session.PeerAddress);
        WriteBytes(session.Bgp.LocalOpen.AsSpan());
        WriteBytes(session.Bgp.PeerOpen.AsSpan());
        WriteInt32(session.Bgp.Prefixes.Length);
        foreach (var prefix in session.Bgp.Prefixes)
        {
            WriteAddress(prefix.Network);
            WriteByte((byte)prefix.Length);
        }

        WriteInt32((int)session.Bgp.Uptime.TotalSeconds);
        WriteInt64(session.Bgp.ReceivedRouteCount);
        WriteText(session.Password?.Value);
        WriteInt32(session.NextHops.Length);
        foreach (var (family, address) in session.NextHops)
        {
            WriteByte((byte)family);
            WriteAddress(address);
        }

        WriteBytes(session.UnreadBytes.AsSpan());
        WriteBfdPacket(session.Bfd?.Snapshot.Local);
        WriteBfdPacket(session.Bfd?.Snapshot.Remote);
        WriteByte(session.Bfd is { IsMultihop: true } ? (byte)1 : (byte)0);
    }

    private void WriteBfdPacket(BfdPacket? packet)
    {
        Span<byte> bytes = stackalloc byte[packet is null ? 0 : BfdPacket.Size];
        packet?.Write(bytes);
        WriteBytes(bytes);
    }

    private void WriteAddress(IpAddress address)
    {
        WriteByte((byte)address.Family);
        BinaryPrimitives.WriteUInt128BigEndian(buffer.GetSpan(AddressValueLength), address.Value);
        buffer.Advance(AddressValueLength);
    }

    private void WriteText(string? text) => WriteBytes(Encoding.UTF8.GetBytes(text ?? ""));

    private void WriteBytes(ReadOnlySpan<byte> bytes)
    {
        WriteInt32(bytes.Length);
        buffer.Write(bytes);
    }

    private void WriteByte(byte value) => buffer.Write([value]);

    private void WriteInt32(int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(buffer.GetSpan(sizeof(int)), value);
        buffer.Advance(sizeof(int));
    }

    private void WriteInt64(long value)
    {
        BinaryPrimitives.WriteInt64BigEndian(buffer.GetSpan(sizeof(long)), value);
        buffer.Advance(sizeof(long));
    }
}
