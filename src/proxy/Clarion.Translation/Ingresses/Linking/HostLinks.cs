using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Ordering;

namespace Clarion.Translation.Ingresses.Linking;

/// <summary>
/// The results of searching the locations for one host: its authorization servers, its canaries and its hidden paths.
/// </summary>
/// <param name="AuthServers">The result for each Ingress whose <c>auth-url</c> does not name a Service.</param>
/// <param name="Canaries">The canaries, or null if none can receive requests.</param>
internal sealed record HostLinks(
    Dictionary<IngressState, AuthResolution> AuthServers, CanaryLinks? Canaries, List<IngressProblem> Problems)
{
    /// <summary>The conflicts in which the access controls of the loser still apply, unlike in nginx.</summary>
    public IEnumerable<LocationConflict> Enforced { get; private init; } = [];

    /// <param name="findHosts">Returns the hosts that serve a name, in the order of their precedence.</param>
    public static HostLinks Resolve(MergedHost host, Func<string, IEnumerable<ServingHost>> findHosts)
    {
        var servers = host.Ingresses.Where(NeedsAuthServer)
            .ToDictionary(ingress => ingress, ingress => new AuthServerFinder(ingress).Find(host, findHosts));
        var canaries = host.Canaries.Count > 0 ? new CanaryLinks(host) : null;
        var enforced = host.Conflicts.Where(host.LosesProtection).Where(host.Services.IsEnforced).ToHashSet();
        return new HostLinks(servers, canaries, [.. canaries?.Problems ?? [], .. HiddenPaths.Find(host, enforced)])
        {
            Enforced = enforced,
        };
    }

    private static bool NeedsAuthServer(IngressState ingress) =>
        ingress is { IsUsable: true, OnlyRedirects: false, AuthUrl.NamesService: false };
}
