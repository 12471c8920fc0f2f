using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Vocabulary;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Events;
using Clarion.Speaker.Observers;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Layer2.Reporting;

/// <summary>
/// Logs a warning and records an Event on the speaker pod when this node loses its last usable interface, even if the
/// node owns no addresses. The state is polled, so a brief loss of carrier may go unreported.
/// </summary>
internal sealed class InterfaceReporter(
    AnnouncerRunner announcer,
    ClusterInformers informers,
    EventRecorder events,
    SpeakerOptions options,
    TimeProvider time,
    ILogger logger)
{
    private bool isProblemReported;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            ReportIfChanged(announcer.View.NoInterfaceMessage);
            await Task.Delay(LoopSignal.GetTimeUntilTick(time), time, cancellationToken);
        }
    }

    private void ReportIfChanged(string? problem)
    {
        var hasProblem = problem is not null;
        if (hasProblem == isProblemReported)
            return;
        isProblemReported = hasProblem;
        if (problem is null)
        {
            Log.InterfaceUsable(logger);
            return;
        }

        Log.NoUsableInterface(logger, problem);
        if (informers.SpeakerPods.Store.TryGet(new Api.Meta.ObjectKey(options.Namespace, options.Pod), out var pod))
        {
            events.Record(ObjectReference.Create(Kinds.Pod, pod), EventSeverity.Warning,
                SpeakerEventReasons.NoUsableInterface,
                $"Node \"{options.Node}\" cannot announce load balancer IPs: {problem}");
        }
    }
}
