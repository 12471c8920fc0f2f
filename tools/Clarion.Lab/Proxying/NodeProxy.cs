using Clarion.Lab.Networks;

namespace Clarion.Lab.Proxying;

/// <summary>
/// An address and port of a Service, and the backends that the simulated kube-proxy forwards its traffic to.
/// </summary>
/// <param name="Address">
/// The Service IP, or <c>null</c> for a node port, which matches every address of the node.
/// </param>
/// <param name="Protocol">One of <c>tcp</c>, <c>udp</c> and <c>sctp</c>.</param>
internal sealed record ProxyFrontend(
    IpAddress? Address, string Protocol, int Port, IReadOnlyList<ProxyBackend> Backends, ForwardingPolicy Policy);

/// <summary>How connections to a frontend are forwarded.</summary>
/// <param name="Masquerades">Whether the source is rewritten (SNAT) so that responses return through this node.</param>
/// <param name="HasSessionAffinity">Whether a client keeps its backend (<c>sessionAffinity: ClientIP</c>).</param>
/// <param name="RejectsWithoutBackend">
/// Whether connections are rejected, rather than dropped, when there is no backend.
/// </param>
internal readonly record struct ForwardingPolicy(bool Masquerades, bool HasSessionAffinity, bool RejectsWithoutBackend);

/// <summary>The pod IP and port of a backend.</summary>
internal readonly record struct ProxyBackend(IpAddress Address, int Port) : IComparable<ProxyBackend>
{
    public int CompareTo(ProxyBackend other) =>
        Address != other.Address ? Address.CompareTo(other.Address) : Port.CompareTo(other.Port);
}

/// <summary>Installs the simulated kube-proxy rules of one node and owns its nftables table.</summary>
internal sealed class NodeProxy(Machine machine)
{
    private RuleSet? installedRules;
    private string installedScript = "";

    /// <exception cref="LabException">The <c>nft</c> command failed.</exception>
    public async Task ApplyAsync(IEnumerable<ProxyFrontend> frontends)
    {
        var desired = RuleSet.Create(frontends);
        var fullScript = desired.ToScript(null);
        if (fullScript == installedScript)
            return;
        await Tool.RunAsync(machine.WrapCommand("nft", "-f", "-"), desired.ToScript(installedRules));
        installedRules = desired;
        installedScript = fullScript;
    }
}
