using System.Diagnostics.Metrics;
using Clarion.Model.Tracking;

namespace Clarion.Inputs.Reporting;

/// <summary>The metrics that report whether a component has loaded a valid configuration.</summary>
public static class ConfigurationMetrics
{
    /// <param name="getConfiguration">Returns the active configuration, or null before the initial sync.</param>
    public static void AddTo(Meter meter, Func<Configuration?> getConfiguration)
    {
        meter.CreateObservableGauge(
            "metallb_k8s_client_config_loaded_bool", () => getConfiguration() is null ? 0L : 1, null,
            "1 after the configuration has been loaded.");
        meter.CreateObservableGauge(
            "metallb_k8s_client_config_stale_bool", () => getConfiguration() is { Errors.IsEmpty: false } ? 1L : 0,
            null,
            "1 while a configuration object is invalid. The last valid version of the object stays in effect.");
    }
}
