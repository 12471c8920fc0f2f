using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

/// <summary>Controls a layer 2 announcer that runs in a separate process.</summary>
internal sealed class Speaker : IAsyncDisposable
{
    private Speaker(NamespacedProcess host) => Host = host;

    public NamespacedProcess Host { get; }

    /// <summary>Starts the announcer and waits until it reports an outcome for each address.</summary>
    public static async Task<Speaker> StartAsync(LabNode node, params string[] addresses)
    {
        var speaker = await StartIdleAsync(node);
        await speaker.AnnounceAsync(addresses);
        return speaker;
    }

    /// <summary>Starts the announcer with no addresses.</summary>
    /// <param name="arguments">Patterns of excluded interfaces, and <c>--paced</c> for 10 frames per second.</param>
    public static async Task<Speaker> StartIdleAsync(LabNode node, string arguments = "")
    {
        var speaker = new Speaker(node.StartHost($"announce {arguments}".TrimEnd()));
        await speaker.Host.WaitForLineAsync("ready");
        return speaker;
    }

    /// <summary>Replaces the set of announced addresses and waits for the outcome.</summary>
    /// <param name="addresses">The addresses, each as <c>ADDRESS</c> or <c>ADDRESS@INTERFACE,INTERFACE</c>.</param>
    /// <returns>
    /// One <c>ADDRESS@INTERFACES!UNUSABLE:REASON~INTERFACE:CONFLICTING-HOST</c> entry per address, separated by spaces.
    /// </returns>
    public async Task<string> AnnounceAsync(params string[] addresses)
    {
        await SendAddressesAsync(addresses);
        // An address has no outcome while its conflict probe is in progress.
        var outcome = await Host.WaitForLineAsync(line =>
            line.StartsWith("outcome", StringComparison.Ordinal) && line.Trim().Count(' ') == addresses.Length);
        return outcome["outcome".Length..].Trim();
    }

    /// <summary>Replaces the set of announced addresses without waiting for an outcome.</summary>
    public Task SendAddressesAsync(params string[] addresses) =>
        Host.WriteLineAsync($"set {string.Join(' ', addresses)}");

    /// <summary>Waits for the given outcome and skips any earlier ones.</summary>
    public Task WaitForOutcomeAsync(string outcome) =>
        Host.WaitForLineAsync(line => line == $"outcome {outcome}");

    /// <summary>
    /// Waits until the counters have the given values. The speaker must announce only one address. Waiting is necessary
    /// because a response is counted after it is sent.
    /// </summary>
    public Task WaitForCountersAsync(string address, int requests, int responses) => Wait.UntilAsync(
        async () => (await QueryAsync("counters"))
            .StartsWith($"counter {address} {requests} {responses} ", StringComparison.Ordinal),
        () => QueryAsync("counters"));

    /// <summary>Sends a query command and returns its one-line response.</summary>
    public async Task<string> QueryAsync(string command)
    {
        await Host.WriteLineAsync(command);
        return await Host.WaitForLineAsync(command == "counters" ? "counter" : command);
    }

    /// <summary>Waits until the sockets are open and the announcer's loops have made progress since the call.</summary>
    public async Task WaitUntilReadyAndLiveAsync()
    {
        var lastIteration = (await QueryAsync("state")).Split(' ')[2];
        await Wait.UntilAsync(
            async () =>
            {
                var fields = (await QueryAsync("state")).Split(' ');
                return fields[1] == "True" && fields[2] != lastIteration;
            },
            () => Task.FromResult("the sockets are not open, or a loop is stuck"));
    }

    public ValueTask DisposeAsync() => Host.DisposeAsync();
}
