using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>The parts of ingress-nginx's pod that can affect requests, from a manifest or from Helm values.</summary>
/// <param name="Sidecars">The containers other than the controller.</param>
/// <param name="Mounts">The controller's volume mounts.</param>
/// <param name="Metadata">The pod's labels and annotations.</param>
internal sealed record NginxPod(
    IEnumerable<JsonObject> Sidecars,
    JsonArray? InitContainers,
    JsonArray? Mounts,
    IEnumerable<JsonObject?> Metadata,
    bool UsesHostPorts)
{
    private const string HostPortsGuide = "https://clarion-lb.dev/guides/migrate-from-ingress-nginx/#host-ports";

    /// <summary>The paths at and below which nginx loads no code or configuration, unless a snippet says so.</summary>
    private static readonly string[] DataFolders =
        ["/usr/local/certificates", "/tmp", "/etc/localtime", "/var/log", "/var/cache"];

    public static void ReportCustomization(ObjectReport report, string path, string subject) => report.Lose(
        path, $"{subject} can change how ingress-nginx handles requests, and was not checked.",
        "If it restricts access, add an equivalent to the TrafficPolicy of the class.", LossImpact.NotChecked);

    public void Report(ObjectReport report, string path)
    {
        var nativeSidecars = InitContainers.EnumerateObjects().Where(entry => entry["restartPolicy"] is not null);
        foreach (var sidecar in Sidecars.Concat(nativeSidecars))
            ReportCustomization(report, path, $"The sidecar {sidecar["name"]}");
        foreach (var (name, value) in Metadata.SelectMany(entries => entries ?? []))
        {
            if (name.Contains("inject", StringComparison.Ordinal) && $"{value}" is not ("false" or "disabled"))
                ReportCustomization(report, path, $"The sidecar from {name}");
        }

        foreach (var mountPath in Mounts.EnumerateObjects().Select(mount => $"{mount["mountPath"]}".TrimEnd('/')))
        {
            if (!DataFolders.Any(folder => $"{mountPath}/".StartsWith($"{folder}/", StringComparison.Ordinal)))
                ReportCustomization(report, path, $"The volume at {mountPath}");
        }

        if (UsesHostPorts)
        {
            report.Lose(path, "ingress-nginx listens on the IPs of its nodes, but Clarion's IngressClass does not.",
                $"Point your clients at the IP of the class, or keep the nodes' IPs: {HostPortsGuide}",
                LossImpact.FixedIP);
        }
    }
}
