using Clarion.Schemas;

namespace Clarion.Migration.Sources.Proxies;

/// <summary>
/// Recognizes proxies in names, labels and images. Anyone can choose those, so a match only adds to the report.
/// </summary>
internal static class ProxyNames
{
    public const string Traefik = "Traefik";
    public const string IngressNginx = "ingress-nginx";
    public const string EnvoyGateway = "Envoy Gateway";
    public const string Cilium = "Cilium";

    private static readonly (string Product, string[] Names)[] Products =
    [
        (Traefik, ["traefik"]),
        ("F5 NGINX", ["nginx/nginx-ingress", "nginx-plus-ingress", "nginx-gateway-fabric"]),
        (IngressNginx, ["ingress-nginx", "nginx-ingress"]),
        (EnvoyGateway, ["envoy-gateway", "envoyproxy/gateway", "gateway.envoyproxy.io"]),
        (Cilium, ["cilium-ingress", "cilium-gateway", "io.cilium.gateway", "reserved:ingress"]),
        ("Istio", ["ingressgateway", "istio-ingress", "gateway.istio.io"]),
        ("HAProxy", ["haproxy-ingress", "haproxytech/kubernetes-ingress", "haproxy.org"]),
        ("Kong", ["kong", "konghq"]),
        ("Contour", ["contour", "projectcontour"]),
        ("APISIX", ["apisix"]),
        ("Pomerium", ["pomerium"]),
        ("Emissary", ["emissary", "getambassador"]),
        ("kgateway", ["kgateway", "agentgateway", "gloo"]),
        ("Caddy", ["caddy/ingress", "caddy-ingress"]),
    ];

    /// <summary>Returns the product that a text names as a whole word, or null.</summary>
    public static string? Find(string text)
    {
        var words = ToWords(text);
        return Array.Find(Products, entry => entry.Names.Any(IsInText)).Product;

        bool IsInText(string name) => words.Contains(ToWords(name), StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Returns the product that an object's name or labels name, or null.</summary>
    public static string? Find(InputObject item) =>
        Find($"{item.Name} {item.Json.GetObject("metadata").GetObject("labels")}");

    /// <summary>Returns the product that a workload's containers or pod labels name, or null.</summary>
    public static string? Find(Workload workload)
    {
        if (workload.Containers.Any(TraefikSettings.IsTraefik))
            return Traefik;
        var commands = workload.Containers.Select(container => $"{container["command"]}{container["args"]}");
        if (commands.Any(command => command.Contains("nginx-ingress-controller", StringComparison.Ordinal)))
            return IngressNginx;

        // Applications such as traefik/whoami and traefik-forward-auth are not the proxy.
        return workload.Containers.Select(container => container["image"]).Append(workload.PodMetadata?["labels"])
            .Select(name => Find($"{name}")).FirstOrDefault(product => product is not (null or Traefik));
    }

    private static string ToWords(string text) =>
        $" {string.Concat(text.Select(character => char.IsAsciiLetter(character) ? character : ' '))} ";
}
