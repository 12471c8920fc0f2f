using Clarion.Health;

namespace Clarion.Checks.Evaluation;

/// <summary>The steps for one IP or for the nodes, and the conclusion that follows from them.</summary>
/// <param name="Summary">One sentence that explains the outcome.</param>
public sealed record CheckResult(IReadOnlyList<StepResult> Steps, CheckOutcome Outcome, string Summary)
{
    /// <summary>
    /// Concludes whether clients can reach an IP. Success requires an Announced verdict, no failed step, and evidence:
    /// either the connections of step 5, or every applicable probe of steps 2 to 4. An Unverified IP needs step 5.
    /// </summary>
    /// <param name="steps">The results in the order of the steps.</param>
    /// <param name="verdict">The state of the IP, from <see cref="HealthEvaluator"/>.</param>
    public static CheckResult Conclude(IReadOnlyList<StepResult> steps, HealthState verdict)
    {
        var client = steps.FirstOrDefault(step => step is { Step: CheckStep.Client, HaveOrdinaryPacketsPassed: true });
        var hasConnected = client is not null;
        List<StepResult> final = [.. steps.Select(step => client?.Traffic >= step.Traffic ? Override(step) : step)];
        if (final.Exists(step => step.Status == StepStatus.Failed))
            return new CheckResult(final, CheckOutcome.Failed, DescribeFailure(final));
        if (verdict is HealthState.Down or HealthState.Degraded)
            return new CheckResult(final, CheckOutcome.Failed, $"No step failed, but the verdict is {verdict}.");

        if (final.Exists(step => step.Reason == CheckReason.MtuBlackHole))
        {
            return new CheckResult(
                final, CheckOutcome.Inconclusive,
                "Full-size probes were lost. Transfer a large file to find out whether clients are affected.");
        }

        var unverified = final.Where(IsUnverified).ToList();
        if (!hasConnected && unverified.Count > 0)
        {
            return new CheckResult(
                final, CheckOutcome.Inconclusive,
                $"It is not verified that clients can connect: {FormatSteps(unverified)} could not be completed.");
        }

        if (unverified.Exists(step => step.Step == CheckStep.Service))
        {
            return new CheckResult(
                final, CheckOutcome.Inconclusive, "This machine can connect, but step 1 lists what was not verified.");
        }

        if (verdict == HealthState.Unknown)
            return new CheckResult(final, CheckOutcome.Inconclusive, "No step failed, but the verdict is Unknown.");
        if (verdict == HealthState.Unverified && !hasConnected)
        {
            return new CheckResult(
                final, CheckOutcome.Inconclusive, "No step failed, but only step 5 on a client can verify this IP.");
        }

        return new CheckResult(final, CheckOutcome.Passed, DescribeSuccess(hasConnected, unverified));
    }

    /// <summary>Returns the step that best explains a failed or inconclusive outcome, or null if none does.</summary>
    public StepResult? FindCause()
    {
        if (Outcome == CheckOutcome.Passed)
            return null;
        if (Outcome == CheckOutcome.Inconclusive)
        {
            return Steps.FirstOrDefault(step => step.Reason == CheckReason.MtuBlackHole)
                ?? Steps.FirstOrDefault(step => step is { Step: CheckStep.Request, Status: StepStatus.Inconclusive })
                ?? Steps.FirstOrDefault(IsUnverified);
        }

        var failed = Steps.FirstOrDefault(step => step.Status == StepStatus.Failed);
        return failed?.Reason == CheckReason.ClientCannotConnect ? Steps.FirstOrDefault(IsSilent) ?? failed : failed;
    }

    /// <summary>Returns whether the ordinary packets of a probe got no reply.</summary>
    private static bool IsSilent(StepResult step) => !step.HaveOrdinaryPacketsPassed
        && step is { Status: StepStatus.Inconclusive, Reason: not (null or CheckReason.ProbeUnavailable) };

    private static string DescribeSuccess(bool hasConnected, List<StepResult> unverified)
    {
        if (!hasConnected)
            return "The IP is reachable from another node. No connection from a client was tested.";
        return unverified.Count == 0
            ? "The IP is reachable from this machine."
            : $"The IP is reachable from this machine. Not every probe of {FormatSteps(unverified)} could be sent.";
    }

    private static StepResult Override(StepResult step)
    {
        var isProbe = step.Step is CheckStep.Neighbor or CheckStep.Layer2Tcp or CheckStep.BgpTcp;
        var isOverridable = step.Status == StepStatus.Inconclusive || step.MayAffectOnlyNodes;
        if (!isProbe || !isOverridable)
            return step;
        // A probe that was never sent has no result to override. It remains a part that was not verified.
        return step.Reason == CheckReason.ProbeUnavailable
            ? step
            : step with { Status = StepStatus.Overridden, Reason = null };
    }

    private static bool IsUnverified(StepResult step) =>
        step.Status == StepStatus.Inconclusive || (step.Status == StepStatus.Skipped && step.Step != CheckStep.Client);

    private static string DescribeFailure(List<StepResult> steps)
    {
        var first = steps.Find(step => step.Status == StepStatus.Failed)!;
        if (first.Step != CheckStep.Client)
            return $"Step {(int)first.Step} failed.";

        if (first.Reason is CheckReason.MtuBlackHole or CheckReason.ApplicationNoResponse)
            return "Step 5 failed: this machine can connect, but cannot exchange data.";

        // The client's failure shows that an earlier silence was not caused by a policy for node addresses.
        if (steps.Find(IsSilent) is { } silent)
            return $"Step 5 failed, and step {(int)silent.Step} shows where the traffic is lost.";
        var unverified = steps.FindAll(IsUnverified);
        return unverified.Count == 0
            ? "Only step 5 failed: the IP is reachable from another node, but not from this machine."
            : $"Only step 5 failed, but {FormatSteps(unverified)} could not be completed.";
    }

    private static string FormatSteps(List<StepResult> steps) =>
        steps.Select(step => (int)step.Step).Distinct().ToList() switch
        {
            [var number] => $"step {number}",
            var numbers => $"steps {string.Join(", ", numbers.SkipLast(1))} and {numbers[^1]}",
        };
}

/// <summary>The outcome of a check, from the best to the worst.</summary>
public enum CheckOutcome
{
    Passed,

    /// <summary>Nothing failed, but there is no evidence that clients can connect.</summary>
    Inconclusive,

    Failed,
}
