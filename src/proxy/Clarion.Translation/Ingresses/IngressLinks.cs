using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Budgets;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Does the work of one Ingress that depends on other Ingresses: it finds the path that serves its <c>auth-url</c>, or
/// the main rules that it copies as a canary.
/// </summary>
/// <remarks>
/// The work depends on which Ingresses are admitted, so it has a separate ledger. A rejection there only denies the
/// requests of the Ingress or disables the canary. It changes nothing that another Ingress is charged for.
/// </remarks>
internal sealed class IngressLinks(IngressState ingress)
{
    private readonly Dictionary<string, (AuthServer? Server, Diagnostic? Error)> authServers =
        new(StringComparer.Ordinal);

    /// <summary>The error if the work does not fit into the budgets, or null.</summary>
    public Diagnostic? BudgetError { get; set; }

    /// <param name="findHost">Returns a host of the class with all its Ingresses.</param>
    public void Resolve(WorkMeter meter, Func<string, SharedHost> findHost)
    {
        if (ingress.IsCanary)
        {
            foreach (var spec in meter.Visit(ingress.Hosts))
                CanaryRouting.AddCopies(meter, findHost(spec.Host), ingress, spec);
            return;
        }

        var finder = new AuthPathFinder(ingress, findHost, meter);
        (AuthServer? Server, Diagnostic? Error)? result = null;
        foreach (var spec in meter.Visit(ingress.Hosts))
        {
            // Only a URL with $host has a different result for each host.
            if (result is null || ingress.AuthUrl!.Url.Host is null)
                result = finder.Find(findHost(spec.Host));
            authServers[spec.Host] = result.Value;
            if (result.Value.Server is { } server)
                meter.AddConfig(server, SnapshotJson.Default.AuthServer);
        }
    }

    /// <returns>Either the authorization server for a host of the Ingress, or the reason why there is none.</returns>
    public (AuthServer? Server, Diagnostic? Error) GetAuthServer(string host) =>
        BudgetError is null ? authServers[host] : (null, BudgetError);
}
