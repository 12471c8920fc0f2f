using Clarion.Api.Gateways;

namespace Clarion.Routing.Snapshots;

/// <summary>
/// The match that a path has in ingress-nginx, which does not isolate namespaces. A location never routes a request.
/// It only makes the proxy reject a request that would avoid the access controls of its rule.
/// </summary>
/// <param name="Precedence">The rank among the expressions of the host. The greatest value wins.</param>
/// <param name="IsOfOwner">Whether the rule belongs to the namespace that owns the host.</param>
public sealed record SharedLocation(HttpPathMatch Match, int Precedence, bool IsOfOwner);
