using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.E2E.Faults;

/// <summary>Injects one fault or a pair of faults, and compares <c>clarion check</c> with the client.</summary>
/// <remarks>
/// <list type="number">
/// <item>Create the Service. Unless the fault exists from the start, wait until the client and the check pass.</item>
/// <item>Inject the faults. For a single fault, wait until the client has the expected result.</item>
/// <item>Run both checks. A silent outage fails the trial at once. A diagnosis may take several rounds.</item>
/// <item>Repair the faults, and wait until the client succeeds and <c>clarion warnings</c> lists nothing.</item>
/// </list>
/// </remarks>
internal sealed class FaultTrial(FaultyService service, IReadOnlyList<Fault> faults, CancellationToken cancellation)
{
    /// <summary>The limit for each wait. Kubernetes takes up to 50 s to mark a node NotReady.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    /// <summary>The time that a speaker gets to report an announcement that the client has already used.</summary>
    private static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(3);

    private Observation? observation;

    /// <summary>The expectations apply only to a single fault, because one fault can hide or heal another.</summary>
    private Fault? SingleFault => faults is [var fault] ? fault : null;

    /// <summary>Runs the trial. The caller restores the cluster.</summary>
    public async Task<TrialResult> RunAsync()
    {
        try
        {
            await service.RunAsync($"PHASE=prepare\n{faults[0].Prepare}\nPHASE=create create_service", cancellation);
            if (faults[0].Inject is not null)
                await WaitUntilWorkingAsync();
            foreach (var script in faults.Select(fault => fault.Inject).OfType<string>())
                await service.RunAsync($"PHASE=inject\n{script}", cancellation);
            var problems = await ObserveAsync();
            return new TrialResult(observation, problems.Count > 0 ? problems : await RepairAsync());
        }
        catch (Exception exception) when (exception is CommandFailedException or TimeoutException)
        {
            return new TrialResult(observation, [exception.Message]);
        }
    }

    /// <summary>Repairs the faults, and returns the warnings that do not expire.</summary>
    private async Task<IReadOnlyList<string>> RepairAsync()
    {
        if (SingleFault is { Inject: null, Repair: null, Outage: not Outage.None })
        {
            await service.RunAsync("restore", cancellation);
        }
        else
        {
            await service.RunAsync($"revert inject\n{SingleFault?.Repair}", cancellation);
            await WaitForClientAsync("after the repair");
        }

        var start = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var warnings = await service.ListWarningsAsync(cancellation);
            if (warnings.Count == 0 || TimeProvider.System.GetElapsedTime(start) > Timeout)
                return [.. warnings.Select(line => $"The repair leaves a warning: {line}")];
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, cancellation);
        }
    }

    private Task<IReadOnlyList<ClientResult>> WaitForClientAsync(string when) => Eventually.WaitUntilAsync(
        $"the client succeeds {when}", Timeout, service.RequestAsync,
        results => !results.Any(result => result.HasFailed), cancellation);

    private async Task WaitUntilWorkingAsync()
    {
        await WaitForClientAsync("before the fault");
        await Eventually.WaitUntilAsync(
            "the verdict is Announced and no step fails before the fault", Timeout, service.CheckFromClientAsync,
            check => check.Entries.Count > 0
                && check.Entries.All(entry => entry.Verdict == "Announced" && entry.Result != "failed"),
            cancellation);
    }

    /// <summary>Observes the Service until the result is clear, and returns the problems.</summary>
    private async Task<IReadOnlyList<string>> ObserveAsync()
    {
        var start = TimeProvider.System.GetTimestamp();
        var hadFalseAlarm = false;
        while (true)
        {
            observation = await ObserveOnceAsync();
            var hasTimedOut = TimeProvider.System.GetElapsedTime(start) > Timeout;
            if (!await IsClientUnchangedAsync(observation))
            {
                if (hasTimedOut)
                    return ["The client's result keeps changing."];
                continue;
            }

            List<string> outages = [.. observation.FindSilentOutages()];
            List<string> alarms = [.. observation.FindFalseAlarms()];
            List<string> problems =
                [.. outages, .. alarms, .. observation.FindContradictions(), .. observation.FindErrors()];
            if (SingleFault is { } fault)
                problems.AddRange([.. FindUnexpectedClients(observation), .. observation.FindWrongDiagnoses(fault)]);
            // A false alarm counts only if it outlasts the report delay, even at the end of the timeout.
            var isFinal = alarms.Count > 0 ? hadFalseAlarm : hasTimedOut;
            if (problems.Count == 0 || outages.Count > 0 || isFinal)
                return problems;

            hadFalseAlarm = alarms.Count > 0;
            await Task.Delay(hadFalseAlarm ? ReportDelay : TimeSpan.FromSeconds(1), TimeProvider.System, cancellation);
        }
    }

    private async Task<Observation> ObserveOnceAsync()
    {
        var start = TimeProvider.System.GetTimestamp();
        var client = await service.RequestAsync(cancellation);
        while (!client.All(IsExpected) && TimeProvider.System.GetElapsedTime(start) < Timeout)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(300), TimeProvider.System, cancellation);
            client = await service.RequestAsync(cancellation);
        }

        // Concurrent checks compete for a router's ICMP errors, of which Linux sends one per second for a missing IPv4
        // route (net.ipv4.route.error_cost). A repeated observation therefore runs one check at a time.
        var fromClient = service.CheckFromClientAsync(cancellation);
        if (observation is not null)
            await fromClient;
        var checks = await Task.WhenAll(
            fromClient, service.CheckFromElsewhereAsync(faults.Any(fault => fault.AffectsOnlyClients), cancellation));
        return new Observation(client, checks[0], checks[1]);
    }

    /// <summary>
    /// Returns whether the client's result still holds after the checks. If it does not, the checks ran while the fault
    /// took effect or healed, and prove nothing.
    /// </summary>
    private async Task<bool> IsClientUnchangedAsync(Observation current) =>
        (await service.RequestAsync(cancellation)).Select(result => result.HasFailed)
        .SequenceEqual(current.Client.Select(result => result.HasFailed));

    private bool IsExpected(ClientResult result) =>
        SingleFault is not { } fault || fault.ShouldFail(result.Address.AddressFamily) == result.HasFailed;

    private IEnumerable<string> FindUnexpectedClients(Observation current) =>
        from result in current.Client
        where !IsExpected(result)
        select $"The client unexpectedly {(result.HasFailed ? "fails" : "succeeds")} on {result.Address}.";
}

/// <summary>The outcome of a <see cref="FaultTrial"/>.</summary>
/// <param name="Observation">The last observation, or null if the trial ended before the first one.</param>
/// <param name="Problems">The violated expectations. The trial has passed if there are none.</param>
internal sealed record TrialResult(Observation? Observation, IReadOnlyList<string> Problems);
