using System.Security.Cryptography;
using Clarion.Bfd;
using Clarion.Bgp.Routes;
using Clarion.Bgp.Session;
using Clarion.Model.Peers;
using Clarion.Primitives;
using Clarion.Speaker.Bgp.Handover;
using Clarion.Testing.Fuzzing;

namespace Clarion.Tests.Integration.Speaker.Bgp.Handover;

/// <summary>Tests the encoding of the sessions in a handover, with valid and with damaged input.</summary>
public sealed class HandoverFormatFuzzTests
{
    private static readonly PeerSettings Settings = new(new Asn(64500), 1)
    {
        PeerAs = PeerAs.FromAsn(new Asn(64501)),
        Families = [IpFamily.IPv4, IpFamily.IPv6],
    };

    private static readonly BfdPacket Packet = new()
    {
        State = BfdState.Up,
        DetectMultiplier = 3,
        MyDiscriminator = 1,
        YourDiscriminator = 2,
        DesiredMinTx = TimeSpan.FromMilliseconds(300),
        RequiredMinRx = TimeSpan.FromMilliseconds(300),
    };

    private static readonly SessionSnapshot Snapshot = new(
        Settings.CreateOpenMessage(isRestarting: false).GetBody(),
        (Settings with { LocalAsn = new Asn(64501), RouterId = 2 }).CreateOpenMessage(isRestarting: false).GetBody(),
        [Prefix.Create(Parse("203.0.113.1"), 32), Prefix.Create(Parse("2001:db8::"), 64)],
        TimeSpan.FromDays(400), ReceivedRouteCount: 7);

    private static readonly SessionState[] Sessions =
    [
        new(new PeerConnectionKey(Parse("10.0.0.1"), 179, null, Parse("10.0.0.2"), null), TransportOptions.Multihop,
            Parse("10.0.0.1"), Snapshot)
        {
            Password = new Password("sécret"),
            NextHops = [(IpFamily.IPv4, Parse("10.0.0.2")), (IpFamily.IPv6, Parse("2001:db8::2"))],
            UnreadBytes = [255, 255],
            Bfd = (new BfdSnapshot(Packet, Packet with { MyDiscriminator = 2, YourDiscriminator = 1 }), true),
        },
        new(new PeerConnectionKey(default, 179, "eth0", null, "eth1"), TransportOptions.None, Parse("fe80::1"),
            Snapshot),
    ];

    [Fact]
    public void Sessions_survive_a_round_trip() =>
        Assert.Equal(Sessions, HandoverReader.Read(HandoverWriter.Write(Sessions)));

    /// <summary>
    /// A changed encoding needs a new <see cref="HandoverWriter.Version"/>. That, or a changed OPEN message, restarts
    /// the sessions in one upgrade, which the changelog must state.
    /// </summary>
    [Fact]
    public void Encoding_and_OPEN_message_are_those_of_the_released_format() => Assert.Equal(
        (1, "3D692893FCCB6105"),
        (HandoverWriter.Version, Convert.ToHexString(SHA256.HashData(HandoverWriter.Write(Sessions)), 0, 8)));

    [Fact]
    public void Truncated_or_extended_input_is_rejected()
    {
        var bytes = HandoverWriter.Write(Sessions);

        for (var length = 0; length < bytes.Length; length++)
            Assert.Null(HandoverReader.Read(bytes.AsSpan(0, length)));
        Assert.Null(HandoverReader.Read([.. bytes, 0]));
    }

    [Fact]
    public void Damaged_input_is_rejected_or_yields_sessions_that_can_be_continued()
    {
        var resumedCount = 0;
        foreach (var seed in FuzzSeeds.Enumerate(nameof(HandoverFormatFuzzTests), 20_000))
        {
            var random = new Random(seed);
            var bytes = HandoverWriter.Write(Sessions);
            for (var count = random.Next(1, 5); count > 0; count--)
                bytes[random.Next(bytes.Length)] = (byte)(random.Next(3) == 0 ? 255 : random.Next(256));

            var exception = Record.Exception(() => resumedCount += ResumeAll(HandoverReader.Read(bytes) ?? []));

            Assert.True(exception is null, $"{exception} {FuzzSeeds.DescribeReproduction(seed)}");
        }

        Assert.True(resumedCount > 1_000, $"only {resumedCount} sessions were valid");
    }

    private static int ResumeAll(List<SessionState> sessions)
    {
        var matching = sessions.FindAll(session => session.Bgp.Matches(Settings));
        var now = Instant.Zero + TimeSpan.FromDays(500);
        var buffer = new byte[ushort.MaxValue];
        foreach (var session in matching)
        {
            var machine = new PeerStateMachine(Settings, isRestarting: true, 1, now);
            var outbox = new Outbox<PeerOutput>();
            machine.Resume(1, session.Bgp, now, outbox);
            Assert.Equal(PeerState.Established, machine.State);
            machine.Handle(new PeerInput.SetRoutes(new Dictionary<Prefix, RouteAttributes>()), now, outbox);
            while (machine.WriteRoutes(buffer) > 0)
                continue;
            machine.Receive(1, session.UnreadBytes.AsSpan(), now, outbox);
            if (session.Bfd is { } bfd)
                new BfdSession(bfd.Snapshot, new BfdSettings(), 1, now).OnDeadline(now, new Outbox<BfdPacket>());
        }

        return matching.Count;
    }

    private static IpAddress Parse(string text) => IpAddress.ParseOrThrow(text);
}
