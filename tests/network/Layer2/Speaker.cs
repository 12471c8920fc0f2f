using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

/// <summary>A node's announcer, in a process of its own.</summary>
internal sealed class Speaker : IAsyncDisposable
{
    private Speaker(LabHost host) => Host = host;

    public LabHost Host { get; }

    /// <summary>Starts it and waits until the addresses are announced somewhere.</summary>
    public static async Task<Speaker> StartAsync(LabNode node, params string[] addresses)
    {
        var speaker = await StartIdleAsync(node);
        await speaker.SetAsync(addresses);
        return speaker;
    }

    /// <summary>Starts it with nothing to announce.</summary>
    public static async Task<Speaker> StartIdleAsync(LabNode node, string excluded = "")
    {
        var speaker = new Speaker(node.Host($"announce {excluded}".TrimEnd()));
        await speaker.Host.HearAsync("ready");
        return speaker;
    }

    /// <summary>Announces exactly these, and waits for what becomes of it.</summary>
    /// <param name="addresses"><c>ADDRESS</c> or <c>ADDRESS@INTERFACE,INTERFACE</c>.</param>
    /// <returns>
    /// The outcome: <c>ADDRESS@INTERFACES!REFUSED:WHY~INTERFACE:RIVAL</c>, separated by spaces.
    /// </returns>
    public async Task<string> SetAsync(params string[] addresses)
    {
        await SayAsync(addresses);
        // An address that is still asked for has no outcome yet.
        var outcome = await Host.HearAsync(line =>
            line.StartsWith("outcome", StringComparison.Ordinal) && line.Trim().Count(' ') == addresses.Length);
        return outcome["outcome".Length..].Trim();
    }

    /// <summary>Announces exactly these, where that changes nothing.</summary>
    public Task SayAsync(params string[] addresses) => Host.SayAsync($"set {string.Join(' ', addresses)}");

    /// <summary>Waits for this outcome; others may come before it.</summary>
    public Task AwaitOutcomeAsync(string outcome) =>
        Host.HearAsync(line => line == $"outcome {outcome}");

    /// <summary>Waits for the counters of the only address. A response is counted after it has been sent.</summary>
    public Task AwaitCountersAsync(string address, int requests, int responses) => Wait.UntilAsync(
        async () => (await AskAsync("counters"))
            .StartsWith($"counter {address} {requests} {responses} ", StringComparison.Ordinal),
        () => AskAsync("counters"));

    /// <summary>Asks for one line.</summary>
    public async Task<string> AskAsync(string question)
    {
        await Host.SayAsync(question);
        return await Host.HearAsync(question == "counters" ? "counter" : question);
    }

    /// <summary>Waits until the sockets are open and the announcer's loops have made progress since the call.</summary>
    public async Task AwaitReadyAndLiveAsync()
    {
        var lastIteration = (await AskAsync("state")).Split(' ')[2];
        await Wait.UntilAsync(
            async () =>
            {
                var words = (await AskAsync("state")).Split(' ');
                return words[1] == "True" && words[2] != lastIteration;
            },
            () => Task.FromResult("the sockets are not open, or a loop is stuck"));
    }

    public ValueTask DisposeAsync() => Host.DisposeAsync();
}
