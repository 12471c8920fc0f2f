using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;

namespace Clarion.Commands.Explain;

/// <summary>
/// Mentions the target ports that a Service's pods do not declare. This is not a finding, because a container can
/// listen on a port without declaring it.
/// </summary>
internal static class TargetPortNotes
{
    /// <summary>The number of a site's backends that are examined. Each one takes two requests.</summary>
    private const int MaxBackends = 8;

    /// <summary>Returns the sentences for the ports of a site's backends.</summary>
    public static async Task<IEnumerable<string>> ReadAsync(
        ClusterSession session, ClusterView cluster, string host, IEnumerable<BackendId> backends,
        CancellationToken cancellationToken)
    {
        var services = backends.GroupBy(name => name.Service).Where(names => !names.Key.IsEmpty);
        var notes = await Task.WhenAll(services.Take(MaxBackends).Select(async names =>
        {
            var key = new ObjectKey(names.Key.Namespace, names.Key.Name);
            if (!(await session.Client.GetAsync(Kinds.Service, key, cancellationToken)).TryGet(out var service, out _))
                return [];

            var ports = service.Spec.Ports
                ?.Where(port => names.Contains(BackendId.ForService(key.Namespace, key.Name, port.Port))).ToList();
            service = service with { Spec = service.Spec with { Ports = ports } };
            return await ReadAsync(session, cluster, service, host, cancellationToken);
        }));
        return notes.SelectMany(list => list);
    }

    /// <summary>Returns one sentence for each such port, or nothing if the pods cannot be listed.</summary>
    /// <param name="subject">The argument for <c>clarion check</c> that tests the port.</param>
    public static async Task<List<string>> ReadAsync(
        ClusterSession session, ClusterView cluster, Service service, string subject,
        CancellationToken cancellationToken)
    {
        if (service.Spec.Selector is not { Count: > 0 } selector)
            return [];
        var key = service.Metadata.Key;
        var query = new ListQuery(key.Namespace, string.Join(',', selector.Select(term => $"{term.Key}={term.Value}")));
        var result = await session.Client.ListAsync(Kinds.Pod, query, cancellationToken);
        if (!result.TryGet(out var pods, out _) || pods.Items.Count == 0)
            return [];
        var declared = pods.Items.SelectMany(pod => pod.Spec.Containers ?? [])
            .SelectMany(container => container.Ports ?? []).Select(port => port.ContainerPort)
            .Distinct().Order().ToList();
        var slices = cluster.Snapshot.EndpointSlices.Items.Where(slice => slice.Metadata.Namespace == key.Namespace
            && slice.Metadata.Labels?.GetValueOrDefault(EndpointSlice.ServiceNameLabel) == key.Name).ToList();
        return
        [
            .. from port in service.Spec.Ports ?? []
               let note = Describe(port, slices, declared)
               where note is not null
               select $"Service {key}: {note} To test it, run clarion check {subject}.",
        ];
    }

    private static string? Describe(ServicePort port, List<EndpointSlice> slices, List<int> declared)
    {
        // Kubernetes omits a port from the EndpointSlices if no container has the name in its targetPort.
        var isUnresolved = port.TargetPort?.Number is null && EndpointCounts.FromSlices(slices).Total > 0
            && !slices.SelectMany(slice => slice.Ports ?? []).Any(item => (item.Name ?? "") == (port.Name ?? ""));
        if (isUnresolved)
            return $"No container port has the name in the targetPort of port {port.Port}.";

        // Pods without any declaration are common, and then the default target port needs no mention.
        var isDefault = declared.Count == 0 && port.TargetPort?.Number == port.Port;
        if (port.TargetPort?.Number is not { } target || declared.Contains(target) || isDefault)
            return null;
        var others = declared.Count == 0 ? "" : $", only {string.Join(", ", declared)}";
        return $"The pods do not declare targetPort {target}{others}.";
    }
}
