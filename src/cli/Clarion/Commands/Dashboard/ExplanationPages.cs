using System.Collections.Concurrent;
using Clarion.Commands.Explain;

namespace Clarion.Commands.Dashboard;

/// <summary>
/// Creates the pages that show the output of <c>clarion explain</c>. They take additional API requests, so the last
/// page of each subject is kept for an outage of the API server. This class is thread-safe.
/// </summary>
internal sealed class ExplanationPages(ClusterSession session, LiveOverview overview)
{
    /// <summary>The number of pages that are kept. An open page is added again with each refresh.</summary>
    private const int MaxKeptPages = 64;

    private readonly ConcurrentDictionary<string, PageContent> lastPages = new(StringComparer.Ordinal);

    /// <summary>Returns the current page, or the last one if the cluster cannot be read.</summary>
    public async Task<PageContent> GetAsync(string subject, CancellationToken cancellationToken)
    {
        using var remaining = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var outage = overview.WaitForOutageAsync(remaining.Token);
        var explanation = ExplainCommand.ExplainAsync(session, subject, null, remaining.Token);
        var isOutage = await Task.WhenAny(outage, explanation) == outage;
        await remaining.CancelAsync();
        if (isOutage)
            return GetLastPage(subject, await outage);

        var result = await explanation;
        if (result is { ExitCode: ExitCode.Unreachable, ErrorMessage: { } error })
            return GetLastPage(subject, error);

        var sections = (result.Document?.Sections ?? []).OrderByDescending(section => section.Key == "whatToDo");
        var (tone, summary) = Summarize(result);
        if (lastPages.Count >= MaxKeptPages)
            lastPages.Clear();
        return lastPages[subject] =
            new PageContent(tone, subject, summary, new Document([.. sections]), session.Time.GetUtcNow());
    }

    /// <summary>Summarizes an explanation. The summary is good only if no advice or gap qualifies it.</summary>
    internal static (Tone Tone, string Summary) Summarize(CommandOutcome result)
    {
        if (result.ExitCode != ExitCode.Success)
            return (Tone.Bad, result.ErrorMessage ?? "Problems found.");
        var sections = result.Document?.Sections ?? [];
        var advice = sections.OfType<TextSection>().Where(section => section.Key == "whatToDo");
        if (advice.SelectMany(section => section.Lines).Any(line => line.Tone is Tone.Warning or Tone.Bad))
            return (Tone.Warning, "Review the notices below.");
        if (sections.Any(section => section is { Key: "notChecked", IsEmpty: false }))
            return (Tone.Warning, "No problems found, but some checks could not be run.");
        return (Tone.Good, "No problems found.");
    }

    private PageContent GetLastPage(string subject, string error) => lastPages.TryGetValue(subject, out var page)
        ? page.MarkStale(error, session.Time.GetUtcNow())
        : new PageContent(Tone.Bad, subject, error, new Document(), session.Time.GetUtcNow());
}
