using System.Buffers.Binary;
using System.Text;
using Clarion.Membership.Claims;
using Clarion.Membership.Interfaces;

namespace Clarion.Membership.Wire;

/// <summary>
/// Encodes gossip messages: a version byte, a kind byte, the sender's name and the body. Integers are big-endian.
/// Names are UTF-8 with a one-byte length prefix.
/// </summary>
public ref struct GossipWriter
{
    /// <summary>
    /// The maximum length of a message in bytes. After encryption, it still fits in one frame on any link, including
    /// over IPv6.
    /// </summary>
    public const int MaxMessageLength = 1_180;

    /// <summary>
    /// The protocol version. Speakers drop messages of other versions, so prefer compatible changes: add a message
    /// kind, which older speakers skip, or append fields to a message (after a zero byte if they follow claims). If
    /// the version must change, send both versions for one release and have each node report which it supports.
    /// </summary>
    internal const byte Version = 1;

    /// <summary>
    /// The combined length of the version, kind, longest sender name, nonce, part index and part count.
    /// </summary>
    private const int MaxClaimsHeaderLength = 2 + 1 + byte.MaxValue + sizeof(ulong) + sizeof(ushort) + sizeof(ushort);

    private readonly Span<byte> destination;
    private int position;

    private GossipWriter(Span<byte> destination) => this.destination = destination;

    /// <summary>Encodes a message.</summary>
    /// <param name="message">The message. Use <see cref="Split"/> to make sure that its claims fit.</param>
    /// <param name="destination">A buffer of at least <see cref="MaxMessageLength"/> bytes.</param>
    /// <returns>The number of bytes written.</returns>
    public static int Write(GossipMessage message, Span<byte> destination)
    {
        ArgumentNullException.ThrowIfNull(message);
        var writer = new GossipWriter(destination);
        writer.WriteByte(Version);
        writer.WriteByte((byte)message.Kind);
        writer.WriteName(message.Sender);
        message.WriteBody(ref writer);
        return writer.position;
    }

    /// <summary>Splits claims into parts that each fit in a message. An empty input yields one empty part.</summary>
    internal static ImmutableArray<ImmutableArray<Claim>> Split(IEnumerable<Claim> claims)
    {
        var parts = ImmutableArray.CreateBuilder<ImmutableArray<Claim>>();
        var part = ImmutableArray.CreateBuilder<Claim>();
        var messageLength = MaxClaimsHeaderLength;
        Claim? previous = null;
        foreach (var claim in claims)
        {
            var addressLength = 1 + claim.Address.ByteCount;
            var continuesRun = previous is not null && IsSameRun(previous.Value, claim);
            messageLength += continuesRun ? addressLength : GetRunHeaderLength(claim.Owner) + addressLength;
            if (messageLength > MaxMessageLength)
            {
                parts.Add(part.DrainToImmutable());
                messageLength = MaxClaimsHeaderLength + GetRunHeaderLength(claim.Owner) + addressLength;
            }

            part.Add(claim);
            previous = claim;
        }

        if (part.Count > 0 || parts.Count == 0)
            parts.Add(part.DrainToImmutable());
        return parts.DrainToImmutable();
    }

    /// <summary>
    /// Writes claims as runs. A run states the owner, the epoch, the release flag and the address count once, followed
    /// by the addresses. The claims of one failover form a single run.
    /// </summary>
    internal void WriteClaims(ImmutableArray<Claim> claims)
    {
        var remaining = claims.AsSpan();
        while (!remaining.IsEmpty)
        {
            var first = remaining[0];
            var count = 1;
            while (count < remaining.Length && IsSameRun(first, remaining[count]))
                count++;

            WriteName(first.Owner);
            WriteUInt64((ulong)first.Epoch);
            WriteByte(first.IsReleased ? (byte)1 : (byte)0);
            WriteUInt16((ushort)count);
            foreach (var claim in remaining[..count])
                WriteAddress(claim.Address);
            remaining = remaining[count..];
        }
    }

    /// <summary>Writes the number of interfaces, and then each name, flag and counted list of subnets.</summary>
    internal void WriteInterfaces(ImmutableArray<UsableInterface> interfaces)
    {
        WriteUInt16((ushort)interfaces.Length);
        foreach (var item in interfaces)
        {
            WriteText(item.Name);
            WriteByte(Convert.ToByte(item.IsDisconnected));
            WriteByte((byte)item.Subnets.Length);
            foreach (var subnet in item.Subnets)
            {
                WriteAddress(subnet.Network);
                WriteByte((byte)subnet.Length);
            }
        }
    }

    internal void WriteByte(byte value) => destination[position++] = value;

    internal void WriteUInt16(ushort value)
    {
        BinaryPrimitives.WriteUInt16BigEndian(destination[position..], value);
        position += sizeof(ushort);
    }

    internal void WriteUInt32(uint value)
    {
        BinaryPrimitives.WriteUInt32BigEndian(destination[position..], value);
        position += sizeof(uint);
    }

    internal void WriteUInt64(ulong value)
    {
        BinaryPrimitives.WriteUInt64BigEndian(destination[position..], value);
        position += sizeof(ulong);
    }

    internal void WriteName(NodeName name) => WriteText(name.Value);

    internal void WriteOptionalText(string? text)
    {
        WriteByte(Convert.ToByte(text is not null));
        if (text is not null)
            WriteText(text);
    }

    internal void WriteText(string text)
    {
        var length = Encoding.UTF8.GetBytes(text, destination[(position + 1)..]);
        destination[position] = checked((byte)length);
        position += 1 + length;
    }

    private static bool IsSameRun(Claim left, Claim right) =>
        left.Owner == right.Owner && left.Epoch == right.Epoch && left.IsReleased == right.IsReleased;

    private static int GetRunHeaderLength(NodeName owner) =>
        1 + Encoding.UTF8.GetByteCount(owner.Value) + sizeof(ulong) + sizeof(byte) + sizeof(ushort);

    internal void WriteAddresses(ValueArray<IpAddress> addresses)
    {
        WriteByte((byte)addresses.Length);
        foreach (var address in addresses)
            WriteAddress(address);
    }

    internal void WriteAddress(IpAddress address)
    {
        WriteByte((byte)address.Family);
        address.WriteBytes(destination[position..]);
        position += address.ByteCount;
    }
}
