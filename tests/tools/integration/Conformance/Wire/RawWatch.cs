using System.Text.Json.Nodes;

namespace Clarion.Tests.Integration.Conformance.Wire;

/// <summary>An open watch that is read one event at a time. Disposing it closes the watch.</summary>
internal sealed class RawWatch : IDisposable
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(20);

    private readonly HttpResponseMessage response;
    private readonly StreamReader reader;
    private readonly CancellationToken cancellation;

    public RawWatch(HttpResponseMessage response, Stream body, CancellationToken cancellation)
    {
        this.response = response;
        this.cancellation = cancellation;
        reader = new StreamReader(body);
    }

    public string? ContentType => response.Content.Headers.ContentType?.ToString();

    /// <summary>Reads the next event, or returns null if the server ended the watch.</summary>
    public async Task<WatchedEvent?> NextAsync()
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(ReadTimeout);
        return await reader.ReadLineAsync(timeout.Token) is { } line && JsonNode.Parse(line) is { } parsed
            ? new WatchedEvent(parsed.GetText("type")!, parsed["object"]!)
            : null;
    }

    /// <summary>Reads the given number of events, or fewer if the watch ends first.</summary>
    public async Task<IReadOnlyList<WatchedEvent>> NextAsync(int count)
    {
        var events = new List<WatchedEvent>();
        while (events.Count < count && await NextAsync() is { } next)
            events.Add(next);
        return events;
    }

    public void Dispose()
    {
        reader.Dispose();
        response.Dispose();
    }
}
