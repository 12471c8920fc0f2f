using Clarion.Tests.E2E.Documents;

namespace Clarion.Tests.E2E.Gateways;

/// <summary>The commands from docs/guides/gateway-install.md that uninstall the Gateway components.</summary>
internal static class GatewayRemoval
{
    public static string Commands { get; } =
        Guide.FindBlock("kubectl delete -f deploy/manifests/clarion-gateway.yaml", "guides/gateway-install.md");
}
