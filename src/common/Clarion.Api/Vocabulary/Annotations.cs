using Clarion.Api.Meta;

namespace Clarion.Api.Vocabulary;

/// <summary>
/// Defines the annotations that Clarion reads and writes. Annotations that come from MetalLB keep their names and
/// meanings.
/// </summary>
/// <remarks>
/// docs/reference/annotations.md is generated from the comments in this class. The comment of each annotation has a
/// summary, a value element, and remarks that start with "Applies to:".
/// </remarks>
public static class Annotations
{
    /// <summary>The prefix that MetalLB has used since v0.14.9.</summary>
    public const string MetalLbPrefix = "metallb.io/";

    /// <summary>The prefix that MetalLB used before v0.14.9. Clarion reads it but never writes it.</summary>
    public const string DeprecatedPrefix = "metallb.universe.tf/";

    /// <summary>The prefix of the annotations that are specific to Clarion.</summary>
    public const string ClarionPrefix = "clarion-lb.dev/";

    /// <summary>Allocates the load balancer IP of the Service from the given pool only.</summary>
    /// <value>The name of an IPAddressPool.</value>
    /// <remarks>Applies to: Service.</remarks>
    public static readonly MetalLbAnnotation AddressPool = new("address-pool");

    /// <summary>
    /// Requests specific load balancer IPs. Do not combine it with <c>spec.loadBalancerIP</c>. If the request cannot be
    /// met, the Service keeps its current IPs until another Service needs them.
    /// </summary>
    /// <value>One IP address, or one IPv4 and one IPv6 address separated by a comma.</value>
    /// <remarks>Applies to: Service.</remarks>
    public static readonly MetalLbAnnotation LoadBalancerIPs = new("loadBalancerIPs");

    /// <summary>
    /// Allows Services with the same sharing key and different ports to share a load balancer IP. With
    /// <c>externalTrafficPolicy: Local</c>, the Services must also have the same selector. To make sure that they share
    /// an IP, also request that IP. The key is not an access control: Services in any namespace can use it.
    /// </summary>
    /// <value>Any non-empty string, which is the sharing key.</value>
    /// <remarks>Applies to: Service.</remarks>
    public static readonly MetalLbAnnotation AllowSharedIp = new("allow-shared-ip");

    /// <summary>
    /// Sets the relative load of the Service, which speakers use to distribute layer 2 announcements across the nodes.
    /// An invalid value is reported, and the default applies.
    /// </summary>
    /// <value>An integer from 0 to 1000. The default is 1.</value>
    /// <remarks>Applies to: Service.</remarks>
    public const string Weight = ClarionPrefix + "weight";

    /// <summary>
    /// Makes the admission webhook reject an edit that removes assigned IPs from <c>spec.addresses</c>, instead of
    /// warning about it. The pool can still be deleted.
    /// </summary>
    /// <value><c>"true"</c> or <c>"false"</c>. The default is <c>"false"</c>.</value>
    /// <remarks>Applies to: IPAddressPool.</remarks>
    public const string PreventShrinking = ClarionPrefix + "prevent-shrinking";

    /// <summary>
    /// Set by the controller on the pool <c>clarion</c> while the Helm value <c>addresses</c> is missing. It causes a
    /// warning until you take the pool over.
    /// </summary>
    /// <value><c>"true"</c>.</value>
    /// <remarks>Applies to: IPAddressPool.</remarks>
    public const string Unmaintained = ClarionPrefix + "unmaintained";

    /// <summary>
    /// Keeps established connections to the Service working when nodes join or leave. The speakers must run with
    /// <c>--stable-flows</c>. The <c>clarion-lb.dev/StableFlows</c> condition of the Service reports whether the
    /// feature is active.
    /// </summary>
    /// <value><c>"true"</c> or <c>"false"</c>. The default is <c>"false"</c>.</value>
    /// <remarks>Applies to: Service.</remarks>
    public const string StableFlows = ClarionPrefix + "stable-flows";

    /// <summary>
    /// Distributes the clients of a layer 2 Service across all nodes that can announce its IP. It requires
    /// <c>clarion-lb.dev/stable-flows</c>, and cannot be combined with a shared IP.
    /// </summary>
    /// <value><c>"true"</c> or <c>"false"</c>. The default is <c>"false"</c>.</value>
    /// <remarks>Applies to: Service.</remarks>
    public const string Spread = ClarionPrefix + "spread";

    /// <summary>
    /// Drops BGP packets that have crossed a router (GTSM, RFC 5082). The peer must enable TTL security too. It cannot
    /// be combined with <c>ebgpMultiHop</c>.
    /// </summary>
    /// <value>
    /// <c>"true"</c>. To disable TTL security, remove the annotation: any other non-empty value is a validation error.
    /// </value>
    /// <remarks>Applies to: BGPPeer.</remarks>
    public const string TtlSecurity = ClarionPrefix + "ttl-security";

    /// <summary>
    /// Makes each node use its own address on the given interface as the source address of the BGP session.
    /// </summary>
    /// <value>An interface name, such as <c>eth1</c>.</value>
    /// <remarks>Applies to: BGPPeer.</remarks>
    public const string SourceInterface = ClarionPrefix + "source-interface";

    /// <summary>
    /// Makes each node peer with the default gateway of the interface in <c>spec.interface</c>, so that one BGPPeer
    /// covers the routers of all racks.
    /// </summary>
    /// <value><c>gateway</c>. Any other non-empty value is a validation error.</value>
    /// <remarks>Applies to: BGPPeer.</remarks>
    public const string PeerFrom = ClarionPrefix + "peer-from";

    /// <summary>
    /// Overrides the next hop of the routes that are advertised to the peer. An IP family without an override keeps its
    /// default next hop.
    /// </summary>
    /// <value>
    /// An interface name, such as <c>eth1</c>, which makes each node use its own addresses on that interface.
    /// Alternatively, one IP address, or one IPv4 and one IPv6 address separated by a comma.
    /// </value>
    /// <remarks>Applies to: BGPPeer.</remarks>
    public const string NextHop = ClarionPrefix + "next-hop";

    /// <summary>
    /// Makes each node read its AS number from an annotation of its Node instead of <c>spec.myASN</c> and
    /// <c>spec.localASN</c>. A node without a valid annotation opens no session with the peer.
    /// </summary>
    /// <value>The name of a Node annotation that starts with <c>clarion-lb.dev/</c>.</value>
    /// <remarks>Applies to: BGPPeer.</remarks>
    public const string LocalAsnFrom = ClarionPrefix + "local-asn-from";

    /// <summary>
    /// Makes each node read the peer's AS number from an annotation of its Node instead of <c>spec.peerASN</c>. A node
    /// without a valid annotation opens no session with the peer.
    /// </summary>
    /// <value>The name of a Node annotation that starts with <c>clarion-lb.dev/</c>.</value>
    /// <remarks>Applies to: BGPPeer.</remarks>
    public const string PeerAsnFrom = ClarionPrefix + "peer-asn-from";

    /// <summary>
    /// Makes each node read the peer's address from an annotation of its Node instead of <c>spec.peerAddress</c>. A
    /// node without a valid annotation opens no session with the peer.
    /// </summary>
    /// <value>The name of a Node annotation that starts with <c>clarion-lb.dev/</c>.</value>
    /// <remarks>Applies to: BGPPeer.</remarks>
    public const string PeerAddressFrom = ClarionPrefix + "peer-address-from";

    /// <summary>
    /// Makes each node read its next hop from an annotation of its Node, in the format of
    /// <c>clarion-lb.dev/next-hop</c>. A node without that annotation keeps the next hop that it would otherwise use.
    /// </summary>
    /// <value>The name of a Node annotation that starts with <c>clarion-lb.dev/</c>.</value>
    /// <remarks>Applies to: BGPPeer.</remarks>
    public const string NextHopFrom = ClarionPrefix + "next-hop-from";

    /// <summary>
    /// Hides the findings about an intended layout, such as a routed pool or a full pool, whatever their level. It
    /// applies to the pool and its IPs, and to the findings about nodes and BGP peers. It never hides the reason why an
    /// IP is not assigned or not announced. On an Ingress or a route, the code <c>OpenLogin</c> declares
    /// that its login admits anonymous clients from your network on purpose.
    /// </summary>
    /// <value>
    /// A comma-separated list of reason codes, such as <c>NoNodeOnSubnet,PoolExhausted</c>. A code that cannot be
    /// acknowledged is reported.
    /// </value>
    /// <remarks>Applies to: IPAddressPool, Ingress, HTTPRoute, GRPCRoute.</remarks>
    public const string Acknowledge = ClarionPrefix + "acknowledge";

    /// <summary>
    /// Records the pool that the load balancer IP was allocated from. The controller writes this annotation. Do not set
    /// it.
    /// </summary>
    /// <value>The name of an IPAddressPool.</value>
    /// <remarks>Applies to: Service.</remarks>
    public const string IpAllocatedFromPool = MetalLbPrefix + "ip-allocated-from-pool";

    /// <summary>
    /// Records the load balancer IPs that the Service had last, so that it regains them after a restore from a backup
    /// or a reinstallation. The controller writes this annotation. Do not set it, and do not commit it to Git. It is
    /// ignored on a Service with another namespace or name, and it never changes the IPs in the Service's status.
    /// The gateway controller keeps a copy on each Gateway, and uses it when it creates the Gateway's Service.
    /// </summary>
    /// <value>
    /// <c>service=NAMESPACE/NAME ips=IP[,IP] pool=NAME</c>. The optional field <c>conflicts</c> lists the IPs that were
    /// withdrawn because another host uses them.
    /// </value>
    /// <remarks>Applies to: Service.</remarks>
    public const string AddressRecord = ClarionPrefix + "address-record";

    /// <summary>
    /// Sets the MULTI_EXIT_DISC (MED) attribute of the advertised routes. Among otherwise equal routes from the same
    /// AS, routers prefer the route with the lowest MED.
    /// </summary>
    /// <value>An integer from 0 to 4294967295.</value>
    /// <remarks>Applies to: BGPAdvertisement.</remarks>
    public const string Med = ClarionPrefix + "med";

    /// <summary>
    /// Enables weighted ECMP for Services with <c>externalTrafficPolicy: Local</c>. Each node advertises the link
    /// bandwidth community with 1 Gbit/s per local endpoint, so that routers send it a proportional share of the
    /// traffic. Routers that do not support the community distribute traffic evenly.
    /// </summary>
    /// <value><c>"true"</c> or <c>"false"</c>. The default is <c>"false"</c>.</value>
    /// <remarks>Applies to: BGPAdvertisement.</remarks>
    public const string Weighted = ClarionPrefix + "weighted";

    /// <summary>
    /// Records which annotations were copied from a Gateway's <c>spec.infrastructure.annotations</c> to its Service.
    /// The gateway controller writes this annotation. Do not set it.
    /// </summary>
    /// <value>A comma-separated list of annotation names, followed by a hash of the annotations.</value>
    /// <remarks>Applies to: Service.</remarks>
    public const string GatewayAnnotations = ClarionPrefix + "gateway-annotations";

    /// <summary>
    /// Announces the new IPs of the pool on layer 2 even if another host replies for them. Use it if a switch with ARP
    /// suppression keeps replying for a host that no longer exists. The conflict is still reported while it lasts.
    /// </summary>
    /// <value><c>"true"</c> or <c>"false"</c>. The default is <c>"false"</c>.</value>
    /// <remarks>Applies to: IPAddressPool.</remarks>
    public const string IgnoreConflicts = ClarionPrefix + "ignore-conflicts";

    /// <summary>
    /// Serves an object without the listed settings of other products, which Clarion does not support and which could
    /// restrict access. Without the acknowledgment, the object fails closed. The listed settings are not enforced. An
    /// invalid value of a supported access control cannot be acknowledged.
    /// </summary>
    /// <value>
    /// A comma-separated list. On an Ingress, each entry is the name of an annotation, in which the prefix
    /// <c>nginx.ingress.kubernetes.io/</c> is optional. The entry for a snippet has the form <c>NAME@DIGEST</c>, which
    /// the warning shows. On other objects, each entry is the <c>KIND/NAME</c> of another product's policy, such as
    /// <c>SecurityPolicy/login</c>.
    /// </value>
    /// <remarks>Applies to: Ingress, Gateway, ListenerSet, any route.</remarks>
    public const string AcknowledgeUnsupported = ClarionPrefix + "acknowledge-unsupported";

    /// <summary>
    /// Requires users to sign in with the <c>identityProvider</c> of the Ingress or its class, and lists who has
    /// access. With an invalid value or a misspelled name, the Ingress rejects all requests.
    /// </summary>
    /// <value>
    /// A comma-separated list of <c>group:NAME</c>, <c>email:ADDRESS</c>, <c>emailDomain:DOMAIN</c>,
    /// <c>claim:NAME=VALUE</c> and <c>anyUser</c>. A user must match at least one entry.
    /// </value>
    /// <remarks>Applies to: Ingress.</remarks>
    public const string SignIn = ClarionPrefix + "signin";

    private static readonly MetalLbAnnotation[] MetalLbAnnotations = [AddressPool, LoadBalancerIPs, AllowSharedIp];

    /// <summary>Returns whether Clarion reads or writes the annotation on Services.</summary>
    public static bool IsKnownServiceAnnotation(string name) =>
        name is Weight or GatewayAnnotations or IpAllocatedFromPool or DeprecatedPrefix + "ip-allocated-from-pool"
            or StableFlows or Spread or AddressRecord
            || MetalLbAnnotations.Any(annotation => name == annotation.Name || name == annotation.DeprecatedName);

    /// <summary>
    /// Returns the sorted names of the Service annotations that have a Clarion or MetalLB prefix but are not known.
    /// These are usually typos.
    /// </summary>
    public static IEnumerable<string> GetUnknownServiceAnnotations(ObjectMeta metadata) =>
        (metadata.Annotations?.Keys ?? [])
            .Where(name => HasClarionOrMetalLbPrefix(name) && !IsKnownServiceAnnotation(name))
            .Order(StringComparer.Ordinal);

    /// <summary>Returns the annotations that have the Clarion prefix, sorted by name.</summary>
    public static IEnumerable<KeyValuePair<string, string>> GetClarionAnnotations(ObjectMeta metadata) =>
        (metadata.Annotations?.AsEnumerable() ?? [])
            .Where(annotation => annotation.Key.StartsWith(ClarionPrefix, StringComparison.Ordinal))
            .OrderBy(annotation => annotation.Key, StringComparer.Ordinal);

    /// <summary>Returns whether the annotation name has a Clarion or MetalLB prefix.</summary>
    public static bool HasClarionOrMetalLbPrefix(string name) =>
        name.StartsWith(MetalLbPrefix, StringComparison.Ordinal)
            || name.StartsWith(DeprecatedPrefix, StringComparison.Ordinal)
            || name.StartsWith(ClarionPrefix, StringComparison.Ordinal);
}

/// <summary>An annotation that users can set with either MetalLB prefix. The current prefix takes precedence.</summary>
public sealed class MetalLbAnnotation(string suffix)
{
    public string Name { get; } = Annotations.MetalLbPrefix + suffix;

    public string DeprecatedName { get; } = Annotations.DeprecatedPrefix + suffix;
}
