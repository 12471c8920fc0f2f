using System.Text.Json.Nodes;

namespace Clarion.Inspection.Sites;

/// <summary>Formats paths and sites, so that every command shows them in the same way.</summary>
internal static class PathSections
{
    /// <summary>The number of rules or backends that one step lists. JSON and YAML output contain all.</summary>
    private const int MaxLinesPerStep = 3;

    /// <summary>The number of sites that fit on a screen.</summary>
    private const int MaxListedSites = 20;

    /// <summary>Creates the answer of a report: the verdict as the title, and one line for each step.</summary>
    /// <param name="title">The name of the site or Service.</param>
    public static IEnumerable<Section> Create(string title, TrafficPath path) =>
    [
        new FactsSection("verdict", [new Fact("", "state", path.Verdict)]) { IsMachineReadableOnly = true },
        new TableSection(
            "path", [new Column("", "step"), new Column("", "state"), new Column("", "observed")],
            [.. path.Steps.Select(CreateRow)])
        {
            Title = $"{title}: {path.Summary}",
        },
    ];

    /// <summary>Creates the table of sites, the worst first.</summary>
    public static TableSection CreateSitesTable(ClusterView cluster, GatewayView view, IEnumerable<Site> sites) => new(
        "sites",
        [
            new Column("SITE", "host"), new Column("STATE", "state"), new Column("CERTIFICATE", "certificateExpiry"),
            new Column("PODS", "readyEndpoints") { IsNumber = true }, new Column("PROTECTION", "protection"),
        ],
        [
            .. from site in sites
               let path = TrafficPath.ForSite(cluster, view, site)
               orderby path.State descending
               select new Cell[]
               {
                   (Cell)site.Host with { Subject = site.Host },
                   ((Cell)path.Verdict).WithTone(path.Tone),
                   CreateCertificateCell(site, path, view.Now),
                   site.ReadyEndpoints is { } count ? count : Cell.None,
                   site.Protection,
               },
        ])
    {
        Title = "Sites",
        Limit = (MaxListedSites, "use -o yaml"),
    };

    /// <summary>Creates a cell with the remaining lifetime of a site's certificate. Its value is the expiry.</summary>
    public static Cell CreateCertificateCell(Site site, TrafficPath path, DateTimeOffset now)
    {
        var step = path.Steps.FirstOrDefault(entry => entry.Stage == PathStage.Certificate);
        var tone = step is null or { State: StepState.Ok } ? Tone.Plain : step.Tone;
        if (site.Certificate is not { } certificate)
            return tone == Tone.Bad ? new Cell("unusable", null) { Tone = tone } : Cell.None;

        var remaining = certificate.NotAfter - now;
        var text = remaining switch
        {
            { Ticks: < 0 } => "expired",
            _ when !certificate.Covers(site.Host) => certificate.IsDefault ? "default" : "other name",
            _ when tone == Tone.Bad => "not valid",
            { TotalHours: < 48 } => $"{Cell.FormatCount((int)remaining.TotalHours, "hour")} left",
            _ => $"{remaining.Days} days left",
        };
        return Cell.FromAge(certificate.NotAfter, now) with { Text = text, Tone = tone, IsVolatile = false };
    }

    private static Cell[] CreateRow(TrafficStep step)
    {
        var more = step.Lines.Count > MaxLinesPerStep ? $" and {step.Lines.Count - MaxLinesPerStep} more" : "";
        var observed = new Cell(
            string.Join("; ", step.Lines.Take(MaxLinesPerStep)) + more,
            new JsonArray([.. step.Lines.Select(line => JsonValue.Create(line))]));
        return [step.Label, ((Cell)step.State.ToString().ToLowerInvariant()).WithTone(step.Tone), observed];
    }
}
