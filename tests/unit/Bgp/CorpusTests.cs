using Clarion.Bgp.Messages;
using Clarion.Bgp.Update;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Unit.Bgp;

/// <summary>Whatever comes is answered with a message, a reason or a NOTIFICATION; nothing throws.</summary>
public sealed class CorpusTests
{
    [Fact]
    public void Messages_of_real_routers_are_read()
    {
        var invalid = File.ReadLines(Path.Combine(SourceTree.Root, "tests/unit/Bgp/invalid-captures.txt")).ToHashSet();
        var mismatches = new List<string>();
        foreach (var (name, bytes) in Corpus.Read("bgp-captures"))
        {
            var fault = MessageHeader.Read(bytes, MessageHeader.LengthMax, out var header);
            Assert.StartsWith($"t{(int)header.Type}-", name, StringComparison.Ordinal);
            fault ??= header.Type switch
            {
                MessageType.Open => Open.Read(Messages.BodyOf(bytes), out _),
                MessageType.Update => FaultOf(Messages.BodyOf(bytes)),
                _ => null,
            };
            var isRejected = fault is not null;
            if (isRejected != invalid.Contains(name))
                mismatches.Add($"{name}: {fault?.ToString() ?? "accepted"}");
        }

        Assert.True(mismatches.Count == 0, string.Join('\n', mismatches));
    }

    [Theory]
    [InlineData("bgp-captures")]
    [InlineData("bgp-afl")]
    public void Damaged_messages_never_throw(string folder)
    {
        var random = new Random(1);
        foreach (var (_, bytes) in Corpus.Read(folder))
        {
            Read(bytes);
            for (var i = 0; i < 50 && bytes.Length > 0; i++)
            {
                var damaged = bytes[..random.Next(1, bytes.Length + 1)];
                for (var j = 0; j < random.Next(4); j++)
                    damaged[random.Next(damaged.Length)] = (byte)random.Next(256);
                Read(damaged);
            }
        }
    }

    /// <summary>Nobody has noted how long the session's AS numbers were.</summary>
    private static Notification? FaultOf(ReadOnlySpan<byte> update) => ReceivedUpdate.Read(update, true, true).Fault
        is null ? null : ReceivedUpdate.Read(update, true, false).Fault;

    /// <summary>As each kind of message, with its header and without it.</summary>
    private static void Read(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length >= MessageHeader.Size)
        {
            MessageHeader.Read(bytes, MessageHeader.ExtendedLengthMax, out _);
            ReadBody(Messages.BodyOf(bytes));
        }

        ReadBody(bytes);
    }

    private static void ReadBody(ReadOnlySpan<byte> body)
    {
        Open.Read(body, out _);
        RouteRefresh.Read(body);
        Assert.NotEmpty(Notification.Read(body).ToString());
        for (var kind = 0; kind < 4; kind++)
        {
            var (isInternal, hasFourOctetAsn) = (kind % 2 == 0, kind < 2);
            var update = ReceivedUpdate.Read(body, isInternal, hasFourOctetAsn);
            if (update.Fault is not null)
                continue;
            new Clarion.Bgp.Routes.AdjRibIn().Apply(update);
        }
    }
}
