using System.Globalization;

namespace Clarion.Commands.Dashboard;

/// <summary>
/// The content of a dashboard page at one point in time: a health summary and the document with the details.
/// </summary>
internal sealed record PageContent(
    Tone Tone, string Headline, string Detail, Document Document, DateTimeOffset Timestamp)
{
    public string Version => Timestamp.UtcTicks.ToString(CultureInfo.InvariantCulture);

    /// <summary>
    /// Renders the complete page. The script in the browser only refetches this HTML and applies the differences to the
    /// DOM.
    /// </summary>
    public string ToHtml(string cluster, string filter)
    {
        var html = new HtmlRenderer(filter.Trim());
        var sections = HtmlRenderer.GetVisibleSections(Document).ToList();
        html.Append($"""
            <!doctype html><html lang="en"><head><meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>{Headline} · Clarion</title><link rel="icon" href="data:,">
            <link rel="stylesheet" href="page.css"><script type="module" src="page.js"></script></head>
            <body><header><a class="name" href="./">Clarion</a><span class="Faint">{cluster}</span>
            <form role="search" action="./"><input type="search" name="filter" value="{filter}" autocomplete="off"
             aria-label="Filter" placeholder="Filter by name, address or node"></form>
            <button hidden>Pause</button><p id="connection" role="alert"></p></header>
            <main data-version="{Version}">
            <div id="verdict" class="{Tone}" role="status"><h1>{Headline}</h1><p>{Detail}</p></div>
            <nav aria-label="Sections">
            """);
        foreach (var section in sections.Where(section => section.Title is not null))
            html.Append($"<a href='#{section.Key}'>{section.Title}</a>");
        var time = Timestamp.UtcDateTime.ToString("HH:mm:ss", CultureInfo.InvariantCulture);
        html.Append($"<span class='Faint'>as of {time} UTC</span></nav>");
        sections.ForEach(html.Write);
        html.Append($"</main></body></html>");
        return html.ToString();
    }
}
