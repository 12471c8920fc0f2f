using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;

namespace Clarion.Translation.Policies;

/// <summary>A policy for the proxies, with the backends that it needs.</summary>
/// <param name="Name">The key in <see cref="RoutingSnapshot.Policies"/>.</param>
internal sealed record PolicyPart(string Name, ProxyPolicy Policy, IReadOnlyList<Backend> Backends);
