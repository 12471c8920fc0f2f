namespace Clarion.Api.Vocabulary;

/// <summary>The Leases that one of a role's replicas holds.</summary>
public static class LeaseNames
{
    public const string Controller = "clarion-controller";

    public const string GatewayController = "clarion-gateway";
}
