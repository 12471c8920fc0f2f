using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Conflicts;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Neighbors.Conflicts;

/// <summary>A link in virtual time: stations that answer at once, and the detector that asks them.</summary>
internal sealed class Link(int framesPerSecond = AnnouncementPace.DefaultFramesPerSecond)
{
    public static readonly InterfaceIndex Index = new(2);
    public static readonly MacAddress Node = new(0x0200_0000_0011);
    public static readonly IpAddress NodeAddress = Stations.Ip("10.9.0.11");

    private readonly ConflictDetector detector = new(new() { FramesPerSecond = framesPerSecond });
    private readonly Outbox<AddressQuestion> outbox = new();
    private readonly Instant start = new(1_000_000_000_000);
    private Instant now = new(1_000_000_000_000);

    /// <summary>Who has which address. The other node of the cluster has its own.</summary>
    public Dictionary<IpAddress, MacAddress> Owners { get; } = new() { [NodeAddress] = Node };

    /// <summary>What the API says that other nodes announce.</summary>
    public HashSet<IpAddress> AnnouncedByNodes { get; } = [];

    /// <summary>A station that answers for what nobody has; null for none.</summary>
    public MacAddress? Router { get; set; }

    /// <summary>Each question with its time in milliseconds since the start.</summary>
    public List<(double Millis, IpAddress Address)> Asked { get; } = [];

    /// <summary>When the link was told that an address is ours, in milliseconds since the start; IPv4 in two forms.
    /// </summary>
    public List<double> Defended { get; } = [];

    public AddressVerdict VerdictOf(IpAddress address) => detector.VerdictOf(Index, address);

    public void Want(params IpAddress[] addresses) => Want(addresses, []);

    public void Want(IpAddress[] addresses, IpAddress[] held) => Handle(
        new ConflictInput.Wanted(Index, [.. addresses], held.ToHashSet()));

    public void Lose() => Handle(new ConflictInput.Lost(Index));

    public void Answer(IpAddress address, MacAddress mac) =>
        Handle(new ConflictInput.Answered(Index, address, mac));

    /// <summary>Meets what fell due only after so many milliseconds.</summary>
    public void Stall(double millis)
    {
        now += TimeSpan.FromMilliseconds(millis);
        detector.OnDeadline(now, outbox);
        Deliver();
    }

    /// <summary>Meets every deadline of so many milliseconds, on time.</summary>
    public void Pass(double millis)
    {
        var end = now + TimeSpan.FromMilliseconds(millis);
        for (var turns = 0; detector.NextDeadline is { } deadline && deadline <= end; turns++)
        {
            Assert.InRange(turns, 0, 100_000);
            now = deadline > now ? deadline : now;
            detector.OnDeadline(now, outbox);
            Deliver();
        }

        now = end;
    }

    private void Handle(ConflictInput input)
    {
        detector.Handle(input, now, outbox);
        Deliver();
    }

    private void Deliver()
    {
        var sent = outbox.Items.ToArray();
        outbox.Clear();
        foreach (var question in sent)
        {
            Asked.Add(((now - start).TotalMilliseconds, question.Address));
            if (Owners.TryGetValue(question.Address, out var owner))
                Answer(question.Address, owner);
            if (Router is { } router)
                Answer(question.Address, router);
        }

        Defended.AddRange(detector.Defences.Items.ToArray().Select(_ => (now - start).TotalMilliseconds));
        detector.Defences.Clear();
        if (detector.WithUnknownStations.Any())
            Handle(new ConflictInput.NodesKnown(Index, [NodeAddress], AnnouncedByNodes));
    }
}
