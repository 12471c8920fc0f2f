using System.Globalization;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Policies;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Classes;

/// <summary>Translates a <see cref="ClassPort"/> like a listener with one TCP or UDP route.</summary>
/// <remarks>Of the default policy of the class, only <see cref="PortSourceRanges"/> apply.</remarks>
internal sealed class RelayedPort
{
    private readonly ClassPort port;
    private readonly IngressClassState owner;

    public RelayedPort(ClassPort port, IngressClassState owner, PortSourceRanges ranges, BackendResolver resolver)
    {
        this.port = port;
        this.owner = owner;
        Policies = [.. ranges.GetPolicies(port)];
        if (port.SentHeader is { } version)
        {
            var policy = new ProxyPolicy { Upstream = new UpstreamRule { ProxyProtocol = version } };
            Policies = [.. Policies, new PolicyPart($"(Ingress)/proxy-protocol {version}", policy, [])];
        }

        var (backend, error) = Resolve(resolver);
        Backend = owner.IsNginxCompatible && backend is not null ? resolver.AddPortFallback(backend) : backend;
        Error = error?.AtAnnotation(IngressClassAnnotations.Ports);
    }

    public int Number => port.Number;

    /// <summary>The backend, or null if it is invalid and the port closes all connections.</summary>
    public Backend? Backend { get; }

    public Diagnostic? Error { get; }

    /// <summary>The policies for the source ranges and the PROXY protocol.</summary>
    public IReadOnlyList<PolicyPart> Policies { get; }

    public GatewayPort ToSnapshot(int proxyPort)
    {
        var rule = new StreamRule(RouteId.ForClass(owner.Name), [""], [new WeightedBackend(Backend?.Name, 1, [])])
        {
            Policies = Policies.Count == 0 ? null : [.. Policies.Select(policy => policy.Name)],
        };
        var listener = new GatewayListener(port.Name, "", []) { Streams = [rule] };
        var readsHeader = !port.TrustedProxies.IsEmpty;
        return new GatewayPort(
            owner.Gateway, port.Number, proxyPort, [listener], port.IsUdp ? PortProtocol.Udp : PortProtocol.Tcp)
        {
            TrustedProxies = readsHeader ? [.. port.TrustedProxies] : null,
            ProxyProtocol = readsHeader ? ProxyProtocolMode.Required : ProxyProtocolMode.Disabled,
        };
    }

    /// <summary>Only the cluster operator can edit an IngressClass, so the Service needs no ReferenceGrant.</summary>
    private BackendResolution Resolve(BackendResolver resolver)
    {
        var field = $"port {port.Name} of annotation {IngressClassAnnotations.Ports}";
        var number = int.TryParse(port.ServicePort, CultureInfo.InvariantCulture, out var parsed)
            ? parsed
            : resolver.FindService(port.Service)?.FindNamedPort(port.ServicePort, port.Protocol)?.Port;
        var referrer = new ObjectMeta { Namespace = port.Service.Namespace };
        var reference = new BackendReference(port.Service.Name, Port: number);
        return resolver.Resolve(IngressNames.Kind, referrer, reference, field, port.IsUdp);
    }
}
