using System.Globalization;
using Clarion.Inspection.Sites;

namespace Clarion.Commands.Dashboard;

/// <summary>
/// The content of a dashboard page at one point in time: a health summary and the document with the details.
/// </summary>
internal sealed record PageContent(
    Tone Tone, string Headline, string Detail, Document Document, DateTimeOffset Timestamp)
{
    public string Version => Timestamp.UtcTicks.ToString(CultureInfo.InvariantCulture);

    /// <summary>The path to draw above the document, or null.</summary>
    public TrafficPath? Path { get; init; }

    /// <summary>The choices of the namespace filter, or null for a page without filters.</summary>
    public IReadOnlyList<string>? Namespaces { get; init; }

    /// <summary>The age of the content and why it cannot be refreshed, or null if it is current.</summary>
    private (string Age, string Cause)? Staleness { get; init; }

    /// <summary>The icon, which shows the health while the browser's tab is in the background.</summary>
    private string Icon => "data:image/svg+xml," + Uri.EscapeDataString(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 2 2'><circle cx='1' cy='1' r='0.8' "
        + $"fill='{IconColor}'/></svg>");

    private string IconColor => Tone switch
    {
        _ when Staleness is not null => "orange",
        Tone.Good => "seagreen",
        Tone.Bad => "crimson",
        Tone.Warning => "orange",
        _ => "gray",
    };

    /// <summary>Returns a copy that shows its age, because the cluster cannot be read.</summary>
    /// <param name="cause">A complete sentence.</param>
    public PageContent MarkStale(string cause, DateTimeOffset now) =>
        this with { Staleness = (Cell.FromAge(Timestamp, now).Text, cause) };

    /// <summary>
    /// Renders the complete page. The script in the browser only refetches this HTML and applies the differences to the
    /// DOM.
    /// </summary>
    public string ToHtml(string cluster, PageQuery query)
    {
        var html = new HtmlRenderer(query);
        html.Append($"""
            <!doctype html><html lang="en"><head><meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>{(Staleness is null ? Headline : "Stale")} · Clarion</title><link rel="icon" href="{Icon}">
            <link rel="stylesheet" href="page.css"><script type="module" src="page.js"></script></head>
            <body><header><a class="skip" href="#content">Skip to content</a><span class="name">Clarion</span>
            <nav aria-label="Pages">
            """);
        foreach (var (page, title) in PageQuery.Tabs)
        {
            var url = new PageQuery(page) { Namespace = query.Namespace }.ToUrl();
            html.Append($"<a href='{url}' aria-current='{(page == query.Page ? "page" : "false")}'>{title}</a>");
        }

        html.Append($"""
            </nav><button id="pause" hidden>Pause</button><p id="connection" role="alert"></p></header>
            <main id="content" data-version="{Version}">
            """);

        // The age is outside the alert, so that a screen reader does not announce each update.
        if (Staleness is var (age, cause))
        {
            html.Append($"<p id='stale'><strong>Stale: this page is {age} old.</strong> ");
            html.Append($"<span role='alert'>{cause}</span></p>");
        }

        html.Append($"<div id='verdict' class='{Tone}' role='status'><h1>{Headline}</h1><p>{Detail}</p></div>");
        if (Namespaces is not null)
            WriteFilters(html, query, Namespaces);
        if (Path is not null)
            html.Write(Path);
        foreach (var section in Document.Sections.Where(section => !section.IsEmpty && !section.IsMachineReadableOnly))
            html.Write(section);
        var time = Timestamp.UtcDateTime.ToString("HH:mm:ss", CultureInfo.InvariantCulture);
        html.Append($"<p id='source' class='Faint'>{cluster} · as of {time} UTC</p></main></body></html>");
        return html.ToString();
    }

    private static void WriteFilters(HtmlRenderer html, PageQuery query, IReadOnlyList<string> namespaces)
    {
        html.Append($"""
            <form id="filters" role="search"><input type="search" name="filter" value="{query.Filter}"
             autocomplete="off" aria-label="Filter" placeholder="Filter by name, URL, IP or node">
            <select name="namespace" aria-label="Namespace">
            """);
        foreach (var ns in namespaces.Prepend("").Union([query.Namespace]))
        {
            html.Append($"<option id='namespace-{ns}' value='{ns}' {(ns == query.Namespace ? "selected" : "")}>");
            html.Append($"{(ns.Length > 0 ? ns : "All namespaces")}</option>");
        }

        html.Append($"</select><input type='hidden' name='sort' value='{query.Sort}'><button>Apply</button></form>");
    }
}
