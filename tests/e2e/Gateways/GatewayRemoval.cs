using Clarion.Tests.E2E.Documents;

namespace Clarion.Tests.E2E.Gateways;

/// <summary>Takes the Gateway's part out of a cluster, as docs/gateway.md says.</summary>
internal static class GatewayRemoval
{
    public static string Commands { get; } = Guide.BlockWith("lease/clarion-gateway", "gateway.md");
}
