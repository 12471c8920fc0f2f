namespace Clarion.Tests.E2E.Faults.Catalog;

/// <summary>Faults that let every TCP handshake succeed: MTU black holes and an application that hangs.</summary>
internal static class DataFaults
{
    private const string Layer2BlackHole = "Layer2Tcp inconclusive MtuBlackHole";

    private static readonly ServiceSetup Large = ServiceSetup.Layer2 with { SendsLargeRequests = true };

    public static IReadOnlyList<Fault> All { get; } =
    [
        new Fault("no fault with full-size packets", Outage.None, null) { Setup = Large },
        new Fault("firewall drops SYNs with data", Outage.None, null)
        {
            Inject = "filter_service n1 'tcp flags & (syn | ack) == syn meta length > 200 drop'",
        },
        new Fault("direct server return drops full-size SYNs", Outage.None, null)
        {
            Setup = Large,
            Inject = """filter_service n1 "tcp flags & (syn | ack) == syn $DROP_LARGE" """,
        },
        new Fault("MTU black hole toward the pods", Outage.Both, Layer2BlackHole)
        {
            Setup = Large,
            Inject = """filter_service n1 "ct direction original $DROP_LARGE" """,
        },
        new Fault("MTU black hole only for IPv6", Outage.IPv6, Layer2BlackHole)
        {
            Setup = Large,
            Inject = """filter_service n1 accept "ct direction original $DROP_LARGE" """,
        },
        new Fault("MTU black hole for the replies of the pod's node", Outage.Both, $"{Layer2BlackHole}: Node n3")
        {
            Setup = Large,
            Inject = "drop_large_replies n3",
            Scope = FaultScope.Cluster,
        },
        new Fault("MTU black hole for the replies of the owner", Outage.Both, $"{Layer2BlackHole}: Node n1")
        {
            Setup = Large with { Endpoints = "n1", Spec = "externalTrafficPolicy: Local" },
            Inject = "drop_large_replies n1",
            Scope = FaultScope.Cluster,
        },
        new Fault("MTU black hole in the router", Outage.Both, "BgpTcp inconclusive MtuBlackHole: .*router")
        {
            Setup = ServiceSetup.Bgp with { Advertisement = "$(only n1 n2)", SendsLargeRequests = true },
            Inject = """filter_service router "ct direction original $DROP_LARGE" """,
        },
        new Fault("MTU black hole only for the client", Outage.Both, "Client failed MtuBlackHole")
        {
            Setup = Large,
            Inject = """filter_service n1 "ip saddr 10.89.0.100 $DROP_LARGE" "ip6 saddr fd89::100 $DROP_LARGE" """,
            AffectsOnlyClients = true,
        },
        new Fault("MTU black hole for the replies to the client", Outage.Both, "Client inconclusive MtuBlackHole")
        {
            // The CLI reaches the API server through another interface.
            Setup = Large,
            Inject = """add_chain client inet 'input priority 0' "iifname eth0 $DROP_LARGE" """,
            Scope = FaultScope.Cluster,
            AffectsOnlyClients = true,
        },
        new Fault("application accepts connections and hangs", Outage.Both, "Client failed ApplicationNoResponse")
        {
            // The UDP pods listen on TCP port 80, but never read a request.
            Setup = ServiceSetup.Layer2 with { Endpoints = "n2" },
            Inject = "patch_service 'spec: {selector: {protocol: UDP}}'",
            AffectsOnlyClients = true,
        },
    ];
}
