using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Exchanges;

/// <summary>A valid backend of a rule. It is looked up once for a snapshot, and the rule's requests share it.</summary>
/// <param name="Reference">The rule's entry for the backend, which has its filters and authorization servers.</param>
/// <param name="Upstream">The shared client.</param>
internal sealed record ResolvedBackend(WeightedBackend Reference, EndpointPool Endpoints, Upstream Upstream)
{
    public BackendId Name => Reference.Name!;
}
