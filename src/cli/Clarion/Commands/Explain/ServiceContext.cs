using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Views;
using Clarion.Commands.Bgp;
using Clarion.Placement.Reasons;

namespace Clarion.Commands.Explain;

/// <summary>The data that <c>clarion explain</c> reads for one Service in addition to the snapshot.</summary>
/// <param name="Events">The Service's most recent Events, newest first.</param>
/// <param name="KubeProxy">The state of kube-proxy.</param>
/// <param name="Speakers">The layer 2 state of the speakers that announce the Service.</param>
/// <param name="Sessions">The BGP status from the speakers on the advertising nodes.</param>
internal sealed record ServiceContext(
    IReadOnlyList<Event> Events,
    KubeProxyInstallation KubeProxy,
    Layer2QueryResult Speakers,
    IReadOnlyList<BgpView> Sessions,
    IReadOnlyList<string> ReadErrors)
{
    /// <summary>The number of Events to show. The rest of the report is more informative than older Events.</summary>
    private const int MaxEvents = 5;

    /// <inheritdoc cref="TargetPortNotes"/>
    public IReadOnlyList<string> Notes { get; private init; } = [];

    public static async Task<ServiceContext> ReadAsync(
        ClusterSession session, ClusterView cluster, ServiceView service, CancellationToken cancellationToken)
    {
        var fieldSelector = $"involvedObject.kind=Service,involvedObject.name={service.Name.Name}";
        var eventsTask = session.Client.ListAsync(
            Kinds.Event, new Kubernetes.Client.ListQuery(service.Name.Namespace, FieldSelector: fieldSelector),
            cancellationToken);
        var kubeProxyTask = KubeProxyInstallation.ReadAsync(session, cancellationToken);
        var owners = service.Layer2Owners.Select(cluster.FindSpeaker).OfType<ComponentPod>().ToList();
        var layer2Task = Layer2QueryResult.QueryAsync(session, owners, cancellationToken);
        var eligibleNodes = (cluster.ExplainRoutes(service.Name)?.Nodes ?? [])
            .Where(verdict => verdict.Reason == NodeReason.Owner).Select(verdict => verdict.Node.Value);
        var bgpSpeakers = service.BgpNodes.Union(eligibleNodes)
            .Select(cluster.FindSpeaker).OfType<ComponentPod>().Take(TableSection.NodeLimit.Rows).ToList();
        var bgpTask = BgpCommand.Query.QueryAsync(session, bgpSpeakers, cancellationToken);
        var eventsResult = await eventsTask;
        var kubeProxy = await kubeProxyTask;
        var layer2 = await layer2Task;
        var (sessions, bgpErrors) = await bgpTask;
        var serviceEvents = eventsResult.TryGet(out var list, out var error) ? list.Items : [];
        return new ServiceContext(
            [.. serviceEvents.OrderByDescending(item => item.LastTimestamp).Take(MaxEvents)], kubeProxy, layer2,
            sessions,
            [.. layer2.Errors.Union(bgpErrors),
                .. new[] { kubeProxy.ReadError, error?.Message }.OfType<string>()])
        {
            Notes = await TargetPortNotes.ReadAsync(
                session, cluster, service.Object, $"{service.Name}", cancellationToken),
        };
    }
}
