using System.Text;
using System.Text.Unicode;
using Clarion.Membership.Claims;
using Clarion.Membership.ControlPlane;
using Clarion.Membership.Interfaces;

namespace Clarion.Membership.Wire;

/// <summary>Decodes the format that <see cref="GossipWriter"/> describes. It never throws on invalid input.</summary>
public ref struct GossipReader
{
    /// <summary>A length that no datagram can satisfy. Reading it marks the input as truncated.</summary>
    private const int InvalidLength = int.MaxValue;

    private WireReader reader;
    private bool isUnknownKind;
    private bool hasInvalidText;

    private GossipReader(ReadOnlySpan<byte> datagram) => reader = new WireReader(datagram);

    /// <summary>Decodes one message. Trailing bytes are ignored, because a newer speaker may append fields.</summary>
    /// <param name="datagram">The decrypted datagram.</param>
    /// <param name="message">The message. It is valid only if the method returns true.</param>
    /// <param name="fault">The reason for a failure, or <see cref="GossipFault.None"/>.</param>
    /// <returns>False if the datagram is malformed or has an unknown version or kind.</returns>
    public static bool TryRead(ReadOnlySpan<byte> datagram, out GossipMessage? message, out GossipFault fault)
    {
        var decoder = new GossipReader(datagram);
        if (decoder.reader.ReadByte() != GossipWriter.Version)
        {
            message = null;
            fault = datagram.IsEmpty ? GossipFault.Malformed : GossipFault.OtherVersion;
            return false;
        }

        message = decoder.ReadMessage();
        if (decoder.isUnknownKind)
            fault = GossipFault.UnknownKind;
        else if (message is null || decoder.reader.IsTruncated || decoder.hasInvalidText)
            fault = GossipFault.Malformed;
        else
            fault = GossipFault.None;
        return fault == GossipFault.None;
    }

    private GossipMessage? ReadMessage()
    {
        var kind = (GossipKind)reader.ReadByte();
        var sender = ReadName();
        switch (kind)
        {
            case GossipKind.SuspectQuery:
                return new GossipMessage.SuspectQuery(sender, reader.ReadUInt64(), ReadName(), ReadSubject());
            case GossipKind.Refutation:
                return new GossipMessage.Refutation(sender, reader.ReadUInt64());
            case GossipKind.DeadReport:
                return new GossipMessage.DeadReport(sender, ReadName(), ReadSubject());
            case GossipKind.Digest:
                return ReadDigest(sender);
            case GossipKind.InterfaceQuery:
                return new GossipMessage.InterfaceQuery(sender, reader.ReadUInt64(), reader.ReadUInt64());
            case GossipKind.InterfaceReport:
                return ReadInterfaceReport(sender);
            case GossipKind.Pull:
                return new GossipMessage.Pull(sender, reader.ReadUInt64()) { BucketHashes = ReadHashes() };
            case GossipKind.ClaimUpdate:
                return ReadClaims(sender);
            case GossipKind.Leaving:
                return new GossipMessage.Leaving(sender, reader.ReadUInt64());
            case GossipKind.Beacon:
                return new GossipMessage.Beacon(sender, ReadText());
            case GossipKind.BeaconsMissing:
                return new GossipMessage.BeaconsMissing(sender, ReadText(), reader.ReadByte() != 0);
            case GossipKind.BeaconsStopped:
                return new GossipMessage.BeaconsStopped(sender, ReadText());
            case GossipKind.NodeIpUnreachable:
                return new GossipMessage.NodeIpUnreachable(sender);
            case GossipKind.Hello:
                return ReadHello(sender);
            case GossipKind.ClientList:
                return ReadClientList(sender);
            default:
                // A truncated header is malformed, whatever its kind.
                isUnknownKind = !reader.IsTruncated;
                return null;
        }
    }

    private GossipMessage.Digest ReadDigest(NodeName sender)
    {
        var value = reader.ReadUInt64();
        var interfacesHash = reader.ReadUInt64();
        var flags = reader.ReadByte();
        return new GossipMessage.Digest(sender, value)
        {
            InterfacesHash = interfacesHash,
            IsBroadcast = (flags & GossipMessage.Digest.BroadcastFlag) != 0,
            IsReportStale = (flags & GossipMessage.Digest.StaleReportFlag) != 0,
            IsStarved = (flags & GossipMessage.Digest.StarvedFlag) != 0,
        };
    }

    private GossipMessage.Hello? ReadHello(NodeName sender)
    {
        var level = (ApiServerLevel)reader.ReadByte();
        if (level > ApiServerLevel.Ready)
            return null;
        var status = new VipStatus(new ApiServerHealth(level, IsStable: reader.ReadByte() != 0))
        {
            IsOwner = reader.ReadByte() != 0,
            SeesOwner = reader.ReadByte() != 0,
            IsInService = reader.ReadByte() != 0,
            IsStopped = reader.ReadByte() != 0,
            HasProblem = reader.ReadByte() != 0,
            IsIsolated = reader.ReadByte() != 0,
            Epoch = reader.ReadUInt64(),
            Explanation = ReadOptionalText(),
            Settings = ReadOptionalText(),
        };
        return new GossipMessage.Hello(sender, Session: reader.ReadUInt64(), Sequence: reader.ReadUInt64(), status)
        {
            Challenge = reader.ReadUInt64(),
            Response = reader.ReadUInt64(),
            Status = status with
            {
                Checks = ReadOptionalText(),
                OverloadMoves = reader.ReadByte(),
                ForgottenNodes = ReadAddresses(),
                Facts = ReadFacts(),
            },
        };
    }

    private VipNodeFacts ReadFacts() => new()
    {
        Mac = new MacAddress(reader.ReadUInt64()),
        BlockedAddresses = ReadAddresses(),
        IsSecondAddressInService = reader.ReadByte() != 0,
        UnroutedAddresses = ReadAddresses(),
        ReachablePeers = ReadAddresses(),
        UnreachablePeers = ReadAddresses(),
        Certificate = reader.ReadByte() == 0 ? null : ReadCertificate(),
    };

    private ApiServerCertificate ReadCertificate() =>
        new(reader.ReadByte() != 0, ReadAddresses(), IssuerName: reader.ReadUInt64(), IssuerKey: reader.ReadUInt64())
        {
            DnsNames = reader.ReadByte() == 0 ? null : ReadNameHashes(),
        };

    private ValueArray<uint> ReadNameHashes()
    {
        var hashes = new uint[reader.ReadByte()];
        for (var i = 0; i < hashes.Length; i++)
            hashes[i] = reader.ReadUInt32();
        return [.. hashes];
    }

    private ValueArray<IpAddress> ReadAddresses()
    {
        var addresses = new IpAddress[reader.ReadByte()];
        for (var i = 0; i < addresses.Length; i++)
            addresses[i] = ReadAddress();
        return [.. addresses];
    }

    private GossipMessage.ClientList ReadClientList(NodeName sender)
    {
        var session = reader.ReadUInt64();
        var round = reader.ReadUInt64();
        var connections = new VipConnection[reader.ReadByte()];
        for (var i = 0; i < connections.Length; i++)
            connections[i] = new VipConnection(ReadAddress(), reader.ReadUInt16(), reader.ReadUInt16());
        return new GossipMessage.ClientList(sender, session, round, [.. connections]);
    }

    private ImmutableArray<ulong> ReadHashes()
    {
        var count = reader.ReadByte();
        var hashes = ImmutableArray.CreateBuilder<ulong>(count);
        for (var i = 0; i < count; i++)
            hashes.Add(reader.ReadUInt64());
        return count == 0 ? [] : hashes.MoveToImmutable();
    }

    private GossipMessage.InterfaceReport? ReadInterfaceReport(NodeName sender)
    {
        var nonce = reader.ReadUInt64();
        var hash = reader.ReadUInt64();
        var part = reader.ReadByte();
        var partCount = reader.ReadByte();
        var interfaceCount = reader.ReadUInt16();
        var interfaces = ImmutableArray.CreateBuilder<UsableInterface>();
        for (var i = 0; i < interfaceCount; i++)
        {
            if (ReadInterface() is not { } item)
                return null;
            interfaces.Add(item);
        }

        if (part >= partCount)
            return null;
        return new GossipMessage.InterfaceReport(sender, nonce, hash, part, partCount, interfaces.DrainToImmutable())
        {
            KubeProxy = (KubeProxyStatus)reader.ReadByte(),
        };
    }

    private UsableInterface? ReadInterface()
    {
        var name = ReadText();
        var isDisconnected = reader.ReadByte() != 0;
        var subnetCount = reader.ReadByte();
        var subnets = ImmutableArray.CreateBuilder<Prefix>();
        for (var i = 0; i < subnetCount; i++)
        {
            var network = ReadAddress();
            var length = reader.ReadByte();
            if (reader.IsTruncated || length > network.BitCount)
                return null;
            subnets.Add(Prefix.Create(network, length));
        }

        return reader.IsTruncated ? null : new UsableInterface(name, subnets.DrainToImmutable(), isDisconnected);
    }

    private GossipMessage.ClaimUpdate? ReadClaims(NodeName sender)
    {
        var nonce = reader.ReadUInt64();
        var part = reader.ReadUInt16();
        var partCount = reader.ReadUInt16();
        var claims = ImmutableArray.CreateBuilder<Claim>();

        // Claims are encoded in runs (see GossipWriter.WriteClaims). Each run starts with the length of a name, which
        // is never 0. A zero byte marks the start of extension fields from a newer speaker.
        while (reader.Remaining is [not 0, ..])
        {
            var owner = ReadName();
            var epoch = (long)reader.ReadUInt64();
            var isReleased = reader.ReadByte() != 0;
            var addressCount = reader.ReadUInt16();
            for (var i = 0; i < addressCount && !reader.IsTruncated; i++)
                claims.Add(new Claim(ReadAddress(), owner, epoch) { IsReleased = isReleased });
        }

        if (reader.IsTruncated || part >= partCount)
            return null;
        return new GossipMessage.ClaimUpdate(sender, nonce, part, partCount, claims.DrainToImmutable());
    }

    /// <summary>Reads a subject. A message about an unknown subject is skipped like an unknown message kind.</summary>
    private SuspicionSubject ReadSubject()
    {
        var subject = (SuspicionSubject)reader.ReadByte();
        isUnknownKind |= subject is not (SuspicionSubject.Node or SuspicionSubject.Speaker);
        return subject;
    }

    private NodeName ReadName() => new(ReadText());

    private string? ReadOptionalText() => reader.ReadByte() == 0 ? null : ReadText();

    private string ReadText()
    {
        var length = reader.ReadByte();
        var bytes = reader.ReadBytes(length == 0 ? InvalidLength : length);

        // Decoding would replace each invalid byte with three bytes, and the text could not be forwarded.
        hasInvalidText |= !Utf8.IsValid(bytes);
        return Encoding.UTF8.GetString(bytes);
    }

    private IpAddress ReadAddress()
    {
        var length = (IpFamily)reader.ReadByte() switch
        {
            IpFamily.IPv4 => 4,
            IpFamily.IPv6 => 16,
            _ => InvalidLength,
        };
        var bytes = reader.ReadBytes(length);
        return bytes.IsEmpty ? default : IpAddress.FromBytes(bytes);
    }
}

/// <summary>The reason that a datagram could not be decoded.</summary>
public enum GossipFault
{
    /// <summary>The datagram was decoded.</summary>
    None,

    /// <summary>The datagram is truncated or invalid.</summary>
    Malformed,

    /// <summary>The sender uses a different protocol version.</summary>
    OtherVersion,

    /// <summary>The protocol version matches, but only newer speakers know the message kind or its subject.</summary>
    UnknownKind,
}
