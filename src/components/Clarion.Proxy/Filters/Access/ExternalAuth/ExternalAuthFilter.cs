using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.ExternalAuth;

/// <summary>Implements a policy's <c>externalAuth</c>. The servers of all policies must allow the request.</summary>
internal sealed class ExternalAuthFilter(List<AuthServer> servers, RequestAdmission admission) : IFilter
{
    public static ExternalAuthFilter? Create(EffectivePolicy policy, RequestAdmission admission)
    {
        var servers = policy.GetAll(entry => entry.ExternalAuth).ConvertAll(entry => entry.Value);
        return servers.Count > 0 ? new ExternalAuthFilter(servers, admission) : null;
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next) => admission.TryAdmit(exchange, servers)
        ? Authorizer.RunAsync(exchange, servers, static (allowed, chain) => chain.RunAsync(allowed), next)
        : Task.CompletedTask;
}
