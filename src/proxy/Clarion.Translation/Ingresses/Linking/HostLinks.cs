using Clarion.Routing.Distribution;
using Clarion.Translation.Budgets;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Ordering;

namespace Clarion.Translation.Ingresses.Linking;

/// <summary>
/// The results of searching the locations for one host: its authorization servers, its canaries and its hidden paths.
/// That work grows with the product of several Ingresses' sizes, so it is metered for the host as a whole.
/// </summary>
/// <param name="AuthServers">The result for each Ingress whose <c>auth-url</c> does not name a Service.</param>
/// <param name="Canaries">The canaries, or null if none can receive requests.</param>
internal sealed record HostLinks(
    Dictionary<IngressState, AuthResolution> AuthServers, CanaryLinks? Canaries, List<IngressProblem> Problems)
{
    /// <param name="findHosts">Returns the hosts that serve a name, in the order of their precedence.</param>
    /// <param name="meter">Counts the work. If it is exhausted, the result must not be used.</param>
    public static HostLinks Resolve(MergedHost host, Func<string, IEnumerable<ServingHost>> findHosts, WorkMeter meter)
    {
        meter.Spend((long)(host.Locations.Count + host.Conflicts.Count) * WorkMeter.StepsPerItem);
        var servers = new Dictionary<IngressState, AuthResolution>();
        foreach (var ingress in meter.Visit(host.Ingresses.Where(NeedsAuthServer)))
        {
            servers.Add(ingress, new AuthServerFinder(ingress, meter).Find(host, findHosts));
            if (servers[ingress].Server is { } server)
                meter.AddConfig(server, SnapshotJson.Default.AuthServer);
        }

        var canaries = host.Canaries.Count > 0 ? new CanaryLinks(host, meter) : null;
        return new HostLinks(servers, canaries, [.. canaries?.Problems ?? [], .. HiddenPaths.Find(host, meter)]);
    }

    /// <summary>Creates the result for a host that is over budget. What needs no search is still served.</summary>
    public static HostLinks CreateRejected(MergedHost host, Diagnostic error) => new(
        host.Ingresses.Where(NeedsAuthServer).ToDictionary(ingress => ingress, _ => new AuthResolution(null, error)),
        Canaries: null,
        [
            .. host.Canaries.Select(canary => new IngressProblem(canary, error)),
            .. HiddenPaths.Find(host, new WorkMeter(maxSteps: 0)),
        ]);

    private static bool NeedsAuthServer(IngressState ingress) =>
        ingress is { IsUsable: true, OnlyRedirects: false, AuthUrl.NamesService: false };
}
