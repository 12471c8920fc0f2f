using System.Net;
using System.Text.RegularExpressions;
using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Processes.Differential;

namespace Clarion.Tests.Integration.Processes.Stalls;

/// <summary>
/// Lets more peers than the proxy can hold stall in each of the <see cref="StallStates"/>. The tests run alone, because
/// an attack must fill a budget before its first connections time out.
/// </summary>
[CollectionDefinition(nameof(StallTests), DisableParallelization = true)]
[Collection(nameof(StallTests))]
[NeedsTools]
public sealed class StallTests
{
    /// <summary>The number of steps in which the clients arrive. The bystander sends requests after each one.</summary>
    private const int Waves = 3;

    /// <summary>The variable with a regular expression that selects other scenarios than the default ones.</summary>
    private const string SelectionVariable = "CLARION_STALLS";

    private static readonly string[] DefaultScenarios =
    [
        "client/h2-zero-window-small:spread",
        "client/h2-continuation:tunnel",
        "client/h1-chunked-buffered:tunnel",
        "client/h2-body-streamed:spread",
        "client/h2-body-large-headers:spread",
        "client/relay-idle:tunnel",
        "client/websocket-idle:tunnel",
        "endpoint/h1-request-body:spread",
        "auth/grpc-large-message:spread",
        "slowhttptest/body:clarion",
    ];

    public static TheoryData<string> Scenarios => Environment.GetEnvironmentVariable(SelectionVariable) is { } pattern
        ? new TheoryData<string>(AllScenarios.Where(scenario => Regex.IsMatch(scenario, pattern)))
        : new TheoryData<string>(DefaultScenarios);

    private static IEnumerable<string> AllScenarios => StallStates.All
        .SelectMany(state => new[] { $"{state.Name}:spread", $"{state.Name}:tunnel" })
        .Concat(SlowHttpAttack.Scenarios);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Scenarios))]
    public async Task Proxy_serves_a_bystander_within_its_memory_limit(string scenario)
    {
        if (SlowHttpAttack.Scenarios.Contains(scenario))
        {
            using var attack = new SlowHttpAttack();
            await attack.RunAsync(scenario);
            return;
        }

        var parts = scenario.Split(':');
        var state = StallStates.All.Single(state => state.Name == parts[0]);
        var sharesAddress = parts[1] == "tunnel";
        if (!state.NeedsIsolation)
        {
            TestContext.Current.TestOutputHelper?.WriteLine(await RunAsync(state, sharesAddress, IPAddress.Loopback));
            return;
        }

        await RigNamespaces.RunAsync(
            nameof(StallTests),
            async folder =>
            {
                await UseLocalNameServersAsync(folder);
                return await RunAsync(state, sharesAddress, IPAddress.Parse("192.0.2.2"));
            },
            new Dictionary<string, string> { [SelectionVariable] = $"^{scenario}$" });
    }

    /// <returns>A summary of the attack.</returns>
    private static async Task<string> RunAsync(StallState state, bool sharesAddress, IPAddress serverAddress)
    {
        using var server = new StallingServer(state.Server ?? ServerScripts.Reads, serverAddress);
        await using var rig = await StallRig.CreateAsync(state);
        using var clients = new StallingClients(state, rig.Routes, sharesAddress);
        var proxy = await rig.StartProxyAsync(server.Endpoint);
        await AssertReachesStateAsync(state, clients, server);

        for (var i = 0; i < Waves; i++)
            await AddWaveAsync();
        await rig.AssertUnharmedAsync();

        // The metrics only prove that the attack is large enough.
        while (!state.MayEnd && await proxy.GetSheddingAsync() is [])
        {
            Assert.True(clients.Count < 4 * state.Client.Connections, $"{clients.Count} connections fill no budget.");
            await AddWaveAsync();
            await rig.AssertUnharmedAsync();
        }

        return $"{clients.Count} connections caused {server.RequestCount} requests to the server. "
            + $"Shed load: {string.Join(", ", await proxy.GetSheddingAsync())}";

        async Task AddWaveAsync()
        {
            await clients.AddAsync(state.Client.Connections / Waves);
            await rig.Bystander.VisitAsync();
        }
    }

    private static async Task AssertReachesStateAsync(StallState state, StallingClients clients, StallingServer server)
    {
        var reply = await clients.ProbeAsync();
        Assert.True(
            state.Reply is null || reply == state.Reply,
            $"The script does not reach its state: a single client got \"{reply}\" instead of \"{state.Reply}\".");
        await Eventually.WaitUntilAsync(
            "the script reaches its server", Bystander.Timeout,
            _ => Task.FromResult(state.Server is null || server.IsReached), Cancellation);
    }

    /// <summary>Replaces resolv.conf in this mount namespace. Three servers use up the resolution timeout.</summary>
    private static async Task UseLocalNameServersAsync(string folder)
    {
        var file = Path.Combine(folder, "resolv.conf");
        var lines = Enumerable.Range(1, 3).Select(number => $"nameserver 127.0.0.{number}");
        await File.WriteAllLinesAsync(file, lines, Cancellation);
        await new Command("mount", "--bind", file, "/etc/resolv.conf").RunOrThrowAsync(Cancellation);
    }
}
