namespace Clarion.Tests.E2E.Faults;

/// <summary>The results of the client and of two runs of <c>clarion check</c> at about the same time.</summary>
/// <param name="FromClient">The check on the client's host, where step 5 tests the real path.</param>
/// <param name="FromElsewhere">The check on a machine that reaches only the API server.</param>
internal sealed record Observation(
    IReadOnlyList<ClientResult> Client, CheckOutput FromClient, CheckOutput FromElsewhere)
{
    private CheckOutput[] Checks => [FromClient, FromElsewhere];

    /// <summary>Returns a sentence for each check that reports success for an IP on which the client fails.</summary>
    public IEnumerable<string> FindSilentOutages() =>
        from client in Client
        where client.HasFailed
        from check in Checks
        where check.ExitCode == 0 || check.Find(client.Address)?.Result == "passed"
        select $"Silent outage: the client fails on {client.Address}, but the check {check.Location} reports success.";

    /// <summary>Returns a sentence for each verdict that is Down for an IP on which the client succeeds.</summary>
    public IEnumerable<string> FindFalseAlarms() =>
        from client in Client
        where !client.HasFailed
        from check in Checks
        where check.Find(client.Address)?.Verdict == "Down"
        select $"False alarm: the client succeeds on {client.Address}, but the verdict {check.Location} is Down.";

    /// <summary>Returns a sentence for each failed check that shows a good verdict.</summary>
    public IEnumerable<string> FindContradictions() =>
        from check in Checks
        from entry in check.Entries
        where entry is { Result: "failed", Verdict: "Announced" }
        select $"The check {check.Location} fails for {entry.Address}, but shows the verdict Announced.";

    /// <summary>Returns a sentence for each check that ended without a result.</summary>
    public IEnumerable<string> FindErrors() =>
        Checks.Where(check => check.Entries.Count == 0).Select(check => $"The check {check.Location} has no result.");

    /// <summary>Returns a sentence for each check that lacks the diagnosis that a fault expects.</summary>
    public IEnumerable<string> FindWrongDiagnoses(Fault fault)
    {
        if (fault.Diagnosis is not { } pattern)
        {
            if (FromClient.ExitCode != 0 || FromElsewhere.ExitCode == 1)
                yield return "The condition is harmless, but the check does not pass.";
            yield break;
        }

        foreach (var check in fault.AffectsOnlyClients ? [FromClient] : Checks)
        {
            var diagnosed = Client.Where(client => check.Find(client.Address)?.HasLine(pattern) == true).ToList();
            if (diagnosed.Count == 0 || Client.Any(client => client.HasFailed && !diagnosed.Contains(client)))
                yield return $"The check {check.Location} lacks the diagnosis \"{pattern}\".";
        }
    }

    /// <summary>Returns the client's results, the verdicts, both exit codes and the reason codes in one line.</summary>
    public string Summarize()
    {
        var codes = Checks.SelectMany(check => check.Entries).SelectMany(entry => entry.Lines)
            .Select(line => line.Split(':')[0].Split(' ')[2]).Where(code => code.Length > 0).Distinct();
        var verdicts = string.Join(',', FromClient.Entries.Select(entry => entry.Verdict));
        return $"client {string.Join(',', Client),-11}  {verdicts,-17}  exit {FromClient.ExitCode},"
            + $"{FromElsewhere.ExitCode}  {string.Join(',', codes)}";
    }

    public override string ToString() => $"{FromClient}\n  {FromElsewhere}";
}
