using Clarion.Announcing.Layer2;
using Clarion.Api.Views;

namespace Clarion.Speaker.Layer2;

/// <summary>Builds the <see cref="Layer2View"/> that the speaker serves over HTTP.</summary>
internal static class Layer2ViewBuilder
{
    /// <summary>
    /// The maximum number of addresses in a view, which is about 1 MB of JSON. Further addresses appear only in the
    /// metrics.
    /// </summary>
    public const int MaxAddresses = 4_000;

    /// <summary>
    /// The maximum number of unusable interfaces in a view. A node may have one interface for each container.
    /// </summary>
    public const int MaxUnusableInterfaces = 200;

    /// <param name="announcer">What is actually announced on the network.</param>
    /// <param name="assigned">What the planner has assigned to this node.</param>
    public static Layer2View Build(AnnouncerView announcer, LocalAnnouncements assigned)
    {
        var outcomes = announcer.Outcomes.Values.OrderBy(outcome => outcome.Address).Take(MaxAddresses);
        return new Layer2View()
        {
            Interfaces = announcer.Interfaces,
            UnusableInterfaces = [.. announcer.UnusableInterfaces.Take(MaxUnusableInterfaces).Select(ToView)],
            Addresses =
            [
                .. outcomes.Select(outcome =>
                    ToView(outcome, assigned, announcer.Counters.GetValueOrDefault(outcome.Address))),
            ],
            OmittedCount = Math.Max(0, announcer.Outcomes.Count - MaxAddresses)
                + Math.Max(0, announcer.UnusableInterfaces.Length - MaxUnusableInterfaces),
        };
    }

    private static AddressView ToView(
        AnnouncementOutcome outcome, LocalAnnouncements assigned, AddressCounters? counters) => new AddressView()
    {
        Address = outcome.Address.ToString(),
        Services = [.. assigned.GetServices(outcome.Address).Select(name => $"{name}").Order(StringComparer.Ordinal)],
        Interfaces = outcome.Interfaces,
        UnusableInterfaces = [.. outcome.UnusableInterfaces.Select(ToView)],
        Conflicts =
        [
            .. outcome.Conflicts.Select(conflict => new AddressConflictView
            {
                Interface = conflict.Interface,
                Mac = conflict.Mac.ToString(),
                IsNode = conflict.IsNode,
                IsDefended = conflict.IsDefended,
            }),
        ],
        RequestsReceived = counters?.RequestsReceived ?? 0,
        ResponsesSent = counters?.ResponsesSent ?? 0,
        GratuitousSent = counters?.GratuitousSent ?? 0,
    };

    private static RejectedInterfaceView ToView(UnusableInterface unusable) =>
        new RejectedInterfaceView() { Name = unusable.Name, Verdict = unusable.Verdict.ToString() };
}
