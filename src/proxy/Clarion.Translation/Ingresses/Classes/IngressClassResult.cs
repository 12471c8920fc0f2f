namespace Clarion.Translation.Ingresses.Classes;

/// <summary>The result for one of Clarion's IngressClasses.</summary>
/// <param name="Addresses">The load balancer IPs of the class's Service.</param>
/// <param name="ProxyPorts">The proxy port for each port of the Service that has one.</param>
public sealed record IngressClassResult(
    IngressClassService Service,
    IReadOnlyList<string> Addresses,
    IReadOnlyDictionary<int, int> ProxyPorts,
    IReadOnlyList<Diagnostic> Problems);
