namespace Clarion.Api.Vocabulary;

/// <summary>The reasons of the Events that speakers create. The first two come from MetalLB.</summary>
public static class SpeakerEventReasons
{
    /// <summary>A Normal event on a Service: a node has started to announce the Service.</summary>
    public const string NodeAssigned = "nodeAssigned";

    /// <summary>A Warning event on a Service: the selected node cannot announce the Service.</summary>
    public const string AnnounceFailed = "announceFailed";

    /// <summary>A Warning event on a Service: a host outside the cluster uses the load balancer IP.</summary>
    public const string AddressInUse = "addressInUse";

    /// <summary>A Warning event on the speaker's pod: the node has no interface to announce on.</summary>
    public const string NoUsableInterface = "noUsableInterface";

    /// <summary>A Warning event on a Node: the node returned shortly after its IPs had moved.</summary>
    public const string ShortOutage = "shortOutage";

    /// <summary>A Warning event on a BGPPeer: a node has lost its session or cannot establish one.</summary>
    public const string SessionDown = "sessionDown";

    /// <summary>A Normal event on a BGPPeer: a session that was reported as down is established.</summary>
    public const string SessionUp = "sessionUp";

    /// <summary>
    /// A Warning event on a BGPPeer: a session is established, but a setting such as BFD is not in effect or client
    /// traffic may fail.
    /// </summary>
    public const string SessionImpaired = "sessionImpaired";
}
