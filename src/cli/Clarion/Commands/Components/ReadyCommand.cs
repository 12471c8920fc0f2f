using Clarion.Hosting.Http;

namespace Clarion.Commands.Components;

/// <summary>
/// Implements the hidden command that the startup probe runs. It checks that the component in this pod is ready. An
/// HTTP probe is not enough: on the host network, the port can still belong to the pod that is being replaced.
/// </summary>
internal static class ReadyCommand
{
    public static Command Create(Invocation invocation)
    {
        var pod = new Setting<string>(
            "--pod-name", "METALLB_POD_NAME", "Name of this pod.", "", OptionParsers.ParseText);
        var command = new Command("__ready") { pod };
        command.Hidden = true;
        command.SetAction(async (parsed, cancellationToken) =>
            await HealthServer.ProbePodAsync(parsed.GetRequiredValue(pod), cancellationToken) is { } notReadyReason
                ? invocation.Fail(notReadyReason, ExitCode.ProblemFound) : ExitCode.Success);
        return command;
    }
}
