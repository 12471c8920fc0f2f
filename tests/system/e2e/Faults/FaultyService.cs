using System.Text.RegularExpressions;
using Clarion.Testing.Clusters;
using Clarion.Testing.Processes;

namespace Clarion.Tests.E2E.Faults;

/// <summary>Runs the scripts, the client and the CLI for the Service of one fault or one pair of faults.</summary>
/// <param name="number">The value of <c>$N</c>, which makes the names and IPs unique.</param>
internal sealed class FaultyService(LabCluster cluster, ServiceSetup setup, int number)
{
    /// <summary>The folder with the scripts, relative to the root of the repository.</summary>
    public const string ScriptFolder = "tests/system/e2e/Faults";

    /// <summary>Runs a script with the variables and functions of functions.sh.</summary>
    /// <exception cref="CommandFailedException">A command of the script failed.</exception>
    public Task<string> RunAsync(string script, CancellationToken cancellation) =>
        (CreateCommand(script) with { TimeLimit = TimeSpan.FromMinutes(5) }).RunOrThrowAsync(cancellation);

    public Task<IReadOnlyList<ClientResult>> RequestAsync(CancellationToken cancellation) =>
        RealClient.RequestAsync(setup, setup.GetAddresses(number), cancellation);

    public Task<CheckOutput> CheckFromClientAsync(CancellationToken cancellation) =>
        CheckAsync("on the client", "on $CLIENT clarion check $NAME", cancellation);

    /// <summary>Runs the check on the machine of the tests, which has no route to any load balancer IP.</summary>
    /// <param name="triesToConnect">Whether to leave out <c>--no-connect</c>.</param>
    public Task<CheckOutput> CheckFromElsewhereAsync(bool triesToConnect, CancellationToken cancellation) =>
        triesToConnect
            ? CheckAsync("without a route", "clarion check $NAME", cancellation)
            : CheckAsync("with --no-connect", "clarion check $NAME --no-connect", cancellation);

    /// <summary>Returns the lines of <c>clarion warnings</c>, without those about the concurrent trials.</summary>
    public async Task<IReadOnlyList<string>> ListWarningsAsync(CancellationToken cancellation)
    {
        var lines = WarningsOutput.Parse(await CreateCommand("clarion warnings -o json").RunAsync(cancellation));

        // Trials have numbers with three digits, unlike the Services that always exist.
        var otherTrial = $@"^fault-(?!{number})\d\d\d";

        // The faults of several trials can make packets loop for minutes. That notice belongs to no single trial.
        return [.. lines.Where(line => !Regex.IsMatch(line, $"{otherTrial}|packets looped"))];
    }

    private async Task<CheckOutput> CheckAsync(string location, string command, CancellationToken cancellation) =>
        CheckOutput.Parse(location, await CreateCommand($"{command} -o json").RunAsync(cancellation));

    private Command CreateCommand(string script) =>
        cluster.CreateShellCommand($"source {ScriptFolder}/functions.sh\n{setup.FormatVariables(number)}\n{script}");
}
