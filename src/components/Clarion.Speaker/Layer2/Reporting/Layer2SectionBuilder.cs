using Clarion.Api.Reports;

namespace Clarion.Speaker.Layer2.Reporting;

/// <summary>Builds the layer 2 section of the speaker's report. The report writer's loop owns it.</summary>
internal sealed class Layer2SectionBuilder(Layer2Protocol layer2)
{
    /// <summary>The maximum number of IPs in a report, which is about 600 kB. An object may have 1.5 MB.</summary>
    private const int MaxAddresses = 6_000;

    private AnnouncerView? source;
    private Layer2Section section = new();

    /// <summary>Returns the section, which is the same instance until the announcer's state changes.</summary>
    public Layer2Section Build()
    {
        var view = layer2.AnnouncerView;
        if (ReferenceEquals(view, source))
            return section;
        source = view;
        section = new Layer2Section
        {
            Addresses = [.. view.Outcomes.OrderBy(outcome => outcome.Address).Take(MaxAddresses).Select(CreateEntry)],
            OmittedAddresses = Math.Max(0, view.Outcomes.Length - MaxAddresses),
        };
        return section;
    }

    private static Layer2Address CreateEntry(AnnouncementOutcome outcome) => new()
    {
        Address = outcome.Address.ToString(),
        Interfaces = outcome.Interfaces,
        UnusableInterfaces =
        [
            .. outcome.UnusableInterfaces.Select(
                unusable => new Layer2UnusableInterface { Name = unusable.Name, Reason = unusable.Verdict.ToString() }),
        ],
        Conflicts =
        [
            .. outcome.Conflicts.Select(conflict => new Layer2Conflict
            {
                Interface = conflict.Interface,
                Mac = conflict.Mac.ToString(),
                IsNode = conflict.IsNode,
                IsDefended = conflict.IsDefended,
            }),
        ],
    };
}
