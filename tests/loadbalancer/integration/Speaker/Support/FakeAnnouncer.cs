using System.Collections.Immutable;
using System.Threading.Channels;
using Clarion.Announcing.Layer2;
using Clarion.Announcing.Layer2.Conflicts;
using Clarion.Announcing.Layer2.Responders;
using Clarion.Neighbors.Interfaces;
using Clarion.Primitives;

namespace Clarion.Tests.Integration.Speaker.Support;

/// <summary>
/// A fake announcer whose network is just a list of interface names. Tests can wait until it receives specific
/// addresses.
/// </summary>
internal sealed class FakeAnnouncer(
    InterfaceExclusion exclusion,
    ImmutableArray<string> interfaces,
    Action<SnapshotDictionary<IpAddress, AnnouncementOutcome>> onOutcome) : IAnnouncer
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private readonly Channel<SnapshotDictionary<IpAddress, AnnouncedAddress>> calls =
        Channel.CreateUnbounded<SnapshotDictionary<IpAddress, AnnouncedAddress>>();

    private readonly TaskCompletionSource<CancellationToken> started =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private SnapshotDictionary<IpAddress, AnnouncementOutcome> outcomes =
        SnapshotDictionary<IpAddress, AnnouncementOutcome>.Empty;
    private int callCount;

    public string? NotReadyReason { get; private set; } = "the announcer is not running";

    public Instant LastIteration => Instant.Now(TimeProvider.System);

    public InterfaceExclusion Exclusion => exclusion;

    /// <summary>Whether the announcer is still applying its first addresses.</summary>
    public bool IsStarting { get; init; }

    public AnnouncerView View => IsStarting ? AnnouncerView.Empty : AnnouncerView.Empty with
    {
        Interfaces = HasLink ? interfaces : [],
        Outcomes = outcomes,
        NoInterfaceMessage = NoInterfaceMessage,
        Counters = Counters,
        Unanswered = Unanswered,
    };

    /// <summary>The counters that <see cref="View"/> reports.</summary>
    public ImmutableDictionary<IpAddress, AddressCounters> Counters { get; set; } =
        ImmutableDictionary<IpAddress, AddressCounters>.Empty;

    /// <summary>The unanswered frames that <see cref="View"/> reports.</summary>
    public UnansweredFrames Unanswered { get; } = new();

    /// <summary>Whether the interfaces have a carrier.</summary>
    public bool HasLink { get; set; } = true;

    /// <summary>
    /// The message that <see cref="View"/> reports when no interface is usable, or <c>null</c> if an interface is
    /// usable.
    /// </summary>
    public string? NoInterfaceMessage { get; set; }

    /// <summary>The last address list that <see cref="WaitForAnnouncedAsync"/> has read, as text.</summary>
    public string LastAnnounced { get; private set; } = "nothing yet";

    /// <summary>A task that completes with the announcer's cancellation token when the announcer starts.</summary>
    public Task<CancellationToken> Started => started.Task;

    /// <summary>The addresses that the announcer would withhold during a conflict, separated by spaces.</summary>
    public string NewAddresses { get; private set; } = "";

    /// <summary>The sorted addresses that come from another node, separated by spaces.</summary>
    public string MovedAddresses { get; private set; } = "";

    /// <summary>The number of calls to <see cref="Announce"/>.</summary>
    public int AnnounceCallCount => Volatile.Read(ref callCount);

    public void Reannounce(ImmutableArray<IpAddress> addresses)
    {
    }

    public void Announce(SnapshotDictionary<IpAddress, AnnouncedAddress> addresses)
    {
        Interlocked.Increment(ref callCount);
        outcomes = addresses.Values.ToSnapshotDictionary(item => item.Address, CreateOutcome);
        NewAddresses = string.Join(' ', addresses.Values.Where(item => item.IsNew).Select(item => item.Address));
        MovedAddresses =
            string.Join(' ', addresses.Values.Where(item => item.HasMoved).Select(item => item.Address).Order());
        calls.Writer.TryWrite(addresses);
        onOutcome(outcomes);
    }

    /// <summary>Simulates a host outside the cluster that uses every announced IP.</summary>
    /// <param name="host">The MAC address of the host, or <c>null</c> to end the conflict.</param>
    public void SetConflictingHost(MacAddress? host)
    {
        outcomes = outcomes.Values.ToSnapshotDictionary(outcome => outcome.Address, outcome => outcome with
        {
            Interfaces = host is null ? interfaces : [],
            Conflicts = host is not { } mac ? []
                : [.. interfaces.Select(name => new AddressConflict(name, mac, IsNode: false))],
        });
        onOutcome(outcomes);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        NotReadyReason = null;
        started.TrySetResult(cancellationToken);
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Waits until the announcer is given exactly the expected addresses.</summary>
    /// <param name="expected">
    /// A space-separated list of <c>ADDRESS</c> or <c>ADDRESS@INTERFACE+INTERFACE</c> entries.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task WaitForAnnouncedAsync(string expected, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(WaitTimeout);
        try
        {
            while (LastAnnounced != expected)
                LastAnnounced = FormatAddresses(await calls.Reader.ReadAsync(timeout.Token));

            // An announcer receives its first list before it starts, and the speaker is not ready until then.
            await started.Task.WaitAsync(timeout.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            Assert.Fail(
                $"Expected the announced addresses to be '{expected}', but the last list was '{LastAnnounced}'.");
        }
    }

    private static string FormatAddresses(SnapshotDictionary<IpAddress, AnnouncedAddress> addresses) =>
        string.Join(' ', addresses.Values.OrderBy(item => item.Address).Select(announced => announced.Interfaces.IsEmpty
            ? $"{announced.Address}"
            : $"{announced.Address}@{string.Join('+', announced.Interfaces)}"));

    private AnnouncementOutcome CreateOutcome(AnnouncedAddress requested) => new(
        requested.Address,
        requested.Interfaces.IsEmpty ? interfaces : [.. requested.Interfaces.Where(interfaces.Contains)],
        [
            .. requested.Interfaces.Where(name => !interfaces.Contains(name))
                .Select(name => new UnusableInterface(name, InterfaceVerdict.Missing)),
        ]);
}
