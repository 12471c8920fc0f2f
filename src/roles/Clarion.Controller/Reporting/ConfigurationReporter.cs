using Clarion.Inputs;
using Clarion.Kubernetes.Events;
using Clarion.Model.Refusals;
using Clarion.Model.Tracking;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.Reporting;

/// <summary>Says once what is wrong with an object of the configuration: in an Event on it, and in the log.</summary>
internal sealed class ConfigurationReporter(
    ConfigurationInformers informers, EventRecorder events, ILogger logger)
{
    private ImmutableHashSet<Refusal> told = [];

    public void Tell(Configuration configuration)
    {
        foreach (var refusal in configuration.Refusals.Except(told))
        {
            Log.Refused(logger, refusal.ToString());
            Record(refusal, "ConfigurationRefused");
        }

        foreach (var warning in configuration.Warnings.Except(told))
        {
            Log.Warned(logger, warning.ToString());
            Record(warning, "ConfigurationWarning");
        }

        told = [.. configuration.Refusals, .. configuration.Warnings];
    }

    private void Record(Refusal refusal, string eventReason)
    {
        if (informers.Find(refusal.Source) is not { } about)
            return;
        var text = RefusalReasons.Catalogue[refusal.Reason];
        events.Record(about, EventSeverity.Warning, eventReason,
            $"{refusal.Field}: {refusal.Detail} ({text.Code}). {text.Remedy}");
    }
}
