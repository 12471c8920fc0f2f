using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Capacity;

/// <summary>The routing decision for a TCP or TLS connection.</summary>
/// <param name="Table">The table of the connection's port at the time of the decision.</param>
/// <param name="Backend">The key of the selected backend.</param>
internal sealed record RelayRoute(RouteTable Table, StreamRule Rule, BackendId Backend);
