namespace Clarion.Api.Vocabulary;

/// <summary>The names of the Leases for leader election and for node heartbeats.</summary>
public static class LeaseNames
{
    public const string Controller = "clarion-controller";

    public const string GatewayController = "clarion-gateway";

    /// <summary>The namespace in which each kubelet renews a Lease that is named after its node.</summary>
    public const string NodeNamespace = "kube-node-lease";
}
