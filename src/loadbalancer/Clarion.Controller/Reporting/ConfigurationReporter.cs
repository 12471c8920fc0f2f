using Clarion.Inputs;
using Clarion.Kubernetes.Events;
using Clarion.Model.Tracking;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.Reporting;

/// <summary>
/// Reports each validation error and warning once, in the log and as an Event on the affected object.
/// </summary>
internal sealed class ConfigurationReporter(
    ConfigurationInformers informers, EventRecorder events, ILogger logger)
{
    private ImmutableHashSet<Diagnostic> reported = [];

    /// <summary>Reports the errors and warnings that the previous configuration did not have.</summary>
    public void Report(Configuration configuration)
    {
        foreach (var error in configuration.Errors.Except(reported))
        {
            Log.InvalidConfiguration(logger, error.ToString());
            RecordEvent(error, "ConfigurationRefused");
        }

        foreach (var warning in configuration.Warnings.Except(reported))
        {
            Log.ConfigurationWarning(logger, warning.ToString());
            RecordEvent(warning, "ConfigurationWarning");
        }

        reported = [.. configuration.Errors, .. configuration.Warnings];
    }

    private void RecordEvent(Diagnostic error, string eventReason)
    {
        if (informers.Find(error.Subject) is not { } involvedObject)
            return;
        var message = $"{DiagnosticText.Format(error, DiagnosticPrefix.Field)} ({error.Code})";
        events.Record(involvedObject, EventSeverity.Warning, eventReason, message);
    }
}
