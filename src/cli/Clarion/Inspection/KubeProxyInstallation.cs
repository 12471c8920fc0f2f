using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Kubernetes.Yaml;
using Clarion.Schemas;

namespace Clarion.Inspection;

/// <summary>The state of kube-proxy, which forwards traffic from the announcing node to the endpoints.</summary>
/// <param name="ReadyNodes">The nodes on which kube-proxy is Ready, or null if unknown.</param>
/// <param name="Mode">The proxy mode, such as iptables, ipvs or nftables, or null if unknown.</param>
/// <param name="HasStrictArp">Whether <c>ipvs.strictARP</c> is set, or null unless the mode is ipvs.</param>
/// <param name="ReadError">A sentence that explains why the state is incomplete, or null if it is complete.</param>
internal sealed record KubeProxyInstallation(
    IReadOnlySet<string>? ReadyNodes, string? Mode, bool? HasStrictArp, string? ReadError)
{
    private const string SystemNamespace = "kube-system";
    private const string Name = "kube-proxy";

    /// <summary>Reads kube-proxy's pods and ConfigMap from the locations that kubeadm uses.</summary>
    public static async Task<KubeProxyInstallation> ReadAsync(
        ClusterSession session, CancellationToken cancellationToken)
    {
        var pods = session.Client.ListAsync(
            Kinds.Pod, new Kubernetes.Client.ListQuery(SystemNamespace, $"k8s-app={Name}"), cancellationToken);
        var configMap = session.Client.GetAsync(
            Kinds.ConfigMap, new Api.Meta.ObjectKey(SystemNamespace, Name), cancellationToken);
        var podsResult = await pods;
        var configMapResult = await configMap;
        if (!podsResult.TryGet(out var list, out var error))
            return new KubeProxyInstallation(null, null, null, $"kube-proxy was not checked: {error.Message}");
        if (list.Items.Count == 0)
        {
            return new KubeProxyInstallation(null, null, null,
                "kube-proxy was not checked because no pod in kube-system has the label k8s-app=kube-proxy. Some "
                + "distributions run it differently or replace it.");
        }

        var readyNodes = list.Items.Select(pod => new ComponentPod(pod)).Where(pod => pod.IsReady)
            .Select(pod => pod.Node).OfType<string>().ToHashSet(StringComparer.Ordinal);
        return configMapResult.TryGet(out var kubeProxyConfigMap, out var configMapError)
            ? FromConfigMap(readyNodes, kubeProxyConfigMap)
            : new KubeProxyInstallation(
                readyNodes, null, null, $"The kube-proxy mode was not checked: {configMapError.Message}");
    }

    private static KubeProxyInstallation FromConfigMap(HashSet<string> readyNodes, ConfigMap configMap)
    {
        if (!YamlText.TryParse(configMap.Data?.GetValueOrDefault("config.conf") ?? "", out var root, out _)
            || root is not JsonObject configuration)
            return new KubeProxyInstallation(
                readyNodes, null, null, "The kube-proxy mode was not checked: its ConfigMap is invalid");
        var mode = configuration.GetString("mode") ?? "iptables";
        return new KubeProxyInstallation(
            readyNodes, mode, mode == "ipvs" ? configuration.GetObject("ipvs").GetBoolean("strictARP") == true : null,
            null);
    }
}
