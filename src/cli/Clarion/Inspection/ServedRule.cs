using Clarion.Api.Meta;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Inspection;

/// <summary>An HTTP rule of the snapshot, with a port and a listener that serve it.</summary>
internal sealed record ServedRule(GatewayPort Port, GatewayListener Listener, HttpRule Rule)
{
    /// <summary>The hostname of the listener, or <c>*</c> if it matches every host.</summary>
    public string Host => Listener.Hostname.Length > 0 ? Listener.Hostname : "*";

    /// <summary>The path of the first match. A rule of an Ingress has only one.</summary>
    public string Path => Rule.Matches is [{ Path.Value: { } path }, ..] ? path : "/";

    /// <summary>Whether the path is a regular expression.</summary>
    public bool IsPattern => Rule.Matches is [{ Path.Type: MatchTypes.RegexPrefix }, ..];

    /// <summary>The Ingress of the rule. It is valid only if <see cref="IngressNames.IsIngress"/> is true.</summary>
    public ObjectKey IngressKey
    {
        get
        {
            var parts = Rule.Route.Split('/', ' ');
            return new ObjectKey(parts[0], parts[1]);
        }
    }

    /// <summary>
    /// Returns the rules of all Ingresses with their TLS listeners. A host that passes TLS through has HTTP rules only
    /// on the cleartext port.
    /// </summary>
    public static IEnumerable<ServedRule> FindIngressRules(RoutingSnapshot snapshot) =>
        from port in snapshot.Ports
        where port is { Protocol: PortProtocol.Tls, Hosts: not null }
        let cleartext = snapshot.Ports.First(other => other.Gateway == port.Gateway && other.Port != port.Port)
        from listener in port.Hosts!.Values
        from rule in listener.IsPassthrough ? cleartext.Hosts![listener.Hostname].Rules : listener.Rules
        orderby listener.Hostname
        select new ServedRule(port, listener, rule);

    /// <summary>Returns whether every request that matches the rule is rejected.</summary>
    public bool FailsClosed(RoutingSnapshot snapshot) =>
        EffectivePolicy.Create(snapshot.Policies, Port, Listener, Rule.Policies).DeniesAll;
}
