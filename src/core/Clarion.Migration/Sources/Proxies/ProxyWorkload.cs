using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Proxies;

/// <summary>A workload that runs another product's proxy or its controller.</summary>
/// <param name="Labels">The labels of the pods.</param>
internal sealed record ProxyWorkload(InputObject Item, string Product, JsonObject Container, JsonObject Labels)
{
    public static List<ProxyWorkload> FindAll(MigrationContext context) =>
    [
        .. from item in context.Input.Objects
           where item.Kind is "Deployment" or "DaemonSet" or "StatefulSet" or "Pod"
           let pod = item.Spec.GetObject("template") ?? item.Json
           let labels = pod.GetObject("metadata").GetObject("labels") ?? []
           from container in pod.GetObject("spec").GetArray("containers").EnumerateObjects()
           let product = FindProduct(container, labels)
           where product is not null
           select new ProxyWorkload(item, product, container, labels),
    ];

    /// <summary>Returns whether the pods may be in an object's namespace and have all given labels.</summary>
    public bool IsSelectedBy(InputObject other, JsonObject? labels) => Item.MayShareNamespace(other)
        // Cilium allows a prefix such as k8s: on each key.
        && (labels ?? []).All(label => $"{Labels[label.Key.Split(':')[^1]]}" == $"{label.Value}");

    private static string? FindProduct(JsonObject container, JsonObject labels)
    {
        if (TraefikSettings.IsTraefik(container))
            return ProxyNames.Traefik;
        if ($"{container["command"]}{container["args"]}".Contains("nginx-ingress-controller", StringComparison.Ordinal))
            return ProxyNames.IngressNginx;
        var product = ProxyNames.Find($"{container["image"]}") ?? ProxyNames.Find($"{labels}");

        // Applications such as traefik/whoami and traefik-forward-auth are not the proxy.
        return product == ProxyNames.Traefik ? null : product;
    }
}
