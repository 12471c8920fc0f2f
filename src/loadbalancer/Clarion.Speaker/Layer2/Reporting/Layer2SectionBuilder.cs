using Clarion.Announcing.Layer2;
using Clarion.Api.Reports;

namespace Clarion.Speaker.Layer2.Reporting;

/// <summary>Builds the layer 2 section of the speaker's report. The report writer's loop owns it.</summary>
internal sealed class Layer2SectionBuilder(Layer2Protocol layer2)
{
    /// <summary>The size limit of the section, which is enough for 10,000 IPs. An object may have 1.5 MiB.</summary>
    private const int MaxBytes = 1_000_000;

    /// <summary>The size of an entry's JSON without its values.</summary>
    private const int EntryBytes = 70;

    /// <summary>The largest size of a conflict or an unusable interface.</summary>
    private const int ProblemBytes = 100;

    private SnapshotDictionary<IpAddress, AnnouncementOutcome>? source;
    private Layer2Section section = new();

    /// <summary>Returns the section, which is the same instance until the announcer's state changes.</summary>
    public Layer2Section Build()
    {
        var outcomes = layer2.AnnouncerView.Outcomes;
        if (ReferenceEquals(outcomes, source))
            return section;
        source = outcomes;
        var entries = new List<Layer2Address>(outcomes.Count);
        var size = 0;
        foreach (var address in outcomes.Keys.Order())
        {
            var entry = CreateEntry(outcomes[address]);
            size += EstimateSize(entry);
            if (size > MaxBytes)
                break;
            entries.Add(entry);
        }

        section = new Layer2Section { Addresses = entries, OmittedAddresses = outcomes.Count - entries.Count };
        return section;
    }

    private static int EstimateSize(Layer2Address entry) => EntryBytes + entry.Address.Length
        + entry.Interfaces.Sum(name => name.Length + "\"\",".Length)
        + ((entry.Conflicts.Count + entry.UnusableInterfaces.Count) * ProblemBytes);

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
