using Clarion.Api.Core;

namespace Clarion.Translation.Ingresses.Classes;

/// <summary>The result for one of Clarion's IngressClasses.</summary>
/// <param name="Addresses">The IPs of the Service that <see cref="IngressClassService.ServingKey"/> names.</param>
/// <param name="ProxyPorts">The proxy port for each port of the Service that has one.</param>
public sealed record IngressClassResult(
    IngressClassService Service,
    IReadOnlyList<string> Addresses,
    IReadOnlyDictionary<int, int> ProxyPorts,
    IReadOnlyList<Diagnostic> Problems)
{
    /// <summary>The addresses that end with the class. Those of an existing Service outlast a rollback.</summary>
    public IReadOnlyList<string> OwnAddresses => Service.IsCutOver ? [] : Addresses;

    /// <summary>The entries for the status of the Ingresses.</summary>
    public IEnumerable<LoadBalancerIngress> StatusEntries =>
        Service.FixedStatus ?? Addresses.Select(ip => new LoadBalancerIngress(ip));
}
