namespace Clarion.Tests.E2E.Gateways;

/// <summary>The commands that remove the Gateway components and their namespace after a test.</summary>
internal static class GatewayRemoval
{
    public const string Commands =
        "kubectl delete -n clarion-gateway daemonset/gateway-proxy --cascade=foreground --ignore-not-found\n"
        + "kubectl delete -f deploy/manifests/clarion-gateway.yaml --ignore-not-found\n";
}
