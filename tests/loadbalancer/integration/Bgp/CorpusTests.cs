using Clarion.Bgp.Messages;
using Clarion.Bgp.Update;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Bgp;

/// <summary>
/// Tests the parsers against captured and corrupted messages. Invalid input must produce an error value, never an
/// exception.
/// </summary>
[NeedsTools]
public sealed class CorpusTests
{
    [Fact]
    public void Captured_router_messages_are_accepted_unless_listed_as_invalid()
    {
        var invalidCaptureNames = File
            .ReadLines(Path.Combine(SourceTree.Root, "tests/loadbalancer/integration/Bgp/invalid-captures.txt"))
            .ToHashSet();
        var mismatches = new List<string>();
        foreach (var (name, bytes) in Corpus.Read("bgp-captures"))
        {
            var error = MessageHeader.Read(bytes, MessageHeader.MaxLength, out var header);
            Assert.StartsWith($"t{(int)header.Type}-", name, StringComparison.Ordinal);
            error ??= header.Type switch
            {
                MessageType.Open => OpenMessage.Read(bytes.AsSpan(MessageHeader.Size), out _),
                MessageType.Update => GetUpdateError(bytes.AsSpan(MessageHeader.Size)),
                _ => null,
            };
            var isRejected = error is not null;
            if (isRejected != invalidCaptureNames.Contains(name))
                mismatches.Add($"{name}: {error?.ToString() ?? "accepted"}");
        }

        Assert.True(mismatches.Count == 0, string.Join('\n', mismatches));
    }

    [Fact]
    public void Parsers_do_not_throw_on_corrupted_messages()
    {
        var random = new Random(1);
        foreach (var (_, bytes) in Corpus.Read("bgp-captures"))
        {
            ParseAsAllTypes(bytes);
            for (var i = 0; i < 50 && bytes.Length > 0; i++)
            {
                var corrupted = bytes[..random.Next(1, bytes.Length + 1)];
                for (var j = 0; j < random.Next(4); j++)
                    corrupted[random.Next(corrupted.Length)] = (byte)random.Next(256);
                ParseAsAllTypes(corrupted);
            }
        }
    }

    /// <summary>
    /// Returns an error only if the UPDATE is invalid with both two-octet and four-octet AS numbers, because the
    /// captures do not record which size was negotiated.
    /// </summary>
    private static Notification? GetUpdateError(ReadOnlySpan<byte> update)
    {
        if (ReceivedUpdate.Read(update, true, true).Error is null)
            return null;
        return ReceivedUpdate.Read(update, true, false).Error;
    }

    /// <summary>Parses the bytes as every message type, both with and without a header.</summary>
    private static void ParseAsAllTypes(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length >= MessageHeader.Size)
        {
            MessageHeader.Read(bytes, MessageHeader.MaxExtendedLength, out _);
            ParseBodyAsAllTypes(bytes[MessageHeader.Size..]);
        }

        ParseBodyAsAllTypes(bytes);
    }

    private static void ParseBodyAsAllTypes(ReadOnlySpan<byte> body)
    {
        OpenMessage.Read(body, out _);
        RouteRefreshMessage.Read(body);
        Assert.NotEmpty(Notification.Read(body).ToString());
        for (var variant = 0; variant < 4; variant++)
        {
            var isInternal = variant % 2 == 0;
            var hasFourOctetAsn = variant < 2;
            var update = ReceivedUpdate.Read(body, isInternal, hasFourOctetAsn);
            if (update.Error is not null)
                continue;
            new Clarion.Bgp.Routes.AdjRibIn().Apply(update);
        }
    }
}
