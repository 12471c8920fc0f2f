using System.Net.Sockets;
using Clarion.Lab.Display;

namespace Clarion.Lab.Tour;

/// <summary>Runs the tour, which injects failures and measures their effect on clients.</summary>
internal sealed class GuidedTour(RunningLab lab, Screen screen)
{
    /// <summary>Runs all steps or, with <c>--stay</c>, only the initial steps, which inject no failures.</summary>
    /// <returns>Whether no step failed. A slow step does not count as a failure.</returns>
    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        var hasPassed = true;
        var steps = lab.Options.KeepsRunning
            ? TourSteps.InitialSteps
            : [.. TourSteps.InitialSteps, .. TourSteps.RemainingSteps];
        foreach (var step in steps)
        {
            if (step.NeedsRoot && UserNamespace.IsRootless)
            {
                screen.Print($"  skip  {step.Name}: needs root. To see it, run sudo ./clarion lab");
                continue;
            }

            lab.Activity = step.Name;
            lab.Events.Write("step", ("name", step.Name));
            var cpuTimes = CpuTimes.Read();
            var result = await RunAsync(step, cancellationToken);
            if (result is { HasPassed: true, IsSlow: true })
                result = result with { Details = [.. result.Details, CpuTimes.Read().DescribeLoadSince(cpuTimes)] };
            PrintResult(step, result);
            if (result.HasPassed)
                continue;
            hasPassed = false;
            if (lab.Failure is not null)
                break;
            foreach (var node in lab.Cluster.Nodes)
                await node.RestoreAsync();
        }

        if (!hasPassed)
            screen.Print(lab.Options.RecordDirectory is { } folder
                ? $"  the logs of all processes are in {folder}"
                : "  to investigate, record the logs of all processes: clarion lab --once --record DIR");
        lab.Activity = "";
        return hasPassed;
    }

    private void PrintResult(TourStep step, TourStepResult result)
    {
        screen.Print($"  {result.Verdict,-4}  {step.Name}: {result}");
        foreach (var detail in result.Details)
            screen.Print($"          {detail}");
        lab.Events.Write("measured", ("name", step.Name), ("result", result.ToString()), ("verdict", result.Verdict));
    }

    private async Task<TourStepResult> RunAsync(TourStep step, CancellationToken cancellationToken)
    {
        try
        {
            return await step.RunAsync(lab, cancellationToken);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested
            && exception is LabException or SocketException or OperationCanceledException)
        {
            var reason = exception is LabException ? exception.Message : "a connection could not be opened";
            return new TourStepResult("failed", "no errors", false, reason.Split('\n'));
        }
    }
}
