using Clarion.Testing.Kubernetes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.E2E.Gateways;

/// <summary>
/// The commands that manage the CRDs of Gateway API's standard channel. They use <see cref="MinimalCrds"/> if the real
/// CRDs could not be downloaded.
/// </summary>
internal static class GatewayApiCrds
{
    public static string InstallCommand =>
        $"set -e\nkubectl apply --server-side {GetFileOption()}\n"
        // kubectl wait fails at once for a CRD that has no conditions yet.
        + "until kubectl wait --for=condition=Established crd --all; do sleep 1; done";

    public static string DeleteCommand => $"kubectl delete --ignore-not-found {GetFileOption()}";

    private static string GetFileOption()
    {
        try
        {
            return $"-f '{TestTools.GetPath("gateway-api/standard.yaml")}'";
        }
        catch (MissingPrerequisiteException)
        {
            return $"-f - <<'EOF'\n{string.Join('\n', MinimalCrds.GatewayApi)}\nEOF";
        }
    }
}
