using Clarion.Api.Views;
using Clarion.Commands.Bgp;
using Clarion.Inspection.Findings;
using Clarion.Translation.Views;

namespace Clarion.Commands.Dashboard;

/// <summary>The state that the dashboard polls from Clarion's pods, because it cannot be watched.</summary>
/// <param name="SpeakerErrors">One message for each speaker that could not be queried, with the cause.</param>
/// <param name="Gateways">
/// The reports of the gateway controller and the proxies, with the objects as they were at the same time.
/// </param>
internal sealed record PolledState(
    Layer2QueryResult Layer2,
    IReadOnlyList<BgpView> Bgp,
    IReadOnlyList<string> SpeakerErrors,
    VipView Vips,
    GatewayView Gateways)
{
    public static async Task<PolledState> QueryAsync(
        ClusterSession session, ClusterView cluster, CancellationToken cancellationToken)
    {
        var layer2Query = Layer2QueryResult.QueryAllAsync(session, cluster, cancellationToken);
        var bgpQuery = BgpCommand.QueryAllSpeakersAsync(session, cluster, cancellationToken);
        var vipQuery = new VipReader(session, cluster).ReadAsync(cancellationToken);
        var reader = new GatewayReader(session, cancellationToken);
        var objects = await reader.ReadObjectsAsync();
        var proxyQuery = ProxyFailures.QueryFailingRoutesAsync(
            session, objects, cancellationToken, ProxyFailuresView.TrafficParameter);
        var gateways = await reader.AddServedAsync(objects, ServedQuery.None) with { Failures = await proxyQuery };
        var layer2 = await layer2Query;
        var (bgp, bgpErrors) = await bgpQuery;
        return new PolledState(layer2, bgp, [.. layer2.Errors.Union(bgpErrors)], await vipQuery, gateways);
    }
}
