using System.Diagnostics.Metrics;

namespace Clarion.Kubernetes.Informers;

/// <summary>The informer statistics that every component with access to the API server reports.</summary>
public static class InformerMetrics
{
    public static void AddTo(Meter meter, IReadOnlyList<IInformer> informers)
    {
        meter.CreateObservableCounter(
            "metallb_k8s_client_updates_total", () => informers.Sum(informer => informer.Counts.Changes), null,
            "Object updates received from the API server.");
        meter.CreateObservableCounter(
            "metallb_k8s_client_update_errors_total",
            () => informers.Sum(informer => informer.Counts.UnreadableChanges), null,
            "Object updates that could not be fully parsed.");
        meter.CreateObservableGauge(
            "clarion_unreadable_objects", () => MeasureUnreadableObjects(informers), null,
            "Objects that currently cannot be fully parsed.");
    }

    private static IEnumerable<Measurement<long>> MeasureUnreadableObjects(IEnumerable<IInformer> informers) =>
        // Several informers can watch the same resource, so take the maximum instead of the sum.
        informers.GroupBy(informer => informer.Resource, informer => informer.Counts.UnreadableObjects)
            .Select(
                group => new Measurement<long>(group.Max(), new KeyValuePair<string, object?>("resource", group.Key)));
}
